package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MasterListener;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that runs while the master listener names its own node, and its fencing token. */
@Tag("extended")
@VirtualTime
final class MasterListenerTest {
  @TempDir Path directory;

  private final Set<Integer> jobs = new TreeSet<>();
  private final List<String> faults = new ArrayList<>();
  private TestCluster cluster;
  private boolean fastFailover;

  private MasterListener jobOn(int id) {
    return (group, master) -> {
      if (master.isEmpty() || master.get().member().nodeId() != id) {
        jobs.remove(id);
        return;
      }
      jobs.add(id);
      OptionalLong token = LocalReplica.of(cluster.node(id), 0).fencingToken();
      if (jobs.size() > 1 || !token.equals(OptionalLong.of(master.get().version()))) {
        faults.add("node " + id + " with " + token + " was told " + master + "; jobs " + jobs);
      }
    };
  }

  private void start(int id) throws IOException {
    cluster.groupOptions = group -> group.fastFailover(fastFailover).onMaster(jobOn(id));
    cluster.start(id);
  }

  private int startAll() throws IOException {
    cluster = new TestCluster(directory, 3, 3).withStableMasters();
    for (int id = 1; id <= 3; id++) {
      start(id);
    }
    int master = cluster.master();
    await(() -> jobs.equals(Set.of(master)));
    return master;
  }

  @AfterEach
  void close() {
    cluster.close();
    assertEquals(List.of(), faults);
    assertEquals(Set.of(), jobs, "a close ends the job");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMasterThatIsCutOffIsToldBeforeItsSuccessor(boolean isFast) throws Exception {
    fastFailover = isFast;
    int first = startAll();
    long token = LocalReplica.of(cluster.node(first), 0).fencingToken().orElseThrow();
    cluster.world(first).loses = message -> true;
    cluster.world(first).drops = message -> true;

    await(() -> !jobs.isEmpty() && !jobs.equals(Set.of(first)));
    int second = jobs.iterator().next();
    assertNotEquals(first, second);
    assertEquals(OptionalLong.empty(), LocalReplica.of(cluster.node(first), 0).fencingToken());
    assertTrue(LocalReplica.of(cluster.node(second), 0).fencingToken().orElseThrow() > token);
  }

  @Test
  void aMasterWithoutAMajorityStopsItsJobUntilAMemberReturns() throws Exception {
    int master = startAll();
    int other = cluster.other(master);
    cluster.stop(other);
    cluster.stop(cluster.other(master));
    await(jobs::isEmpty);
    assertFalse(LocalReplica.of(cluster.node(master), 0).isMaster());

    start(other);
    int next = cluster.master();
    await(() -> jobs.equals(Set.of(next)));
  }

  @Test
  void aFormerMasterStartsNoJobWhenItReadsItsLog() throws Exception {
    int master = startAll();
    for (String value : List.of("x", "y", "z")) { // A later vote records that "x" is chosen.
      assertEquals(Status.OK, cluster.propose(master, value).status());
    }
    cluster.stop(cluster.other(master));
    cluster.stop(cluster.other(master));
    cluster.stop(master);

    start(master);
    await(() -> cluster.machine(master).executed.contains("x"));
    LocalReplica.of(cluster.node(master), 0)
        .read(ReadConsistency.LOCAL, () -> "after all notices")
        .join();
    assertEquals(
        master, LocalReplica.of(cluster.node(master), 0).master().orElseThrow().member().nodeId());
    assertEquals(Set.of(), jobs);
  }

  @Test
  void eachTokenBelongsToOneNode() throws Exception {
    int master = startAll();
    Map<Long, Integer> owners = new TreeMap<>();
    for (int move = 0; move < 6; move++) {
      int next = master % 3 + 1;
      cluster.catchUp(next);
      var moved = cluster.node(master).control().moveMaster(0, next);
      await(() -> {
        for (int id = 1; id <= 3; id++) {
          OptionalLong token = LocalReplica.of(cluster.node(id), 0).fencingToken();
          assertEquals(LocalReplica.of(cluster.node(id), 0).isMaster(), token.isPresent());
          if (token.isPresent()) {
            assertEquals(id, owners.merge(token.getAsLong(), id, (first, later) -> first));
          }
        }
        return jobs.equals(Set.of(next));
      });
      assertEquals(Status.OK, moved.join().status());
      master = next;
    }
    assertTrue(owners.size() >= 6, owners::toString);
  }
}
