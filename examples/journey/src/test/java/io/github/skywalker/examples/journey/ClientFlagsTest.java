package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.IdleTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the command line options of the client port. */
class ClientFlagsTest {

  @TempDir Path directory;

  private static ClientFlags parse(String... words) {
    return CommandLine.populateCommand(new ClientFlags(), words);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sé cret", "sé cret\n", "sé cret\r\n", "\uFEFFsé cret\r\n\r\n"})
  void aPasswordFileWorksAsEditorsSaveIt(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), content);
    assertEquals(
        "sé cret", parse("--requirepass-file", file.toString()).options(false, "", 0).password());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\nsecret"})
  void anEmptyPasswordFileIsRefused(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), content);
    assertThrows(
        IOException.class,
        () -> parse("--requirepass-file", file.toString()).options(false, "", 0));
  }

  @Test
  void childProcessesGetThePasswordOutsideTheirCommandLine() {
    ClientFlags flags =
        parse("--requirepass=secret", "--redirect", "--maxclients=5", "--tls-auth-clients=no");
    assertEquals(
        List.of("--redirect", "--maxclients", "5", "--tls-auth-clients", "no"), flags.words());
    assertEquals(Map.of("JOURNEY_PASSWORD", "secret"), flags.environment());
  }

  @Test
  void theTimesForIdleConnectionsReachChildProcessesAndAreChecked() throws IOException {
    ClientFlags child =
        parse(parse("--timeout=60", "--tcp-keepalive=0").words().toArray(String[]::new));
    assertEquals(new IdleTimes(0, 60), child.options(false, "", 0).idleTimes());
    assertThrows(IllegalArgumentException.class, () -> parse("--timeout=-1").options(false, "", 0));
  }

  @Test
  void theSentinelPortReachesChildProcessesAndIsChecked() throws IOException {
    String option = "--sentinel-port-offset=-1000";
    assertEquals(List.of(option), parse(option).words());
    Discovery discovery = parse(option).options(false, "", 0).discovery();
    assertEquals(7001, discovery.sentinelPort(8001));
    assertThrows(IllegalArgumentException.class, () -> discovery.checkSentinelPort(1000));
    assertThrows(
        IllegalArgumentException.class, () -> parse(option, "--redirect").options(false, "", 0));
  }

  @ParameterizedTest
  @CsvSource({
    "--maxclients, 0, true",
    "--requirepass, '', true",
    "--tls-auth-clients, maybe, true",
    "--tls-auth-clients, no, false"
  })
  void aWrongOptionIsNamedInTheError(String option, String value, boolean usesTls) {
    var refused =
        assertThrows(
            IllegalArgumentException.class, () -> parse(option, value).options(usesTls, "", 0));
    assertTrue(refused.getMessage().startsWith(option), refused.getMessage());
  }
}
