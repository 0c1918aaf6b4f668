package io.github.skywalker.testkit;

import static io.github.skywalker.testkit.SimulationKitTest.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.SimulationKitTest.Votes;
import io.github.skywalker.testkit.sim.SilencedLogs;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a simulation that deploys a new release of a machine. */
@ExtendWith(SilencedLogs.class)
@Tag("extended")
class DeploymentTest {

  /** Counts votes, and throws at any other command. */
  static class Old extends Votes implements QueryMachine {
    @Override
    public Object execute(Execution execution) {
      if (!textOf(execution).startsWith("option")) {
        throw new IllegalArgumentException("unknown command");
      }
      return super.execute(execution);
    }

    @Override
    public byte[] query(byte[] question) {
      return votes.toString().getBytes(UTF_8);
    }
  }

  /** In version 1, it has the command "clear", and a vote counts twice in the total. */
  static class New extends Old {
    @Override
    public int version() {
      return 1;
    }

    boolean isRaised(Execution execution) {
      return execution.version() >= 1;
    }

    @Override
    public Object execute(Execution execution) {
      if (textOf(execution).equals("clear")) {
        votes.clear();
        return "cleared";
      }
      total += isRaised(execution) ? 1 : 0;
      return super.execute(execution);
    }

    @Override
    public byte[] query(byte[] question) {
      return (total + " in " + votes).getBytes(UTF_8);
    }
  }

  /** Writes another format of checkpoints from the start, and reads both. */
  static class NewFormat extends New {
    private static final int MARK = -1;

    @Override
    public StreamWriter captureStream() {
      StreamWriter former = super.captureStream();
      return out -> {
        out.writeInt(MARK);
        out.writeInt(Integer.MAX_VALUE);
        former.writeTo(out);
      };
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      byte[] all = in.readAllBytes();
      int header = headerOf(all);
      super.restoreStream(
          new DataInputStream(new ByteArrayInputStream(all, header, all.length - header)));
    }

    int headerOf(byte[] checkpoint) {
      return ByteBuffer.wrap(checkpoint).getInt() == MARK ? 2 * Integer.BYTES : 0;
    }
  }

  private static String textOf(Execution execution) {
    return new String(execution.copyValue(), UTF_8);
  }

  private static byte[] vote(RandomGenerator random) {
    return ("option " + random.nextInt(5)).getBytes(UTF_8);
  }

  private static SimulationOptions.Builder from(Supplier<StateMachine> old) {
    return SimulationOptions.builder(old, DeploymentTest::vote)
        .operations(100)
        .faults(8)
        .duration(Duration.ofSeconds(6));
  }

  private static SimulationOptions.Builder to(Supplier<StateMachine> next) {
    return from(Old::new).newRelease(next).newCommands(random -> "clear".getBytes(UTF_8));
  }

  /** The run is short, because each failure is followed by a search for a smaller run. */
  private static String errorOf(SimulationOptions.Builder options) {
    SimulationOptions few =
        options.faults(0).operations(30).duration(Duration.ofSeconds(3)).build();
    return assertThrows(SimulationFailure.class, () -> Simulation.run(1, few)).error();
  }

