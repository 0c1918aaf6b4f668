package io.github.skywalker.paxos;

import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Health;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which nodes are ready when a command blocks its thread on all of them. */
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
          .until(
              () ->
                  IntStream.range(0, 3)
                          .mapToObj(place -> cluster.node(place).health())
                          .filter(
                              health ->
                                  !health.isReady()
                                      && health.brokenGroups().isEmpty()
                                      && health.toString().contains("not caught up"))
                          .count()
                      == 2);
    } finally {
      machines.forEach(GatedMachine::release);
    }
  }
}
