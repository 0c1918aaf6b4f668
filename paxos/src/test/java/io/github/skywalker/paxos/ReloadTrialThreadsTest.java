package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trial of a checkpoint, while a call of the machine blocks. Rule C28. */
@Tag("real-time")
@Tag("extended")
final class ReloadTrialThreadsTest extends TriedCounters {
  @TempDir Path directory;

  private final CompletableFuture<Void> entered = new CompletableFuture<>();
  private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

  private void block() {
    entered.complete(null);
    mayReturn.orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Test
  void theLoadWaitsForACapturedQuery() throws IOException {
    List<Integer> loadsAtAnswer = new ArrayList<>();
    class SlowQueries extends Counter {
      @Override
      public Optional<CapturedQuery> captureQuery(byte[] question) {
        return Optional.of(
            new CapturedQuery() {
              @Override
              public byte[] answer() {
                block();
                loadsAtAnswer.add(loads.get());
                return question;
              }

              @Override
              public void close() {}
            });
      }
    }
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      Node node = start(cluster, 1, options -> options.machine(SlowQueries::new));
      var answer = node.query(group, new byte[1], ReadConsistency.LINEARIZABLE);
      entered.join();
      var taken = node.control().local().checkpoint(group);
      write(node);
      assertFalse(taken.isDone());
      mayReturn.complete(null);
      taken.join();
      answer.join();
      assertEquals(List.of(0), loadsAtAnswer);
      assertEquals(1, loads.get());
    }
  }

  @Test
  void aMasterHandsOverDuringALongLoad() throws IOException {
    class SlowLoads extends Counter {
      @Override
      public void restoreStream(DataInputStream in) throws IOException {
        block();
        super.restoreStream(in);
      }
    }
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      var _ = start(cluster, 3, options -> options.machine(SlowLoads::new));
      List<Node> nodes = new ArrayList<>(cluster.runningNodes());
      nodes.forEach(each -> assertEquals(1, count(each)));
      Node master =
          nodes.stream().filter(each -> LocalReplica.of(each, group).isMaster()).findAny().get();
      nodes.remove(master);
      var taken = master.control().local().checkpoint(group);
      entered.join();
      var written = nodes.get(0).propose(group, new byte[1]);
      Wait.seconds(30).until(() -> !LocalReplica.of(master, group).isMaster());
      write(nodes.get(0));
      assertFalse(taken.isDone());
      assertTrue(master.health().isReady());
      mayReturn.complete(null);
      taken.join();
      assertEquals(Status.OK, written.join().status());
      assertEquals(3, count(master));
    }
  }
}
