package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The target of a move loads its checkpoint for longer than the timeout of moves. Rule G8. */
@VirtualTime
final class SlowLoadTest {
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(2);

  private final AtomicInteger loads = new AtomicInteger();

  @TempDir Path directory;

  private final class LoadingMachine implements StateMachine, StreamCheckpoint {
    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return out -> out.write(1);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      assertEquals(1, in.read());
      loads.incrementAndGet();
      VirtualBed.pass(MOVE_TIMEOUT.multipliedBy(3));
    }
  }

  private void configure(GroupOptions.Builder group) {
    group.machine(new LoadingMachine()).checkpointInstances(10).keptInstances(0);
  }

  @Test
  void theGroupIsCopiedOnce() throws IOException {
    SlowLoops loops = new SlowLoops();
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      for (int place = 0; place < 3; place++) {
        cluster.worlds.put(place, new HookedWorld());
      }
      cluster.managedOptions =
          managed -> managed.moveTimeout(MOVE_TIMEOUT).groupType("t", this::configure);
      int group = cluster.startFirst(3).catalog(0).createGroup("g", "t", 1).join();
      int host = cluster.awaitSettled(0, layout -> true).group("g").orElseThrow().master();
      for (int i = 0; i < 100; i++) {
        assertEquals(Status.OK, cluster.node(0).propose(group, new byte[1]).join().status());
      }
      List<HookedWorld> targets = new ArrayList<>(cluster.worlds.values());
      targets.remove(cluster.worlds.get(cluster.placeOf(host)));
      targets.forEach(world -> loops.take(world, "apply"));

      try {
        cluster.catalog(0).drain(host).join();
        loops.runUntil(() -> ManagedCluster.replicasOn(cluster.catalog(0).layout(), host) == 0);
      } finally {
        targets.forEach(loops::giveBack);
      }

      assertEquals(1, loads.get());
    }
  }
}
