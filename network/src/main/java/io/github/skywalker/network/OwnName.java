package io.github.skywalker.network;

import io.github.skywalker.util.OptionNames;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the host name from which a node takes its address. In a container, it may exist only
 * some time after the start, or still have the address of the former container.
 */
public final class OwnName {

  private static final Logger log = LoggerFactory.getLogger(OwnName.class);

  private static final long PAUSE_MILLIS = 250;

  /** The number of attempts between two warnings: about a minute. */
  private static final int ATTEMPTS_PER_WARNING = 240;

  /** The number of attempts before the first warning about an expected delay: ten seconds. */
  private static final int QUIET_ATTEMPTS = 40;

  /** The longest wait for a local address. Name servers keep a former one for 30 s as a rule. */
  static final Duration FORMER_ADDRESS_TIME = Duration.ofMinutes(2);

  private OwnName() {}

  /**
   * Returns an address on which this computer can listen. Blocks until its name resolves, and for a
   * limited time until it resolves to a local address.
   *
   * @throws IOException if the address stays that of another computer
   */
  static InetSocketAddress awaitLocal(InetSocketAddress address, Duration limit)
      throws IOException {
    InetSocketAddress found =
        refresh(await(address, "to listen on its port " + address.getPort(), 0));
    String host = address.getHostString();
    long attempts = Resolver.isNumeric(host) ? 0 : limit.toMillis() / PAUSE_MILLIS;
    for (long attempt = 0; !isLocal(found.getAddress()); attempt++) {
      if (attempt == attempts) {
        throw notLocal(found, limit);
      }
      if (attempt % ATTEMPTS_PER_WARNING == 0) {
        log.warn(
            "Waiting for up to {} s until the host name \"{}\" resolves to an address of this"
                + " computer. It resolves to {}, which may be a former address. If the name is that"
                + " of a proxy or another computer, stop the process and set {}.",
            (attempts - attempt) * PAUSE_MILLIS / 1000,
            host,
            found.getAddress().getHostAddress(),
            OptionNames.of("NodeOptions.listen"));
      }
      pause(host);
      found = refresh(found);
    }
    return found;
  }

  private static IOException notLocal(InetSocketAddress address, Duration waited) {
    String host = address.getHostString();
    return new BindException(
        "Cannot listen on "
            + NetUtil.toSocketAddressString(host, address.getPort())
            + ": "
            + (Resolver.isNumeric(host)
                ? "this computer does not have that address"
                : "the name has resolved to no address of this computer for "
                    + waited.toSeconds()
                    + " s, but to "
                    + address.getAddress().getHostAddress())
            + ". Correct it, or set "
            + OptionNames.of("NodeOptions.listen")
            + " to a local address if other nodes reach this one through a proxy or NAT");
  }

  /**
   * Returns a local address of the same name, or else the given one. Does not wait for a change.
   */
  public static InetSocketAddress refresh(InetSocketAddress address) {
    if (address.isUnresolved() || isLocal(address.getAddress())) {
      return address;
    }
    return Resolver.lookUpAll(address.getHostString()).stream()
        .filter(OwnName::isLocal)
        .findFirst()
        .map(local -> new InetSocketAddress(local, address.getPort()))
        .orElse(address);
  }

  /** Asks the kernel, which also accepts some addresses that no interface has. */
  private static boolean isLocal(InetAddress address) {
    try (Socket probe = new Socket()) {
      probe.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (BindException foreign) {
      return false;
    } catch (IOException otherReason) {
      return true; // The binding of the real port reports it.
    }
  }

  /** Waits for a name that is expected to appear only some seconds after the start. */
  static InetSocketAddress await(InetSocketAddress address, String purpose)
      throws InterruptedIOException {
    return await(address, purpose, ATTEMPTS_PER_WARNING - QUIET_ATTEMPTS);
  }

  private static InetSocketAddress await(InetSocketAddress address, String purpose, int first)
      throws InterruptedIOException {
    String host = address.getHostString();
    InetSocketAddress found =
        address.isUnresolved() ? Resolver.lookUp(host, address.getPort()) : address;
    for (int attempt = first;
        found.isUnresolved();
        attempt = (attempt + 1) % ATTEMPTS_PER_WARNING) {
      if (attempt == 0) {
        log.warn(
            "Waiting until the host name \"{}\" resolves, {}. If the name is"
                + " wrong, stop the process and correct it.",
            host,
            purpose);
      }
      pause(host);
      found = Resolver.lookUp(host, address.getPort());
    }
    return found;
  }

  private static void pause(String host) throws InterruptedIOException {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "Interrupted while waiting until the host name \"" + host + "\" resolves");
    }
  }
}
