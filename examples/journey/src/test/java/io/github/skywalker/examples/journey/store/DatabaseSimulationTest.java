package io.github.skywalker.examples.journey.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.legacy.Command;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationOptions;
import io.github.skywalker.testkit.SimulationReport;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the database on simulated nodes that crash and lag. */
@Tag("extended")
class DatabaseSimulationTest {

  private static final SimulationOptions OPTIONS =
      SimulationOptions.builder(
              directory -> Database.open(directory.resolve("0")), DatabaseSimulationTest::draw)
          .outputCheck((command, output) ->
              assertTrue(
                  output.equals(Command.OK) || output instanceof Long || output instanceof Replies))
          .build();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void allReplicasHoldTheSameKeysAndValues(long seed) {
    SimulationReport report = Simulation.run(seed, OPTIONS);

    assertTrue(report.checkpointsLoaded() > 0, report::toString);
    assertEquals(List.of(), report.unchecked());
  }

  private static byte[] draw(RandomGenerator random) {
    if (random.nextBoolean()) {
      byte[] value =
          new Proposal()
              .add(Replica.words(new CommandGenerator(random.nextLong()).next()), false)
              .encode();
      // The checkpoints must have states in all formats.
      return random.nextInt(100) == 0 ? value : OldValues.inFormat2(value);
    }

    byte[] key = ("key " + random.nextInt(50)).getBytes(UTF_8);
    Command command =
        random.nextInt(4) == 0
            ? new Command.Delete(List.of(key, "key 1".getBytes(UTF_8)))
            : new Command.Set(key, new byte[random.nextInt(1000)]);
    return OldValues.encode(command);
  }
}
