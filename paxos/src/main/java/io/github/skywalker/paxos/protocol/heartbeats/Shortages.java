package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.machine.Marks;
import io.github.skywalker.machine.feed.FullTargets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;

/**
 * The disk space and the memory for messages that nodes lack: this node, and others as far as their
 * heartbeats have told it. Leaders take the marks of new batches from here. Rules C15, O9, U8.
 *
 * <p>All groups of a node share this object. Thread: any.
 */
public final class Shortages {
  private final IntPredicate isUp;
  private final IntSupplier finalizedFormat;
  private final FullDisks disks;

  /** Has only the nodes with full targets. */
  private final Map<Integer, FullTargets> targets = new ConcurrentHashMap<>();

  /** See {@link FullDisks#FullDisks} for the first parameter. */
  public Shortages(IntPredicate isUp, IntSupplier finalizedFormat) {
    this.finalizedFormat = finalizedFormat;
    this.isUp = isUp;
    this.disks = new FullDisks(isUp);
  }

  public FullDisks disks() {
    return disks;
  }

  /** Notes the present full targets of a node. */
  public void setFullTargets(int node, FullTargets full) {
    var _ = full.isEmpty() ? targets.remove(node) : targets.put(node, full);
  }

  public FullTargets fullTargets(int node) {
    return targets.getOrDefault(node, FullTargets.NONE);
  }

  /** Returns the marks for a new batch of a group with these members. */
  public Marks marksFor(int[] members, boolean lacksFeed) {
    FullTargets full = FullTargets.NONE;
    if (!targets.isEmpty()) {
      for (int member : members) {
        full = isUp.test(member) ? full.and(fullTargets(member)) : full;
      }
    }
    boolean isFormat9 = finalizedFormat.getAsInt() >= 9;
    return new Marks(disks.stopGrowthOf(members), full, isFormat9, isFormat9 && lacksFeed);
  }
}
