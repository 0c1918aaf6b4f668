package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The target of a move fetches or loads its checkpoint for longer than the timeout of moves. Rule
 * G8.
 */
@VirtualTime
final class SlowLoadTest {
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(2);
  private static final int PIECE_BYTES = 1024;
  private static final int STATE_BYTES = 20 * PIECE_BYTES;

  private final AtomicInteger loads = new AtomicInteger();
  private final AtomicInteger openings = new AtomicInteger();
  private Duration loadTime = Duration.ZERO;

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
      return out -> out.write(new byte[STATE_BYTES]);
    }

    @Override
    public boolean needsTrial() {
      return false; // The test counts the loads.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      in.readFully(new byte[STATE_BYTES]);
      loads.incrementAndGet();
      if (!loadTime.isZero()) {
        VirtualBed.pass(loadTime);
      }
    }
  }

  private void configure(GroupOptions.Builder group) {
    openings.incrementAndGet();
    group.machine(new LoadingMachine()).checkpointInstances(10).keptInstances(0);
  }

  /** Returns the node with the only replica of a group whose log is cleaned. */
  private int createGroup(ManagedCluster cluster) throws IOException {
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
    return host;
  }

  @Test
  void aSlowLoadIsNotRepeated() throws IOException {
    loadTime = MOVE_TIMEOUT.multipliedBy(3);
    SlowLoops loops = new SlowLoops();
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      int host = createGroup(cluster);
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

  @Test
  void aTransferOfAFewBytesInEachTimeoutIsNotCancelled() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      int host = createGroup(cluster);
      cluster.worlds.values().forEach(SlowLoadTest::slowDownPieces);
      long began = VirtualBed.current().clock().nanos();

      cluster.catalog(0).drain(host).join();
      Wait.seconds(120)
          .until(() -> ManagedCluster.replicasOn(cluster.catalog(0).layout(), host) == 0);

      assertEquals(2, openings.get());
      assertTrue(VirtualBed.current().clock().nanos() - began > 3 * MOVE_TIMEOUT.toNanos());
    }
  }

  /** Lets a node ask for one small piece in a quarter of the timeout. */
  private static void slowDownPieces(HookedWorld world) {
    AtomicLong next = new AtomicLong(world.clock().nanos());
    world.loses =
        message -> {
          long now = world.clock().nanos();
          boolean isEarly = now - next.get() < 0;
          if (message.hasPieceWanted() && !isEarly) {
            next.set(now + MOVE_TIMEOUT.toNanos() / 4);
          }
          return message.hasPieceWanted() && isEarly;
        };
    world.alters =
        message ->
            message.getPieceWanted().getLength() > PIECE_BYTES
                ? message.toBuilder()
                    .setPieceWanted(message.getPieceWanted().toBuilder().setLength(PIECE_BYTES))
                    .build()
                : message;
  }
}
