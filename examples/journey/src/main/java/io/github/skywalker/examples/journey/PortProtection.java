package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.handler.ssl.ClientAuth;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether the ports of a server have enough protection, before any file is written. */
final class PortProtection {

  private static final String PASSWORD =
      "a password with " + RedisClient.PASSWORD_VARIABLE + " or --requirepass-file";
  private static final String CERTIFICATES =
      " Create certificates with \"journey certificates\", and set --tls.";
  private static final String ROLLING =
      " While other servers of the cluster run without TLS, also set --tls-allow-plain.";

  private PortProtection() {}

  /**
   * Checks the port for other servers.
   *
   * @param isNamed whether an option, the data directory or the certificate names the cluster
   * @throws IllegalArgumentException if the server must not start
   */
  static void checkNodePort(ServerOptions options, ClientOptions clients, boolean isNamed) {
    boolean isLocal = Addresses.isLoopback(options.clientAddress());
    List<String> steps = new ArrayList<>();
    if (options.tls() == null && !clients.password().isEmpty()) {
      steps.add(
          "A password needs TLS between the servers, also on loopback and with --trusted-network."
              + " Otherwise any program could join the cluster, and read all keys."
              + CERTIFICATES
              + " For clients without TLS, add --tls-nodes-only."
              + ROLLING);
    } else if (options.tls() == null && !isLocal && !options.consent().trustsNetwork()) {
      steps.add(
          "Other computers may reach its address. Without TLS, any program could join the cluster,"
              + " and read and change all keys."
              + CERTIFICATES
              + " Or, if you trust all those programs, set --trusted-network.");
    }
    if (!isLocal && !isNamed) {
      steps.add(
          "Beyond loopback, its cluster needs a name, so that no server of another cluster joins it"
              + " by mistake. Use a certificate that has the name, or set --cluster. For a running"
              + " cluster, give the name that its servers answer to JOURNEY NODE.");
    }
    if (!steps.isEmpty()) {
      throw new IllegalArgumentException("The server does not start. " + String.join(" ", steps));
    }
  }

  /**
   * Returns a warning about the client port, if it lacks protection or refuses clients.
   *
   * @param variable the value of the environment variable for the password; null if it is not set
   * @throws IllegalArgumentException if an empty variable would leave the port open to other
   *     machines without a password. A secret that was not filled in has this effect.
   */
  static Optional<String> check(
      InetSocketAddress address,
      ClientOptions options,
      boolean usesTls,
      @Nullable String variable) {
    boolean hasPassword = !options.password().isEmpty();
    boolean isLocal = Addresses.isLoopback(address);
    String port = "client port " + Addresses.show(address);
    String open = port + " is open to other machines";
    if (!hasPassword && "".equals(variable)) {
      String empty = RedisClient.PASSWORD_VARIABLE + " is empty";
      if (isLocal) {
        return Optional.of(empty + ", so clients need no password.");
      }
      throw new IllegalArgumentException(
          empty
              + ", and the "
              + open
              + ". Set the variable to a password, or unset it if clients need none.");
    }
    boolean isEncrypted = usesTls && options.access().encryption() == Encryption.REQUIRED;
    if (isLocal || (isEncrypted && (hasPassword || options.certificates() == ClientAuth.REQUIRE))) {
      return Optional.empty();
    } else if (hasPassword) {
      return Optional.of(
          "The " + open + " without TLS, so the password and the data are sent unencrypted.");
    } else if (options.access().isProtected()) {
      return Optional.of(
          "The "
              + port
              + " is in protected mode: it refuses the clients of other machines that have no"
              + " certificate. Set "
              + PASSWORD
              + ", or --protected-mode no.");
    }
    return Optional.of(
        "The "
            + open
            + " without a password or required certificates, so anybody who reaches it can read and"
            + " change all keys, and run the commands of operators. Set "
            + PASSWORD
            + ".");
  }
}
