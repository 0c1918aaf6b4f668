package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts servers whose data directory or {@code myid} does not fit their ensemble. */
@Tag("extended")
@Tag("real-time")
class WrongDirectoryTest {

  @TempDir Path directory;

  /** Starts the participant 1 and the observer 2, and returns their lines. */
  private static List<String> startWithObserver(ChangingCluster cluster) throws Exception {
    List<String> lines = List.of(cluster.line(1), cluster.line(2) + ":observer");
    cluster.launchWith(1, lines);
    cluster.launchWith(2, lines);
    new Writes(cluster).checkAndAdd(1, 2);
    return lines;
  }

  /** Lets server 1 found a new ensemble while server 2 is down, and returns its writes. */
  private static Writes foundAgain(ChangingCluster cluster, List<String> lines) throws Exception {
    cluster.stop(2);
    cluster.empty(1);
    cluster.launchWith(1, lines);
    Writes writes = new Writes(cluster);
    writes.checkAndAdd(1);
    return writes;
  }

  private static boolean hasHalted(ChangingCluster cluster, int server) throws Exception {
    return cluster
        .node(server)
        .filter(node -> LocalReplica.of(node, 0).report().phase() == GroupReport.Phase.HALTED)
        .isPresent();
  }

  @Test
  void anObserverWithOldDataDoesNotHaltANewParticipantAndIsToldTheRepair() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 2);
        LogLines log = new LogLines(OldObservers.class)) {
      List<String> lines = startWithObserver(cluster);
      Writes writes = foundAgain(cluster, lines);

      // Only the participant knows it as an observer.
      cluster.launchWith(2, List.of(cluster.line(1), cluster.line(2)));
      Await.until(
          "the observer has called",
          () -> hasHalted(cluster, 1) || log.count("WARN", "observer 2") > 0);
      assertFalse(hasHalted(cluster, 1));
      cluster.stop(2);

      cluster.launchWith(2, lines);
      Await.until("it explains", () -> cluster.ruok(2).contains("empty " + cluster.data(2)));
      assertFalse(cluster.ruok(2).contains("stop all servers"));
      writes.checkAndAdd(1);

      cluster.empty(2);
      cluster.launchWith(2, lines);
      writes.checkAndAdd(2);
    }
  }

  @Test
  void anObserverWithOldDataDoesNotHaltAParticipantWhoseFileLacksIt() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 2)) {
      List<String> lines = startWithObserver(cluster);
      Writes writes = foundAgain(cluster, List.of(cluster.line(1)));

      cluster.launchWith(2, lines);
      Await.until("it explains", () -> cluster.ruok(2).contains("empty " + cluster.data(2)));
      assertFalse(hasHalted(cluster, 1));
      writes.checkAndAdd(1);
    }
  }

  @Test
  void aMemberHaltsASecondEnsembleAlsoIfTheFilesCallItAnObserver() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 2)) {
      List<String> lines = startWithObserver(cluster);
      Await.until(
          "the observer is promoted",
          () -> {
            Node first = cluster.node(1).orElseThrow();
            MembershipChange add = new MembershipChange.Add(cluster.node(2).orElseThrow().self());
            return first.control().changeEverywhere(add).get().get(0).status() == Status.OK;
          });
      cluster.awaitMembers(1, 2);
      foundAgain(cluster, lines);

      cluster.launchWith(2, lines);
      Await.until("the second ensemble halts", () -> hasHalted(cluster, 1));
    }
  }

  @Test
  void aSecondServerWithTheSameMyidIsToldToChangeItsOwn() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory.resolve("first"), 3);
        ChangingCluster second = new ChangingCluster(directory.resolve("second"), 3)) {
      cluster.launch(3, 1, 2, 3);
      cluster.awaitMembers(1, 2, 3);

      second.launchWith(3, List.of(cluster.line(1), cluster.line(2), cluster.line(3)));
      Exception refusal =
          assertThrows(
              Exception.class, () -> Await.until("it fails", () -> second.node(3).isPresent()));
      assertTrue(Throwables.getStackTraceAsString(refusal).contains("no other server has it"));
      assertThrows(IOException.class, () -> second.stop(3));

      second.launchWith(3, List.of(cluster.line(1), cluster.line(2), second.line(3)));
      Await.until("it explains", () -> second.ruok(3).contains("Another server runs with myid 3"));
      assertTrue(second.ruok(3).contains("give it a myid of its own"));
      cluster.awaitMembers(1, 2, 3);
      assertEquals(3, cluster.node(3).orElseThrow().self().nodeId());
    }
  }
}
