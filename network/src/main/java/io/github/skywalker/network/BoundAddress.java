package io.github.skywalker.network;

import io.github.skywalker.api.TlsFiles;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/**
 * The address of a node, bound before the node serves connections. No other process can listen on
 * it. Incoming connections are closed until {@link #open} is called.
 */
public interface BoundAddress extends Closeable {

  /**
   * Starts to serve connections. Can be called once.
   *
   * @param dataId the random id of the node's data directory, 1 to 64 bytes; copied
   * @param admission decides which other nodes may connect
   * @param receiver receives messages and connection events, possibly before this method returns
   * @return the network, which frees the address when it is closed
   */
  Network open(byte[] dataId, int boot, Admission admission, Network.Receiver receiver)
      throws IOException;

  /** Returns the certificates of the node; empty if it does not use TLS. Thread: any. */
  default Optional<TlsFiles> tlsFiles() {
    return Optional.empty();
  }

  /** Returns a warning if the node has TLS, but also allows connections without it. Thread: any. */
  default Optional<String> plainWarning() {
    return Optional.empty();
  }

  /** Frees the address, unless a network uses it. Repeated calls have no effect. */
  @Override
  void close();
}
