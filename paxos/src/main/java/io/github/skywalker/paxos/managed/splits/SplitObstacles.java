package io.github.skywalker.paxos.managed.splits;

import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.proto.CatalogGroup;
import java.io.IOException;
import java.util.Optional;

/** Finds the reasons for which this node cannot split its replicas of shards. Thread: any. */
public record SplitObstacles(ClusterView view) {

  /** Both children begin with the whole state, and the parent keeps it for a while. */
  private static final int COPIES = 2;

  private static final long MIB = 1 << 20;

  /** Whether this node lacks one of its replicas of the shards, and so cannot judge them yet. */
  public boolean isOpening(String name) {
    return view.catalog()
        .servingShardsOf(name)
        .anyMatch(
            row -> row.getMembersList().contains(view.self()) && view.local(row.getId()) == null);
  }

  /** Returns why the shards with a name cannot be split; empty if they can. */
  public Optional<String> ofShards(String name) {
    long disk = 0;
    long heap = 0;
    for (CatalogGroup row : view.catalog().servingShardsOf(name).toList()) {
      Group group = view.local(row.getId());
      if (group == null || group.isWitness()) {
        continue;
      }
      Optional<String> own = ofReplica(group);
      GroupCheckpointing parts = group.checkpointing();
      if (own.isPresent() || parts == null) {
        return own.map(reason -> "\"" + row.getName() + "\" " + reason);
      }
      long inHeap =
          group.applier().machines().inOrderOfOptions().stream()
              .flatMap(machine -> machine.splitting().stream())
              .mapToLong(Splitting::heapBytes)
              .sum();
      heap += inHeap;
      disk +=
          Math.max(inHeap, parts.checkpoints().newestBytes() + parts.checkpoints().decidedBytes());
    }
    long neededHeap = COPIES * heap;
    // The parent takes a checkpoint, too.
    return ofDisk(COPIES * disk + heap).or(() -> ofHeap(neededHeap));
  }

  /** Returns why one replica cannot be split now, as the rest of a sentence; empty if it can. */
  static Optional<String> ofReplica(Group group) {
    if (group.checkpointing() == null) {
      return Optional.of("has no checkpoints, because the node keeps its data in memory");
    }
    for (StateMachine machine : group.applier().machines().inOrderOfOptions()) {
      Splitting splitting = machine.splitting().orElse(null);
      Optional<String> obstacle =
          splitting == null
              ? Optional.of("a split needs a machine with tables, whose service declares its key")
              : splitting.obstacle(group.view().versions().get(machine.machineId()));
      if (obstacle.isPresent()) {
        return obstacle.map(reason -> "cannot be divided: " + reason);
      }
    }
    return isIntact(group)
        ? Optional.empty()
        : Optional.of("has a dispute, or a replica that does not serve. See: skywalker health");
  }

  /** Whether the state of a replica may become that of other groups. */
  static boolean isIntact(Group group) {
    LifeView life = group.life().view();
    return life.isActive() && life.offersState() && !group.applier().isStopped();
  }

  private Optional<String> ofDisk(long needed) {
    try {
      long free = view.resources().freeBytes();
      return needed <= Math.max(0, free) ? Optional.empty() : lacks("disk", free, needed);
    } catch (IOException failed) {
      return Optional.of("the free space of the disk is unknown: " + failed);
    }
  }

  /** The last third of the heap is left for requests, checkpoints and the collector. */
  private static Optional<String> ofHeap(long needed) {
    if (needed < MIB || needed <= freeHeap()) {
      return Optional.empty();
    }
    Runtime.getRuntime().gc();
    long free = freeHeap();
    return needed <= free ? Optional.empty() : lacks("heap", free, needed);
  }

  private static long freeHeap() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.maxMemory() / 3 * 2 - (runtime.totalMemory() - runtime.freeMemory());
  }

  private static Optional<String> lacks(String resource, long free, long needed) {
    return Optional.of(
        String.format(
            "the %s has room for %d MiB, and the split needs up to %d MiB for a while. Enlarge it,"
                + " or add nodes",
            resource, Math.max(0, free) / MIB, Math.ceilDiv(needed, MIB)));
  }
}
