package io.github.skywalker.examples.saber.config;

import io.github.skywalker.examples.service.net.Addresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The choices of the operator for a server that other computers can reach.
 *
 * @param isTrusted whether every program that reaches a port may use it without a credential
 * @param allowsPlain whether a server with TLS also connects with servers that have none yet
 * @param hasClusterName whether the operator or the certificate has named the ensemble
 * @param mayFound whether empty servers found an ensemble by themselves; empty for only on loopback
 */
public record NetworkTrust(
    boolean isTrusted, boolean allowsPlain, boolean hasClusterName, Optional<Boolean> mayFound) {

  /** The ways to serve the clients of other computers. */
  public static final String CLIENT_ADVICE =
      "Require certificates (--tls, or secureClientPort) or SASL logins"
          + " (sessionRequireClientSASLAuth=true). Or, if you trust all programs that reach the"
          + " port, set trustedNetwork=true.";

  static NetworkTrust of(ConfigFile file) {
    return new NetworkTrust(
        file.flag("trustedNetwork"),
        file.flag("tlsAllowPlain"),
        file.has("clusterName"),
        file.has("mayFound") ? Optional.of(file.flag("mayFound")) : Optional.empty());
  }

  /**
   * Refuses a server whose port for other servers is beyond loopback, unless all its ports are
   * protected. The message has all missing steps.
   *
   * @param hasTlsFiles whether {@code --tls} protects that port and {@code clientPort}
   */
  public static void check(Settings settings, boolean hasTlsFiles) {
    NetworkTrust trust = settings.trust();
    boolean hasTls = hasTlsFiles || settings.quorumTls().isPresent();
    if (trust.allowsPlain && !hasTls) {
      throw new IllegalArgumentException("tlsAllowPlain=true needs --tls or sslQuorum=true");
    }
    if (Addresses.isLoopback(settings.listen())) {
      return;
    }
    List<String> steps = new ArrayList<>();
    if (!trust.isTrusted && !hasTls) {
      steps.add(
          "Without TLS, every program that reaches that port could read and change the whole tree,"
              + " whatever the ACLs and logins of clients say. Create certificates with \"skywalker"
              + " certificates\" and give --tls, or set sslQuorum=true. Or, if you trust all those"
              + " programs, set trustedNetwork=true.");
    } else if (!trust.isTrusted && !hasTlsFiles && hasOpenClientPort(settings)) {
      steps.add(
          "clientPort would serve other computers without a credential. Set"
              + " clientPortAddress=127.0.0.1 if no client needs it. "
              + CLIENT_ADVICE);
    }
    if (!trust.hasClusterName) {
      steps.add(
          "Its ensemble needs a name, so that no server of another one joins it by mistake. Set"
              + " clusterName. An ensemble that was founded without a name has the name \""
              + Settings.DEFAULT_CLUSTER_NAME
              + "\".");
    }
    if (!steps.isEmpty()) {
      throw new IllegalArgumentException(
          "The server does not start, because other computers may reach its port "
              + Addresses.show(settings.listen())
              + ". "
              + String.join(" ", steps));
    }
  }

  private static boolean hasOpenClientPort(Settings settings) {
    return !settings.access().requiresSecret()
        && settings.clientAddresses().plain().filter(own -> !Addresses.isLoopback(own)).isPresent();
  }
}
