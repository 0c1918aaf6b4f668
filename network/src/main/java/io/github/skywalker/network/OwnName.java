package io.github.skywalker.network;

import io.github.skywalker.util.LabelingLogger;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;

/**
 * Waits for the host name from which a node takes its address. In a container, it may exist only
 * some time after the start.
 */
final class OwnName {

  private static final LabelingLogger log = new LabelingLogger(OwnName.class);

  private static final long PAUSE_MILLIS = 250;

  /** The number of attempts between two warnings: about a minute. */
  private static final int ATTEMPTS_PER_WARNING = 240;

  /** The number of attempts before the first warning about an expected delay: ten seconds. */
  private static final int QUIET_ATTEMPTS = 40;

  private OwnName() {}

  /**
   * Returns an address in its resolved form. Blocks until its name resolves, and logs that it
   * waits.
   *
   * @throws InterruptedIOException if the thread is interrupted meanwhile
   */
  static InetSocketAddress await(InetSocketAddress address) throws InterruptedIOException {
    return await(address, "to listen on its port " + address.getPort(), 0);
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
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(
            "Interrupted while waiting until the host name \"" + host + "\" resolves");
      }
      found = Resolver.lookUp(host, address.getPort());
    }
    return found;
  }
}
