package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.LogLines;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts servers with their data, and with files that the others do not have. */
@Tag("extended")
@Tag("real-time")
class OutdatedFileTest {

  @TempDir Path directory;

  @Test
  void oneFileChangesNeitherTheMembersNorTheirLines() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 3)) {
      Writes writes = new Writes(cluster);
      cluster.launch(3, 1, 2, 3);
      writes.checkAndAdd(1, 2, 3);
      Await.until("all are listed", () -> config(cluster).lines().count() == 4);
      String config = config(cluster);

      restartAndAwaitRefusal(cluster, List.of());
      restartAndAwaitRefusal(
          cluster, List.of(cluster.line(1), observer(cluster, 2), observer(cluster, 3)));
      restartAndAwaitRefusal(cluster, List.of(observer(cluster, 1), cluster.line(2)));
      assertEquals(config, config(cluster));

      // A server that is down may have crashed, so it does not agree.
      cluster.stop(3);
      restartAndAwaitRefusal(cluster, List.of(cluster.line(1)));

      cluster.stop(1);
      cluster.launch(3, 3);
      writes.checkAndAdd(2, 3);
    }
  }

  private static String observer(ChangingCluster cluster, int server) {
    return cluster.line(server) + ":observer";
  }

  private static String config(ChangingCluster cluster) throws Exception {
    Await.until("server 2 serves", () -> Probe.isServing(cluster.address(2)));
    try (RawClient client = RawClient.open(cluster.address(2))) {
      client.succeed(Call.SYNC);
      byte[] data = client.succeed(Call.get(Tree.CONFIG)).data().getData();
      return new String(data, StandardCharsets.UTF_8);
    }
  }

  private static void restartAndAwaitRefusal(ChangingCluster cluster, List<String> lines)
      throws Exception {
    cluster.stop(1);
    try (LogLines log = new LogLines(Roster.class)) {
      cluster.launchWith(1, lines);
      Await.until("server 1 has decided", () -> log.count("INFO", "The members ") > 0);
      assertEquals(0, log.count("INFO", "The members are now"));
      assertTrue(log.count("INFO", "If this file is outdated") > 0);
    }
  }

  @Test
  void twoOfThreeFilesLeaveOneServerAndTheRemovedOneSaysSo() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 3)) {
      Writes writes = new Writes(cluster);
      cluster.launch(3, 1, 2, 3);
      writes.checkAndAdd(1, 2, 3);
      assertEquals("imok", cluster.ruok(3));

      cluster.launchWith(2, List.of(cluster.line(1), observer(cluster, 2)));
      cluster.launch(1, 1);
      cluster.awaitMembers(1);
      Await.until("it explains", () -> cluster.ruok(3).contains("was removed from the members"));
      Await.until("it does not serve", () -> !writes.attempt(3));
      writes.checkAndAdd(1, 2);
      assertEquals("imok", cluster.ruok(2));

      // After a restart it may be about to be added again, and a rolling restart must continue.
      try (LogLines log = new LogLines(Standing.class)) {
        cluster.launch(3, 3);
        Await.until("it explains", () -> log.count("WARN", "serves no clients until") > 0);
      }
      Await.until("it is ok", () -> cluster.ruok(3).equals("imok"));
      assertFalse(writes.attempt(3));
    }
  }
}
