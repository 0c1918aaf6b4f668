package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.netty.handler.ssl.ClientAuth;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision about a client port. No port is opened. */
class PortProtectionTest {

  private static Optional<String> check(
      String host, String password, @Nullable ClientAuth tls, @Nullable String variable) {
    ClientOptions options =
        new ClientOptions(
            password, false, 1, 1, tls == null ? ClientAuth.REQUIRE : tls, Discovery.DEFAULT);
    return PortProtection.check(new InetSocketAddress(host, 8001), options, tls != null, variable);
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0,", "::,", "192.0.2.1,", "0.0.0.0, REQUIRE"})
  void anEmptyVariableIsRefusedBeyondLoopback(String host, @Nullable ClientAuth tls) {
    var refused = assertThrows(IllegalArgumentException.class, () -> check(host, "", tls, ""));
    assertTrue(refused.getMessage().startsWith("JOURNEY_PASSWORD is empty"), refused.getMessage());
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, '',     ,         '', clients need no password",
    "0.0.0.0,   '',     ,         ,   without a password or TLS",
    "0.0.0.0,   secret, ,         '', without TLS",
    "0.0.0.0,   '',     NONE,     ,   without a password or required certificates",
    "0.0.0.0,   '',     OPTIONAL, ,   without a password or required certificates"
  })
  void missingProtectionIsNamed(
      String host,
      String password,
      @Nullable ClientAuth tls,
      @Nullable String variable,
      String text) {
    String warning = check(host, password, tls, variable).orElseThrow();
    assertTrue(warning.contains(text), warning);
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, '',", "::1, '',", "0.0.0.0, secret, NONE", "0.0.0.0, '', REQUIRE"})
  void aLocalOrProtectedPortGetsNoWarning(String host, String password, @Nullable ClientAuth tls) {
    assertEquals(Optional.empty(), check(host, password, tls, null));
  }
}
