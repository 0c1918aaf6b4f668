package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which nodes are ready when a command blocks its thread on one or all of them. */
@Tag("real-time")
final class HangingCommandTest {
  private static final String TYPE = "tested";

  @TempDir Path directory;
  private ManagedCluster cluster;
  private Duration replaceAfter = Duration.ofMinutes(10);

  @BeforeEach
  void create() throws IOException {
    cluster = new ManagedCluster(directory, 4);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void release(GroupType type) {
    cluster.managedOptions = managed -> managed.groupType(TYPE, type).replaceAfter(replaceAfter);
  }

  private void found(int nodes, GroupType type) throws IOException {
    release(type);
    cluster.startFirst(nodes);
    Await.seconds(30).until(() -> cluster.node(0).formats().isFinalized());
  }

  private Health await(int place, Predicate<Health> condition) {
    return Await.seconds(30).until(() -> cluster.node(place).health(), condition);
  }

  private void awaitBroken(int place, int group) {
    await(place, health -> health.isReady() && health.brokenGroups().equals(Set.of(group)));
  }

  @Test
  @Tag("extended")
  void aLongHangMakesANodeUnreadyOnlyWhileAnotherMemberExecutes() throws Exception {
    List<GatedMachine> gates =
        IntStream.range(0, 3).mapToObj(place -> new GatedMachine("execute")).toList();
    for (int place = 0; place < 3; place++) {
      GatedMachine gate = gates.get(place);
      release(group -> group.machine(gate));
      cluster.start(place);
    }
    cluster.awaitLayout(0, layout -> layout.nodes().size() == 3);
    try {
      int group = cluster.catalog(0).createGroup("hangs", TYPE, 3).join();
      for (int place = 0; place < 3; place++) {
        await(place, Health::isReady);
      }
      cluster.node(0).propose(group, new byte[1], result -> {});
      for (int place = 0; place < 3; place++) {
        awaitBroken(place, group);
      }
      Await.seconds(30)
          .during(Duration.ofSeconds(9))
          .until(() -> IntStream.range(0, 3).allMatch(at -> cluster.node(at).health().isReady()));

      gates.get(1).release();
      gates.get(2).release();
      await(1, health -> health.isReady() && health.warnings().isEmpty());
      await(2, health -> health.isReady() && health.warnings().isEmpty());
      assertEquals(Status.OK, cluster.node(1).propose(group, new byte[1]).join().status());
      Await.seconds(30)
          .during(Duration.ofSeconds(2))
          .until(() -> !cluster.node(0).health().isReady());
      Health hung = cluster.node(0).health();
      assertTrue(hung.toString().contains("another member executes"), hung::toString);

      gates.get(0).release();
      await(0, Health::isReady);
    } finally {
      gates.forEach(GatedMachine::release);
    }
  }

  @Test
  @Tag("extended")
  void aCommandThatHangsEverywhereTakesNoNodeOut() throws Exception {
    List<GatedMachine> machines = new CopyOnWriteArrayList<>();
    found(
        3,
        group -> {
          GatedMachine machine = new GatedMachine("execute");
          machines.add(machine);
          group.machine(machine).maxValueBytes(1024).windowInstances(64);
        });
    try {
      int group = cluster.catalog(0).createGroup("hangs", TYPE, 3).join();
      for (int i = 0; i < 1.2 * Replica.NEAR_INSTANCES; i++) {
        cluster.node(0).propose(group, new byte[600], result -> {}); // One instance each.
      }
      for (int place = 0; place < 3; place++) {
        await(place, health -> health.isReady() && health.toString().contains("not caught up"));
        awaitBroken(place, group);
      }

      machines.get(0).release();
      Await.seconds(30)
          .until(() ->
              IntStream.range(0, 3)
                      .mapToObj(place -> cluster.node(place).health())
                      .filter(health ->
                          !health.isReady()
                              && health.brokenGroups().isEmpty()
                              && Stream.of("not caught up", "another member executes")
                                  .anyMatch(health.toString()::contains))
                      .count()
                  == 2);
    } finally {
      machines.forEach(GatedMachine::release);
    }
  }
}