  private static long count(SimulationReport report, String event) {
    return report.trace().stream().filter(line -> line.contains(event)).count();
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
  void correctReleasesPass(long seed, boolean isManaged) {
    SimulationOptions options =
        to(New::new).queries(DeploymentTest::vote).managed(isManaged).build();

    SimulationReport report = Simulation.run(seed, options);

    assertTrue(report.rollbacks() > 0, report::toString);
    assertEquals((isManaged ? 4 : 3) + report.rollbacks(), count(report, "gets the new release"));
    assertTrue(report.newCommands() > 0, report::toString);
    assertTrue(count(report, "in version 1") > 0, report::toString);
    assertTrue(report.executions() > report.newCommands(), report::toString);
  }

  /** With this seed, a group whose version has risen moves to a node with the old release. */
  @Test
  void aReplicaThatHaltsAsTooOldIsNoError() {
    SimulationOptions options =
        to(New::new).queries(DeploymentTest::vote).managed(true).nodes(6).groups(2).build();
    SimulationReport report = Simulation.run(102, options);
    assertTrue(report.newCommands() > 0, report::toString);
  }

  @Test
  void aSingleNodeIsNotRolledBack() {
    SimulationReport report = Simulation.run(1, to(New::new).nodes(1).build());
    assertEquals(0, report.rollbacks());
    assertTrue(report.newCommands() > 0, report::toString);
  }

  @Test
  void aSeedRepeatsTheDeployment() {
    SimulationOptions options = to(New::new).build();
    assertEquals(Simulation.run(4, options), Simulation.run(4, options));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMachineWithAVersionRisesWithoutADeployment(boolean isManaged) {
    SimulationOptions options =
        from(New::new).requiredVersion(command -> 1).managed(isManaged).build();

    SimulationReport report = Simulation.run(1, options);

    assertTrue(report.executions() > 0, report::toString);
    assertEquals(count(report, "executes instance"), count(report, "in version 1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleaseThatIgnoresTheVersionIsFound(boolean isManaged) {
    Supplier<StateMachine> next =
        () ->
            new New() {
              @Override
              boolean isRaised(Execution execution) {
                return true;
              }
            };
    String error = errorOf(to(next).managed(isManaged));
    assertContains(error, "returns another output");
    assertContains(error, "(old release)");
    assertContains(error, "Execution.version() is 0. In this version, the new release must");
  }

  @Test
  void aChangeWithoutAHigherVersionIsFound() {
    Supplier<StateMachine> next =
        () ->
            new Old() {
              @Override
              public Object execute(Execution execution) {
                total++;
                return super.execute(execution);
              }
            };
    assertContains(
        errorOf(from(Old::new).newRelease(next)), "Both releases have version 0. Raise version()");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewCommandThatRequiresNoVersionIsFound(boolean isManaged) {
    String error = errorOf(to(New::new).requiredVersion(command -> 0).managed(isManaged));
    assertContains(error, "(old release)");
    assertContains(error, "unknown command");
    assertContains(
        error,
        "A new command was executed in version 0. Propose it with"
            + " ProposeOptions.withRequiredVersion(1).");
  }

  @Test
  void aNewCommandThatTheOldReleaseMistakesIsFound() {
    SimulationOptions.Builder options =
        from(Votes::new)
            .newRelease(New::new)
            .newCommands(random -> "clear".getBytes(UTF_8))
            .requiredVersion(command -> 0);
    String error = errorOf(options);
    assertContains(error, "returns another output");
    assertContains(error, "A new command was executed in version 0.");
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "4, true"})
  void aCheckpointThatTheOldReleaseCannotReadIsFound(int nodes, boolean isManaged) {
    String error = errorOf(to(NewFormat::new).nodes(nodes).managed(isManaged));
    assertContains(error, "(old release)");
    assertContains(error, "The new release has written this checkpoint.");
  }

  @Test
  void aCheckpointThatTheNewReleaseCannotReadIsFound() {
    Supplier<StateMachine> next =
        () ->
            new NewFormat() {
              @Override
              int headerOf(byte[] checkpoint) {
                return 2 * Integer.BYTES;
              }
            };
    String error = errorOf(to(next).nodes(1));
    assertContains(error, "(new release)");
    assertContains(error, "The old release has written this checkpoint.");
  }

  @Test
  void filesThatTheOldReleaseCannotOpenAfterARollbackAreFound() {
    MachineFactory old =
        directory -> {
          if (Files.exists(directory.resolve("converted"))) {
            throw new IOException("unknown format");
          }
          return new Old();
        };
    MachineFactory next =
        directory -> {
          Files.write(directory.resolve("converted"), new byte[0]);
          return new New();
        };
    assertContains(
        errorOf(SimulationOptions.builder(old, DeploymentTest::vote).newRelease(next)),
        "(old release): the creation of a machine throws java.io.IOException: unknown format");
  }

  private static String refusalOf(SimulationOptions.Builder options) {
    return String.valueOf(
        assertThrows(IllegalArgumentException.class, () -> Simulation.run(1, options.build()))
            .getMessage());
  }

  @Test
  void releasesThatDoNotFitAreRefused() {
    Supplier<StateMachine> otherId =
        () ->
            new New() {
              @Override
              public int machineId() {
                return 1002;
              }
            };
    Supplier<StateMachine> bare = () -> execution -> "";
    assertContains(refusalOf(to(otherId)), "has the id 1002, and the old one 1001");
    assertContains(refusalOf(from(New::new).newRelease(Old::new)), "has version 0, and the old");
    assertContains(refusalOf(to(Old::new)), "Raise its version()");
    assertContains(refusalOf(from(Old::new).newRelease(bare)), "must both have checkpoint()");
    assertContains(
        refusalOf(from(Old::new).newRelease(Votes::new).queries(DeploymentTest::vote)),
        "does not implement QueryMachine");
    assertContains(
        refusalOf(from(Old::new).newCommands(DeploymentTest::vote)), "Call newRelease()");
    assertContains(
        refusalOf(to(New::new).requiredVersion(command -> 2)), "has the versions 0 to 1");
  }
}
