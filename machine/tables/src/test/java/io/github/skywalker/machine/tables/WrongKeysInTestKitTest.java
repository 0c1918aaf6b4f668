package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationOptions;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WrongKeysInTestKitTest {
  record Visit(String page) implements Command<Void> {}

  private static final Service SERVICE = Service.of(Visit.class).withKey("page");

  /** Keeps a total under a key of its own, which belongs to one of the shards. */
  private static final class Visits extends TableMachine {
    Visits(boolean isInTimer) {
      super(SERVICE);
      Table<String, Long> counts = table("counts", String.class, Long.class);
      Timers<String> later =
          timers("later", String.class, page -> counts.put(page.equals("p0") ? "total" : page, 1L));
      onVoidCommand(
          Visit.class,
          visit -> {
            if (isInTimer) {
              later.set(visit.page(), Duration.ZERO);
            } else {
              counts.put("total", 1L);
            }
          });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRowOfAnotherKeyFailsTheRun(boolean isInTimer) {
    SimulationOptions options =
        SimulationOptions.builder(
                () -> new Visits(isInTimer),
                random -> SERVICE.codecs().command(new Visit("p" + random.nextInt(2))))
            .operations(10)
            .build();

    String text =
        String.valueOf(
            assertThrows(AssertionError.class, () -> Simulation.run(1, options)).getMessage());
    assertTrue(
        text.contains("was refused. Wrong key")
            && text.contains("has used the key \"total\" in \"counts\""),
        text);
  }
}
