package io.github.skywalker.examples.saber.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.server.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The start of a server beyond loopback. No port is opened. */
class NetworkTrustTest {
  @TempDir Path directory;

  private Settings settings(String host, String lines) throws IOException {
    ConfigFile file = new ConfigFile();
    file.set("dataDir", directory.toString());
    file.set("myid", "1");
    file.set("server.1", host + ":2888");
    for (String line : lines.split(" ", -1)) {
      String[] parts = line.split("=", 2);
      file.set(parts[0], parts[1]);
    }
    return Settings.of(file);
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, clusterName=a, trustedNetwork=true",
    "192.0.2.1, clusterName=a enforce.auth.enabled=true enforce.auth.schemes=digest, --tls",
    "127.0.0.1, clusterName=a quorumListenOnAllIPs=true, sslQuorum=true",
    "192.0.2.1, trustedNetwork=true, Set clusterName",
    "192.0.2.1, tickTime=2000, has the name \"saber\"",
    "127.0.0.1, tlsAllowPlain=true, needs --tls"
  })
  void aRefusalNamesTheSettingAndWritesNothing(String host, String lines, String advice)
      throws IOException {
    Settings settings = settings(host, lines);
    String message =
        assertThrows(IllegalArgumentException.class, () -> Server.start(settings, false, null))
            .getMessage();
    assertTrue(message.contains(advice), message);
    assertTrue(Files.notExists(settings.data()));
  }

  @Test
  void loopbackTlsAndATrustedNetworkAreAccepted() throws IOException {
    Settings local = settings("127.0.0.1", "tickTime=2000");
    NetworkTrust.check(local, false);
    assertEquals("saber", local.clusterName());
    NetworkTrust.check(settings("192.0.2.1", "clusterName=a"), true);
    NetworkTrust.check(settings("192.0.2.1", "clusterName=a trustedNetwork=true"), false);
  }
}
