package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationFailure;
import io.github.skywalker.testkit.sim.SilencedLogs;
import io.github.skywalker.util.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks the example, its message and the version in {@code paxos/docs/testkit.md}. */
@ExtendWith(SilencedLogs.class)
class TestkitPageTest {

  private static final Path MODULE = Path.of(System.getProperty("basedir", "")).toAbsolutePath();

  private static String page() throws IOException {
    return Files.readString(MODULE.resolveSibling("docs/testkit.md"), UTF_8);
  }

  private static String block(String start) throws IOException {
    Matcher block = Pattern.compile("(?ms)^```\\w*\n(" + start + ".*?)^```$").matcher(page());
    assertTrue(block.find(), start);
    return block.group(1);
  }

  @Test
  void theExampleIsTheTestThatTheBuildRuns() throws IOException {
    Path example = MODULE.resolve("src/test/java/example/AccountsTest.java");

    assertEquals(Files.readString(example, UTF_8), block("package example;"));
  }

  @Test
  void theDependencyHasTheVersionOfThisBuild() throws IOException {
    assertTrue(block("<dependency>").contains("<version>" + Version.CURRENT + "</version>"));
  }

  /** Compares the words of the message. Its numbers change with the protocol. */
  @Test
  void theMessageHasTheFormThatThePageShows() throws IOException {
    SimulationFailure failure =
        assertThrows(
            SimulationFailure.class,
            () ->
                Simulation.run(
                    1,
                    AccountsTest.Accounts::new,
                    random -> ("user " + random.nextInt(9)).getBytes(UTF_8)));

    assertEquals(form(firstPart(failure.getMessage())), form(firstPart(block("Seed "))));
  }

  /** The message up to the first event. */
  private static String firstPart(String message) {
    return message.substring(0, message.indexOf(" s  node"));
  }

  private static String form(String text) {
    return text.replaceAll("[0-9a-f]{8}(-[0-9a-f]+){4}", "id").replaceAll("\\d+", "0");
  }
}
