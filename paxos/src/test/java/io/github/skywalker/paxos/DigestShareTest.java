package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The digests of one of three nodes take long, while a client writes. Rule Q19. */
@Tag("extended")
@VirtualTime
final class DigestShareTest {

  private static final Duration COST = Duration.ofMillis(500);
  private static final Duration WRITE_PERIOD = Duration.ofMillis(50);
  private static final Duration RUN = Duration.ofMinutes(2);

  /** The time that digests may take at first. */
  private static final Duration CREDIT = Duration.ofSeconds(3);

  /** The number of replicas that have computed a digest, by instance. */
  private final Map<Long, Integer> computed = new TreeMap<>();

  private final List<Long> slowlyComputed = new ArrayList<>();
  private boolean isSlow;

  @TempDir Path directory;

  private final class Digested implements StateMachine {
    private long executed;

    @Override
    public byte[] execute(Execution execution) {
      executed = execution.instance();
      return new byte[0];
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      long instance = executed;
      return Optional.of(() -> compute(instance));
    }
  }

  private byte[] compute(long instance) {
    computed.merge(instance, 1, Integer::sum);
    if (isSlow) {
      isSlow = false; // The other nodes compute meanwhile.
      slowlyComputed.add(instance);
      VirtualBed.pass(COST);
    }
    return new byte[1];
  }

  /** With the greater distance of the rounds, all digests are answers to requests. Rule H23. */
  @ParameterizedTest
  @ValueSource(ints = {10, 100_000})
  void theyTakeATwentiethOfTheTimeAndAreStillCompared(int distance) throws IOException {
    List<Runnable> slowTasks = new ArrayList<>();
    List<CompletableFuture<ProposeResult>> writes = new ArrayList<>();
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      HookedWorld slow = new HookedWorld();
      cluster.worlds.put(0, slow);
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "t", group -> group.machine(new Digested()).digestInstances(distance));
      cluster.startFirst(3).catalog(0).createGroup("g", "t", 3).join();
      try (VirtualClient client = VirtualClient.connect(cluster.address(1))) {
        GroupHandle group = client.handle("g");
        slow.diverts = (loop, task) -> loop.contains("digest") && slowTasks.add(task);
        long end = TestBed.current().clock().nanos() + RUN.toNanos();
        while (TestBed.current().clock().nanos() < end) {
          writes.add(group.propose(new byte[1]));
          VirtualBed.pass(WRITE_PERIOD);
          while (!slowTasks.isEmpty()) {
            isSlow = true;
            slowTasks.remove(0).run();
            isSlow = false;
          }
        }
        slow.diverts = (loop, task) -> false;
        writes.forEach(write -> assertEquals(Status.OK, write.join().status()));
      }

      Duration used = cluster.node(0).statistics().background().get(BackgroundJob.DIGEST).worked();
      assertEquals(COST.multipliedBy(slowlyComputed.size()), used);
      assertTrue(used.compareTo(CREDIT.plus(RUN.dividedBy(20))) <= 0, used::toString);
      assertTrue(used.compareTo(RUN.dividedBy(40)) > 0, used::toString);
      slowlyComputed.forEach(instance -> assertEquals(3, computed.get(instance), "at " + instance));
    }
  }
}
