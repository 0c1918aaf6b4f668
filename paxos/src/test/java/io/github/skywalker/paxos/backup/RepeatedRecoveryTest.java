package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.backup.ManagedCalls.append;
import static io.github.skywalker.paxos.backup.ManagedCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery that copies several batches, between which its thread waits for the log. */
@Tag("extended")
@Tag("real-time")
final class RepeatedRecoveryTest {

  @TempDir Path directory;

  private ManagedCluster cluster;

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory, 5);
    cluster.groupOptions = group -> group.keptInstances(0).keptCheckpoints(1);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private List<Integer> placesOf(Layout layout, String name) {
    return layout.group(name).orElseThrow().replicas().stream()
        .map(replica -> cluster.placeOf(replica.nodeId()))
        .toList();
  }

  @Test
  void theRecoveryIsRepeatedIfTheChosenNodeIsLostBeforeItServes() throws IOException {
    Set<Integer> removed = ConcurrentHashMap.newKeySet();
    AtomicBoolean opens = new AtomicBoolean(true);
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "watched",
                new GroupType() {
                  @Override
                  public void configure(GroupOptions.Builder group) {
                    if (!opens.get()) {
                      throw new IllegalStateException("The storage of the machine has failed");
                    }
                    group.machine(new ManagedCluster.ListMachine()).keptInstances(0);
                  }

                  @Override
                  public void removed(int group) {
                    removed.add(group);
                  }
                });
    cluster.startFirst(3);
    int former = cluster.catalog(0).createGroup("pair", "watched", 2).join();
    List<Integer> places = placesOf(cluster.awaitSettled(0, layout -> true), "pair");
    int chosen = places.get(0);
    int returning = places.get(1);
    Catalog catalog = cluster.catalog(3 - chosen - returning);
    // Larger than a batch of the copy.
    String large = "x".repeat(900_000);
    append(cluster.node(returning), former, "old");
    cluster.node(returning).control().local().checkpoint(former).join();
    for (int i = 0; i < 10; i++) {
      append(cluster.node(returning), former, large);
    }
    cluster.stop(returning);
    Wait.seconds(30).until(() -> !catalog.outages().join().isEmpty());
    opens.set(false);
    int first = catalog.recoverGroup(former).join();

    int survivor = cluster.start(returning).self().nodeId();
    cluster.node(returning).ready().join();
    cluster.loseDisk(chosen);
    opens.set(true);
    Wait.seconds(30)
        .until(
            () -> catalog.outages().join(),
            outages -> outages.size() == 1 && outages.get(0).survivor() == survivor);
    assertFalse(cluster.node(returning).groups().contains(former));
    assertEquals(Set.of(), removed);

    int second =
        catalog.recoverGroup(first, cluster.stoppedNodes(cluster.placeOf(survivor))).join();
    ProposeResult next = cluster.node(returning).propose(second, bytes("new")).join();
    assertEquals("12", ManagedCluster.text(next.output()), next.detail());
    Wait.seconds(30).until(() -> removed.contains(former));
    assertEquals(2, placesOf(cluster.catalog(returning).layout(), "pair").size());
  }
}
