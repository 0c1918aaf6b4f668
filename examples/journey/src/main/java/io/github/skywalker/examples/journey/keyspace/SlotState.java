package io.github.skywalker.examples.journey.keyspace;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The slots that one managed group owns, and its moves in progress. This state is replicated, and
 * it alone decides whether the group executes a command. What servers know is only a hint.
 *
 * <p>Only {@link SlotChanges} changes an object, before it publishes it. Thread: any.
 */
public final class SlotState {

  final int group;
  final BitSet owned;

  /** The last attempt of each source in the present plan. */
  final SortedMap<Integer, SlotMove> incoming;

  SlotPlan plan;
  long version;
  long fence;

  /** The keys that are missing in this group count as removed by the proposal with this number. */
  long removedAt;

  @Nullable SlotMove outgoing;

  /** Computed at the first use, because each command needs it. */
  private @Nullable Boolean ownsAll;

  SlotState(int group, SlotPlan plan, BitSet owned, SortedMap<Integer, SlotMove> incoming) {
    this.group = group;
    this.plan = plan;
    this.owned = owned;
    this.incoming = incoming;
  }

  /** Returns a copy with the next version. */
  SlotState successor() {
    SlotState next = new SlotState(group, plan, owned(), new TreeMap<>(incoming));
    next.version = version + 1;
    next.fence = fence;
    next.removedAt = removedAt;
    next.outgoing = outgoing;
    return next;
  }

  /** The number of this group in the plan. */
  public int group() {
    return group;
  }

  public SlotPlan plan() {
    return plan;
  }

  /** Rises with each change. */
  public long version() {
    return version;
  }

  /**
   * Rises before the group serves a slot again that it has refused. A command names the fence that
   * its server knows, and is refused with any other. So after the group has refused a command, it
   * also refuses the later ones for that slot that are on their way, and none overtakes it.
   */
  public long fence() {
    return fence;
  }

  public @Nullable SlotMove outgoing() {
    return outgoing;
  }

  public @Nullable SlotMove incoming(int source) {
    return incoming.get(source);
  }

  /** Returns the attempts whose keys this group stores, and has not adopted. */
  public List<SlotMove> arriving() {
    return incoming.values().stream()
        .filter(move -> move.phase() != SlotMove.Phase.ADOPTED)
        .toList();
  }

  /** Returns a copy of the slots of this group, including frozen ones. */
  public BitSet owned() {
    return (BitSet) owned.clone();
  }

  /** Returns the slots for which the group executes commands. */
  public BitSet served() {
    BitSet served = owned();
    if (outgoing != null && outgoing.phase() == SlotMove.Phase.FROZEN) {
      served.clear(outgoing.first(), outgoing.last() + 1);
    }
    return served;
  }

  public boolean owns(int slot) {
    return owned.get(slot);
  }

  public boolean serves(int slot) {
    return owned.get(slot)
        && !(outgoing != null
            && outgoing.phase() == SlotMove.Phase.FROZEN
            && outgoing.contains(slot));
  }

  public boolean servesAll() {
    return ownsAll() && (outgoing == null || outgoing.phase() != SlotMove.Phase.FROZEN);
  }

  private boolean ownsAll() {
    Boolean known = ownsAll;
    if (known == null) {
      known = owned.nextClearBit(0) == Slots.COUNT;
      ownsAll = known;
    }
    return known;
  }

  /** Whether the keys are divided among groups, or are about to be. */
  public boolean isSharded() {
    return plan.groups() > 1 || !ownsAll();
  }

  /** Returns the slots that this group still has to give to others. */
  public BitSet surplus() {
    BitSet surplus = owned();
    surplus.andNot(plan.slotsOf(group));
    return surplus;
  }

  /**
   * Whether the group has exactly its slots of the plan, and has deleted the keys of all others.
   */
  public boolean hasFulfilledPlan() {
    return outgoing == null && owned.equals(plan.slotsOf(group));
  }

  /** Whether the group holds keys of a move whose outcome it does not know. */
  public boolean awaitsSlots() {
    return incoming.values().stream().anyMatch(move -> move.phase() == SlotMove.Phase.SEALED);
  }

  /** Returns the part of a limit for all slots that the slots with stored keys may use. */
  long share(long total) {
    int slots =
        owned.cardinality()
            + hidden().stream().mapToInt(move -> move.last() - move.first() + 1).sum();
    return (long) (total * ((double) slots / Slots.COUNT));
  }

  /** Returns the moves whose keys may be stored in this group, although it does not own them. */
  List<SlotMove> hidden() {
    List<SlotMove> moves = new ArrayList<>(arriving());
    if (outgoing != null && outgoing.phase() == SlotMove.Phase.RELEASED) {
      moves.add(outgoing);
    }
    return moves;
  }

  public void writeTo(ByteArrayDataOutput out) {
    out.writeShort(group);
    plan.writeTo(out);
    write(owned, out);
    out.writeShort(incoming.size());
    incoming.values().forEach(move -> move.writeTo(out));
    out.writeLong(version);
    out.writeLong(fence);
    out.writeLong(removedAt);
    out.writeBoolean(outgoing != null);
    if (outgoing != null) {
      outgoing.writeTo(out);
    }
  }

  public static SlotState read(ByteArrayDataInput in) {
    SlotState state =
        new SlotState(in.readShort(), SlotPlan.read(in), readSlots(in), new TreeMap<>());
    for (int left = in.readShort(); left > 0; left--) {
      SlotMove move = SlotMove.read(in);
      state.incoming.put(move.peer(), move);
    }
    state.version = in.readLong();
    state.fence = in.readLong();
    state.removedAt = in.readLong();
    state.outgoing = in.readBoolean() ? SlotMove.read(in) : null;
    return state;
  }

  /** Writes a set of slots as ranges. */
  public static void write(BitSet slots, ByteArrayDataOutput out) {
    int first = slots.nextSetBit(0);
    while (first >= 0) {
      int end = slots.nextClearBit(first);
      out.writeShort(first);
      out.writeShort(end);
      first = slots.nextSetBit(end);
    }
    out.writeShort(-1);
  }

  public static BitSet readSlots(ByteArrayDataInput in) {
    BitSet slots = new BitSet();
    for (int first = in.readShort(); first >= 0; first = in.readShort()) {
      slots.set(first, in.readShort());
    }
    return slots;
  }
}
