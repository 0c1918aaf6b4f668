package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.simulation.CrashDisk.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Readiness and stops in a managed cluster whose disks fail. Rules I8, S1. */
@VirtualTime
@Tag("extended")
final class FailedDisksTest {
  @TempDir Path directory;
  private FaultyCounters lab;

  @AfterEach
  void close() {
    lab.close();
  }

  private static void fail(HookedWorld world, Operation failing) {
    world.faults =
        (operation, file) -> operation == failing ? new IOException("Input/output error") : null;
  }

  private void awaitFailedLog(int place) {
    Wait.seconds(5)
        .until(
            lab.cluster.node(place)::health,
            health -> !health.isReady() && health.toString().contains("the log failed"));
  }

  private StopCheck checkStop(int place) {
    return lab.cluster.node(place).control().checkStop(lab.cluster.id(place)).join();
  }

  @Test
  void aNodeWithAFailedDiskHoldsNoNewNodeUpAndShowsNoCutLink() throws IOException {
    lab = FaultyCounters.ephemeral(directory);
    fail(lab.cluster.worlds.get(0), Operation.WRITE);
    lab.cluster.node(2).group("g").propose(new byte[1]).join();
    awaitFailedLog(0);

    lab.start(3);

    Node added = lab.cluster.node(3);
    Wait.seconds(10).until(added::health, Health::isReady);
    Wait.slowly(8, "no cut link")
        .throughout(
            () -> !(added.health() + " " + lab.cluster.node(1).health()).contains("is cut"));
    assertFalse(checkStop(1).isSafe());
    lab.cluster.stop(0);
    Wait.seconds(30).until(() -> lab.report(1).membership().contains(lab.cluster.id(3)));
    assertEquals(1, lab.read(3));
  }

  /** The node has not stored the new start, so its batches must not count for the former one. */
  @Test
  void aNodeExcludesNoPeerThatHasRestartedWhileItsLogHadFailed() throws IOException {
    lab = new FaultyCounters(directory);
    HookedWorld world = lab.hook(0);
    fail(world, Operation.WRITE);
    lab.cluster.node(2).group("g").propose(new byte[1]).join();
    awaitFailedLog(0);
    world.faults = (operation, file) -> null;
    lab.restart(1);
    lab.write("x", 5);
    VirtualBed.pass(Duration.ofSeconds(15));

    lab.restart(0);

    Wait.slowly(8, "a ready node").throughout(() -> lab.cluster.node(1).health().isReady());
  }

  /** The manual names this command as the way to test the disks of an idle cluster. */
  @ParameterizedTest
  @CsvSource({"true,WRITE", "false,WRITE", "false,FORCE"})
  void theFirstWriteShowsTheFailedDisksOfAnIdleCluster(boolean isEphemeral, Operation failing)
      throws IOException {
    lab = isEphemeral ? FaultyCounters.ephemeral(directory) : new FaultyCounters(directory);
    List<HookedWorld> worlds = List.of(lab.hook(0), lab.hook(1));
    lab.write("x", 1);
    VirtualBed.pass(Duration.ofSeconds(10));
    worlds.forEach(world -> fail(world, failing));
    assertTrue(checkStop(2).isSafe());

    var _ = lab.cluster.catalog(2).resumeMoves();

    awaitFailedLog(0);
    awaitFailedLog(1);
    Wait.seconds(1).until(() -> !checkStop(2).isSafe());
  }
}
