package io.github.skywalker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.testkit.sim.SilencedLogs;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients choose commands from results, and refusals are counted. */
@Tag("extended")
@ExtendWith(SilencedLogs.class)
class ResultsTest {
  private static final String REFUSED = "unknown receipt";

  /** A lease returns a receipt that no client can guess, and that is valid once, in its group. */
  static class Leases implements RefusingMachine {
    private final Set<String> receipts = new HashSet<>();
    private long leases;

    @Override
    public Object execute(Execution execution) {
      String command = new String(execution.copyValue(), UTF_8);
      if (command.equals("lease")) {
        String receipt = "receipt " + execution.group() + "/" + ++leases;
        receipts.add(receipt);
        return receipt;
      }
      return receipts.remove(command) ? "done" : REFUSED;
    }

    @Override
    public boolean isRefusal(@Nullable Object output) {
      return REFUSED.equals(output);
    }
  }

  private static SimulationOptions.Builder drawing(String... commands) {
    return SimulationOptions.builder(
            Leases::new, random -> commands[random.nextInt(commands.length)].getBytes(UTF_8))
        .operations(40)
        .faults(4)
        .duration(Duration.ofSeconds(10));
  }

  private static Optional<byte[]> acknowledge(
      byte[] command, @Nullable Object output, RandomGenerator random) {
    return Optional.of(String.valueOf(output))
        .filter(text -> text.startsWith("receipt"))
        .map(text -> text.getBytes(UTF_8));
  }

  private static String errorOf(SimulationOptions.Builder options) {
    return assertThrows(SimulationFailure.class, () -> Simulation.run(1, options.build())).error();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientAcknowledgesItsLeaseInTheSameGroup(boolean isManaged) {
    Set<String> acknowledged = new HashSet<>();
    SimulationOptions options =
        drawing("lease")
            .groups(2)
            .managed(isManaged)
            .nextCommand(ResultsTest::acknowledge)
            .outputCheck((command, output) -> {
              if ("done".equals(output)) {
                acknowledged.add(new String(command, UTF_8));
              }
            })
            .build();

    SimulationReport report = Simulation.run(1, options);

    assertTrue(acknowledged.size() >= 5, acknowledged::toString);
    assertEquals(0, report.refused());
    assertEquals(report, Simulation.run(1, options));
  }

  @Test
  void aClientThatAlwaysContinuesIsStopped() {
    SimulationOptions.Builder options = drawing("lease").faults(0).duration(Duration.ofMinutes(1));
    long alone = Simulation.run(1, options.build()).executions();

    options.nextCommand((command, output, random) -> Optional.of(command));
    long continued = Simulation.run(1, options.build()).executions();

    assertTrue(continued > 5 * alone && continued < 60 * alone, alone + " and " + continued);
  }

  @Test
  void anExceptionOfTheChoiceFailsTheRun() {
    String error =
        errorOf(
            drawing("lease")
                .nextCommand((command, output, random) -> {
                  throw new IllegalStateException("no idea");
                }));

    assertTrue(error.startsWith("nextCommand throws java.lang.IllegalStateException"), error);
  }

  @Test
  void refusalsAreCountedAndEndAClient() {
    SimulationOptions options =
        drawing("lease", "guess")
            .nextCommand((command, output, random) -> {
              assertEquals("lease", new String(command, UTF_8));
              return Optional.empty();
            })
            .build();

    SimulationReport report = Simulation.run(1, options);

    assertTrue(report.refused() > 0 && report.refused() < report.executions(), report::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunWithOnlyRefusalsFails(boolean isManaged) {
    String error = errorOf(drawing("guess").managed(isManaged));

    assertTrue(error.startsWith("no command has taken effect") && error.contains(REFUSED), error);
  }
}
