package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the {@link Instances} of a replica, for the checks of the simulator. */
public final class HeldInstances {

  private HeldInstances() {}

  /** The ballots of the votes above {@code chosenUpTo}, by instance. */
  public static SortedMap<Long, Ballot> votes(Replica replica) {
    Instances instances = replica.instances;
    SortedMap<Long, Ballot> votes = new TreeMap<>();
    for (long at = instances.chosenUpTo() + 1; at <= instances.top(); at++) {
      Instances.Slot slot = instances.get(at);
      if (slot != null && slot.accepted != null) {
        votes.put(at, slot.accepted);
      }
    }
    return votes;
  }

  /** Whether the chosen value of an instance is in memory. */
  public static boolean holdsChosen(Replica replica, long instance) {
    Instances instances = replica.instances;
    return instances.isChosen(instance) && instances.get(instance) != null;
  }

  /**
   * The bound on the memory that is exceeded; null if none is.
   *
   * @param windowInstances the window of the replica
   */
  public static @Nullable String breach(Replica replica, int windowInstances) {
    Instances instances = replica.instances;
    long kept = instances.chosenUpTo() - instances.floor();
    if (kept > (long) Replica.TAIL_WINDOWS * windowInstances) {
      return kept + " chosen values are kept, with a window of " + windowInstances;
    }
    if (instances.tailBytes() > Instances.MAX_TAIL_BYTES) {
      return instances.tailBytes() + " bytes of chosen values are kept";
    }
    Instances.Slot next = instances.get(instances.chosenUpTo() + 1);
    long besideNext = instances.openBytes() - (next == null ? 0 : next.value.bytes().length);
    if (besideNext > Instances.MAX_OPEN_BYTES) {
      return instances.openBytes() + " bytes of votes are held";
    }
    return null;
  }

  /**
   * How the counted bytes differ from the bytes in memory; null if they do not. Visits each value.
   */
  public static @Nullable String miscount(Replica replica) {
    Instances instances = replica.instances;
    long kept = 0;
    long open = 0;
    for (long at : instances.heldFrom(0)) {
      Instances.Slot slot = instances.get(at);
      int bytes = slot == null ? 0 : slot.value.bytes().length;
      kept += instances.isChosen(at) ? bytes : 0;
      open += instances.isChosen(at) ? 0 : bytes;
    }
    return kept == instances.tailBytes() && open == instances.openBytes()
        ? null
        : String.format(
            java.util.Locale.ROOT,
            "%d bytes of chosen values and %d of votes are held; it counts %d and %d",
            kept,
            open,
            instances.tailBytes(),
            instances.openBytes());
  }
}
