package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers wait for room in more groups than the bound of their sender has places. Rule Q9. */
@Tag("extended")
@VirtualTime
final class ManyGroupsRoomTest {
  private static final int GROUPS = 100;

  @TempDir Path directory;

  private final Multiset<Status> results = HashMultiset.create();
  private final List<GroupHandle> answered = new ArrayList<>();

  private ManagedCluster start(int placesOfNode) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.maxPendingProposals(placesOfNode);
    cluster.managedOptions =
        managed -> managed.groupType("sink", group -> group.machine(e -> null));
    cluster.startFirst(3);
    IntStream.range(0, GROUPS)
        .forEach(i -> cluster.node(0).group("g" + i).create("sink", 3).join());
    cluster.awaitSettled(0, layout -> true);
    return cluster;
  }

  /** The loop of the manual. */
  private void load(GroupHandle group, byte[] command, int count) {
    int left = count;
    for (; left > 0 && group.hasRoom(); left--) {
      group.propose(
          command,
          ProposeOptions.DEFAULT,
          result -> {
            results.add(result.status());
            answered.add(group);
          });
    }
    int rest = left;
    if (rest > 0) {
      var _ = group.awaitRoom().thenRun(() -> load(group, command, rest));
    }
  }

  private void loadAll(Function<String, GroupHandle> groups, int bytes, int count) {
    byte[] command = new byte[bytes];
    IntStream.range(0, GROUPS).forEach(i -> load(groups.apply("g" + i), command, count));
    Wait.seconds(60).until(results::size, size -> size == GROUPS * count);
    assertEquals(Set.of(Status.OK), results.elementSet(), results::toString);
  }

  @Test
  void aClientGetsNoRefusalWithValuesOfOneMegabyte() throws IOException {
    try (ManagedCluster cluster = start(1 << 16);
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      loadAll(client::handle, 1_000_000, 3);
    }
  }

  @Test
  void theGroupsOfANodeTakeTurnsWithoutARefusal() throws IOException {
    try (ManagedCluster cluster = start(10)) {
      loadAll(cluster.node(1)::group, 1, 20);

      int groups = Set.copyOf(answered.subList(0, 4 * GROUPS)).size();
      assertTrue(groups == GROUPS, groups + " groups had a turn in the first fifth of the load");
    }
  }
}
