package io.github.skywalker.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests that a seed gives the same events in this JVM and in another one. This fails, for example,
 * if the simulator depends on identity hashes or on the iteration order of hash sets.
 */
@ExtendWith(SilencedLogs.class)
@Tag("extended")
class DeterminismTest {

  private static final List<Seed> SAMPLE =
      Stream.concat(
              Stream.of("3", "5", "14", "33").map(Seed::parse),
              Stream.of(Scenario.values()).map(scenario -> new Seed(scenario, 1)))
          .toList();

  @Test
  void aSeedGivesTheSameEventsInAnotherJvm() throws IOException, InterruptedException {
    assertEquals(inAnotherJvm(), hashes());
  }

  @Test
  void recordingTimelinesDoesNotChangeARun() {
    Seed seed = SAMPLE.get(0);

    assertEquals(Scenarios.run(seed, false).hash(), Scenarios.run(seed, true).hash());
  }

  private static String hashes() {
    StringBuilder hashes = new StringBuilder();
    for (Seed seed : SAMPLE) {
      hashes.append(
          String.format(Locale.ROOT, "%s %016x;", seed, Scenarios.run(seed, false).hash()));
    }
    return hashes.toString();
  }

  private static String inAnotherJvm() throws IOException, InterruptedException {
    // Otherwise Logback would print its own status among the hashes.
    String silent = "-Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener";
    Process other =
        Jvm.of(DeterminismTest.class)
            .options("-XX:+UseSerialGC", silent)
            .builder()
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, other.waitFor(), output);
    return output;
  }

  /** Runs in the other JVM and prints the hashes. */
  public static void main(String[] arguments) {
    SilencedLogs.silence();
    System.out.print(hashes());
  }
}
