package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientAccess;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.DataPaths;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decisions about the ports of a server. No port is opened. */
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
    "0.0.0.0,   '',     ,         ,   is in protected mode",
    "0.0.0.0,   secret, ,         '', without TLS",
    "0.0.0.0,   '',     NONE,     ,   is in protected mode",
    "0.0.0.0,   '',     OPTIONAL, ,   is in protected mode"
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

  @Test
  void aPortWithoutProtectedModeGetsAWarning() {
    ClientOptions open =
        ClientOptions.DEFAULT.withAccess(new ClientAccess(false, null, Encryption.REQUIRED));
    String warning =
        PortProtection.check(new InetSocketAddress("0.0.0.0", 8001), open, false, null)
            .orElseThrow();
    assertTrue(warning.contains("anybody who reaches it"), warning);
  }

  /** The address 192.0.2.1 is reserved for documentation, and no server gets as far as using it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--join 192.0.2.1:1 --address 192.0.2.1:1 --cluster shop | set --trusted-network",
        "--id 1 --members 1=192.0.2.1:1 --cluster shop | \"journey certificates\", and set --tls",
        "--join 192.0.2.1:1 --address 192.0.2.1:1 --trusted-network | or set --cluster",
        "--id 1 --members 1=192.0.2.1:1 --trusted-network | or set --cluster",
        "--join 127.0.0.1:1 --requirepass a | A password needs TLS",
        "--id 1 --members 1=127.0.0.1:1 --requirepass a --trusted-network | A password needs TLS",
        "--join 127.0.0.1:1 --requirepass a --tls-allow-plain | --tls-allow-plain needs --tls",
        "--join 127.0.0.1:1 --tls-nodes-only | --tls-nodes-only needs --tls",
        "--join 127.0.0.1:1 --protected-mode off | --protected-mode must be yes or no",
        "--id 1 --members 1=127.0.0.1:1 --cluster journey-3-groups --groups 2 | contradicts"
      })
  void anUnprotectedServerWritesNoFile(String options, String message, @TempDir Path directory) {
    Path data = directory.resolve("data");
    StringWriter err = new StringWriter();
    String[] words = ("server --data " + data + " " + options).split(" ", 0);
    assertNotEquals(0, Main.program().setErr(new PrintWriter(err, true)).execute(words));
    assertTrue(err.toString().contains(message), err.toString());
    assertFalse(Files.exists(data));
  }

  @ParameterizedTest
  @CsvSource({
    "'',                    ,                     true,  ",
    "shop,                  ,                     true,  shop",
    "journey-managed,       ,                     true,  ''",
    "journey-3-groups,      ,                     true,  journey-3-groups",
    "journey-3-groups-shop, ,                     false, shop",
    "'',                    journey-managed,      true,  ''",
    "'',                    journey-managed-shop, true,  shop",
    "journey-2-groups,      journey-2-groups,     false, ''"
  })
  void anOptionOrTheDataDirectoryNamesTheCluster(
      String option,
      @Nullable String stored,
      boolean joins,
      @Nullable String expected,
      @TempDir Path data)
      throws IOException {
    DataDirectory directory = DataDirectory.of(data);
    if (stored != null) {
      DataPaths.create(directory.node());
      DataPaths.format(directory.node(), stored, 1);
    }
    assertEquals(
        Optional.ofNullable(expected), ClusterOption.resolve(option, directory, null, joins));
  }
}
