package io.github.skywalker.paxos;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule Q7, with a node whose machines take a fixed time for each command. */
@Tag("extended")
@VirtualTime
final class StaticOverloadTest {
  /** The commands per second of all groups together. */
  private static final int CAPACITY = 100_000;

  private static final int TICK_MILLIS = 5;

  @TempDir Path directory;

  /** The results of some proposals. */
  private static final class Results {
    final Clock clock = TestBed.current().clock();
    final Multiset<Status> counts = EnumMultiset.create(Status.class);
    int sent;
    long longestMillis;

    void propose(Node node, int groups) {
      long start = clock.nanos();
      node.propose(
          sent++ % groups,
          new byte[1],
          result -> {
            counts.add(result.status());
            longestMillis = Math.max(longestMillis, ofNanos(clock.nanos() - start).toMillis());
          });
    }

    Results await() {
      Wait.seconds(30).until(() -> counts.size() == sent);
      return this;
    }

    @Override
    public String toString() {
      return counts + ", within " + longestMillis + " ms";
    }
  }

  private TestCluster start(int groups) throws IOException {
    TestCluster cluster = new TestCluster(directory, 1, 1);
    cluster.groups = groups;
    cluster.nodeOptions = node -> node.applyLoops(1);
    cluster.groupOptions =
        group ->
            GroupOptions.builder(group.build().id())
                .membership(cluster.founding())
                .machine(execution -> {
                  VirtualBed.work(ofSeconds(1).dividedBy(CAPACITY));
                  return null;
                });
    cluster.startFounders();
    VirtualBed.pass(ofSeconds(2));
    return cluster;
  }

  private static Results offer(TestCluster cluster, int rate, int millis) {
    Results results = new Results();
    for (int tick = 0; tick < millis / TICK_MILLIS; tick++) {
      for (int i = 0; i < rate * TICK_MILLIS / 1_000; i++) {
        results.propose(cluster.node(1), cluster.groups);
      }
      VirtualBed.pass(ofMillis(TICK_MILLIS));
    }
    return results;
  }

  private void overload(int groups) throws IOException {
    try (TestCluster cluster = start(groups)) {
      Results before = offer(cluster, CAPACITY / 2, 500);
      Results first = offer(cluster, 2 * CAPACITY, 1_500);
      Results steady = offer(cluster, 2 * CAPACITY, 1_000);
      var _ = offer(cluster, CAPACITY / 2, 300);
      Results after = offer(cluster, CAPACITY / 2, 200);

      assertEquals(Set.of(Status.OK), before.await().counts.elementSet());
      assertEquals(Set.of(Status.OK, Status.OVERLOADED), first.await().counts.elementSet());
      assertTrue(steady.await().counts.count(Status.OK) >= CAPACITY * 9 / 10, steady::toString);
      assertTrue(steady.longestMillis < 250, steady::toString);
      assertEquals(Set.of(Status.OK), after.await().counts.elementSet());
    }
  }

  @Test
  void aGroupKeepsItsRateAndAShortQueueAtTwiceItsCapacity() throws IOException {
    overload(1);
  }

  @Test
  void manyGroupsKeepTheirRateAndShortQueuesAtTwiceTheirCapacity() throws IOException {
    overload(16);
  }

  @Test
  void aShortBurstIsAdmittedWhole() throws IOException {
    try (TestCluster cluster = start(1)) {
      var _ = offer(cluster, CAPACITY / 2, 500);
      Results burst = offer(cluster, 3 * CAPACITY, 200).await();
      assertEquals(Set.of(Status.OK), burst.counts.elementSet());
    }
  }
}
