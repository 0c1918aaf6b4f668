package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries that a machine answers slowly from a captured state. Rules R7, E14. */
@VirtualTime
final class SlowQueryTest {
  private static final byte[] QUESTION = {7};
  private static final String WARNING = "a query from a snapshot";

  private final AtomicInteger runs = new AtomicInteger();

  @TempDir Path directory;

  private final class SlowMachine implements QueryMachine {
    private final Runnable work;

    SlowMachine(Runnable work) {
      this.work = work;
    }

    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      throw new AssertionError("Each query is captured");
    }

    @Override
    public Optional<CapturedQuery> captureQuery(byte[] question) {
      return Optional.of(
          new CapturedQuery() {
            @Override
            public byte[] answer() {
              runs.incrementAndGet();
              work.run();
              return question;
            }

            @Override
            public void close() {}
          });
    }
  }

  private void start(ManagedCluster cluster, Runnable work) throws IOException {
    for (int place = 0; place < 3; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    cluster.managedOptions =
        managed -> managed.groupType("slow", group -> group.machine(new SlowMachine(work)));
    cluster.startFirst(3).catalog(0).createGroup("g", "slow", 3).join();
    cluster.awaitSettled(0, layout -> true);
  }

  private static boolean warns(List<Node> nodes) {
    return nodes.stream().anyMatch(node -> node.health().warnings().toString().contains(WARNING));
  }

  @Test
  void aQueryThatHasBegunRunsOnceAndIsAWarningAfterTheTimeoutOfItsGroup() throws IOException {
    SlowLoops loops = new SlowLoops();
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      List<Boolean> warnings = new ArrayList<>();
      start(
          cluster,
          () -> {
            for (int i = 0; i < 3; i++) { // Longer than half of the client's timeout.
              VirtualBed.pass(Duration.ofSeconds(8));
              warnings.add(warns(cluster.runningNodes()));
            }
          });
      cluster.worlds.values().forEach(world -> loops.take(world, "queries"));
      try (VirtualClient client =
          VirtualClient.connect(Duration.ofSeconds(30), cluster.address(0))) {
        var answer = client.group("g").query(QUESTION);

        loops.runUntil(answer::isDone);

        assertArrayEquals(QUESTION, answer.join());
        assertEquals(1, runs.get());
        assertEquals(List.of(false, true, true), warnings);
        assertFalse(warns(cluster.runningNodes()));
      } finally {
        cluster.worlds.values().forEach(loops::giveBack);
      }
    }
  }

  @Test
  void aWaitingQueryDoesNotBeginAfterItsClientHasClosed() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      start(cluster, () -> VirtualBed.work(Duration.ofSeconds(2)));
      try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
        client.group("g").propose(QUESTION).join(); // Finds the master.
        var _ = client.group("g").query(QUESTION);
        var second = client.group("g").query(QUESTION);
        VirtualBed.pass(Duration.ofSeconds(1));
        assertFalse(second.isDone());
      }

      VirtualBed.pass(Duration.ofSeconds(5));

      assertEquals(1, runs.get());
    }
  }
}
