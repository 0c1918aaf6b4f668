package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests the command line options for an encrypted private key. */
@Tag("real-time")
class TlsFlagsTest {

  private static final Path SAMPLES =
      Path.of("..", "..", "api", "src", "test", "resources", "keys").toAbsolutePath().normalize();
  private static final List<String> ENCRYPTED =
      List.of(
          "--tls-cert",
          SAMPLES.resolve("ec.crt").toString(),
          "--tls-key",
          SAMPLES.resolve("ec-pkcs8-encrypted.pem").toString(),
          "--tls-ca",
          SAMPLES.resolve("ec.crt").toString());

  @TempDir Path directory;

  private static TlsOptions parse(List<String> words) {
    TlsFlags flags = new TlsFlags();
    new CommandLine(flags)
        .setResourceBundle(ResourceBundle.getBundle("service"))
        .parseArgs(words.toArray(String[]::new));
    return flags.options();
  }

  @Test
  void thePasswordFileIsReadAndPassedToTheNodes() throws IOException {
    Path password = directory.resolve("password");
    Files.writeString(password, "secret\n");
    List<String> words = new ArrayList<>(ENCRYPTED);
    words.addAll(List.of("--tls-key-password-file", password.toString()));

    TlsOptions options = parse(words);

    assertEquals(words, TlsFlags.words(options));
    assertEquals("CN=ec", TlsFiles.read(options).certificate().getSubjectX500Principal().getName());
  }

  @Test
  void withoutAPasswordTheErrorNamesBothWaysToGiveIt() {
    TlsOptions options = parse(ENCRYPTED);
    IOException refused = assertThrows(IOException.class, () -> TlsFiles.read(options));
    assertTrue(refused.getMessage().contains("ec-pkcs8-encrypted.pem"), refused::getMessage);
    assertTrue(refused.getMessage().contains("--tls-key-password-file"), refused::getMessage);
    assertTrue(refused.getMessage().contains("JOURNEY_TLS_KEY_PASSWORD"), refused::getMessage);
  }

  @Test
  @Tag("extended")
  void thePasswordIsReadFromTheEnvironment() throws Exception {
    List<String> words = new ArrayList<>(List.of("shell"));
    words.addAll(ENCRYPTED);
    words.add("help");
    assertTrue(outputWithPassword("secret", words).contains("move-master"));
    assertTrue(outputWithPassword("other", words).contains("is wrong"));
  }

  private static String outputWithPassword(String password, List<String> words) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(LaunchCommand.command(words));
    builder.environment().put("JOURNEY_TLS_KEY_PASSWORD", password);
    Process process = builder.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();
    return said;
  }
}
