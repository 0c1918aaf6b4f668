package io.github.skywalker.examples.saber.server;

import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** The server's side of one login with SASL and DIGEST-MD5, which the JDK implements. */
final class SaslExchange {

  // ZooKeeper's clients put these two names into their digest.
  private static final String SERVICE = "zookeeper";
  private static final String REALM = "zk-sasl-md5";

  private final Map<String, String> passwords;
  private final SaslServer mechanism;
  private String user = "";

  SaslExchange(Map<String, String> passwords) throws SaslException {
    this.passwords = passwords;
    SaslServer found = Sasl.createSaslServer("DIGEST-MD5", SERVICE, REALM, null, this::handle);
    if (found == null) {
      throw new SaslException("this JVM has no DIGEST-MD5");
    }
    mechanism = found;
  }

  private void handle(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        user = name.getDefaultName();
      } else if (callback instanceof PasswordCallback secret) {
        String password = passwords.get(user); // The login fails if there is none.
        secret.setPassword(password == null ? null : password.toCharArray());
      } else if (callback instanceof AuthorizeCallback authorization) {
        authorization.setAuthorized(
            authorization.getAuthenticationID().equals(authorization.getAuthorizationID()));
      }
    }
  }

  /** Returns the next token for the client, or fails if the login has failed. */
  byte @Nullable [] respond(byte[] token) throws SaslException {
    try {
      return mechanism.evaluateResponse(token);
    } catch (RuntimeException malformed) { // The JDK does not check all fields of a token.
      throw new SaslException("the token is malformed", malformed);
    }
  }

  /** Returns the user; null until the login has succeeded. */
  @Nullable String provenUser() {
    return mechanism.isComplete() ? mechanism.getAuthorizationID() : null;
  }
}
