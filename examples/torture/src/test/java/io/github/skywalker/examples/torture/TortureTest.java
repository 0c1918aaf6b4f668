package io.github.skywalker.examples.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.examples.service.process.SystemCommand;
import io.github.skywalker.examples.torture.cluster.Fault;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.cluster.ServiceSettings;
import io.github.skywalker.examples.torture.history.History;
import io.github.skywalker.examples.torture.history.HistoryCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Performs complete runs. With {@code -Plong} they take three minutes, or longer with {@code
 * -Dseconds=3600}.
 *
 * <p>The long runs include broken builds of the library, whose errors must be detected:
 *
 * <ul>
 *   <li>A node replies before the sync.
 *   <li>A node answers reads without asking a majority.
 *   <li>A managed group executes repeated proposals.
 *   <li>A client sends its newest proposal first.
 *   <li>A client reports a cancellation without asking the group.
 *   <li>A cluster does not call its join addresses.
 *   <li>A replay in the ledger throws after an orderly restart.
 * </ul>
 */
@EnabledOnOs(OS.LINUX) // uses addresses 127.0.x.y, signals and /proc
@Tag("extended")
@Tag("real-time")
class TortureTest {

  private static final int SECONDS = Integer.getInteger("seconds", 180);
  private static final long SEED = Long.getLong("seed", System.nanoTime() % 1_000_000);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Results run(int seconds, long seed, int groups, List<Fault> faults, String front)
      throws Exception {
    return new Torture(
            new RunSettings(
                ServiceSettings.of(ServiceSettings.Kind.LIBRARY),
                seconds,
                seed,
                3,
                groups,
                6,
                1000,
                faults,
                true,
                300,
                1_000_000,
                directory.resolve("run"),
                true,
                front),
            System.out)
        .run();
  }

  @Test
  void aClusterSurvivesAFewFaults() throws Exception {
    Results results =
        run(
            6,
            1,
            2,
            List.of(Fault.KILL_MASTER, Fault.ISOLATE_MASTER, Fault.PAUSE_SHORT, Fault.CUTS),
            "");
    assertEquals(List.of(), results.wrong());
    assertEquals(List.of(), results.undecided());
    assertFalse(results.faults().isEmpty());
    History history = History.read(directory.resolve("run").resolve(Torture.HISTORY));
    assertTrue(history.size() > 500, "steps: " + history.size());
    assertEquals(List.of(), HistoryCheck.judge(history, 100_000).wrong());
  }

  @Test
  @Tag("long")
  void aClusterSurvivesAllFaults() throws Exception {
    Results results = run(SECONDS, SEED, 3, List.of(), "");
    assertEquals(List.of(), results.wrong());
    assertEquals(List.of(), results.undecided());
  }

  @Test
  @Tag("long")
  void aReplyBeforeTheSyncIsDetected() throws Exception {
    assertIsDetected(
        BrokenBuild.REPLY_BEFORE_SYNC, List.of(Fault.KILL_MASTER, Fault.KILL_ALL, Fault.POWER_CUT));
  }

  @Test
  @Tag("long")
  void aReadWithoutAMajorityIsDetected() throws Exception {
    assertIsDetected(
        BrokenBuild.READS_WITHOUT_MAJORITY,
        List.of(Fault.ISOLATE_MASTER, Fault.PAUSE_MASTER, Fault.HALVES, Fault.ONE_WAY));
  }

  private Results runManaged(int seconds, List<Fault> faults, String front) throws Exception {
    return runService(ServiceSettings.Kind.MANAGED, seconds, faults, front, results -> false);
  }

  private Results runService(
      ServiceSettings.Kind kind,
      int seconds,
      List<Fault> faults,
      String front,
      Predicate<Results> isEnough)
      throws Exception {
    return new Torture(
            new RunSettings(
                ServiceSettings.of(kind),
                seconds,
                SEED,
                kind.nodes,
                kind.groups,
                6,
                1000,
                faults,
                true,
                kind.checkpointInstances,
                kind.keptInstances,
                directory.resolve("run"),
                true,
                front),
            System.out,
            isEnough)
        .run();
  }

  @Test
  @Tag("long")
  void aManagedClusterSurvivesAllFaults() throws Exception {
    Results results = runManaged(SECONDS, List.of(), "");
    assertEquals(List.of(), results.wrong());
    assertEquals(List.of(), results.undecided());
  }

  @Test
  @Tag("long")
  void defectsOfSessionsAreDetected() throws Exception {
    assertManagedRunReports(
        List.of("executed twice", "had the fate NEVER", "executed out of order"),
        Fault.DELAYS,
        BrokenBuild.REPETITIONS_ARE_EXECUTED,
        BrokenBuild.CANCELLED_WITHOUT_ASKING,
        BrokenBuild.NEWEST_PROPOSAL_FIRST);
  }

  @Test
  @Tag("long")
  void aSecondClusterIsDetected() throws Exception {
    assertManagedRunReports(
        List.of("a second cluster"), Fault.EMPTY_JOIN_NODES, BrokenBuild.NO_INVITATIONS);
  }

  /**
   * Needs the jar of the ledger, which a build of all modules leaves. Only some restarts use the
   * kept feed, which reveals the defect. So the restarts continue until the first error.
   */
  @Test
  @Tag("long")
  void aHaltAfterAnOrderlyRestartIsDetected() throws Exception {
    Path broken = directory.resolve("broken");
    BrokenBuild.REPLAY_THROWS.compile(broken);

    Results results =
        runService(
            ServiceSettings.Kind.LEDGER,
            1200,
            List.of(Fault.ROLLING_RESTART),
            broken.toString(),
            found -> !found.wrong().isEmpty());

    String wrong = results.wrong().toString();
    assertTrue(wrong.contains("halts without a fault"), () -> "seed " + SEED + " found " + wrong);
  }

  private void assertManagedRunReports(List<String> errors, Fault fault, BrokenBuild... defects)
      throws Exception {
    for (BrokenBuild broken : defects) {
      broken.compile(directory.resolve("broken"));
    }
    String wrong =
        runManaged(20, List.of(fault), directory.resolve("broken").toString()).wrong().toString();
    errors.forEach(
        error -> assertTrue(wrong.contains(error), () -> "seed " + SEED + " lacks: " + error));
  }

  /** Detects changes of the sources that would break the next long run. */
  @ParameterizedTest
  @MethodSource("io.github.skywalker.examples.torture.BrokenBuild#all")
  void everyBrokenBuildCompiles(BrokenBuild broken) throws Exception {
    broken.compile(directory.resolve("broken"));
  }

  /**
   * Runs the broken build with only those faults that reveal the defect, because this finds it
   * sooner.
   */
  private void assertIsDetected(BrokenBuild broken, List<Fault> faults) throws Exception {
    assumeTrue(hasCompiler(), "Without gcc, SIGKILL does not lose unsynced data.");
    broken.compile(directory.resolve("broken"));
    Results results = run(180, SEED, 3, faults, directory.resolve("broken").toString());
    assertFalse(results.wrong().isEmpty(), () -> broken + " was not detected with seed " + SEED);
  }

  private static boolean hasCompiler() {
    try {
      SystemCommand.run("gcc", "--version");
      return true;
    } catch (java.io.IOException none) {
      return false;
    }
  }
}
