package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.handler.ssl.ClientAuth;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether the client port has enough protection for its address. */
final class PortProtection {

  private static final String PASSWORD =
      "a password with " + RedisClient.PASSWORD_VARIABLE + " or --requirepass-file";
  private static final String TLS = "TLS with --tls-cert, --tls-key and --tls-ca";

  private PortProtection() {}

  /**
   * Returns a warning if the port lacks protection.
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
    String open = "client port " + Addresses.show(address) + " is open to other machines";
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
    if (isLocal || (usesTls && (hasPassword || options.certificates() == ClientAuth.REQUIRE))) {
      return Optional.empty();
    }
    if (hasPassword) {
      return Optional.of(
          "The "
              + open
              + " without TLS, so the password and the data are sent unencrypted. Set up "
              + TLS
              + ".");
    }
    String anybody = ", so anybody who reaches it can read and change all keys. Set ";
    return Optional.of(
        usesTls
            ? "The "
                + open
                + " without a password or required certificates"
                + anybody
                + PASSWORD
                + ", or use --tls-auth-clients yes."
            : "The "
                + open
                + " without a password or TLS"
                + anybody
                + PASSWORD
                + ", and set up "
                + TLS
                + ".");
  }
}
