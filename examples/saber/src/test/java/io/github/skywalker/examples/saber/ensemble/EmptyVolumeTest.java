package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts servers with their ids and files, but without their data. */
@Tag("extended")
@Tag("real-time")
class EmptyVolumeTest {

  @TempDir Path directory;

  @Test
  void eachServerInTurnRejoinsAsANewNodeAndIsOkOnlyWhenItVotes() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 3, "snapCount=10")) {
      Writes writes = new Writes(cluster);
      // An orchestrator may wait for each founder before it starts the next one.
      cluster.launch(3, 1);
      Await.until("a founder is ok", () -> cluster.ruok(1).equals("imok"));
      cluster.launch(3, 2, 3);
      writes.checkAndAdd(1, 2, 3);
      Set<Integer> used = new HashSet<>(Set.of(1, 2, 3));
      assertEquals(3, cluster.node(3).orElseThrow().self().nodeId());

      for (int server : List.of(3, 2, 1, 3)) {
        cluster.empty(server);
        cluster.launch(3, server);
        Await.until("it is ok", () -> cluster.ruok(server).equals("imok"));
        Await.until("its start has returned", () -> cluster.node(server).isPresent());
        Node node = cluster.node(server).orElseThrow();
        assertTrue(LocalReplica.of(node, 0).membership().contains(node.self().nodeId()));
        assertEquals(3, LocalReplica.of(node, 0).membership().members().size());
        assertTrue(used.add(node.self().nodeId()));
        writes.checkAndAdd(server);
      }

      cluster.stop(1, 2, 3);
      cluster.launch(3, 1, 3);
      writes.checkAndAdd(1, 3);
    }
  }

  @Test
  void withoutAMajorityItWaitsAndSaysWhatToDo() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 3)) {
      Writes writes = new Writes(cluster);
      cluster.launch(3, 1, 2, 3);
      writes.checkAndAdd(1, 2, 3);
      // Only servers 2 and 3 hold this write, and server 3 loses it.
      cluster.stop(1);
      writes.checkAndAdd(2);
      cluster.stop(2);
      cluster.empty(3);

      cluster.launch(3, 1, 3);
      Await.until(
          "it explains", () -> cluster.ruok(3).contains("Start the servers that have data"));
      assertFalse(writes.attempt(1) || writes.attempt(3));
      assertFalse(cluster.node(3).isPresent());

      cluster.launch(3, 2);
      cluster.awaitMembers(1, 2, 3);
      writes.checkAndAdd(1, 3);

      cluster.empty(1, 2);
      cluster.launch(3, 1, 2);
      for (int server : List.of(1, 2)) {
        Await.until("it explains", () -> cluster.ruok(server).contains("skywalker recover"));
        assertFalse(writes.attempt(server));
      }
    }
  }

  @Test
  void theFirstServerJoinsItsGrownEnsembleAlsoWithItsFirstFile() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 3)) {
      Writes writes = new Writes(cluster);
      cluster.launch(1, 1);
      writes.checkAndAdd(1);
      cluster.launch(3, 1, 2, 3);
      cluster.awaitMembers(1, 2, 3);

      cluster.empty(1);
      cluster.launch(1, 1);
      cluster.awaitMembers(1, 2, 3);
      writes.checkAndAdd(1, 2);
    }
  }

  @Test
  void theCertificateOfAServerIsValidForItsNewNode() throws Exception {
    TestAuthority authority = new TestAuthority("test");
    List<TlsOptions> files = new ArrayList<>();
    for (int server = 1; server <= 3; server++) {
      files.add(
          authority.issueNode(
              Files.createDirectory(directory.resolve("tls-" + server)), "saber", server));
    }
    try (ChangingCluster cluster = new ChangingCluster(directory, 3)) {
      cluster.useTls(server -> files.get(server - 1));
      cluster.launch(3, 1, 2, 3);
      cluster.awaitMembers(1, 2, 3);
      cluster.empty(3);
      cluster.launch(3, 3);
      cluster.awaitMembers(1, 2, 3);
      assertNotEquals(3, cluster.node(3).orElseThrow().self().nodeId());
    }
  }

  /**
   * Server 1 always keeps its disk, and each file lists it, so no second ensemble is legitimate.
   */
  @Test
  @Tag("long")
  void noOrderOfStartsLossesAndFilesLosesAWrite() throws Exception {
    int first = Integer.getInteger("firstSeed", 0);
    for (int seed = first; seed < first + Integer.getInteger("seeds", 3); seed++) {
      Random random = new Random(seed);
      try (ChangingCluster cluster = new ChangingCluster(directory.resolve("" + seed), 5)) {
        Writes writes = new Writes(cluster);
        cluster.launch(3, 1, 2, 3);
        writes.checkAndAdd(1, 2, 3);
        int listed = 3;
        for (int step = 0; step < 60; step++) {
          int server = 1 + random.nextInt(5);
          switch (random.nextInt(12)) {
            case 0 -> listed = 1 + 2 * random.nextInt(3);
            case 1 -> cluster.stop(server);
            case 2 -> cluster.empty(Math.max(2, server));
            default -> cluster.launch(Math.max(server, listed), server);
          }
          // The pause varies the moment of the next fault.
          Thread.sleep(random.nextInt(500));
          IntStream.rangeClosed(1, 5).forEach(writes::attempt);
        }
        System.out.println("seed " + seed + ": " + writes.count() + " acknowledged writes");
      }
    }
  }
}
