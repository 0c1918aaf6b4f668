package io.github.skywalker.network;

import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the host name on which a node listens. In a container, it may exist only some time
 * after the start.
 */
final class OwnName {

  private static final Logger log = LoggerFactory.getLogger(OwnName.class);

  private static final long PAUSE_MILLIS = 250;

  /** The number of attempts between two warnings: about a minute. */
  private static final int ATTEMPTS_PER_WARNING = 240;

  private OwnName() {}

  /**
   * Returns an address in its resolved form. Blocks until its name resolves, and logs that it
   * waits.
   *
   * @throws InterruptedIOException if the thread is interrupted meanwhile
   */
  static InetSocketAddress await(InetSocketAddress address) throws InterruptedIOException {
    String host = address.getHostString();
    InetSocketAddress found =
        address.isUnresolved() ? Resolver.lookUp(host, address.getPort()) : address;
    for (int attempt = 0; found.isUnresolved(); attempt = (attempt + 1) % ATTEMPTS_PER_WARNING) {
      if (attempt == 0) {
        log.warn(
            "Waiting until the host name \"{}\" resolves, to listen on its port {}. If the name is"
                + " wrong, stop the process and correct it.",
            host,
            address.getPort());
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
