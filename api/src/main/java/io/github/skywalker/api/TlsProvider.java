package io.github.skywalker.api;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;

/**
 * Sets up TLS between nodes with the application's own keys and rules of trust, in place of {@link
 * TlsOptions}. Each peer that completes the handshake may act as any node of the cluster, so the
 * engines should require a certificate of both ends, and trust only certificates of nodes.
 */
@FunctionalInterface
public interface TlsProvider {

  /**
   * Creates the engine for a new connection, with its mode set. The method should not block. The
   * tasks of the engine may block, because other threads run them. Thread: network loop.
   *
   * @param isClient whether this node has opened the connection
   * @param peer the address of the other end, for the verification of its host name
   */
  SSLEngine engine(boolean isClient, InetSocketAddress peer);
}
