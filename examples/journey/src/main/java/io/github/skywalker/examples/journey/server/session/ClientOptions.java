package io.github.skywalker.examples.journey.server.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.handler.ssl.ClientAuth;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * The options of the client port.
 *
 * @param password the password that clients must send; empty if they need none
 * @param redirect whether a server that is not master answers MOVED instead of forwarding
 * @param maxClients the highest number of connections
 * @param maxMemory the most bytes in the buffers of all connections together
 * @param certificates whether clients must present a certificate, if the server uses TLS
 * @param discovery how clients find this server and leave it
 * @param idleTimes the times for idle connections at the start
 * @param access the further rules for clients and operators
 */
public record ClientOptions(
    String password,
    boolean redirect,
    int maxClients,
    long maxMemory,
    ClientAuth certificates,
    Discovery discovery,
    IdleTimes idleTimes,
    ClientAccess access) {

  public static final ClientOptions DEFAULT =
      new ClientOptions(
          "",
          false,
          10_000,
          Runtime.getRuntime().maxMemory() / 3,
          ClientAuth.REQUIRE,
          Discovery.DEFAULT);

  /** Checks the options. The messages name the options of the command line. */
  public ClientOptions {
    if (maxClients < 1) {
      throw new IllegalArgumentException("--maxclients must be at least 1; got " + maxClients);
    }
    if (redirect && discovery.hasSentinelPort()) {
      throw new IllegalArgumentException(
          "A server with --redirect refuses SENTINEL; omit --redirect or --sentinel-port-offset");
    }
  }

  /** Creates options with the default times for idle connections, and the default access. */
  public ClientOptions(
      String password,
      boolean redirect,
      int maxClients,
      long maxMemory,
      ClientAuth certificates,
      Discovery discovery) {
    this(
        password,
        redirect,
        maxClients,
        maxMemory,
        certificates,
        discovery,
        IdleTimes.DEFAULT,
        ClientAccess.DEFAULT);
  }

  /** Returns these options with other rules for access. */
  public ClientOptions withAccess(ClientAccess rules) {
    return new ClientOptions(
        password, redirect, maxClients, maxMemory, certificates, discovery, idleTimes, rules);
  }

  /**
   * Whether a client at an address may send all commands, also those of operators, without a
   * password, a certificate or a token.
   */
  public boolean trusts(@Nullable SocketAddress client) {
    return password.isEmpty()
        && (!access.isProtected()
            || (client instanceof InetSocketAddress known && Addresses.isLoopback(known)));
  }

  /** Checks the token of an operator. */
  boolean acceptsToken(byte[] given) {
    return access.token() != null && access.token().accepts(given);
  }

  /** Checks a password. The time taken does not depend on the correct password. */
  boolean accepts(byte[] given) {
    return password.isEmpty() || MessageDigest.isEqual(given, password.getBytes(UTF_8));
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "ClientOptions[redirect=" + redirect + ", maxClients=" + maxClients + "]";
  }
}
