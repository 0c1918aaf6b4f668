package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readiness while queries take long. Rule I8. */
@VirtualTime
@Tag("extended")
final class SlowQueriesTest {
  private final Queue<Runnable> inQuery = new ArrayDeque<>();
  private final List<Integer> groups = new ArrayList<>();
  private ManagedCluster cluster;

  private final class Slow implements QueryMachine {
    @Override
    public byte[] execute(Execution command) {
      return null;
    }

    @Override
    public byte[] query(byte[] question) {
      inQuery.remove().run();
      return question;
    }
  }

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions = all -> all.groupType("slow", group -> group.machine(new Slow()));
    for (int place = 0; place < 3; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    cluster.startFirst(3);
    for (int place = 0; place < 3; place++) {
      groups.add(cluster.catalog(0).createGroup("g" + place, "slow", 3).join());
    }
    VirtualBed.pass(Duration.ofSeconds(15));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** The test runs the query on its own thread, so that time can pass before it returns. */
  private void duringQuery(int place, int group, Runnable meanwhile) {
    HookedWorld world = cluster.worlds.get(place);
    Queue<Runnable> tasks = new ArrayDeque<>();
    world.diverts = (loop, task) -> loop.contains("apply") && tasks.add(task);
    inQuery.add(() -> {
      world.diverts = (loop, task) -> false;
      meanwhile.run();
    });
    var _ = cluster.node(place).query(groups.get(group), new byte[1], ReadConsistency.LOCAL);
    while (!inQuery.isEmpty() || !tasks.isEmpty()) {
      Wait.seconds(5).until(() -> !tasks.isEmpty());
      tasks.remove().run();
    }
  }

  private List<Health> healthAfter(int seconds) {
    VirtualBed.pass(Duration.ofSeconds(seconds));
    return cluster.runningNodes().stream().map(Node::health).toList();
  }

  /** Each group works on two members, so any node could serve all of them. */
  @Test
  void slowQueriesOfDifferentGroupsDoNotTakeAllNodesOut() {
    List<Health> seen = new ArrayList<>();
    duringQuery(
        0, 0, () -> duringQuery(1, 1, () -> duringQuery(2, 2, () -> seen.addAll(healthAfter(12)))));

    assertEquals(3, seen.stream().filter(each -> !each.warnings().isEmpty()).count());
    assertTrue(seen.stream().anyMatch(Health::isReady), seen::toString);
  }
}
