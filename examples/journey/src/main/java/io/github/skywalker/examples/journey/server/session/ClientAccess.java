package io.github.skywalker.examples.journey.server.session;

import io.github.skywalker.examples.journey.protocol.AdminToken;
import org.jspecify.annotations.Nullable;

/**
 * The rules of the client port besides the password.
 *
 * @param isProtected whether a server without a password refuses the clients of other computers
 *     that have no certificate
 * @param token the token of operators; null if the server has none
 * @param encryption the connections that a server with TLS accepts
 */
public record ClientAccess(boolean isProtected, @Nullable AdminToken token, Encryption encryption) {

  public static final ClientAccess DEFAULT = new ClientAccess(true, null, Encryption.REQUIRED);

  /** The use of TLS on the client port of a server that has a certificate. */
  public enum Encryption {
    REQUIRED,
    /** Each client chooses, while the cluster changes to TLS. */
    OPTIONAL,
    /** Only the port for other servers has TLS. */
    NONE
  }
}
