package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The steps that change the {@link SlotState} of a managed group. Each step is short. A step that
 * comes late, or belongs to a failed attempt, throws {@link CommandException} and has no effect. So
 * any server can continue after a crash.
 */
public final class SlotChanges {

  private final Keyspace keys;
  private final GroupMetadata state;

  /** Names an attempt in the plan with a number. */
  public record Attempt(int plan, int source, long number, int first, int last) {}

  public SlotChanges(Keyspace keys) {
    this.keys = keys;
    this.state = keys.state;
  }

  /** Returns the number of the last proposal. It rises by more than one when slots arrive. */
  public long proposals() {
    return state.version;
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new CommandException(otherwise);
    }
  }

  private SlotState present() {
    require(state.slots != null, "the group has no plan yet");
    return requireNonNull(state.slots);
  }

  /** Replaces the state with a copy, which the caller may change until its step ends. */
  private SlotState next() {
    SlotState next = present().successor();
    state.slots = next;
    return next;
  }

  /** Makes a new group the first one of a cluster. Has no effect on any other group. */
  public void found(int groups, int replicas) {
    if (state.slots == null) {
      follow(0, SlotPlan.first(replicas));
      next().owned.set(0, Slots.COUNT);
      request(groups);
    }
  }

  /**
   * Makes a static group record the slots that it has. Has no effect on any other group. If the
   * keys were moving to their slots, all groups must have sent theirs.
   */
  public void convert(int replicas) {
    if (state.slots == null) {
      new Migration(keys).endMove();
      require(state.distribution == Distribution.SLOTS, "the group does not use hash slots");
      SlotPlan plan = SlotPlan.first(keys.groups, replicas).done();
      follow(keys.group, plan);
      next().owned.or(plan.slotsOf(keys.group));
    }
  }

  /** In group 0, begins the plan for another number of groups. */
  public void request(int groups) {
    SlotPlan plan = present().plan;
    if (groups == plan.groups()) {
      return;
    }
    require(
        plan.isDone(),
        "the change to "
            + plan.groups()
            + " groups has not ended; \"journey reshard --groups "
            + plan.groups()
            + "\" waits for it");
    List<String> used =
        keys.databases.counts().stream()
            .filter(count -> count.database() != 0)
            .map(count -> "database " + count.database() + " has " + count.keys())
            .toList();
    require(
        used.isEmpty(),
        "with several groups only database 0 can have keys, but "
            + String.join(", ", used)
            + "; move or delete these keys first");
    follow(0, plan.next(groups));
  }

  /** Takes a plan, unless the group has a later one. The first plan also gives it its slots. */
  public void follow(int group, SlotPlan plan) {
    SlotState known = state.slots;
    if (known == null) {
      state.distribution = Distribution.SLOTS;
      keys.useFormat3();
      state.slots =
          new SlotState(
              group,
              plan,
              plan.number() == 0 ? plan.slotsOf(group) : new BitSet(),
              new TreeMap<>());
    } else if (plan.number() > known.plan.number()) {
      SlotState next = next();
      next.plan = plan;
      next.incoming.clear();
      next.fence++; // Slots that have left in an earlier plan may return.
    } else if (plan.number() == known.plan.number() && plan.isDone()) {
      next().plan = plan;
    }
  }

  /** In the source, begins an attempt to move some slots. */
  public void begin(int plan, int first, int last, int target) {
    SlotState known = present();
    SlotPlan.Range range = known.plan.rangeOf(first);
    require(
        known.plan.number() == plan
            && known.outgoing == null
            && range.group() == target
            && target != known.group
            && last <= range.last()
            && known.owned.nextClearBit(first) > last,
        "the slots have changed");
    SlotState next = next();
    next.outgoing = new SlotMove(next.version, first, last, target, SlotMove.Phase.COPYING, 0);
  }

  private SlotMove outgoing(Attempt attempt, SlotMove.Phase... phases) {
    return matching(attempt, present().outgoing, phases);
  }

  private SlotMove incoming(Attempt attempt, SlotMove.Phase... phases) {
    return matching(attempt, present().incoming(attempt.source()), phases);
  }

  private SlotMove matching(Attempt attempt, @Nullable SlotMove move, SlotMove.Phase[] phases) {
    require(
        present().plan.number() == attempt.plan()
            && move != null
            && move.attempt() == attempt.number()
            && Arrays.asList(phases).contains(move.phase()),
        "the attempt to move the slots has ended");
    return requireNonNull(move);
  }

  /** In the source, ends an attempt before its release. */
  public void abort(Attempt attempt) {
    abort(outgoing(attempt, SlotMove.Phase.COPYING, SlotMove.Phase.FROZEN));
  }

  private void abort(SlotMove move) {
    SlotState next = next();
    next.outgoing = null;
    next.fence += move.phase() == SlotMove.Phase.FROZEN ? 1 : 0;
  }

  public void freeze(Attempt attempt) {
    SlotMove move = outgoing(attempt, SlotMove.Phase.COPYING);
    next().outgoing = move.in(SlotMove.Phase.FROZEN);
  }

  /**
   * In the source, serves the frozen slots again. The attempt continues, and must not be sealed.
   */
  public void thaw(Attempt attempt) {
    SlotMove move = outgoing(attempt, SlotMove.Phase.FROZEN);
    SlotState next = next();
    next.outgoing = move.in(SlotMove.Phase.COPYING);
    next.fence++;
  }

  /** In the source, gives up the slots. The target must have sealed this attempt. */
  public void release(Attempt attempt) {
    SlotMove move = outgoing(attempt, SlotMove.Phase.FROZEN);
    SlotState next = next();
    next.outgoing = move.in(SlotMove.Phase.RELEASED);
    next.owned.clear(move.first(), move.last() + 1);
  }

  /** In the source, deletes some keys of slots that the target has adopted. */
  public void purge(Attempt attempt) {
    if (new HiddenKeys(keys).deleteSome(outgoing(attempt, SlotMove.Phase.RELEASED), true)) {
      next().outgoing = null;
    }
  }

  /** In the target, deletes some keys of a failed attempt, or else opens the new attempt. */
  public void open(Attempt attempt) {
    SlotMove earlier = present().incoming(attempt.source());
    require(
        present().plan.number() == attempt.plan()
            && (earlier == null || earlier.attempt() < attempt.number())
            // A recovered source may have forgotten that it has released the slots.
            && present().owned.get(attempt.first(), attempt.last() + 1).isEmpty(),
        "the attempt to move the slots has ended");
    SlotState next = next();
    if (earlier != null
        && earlier.phase() == SlotMove.Phase.SEALED
        && earlier.last() < attempt.first()) {
      // The source has released these slots, so a recovery has lost their adoption.
      next.owned.set(earlier.first(), earlier.last() + 1);
      next.fence++;
    } else if (earlier != null
        && earlier.phase() != SlotMove.Phase.ADOPTED
        && !deleteSome(earlier, next)) {
      return;
    }
    next.incoming.put(
        attempt.source(),
        new SlotMove(
            attempt.number(),
            attempt.first(),
            attempt.last(),
            attempt.source(),
            SlotMove.Phase.COPYING,
            Parts.RESERVED_IDS + (next.version << Integer.SIZE)));
  }

  /** Deletes some keys of a failed attempt. Returns whether none is left. */
  private boolean deleteSome(SlotMove copy, SlotState next) {
    next.incoming.put(copy.peer(), copy.in(SlotMove.Phase.DISCARDED));
    if (!new HiddenKeys(keys).deleteSome(copy, false)) {
      return false;
    }
    new HiddenKeys(keys)
        .deleteParts(Parts.start(0), Parts.start(1L << Integer.SIZE), copy.firstId());
    return true;
  }

  /** In the target, returns the receiver of the records of an open attempt. */
  public SlotExport.Receiver receiver(Attempt attempt) {
    SlotMove move = incoming(attempt, SlotMove.Phase.COPYING);
    HiddenKeys hidden = new HiddenKeys(keys);
    return new SlotExport.Receiver() {
      @Override
      public void key(byte[] key, byte @Nullable [] entry, byte @Nullable [] body) {
        hidden.store(key, entry, body, move.firstId());
      }

      @Override
      public void part(byte[] key, byte @Nullable [] value) {
        hidden.storePart(key, value, move.firstId());
      }

      @Override
      public void deletedParts(byte[] from, byte[] to) {
        hidden.deleteParts(from, to, move.firstId());
      }

      @Override
      public void script(byte[] sha, byte[] text) {
        keys.scripts().load(Bytes.text(sha), text);
      }

      @Override
      public void seal(byte[] source) {
        SlotChanges.this.seal(move, ByteStreams.newDataInput(source));
      }
    };
  }

  /** Returns the state of a source that its target needs with the last records. */
  static byte[] sealOf(Keyspace source) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeLong(source.state.version);
    out.writeLong(source.state.time);
    out.writeLong(source.parts.lastId());
    source.settings().writeTo(out);
    return out.toByteArray();
  }

  private void seal(SlotMove move, ByteArrayDataInput source) {
    SlotState next = next();
    next.incoming.put(move.peer(), move.in(SlotMove.Phase.SEALED));
    // WATCH compares the versions of the source with later ones of this group.
    next.removedAt = Math.max(next.removedAt, source.readLong() + 1);
    state.version = Math.max(state.version, next.removedAt);
    // A key that has expired in the source must not return if this group's time is behind.
    new HiddenKeys(keys).deleteExpired(move, source.readLong());
    // The arriving containers have numbered their pages with the ids of the source.
    keys.parts.skipIds(source.readLong());
    if (next.owned.isEmpty()) {
      keys.configure(Settings.read(source));
    }
  }

  /** In the target, takes the slots. The source must have released them. */
  public void adopt(Attempt attempt) {
    SlotMove move = incoming(attempt, SlotMove.Phase.SEALED, SlotMove.Phase.ADOPTED);
    if (move.phase() == SlotMove.Phase.SEALED) {
      SlotState next = next();
      next.incoming.put(move.peer(), move.in(SlotMove.Phase.ADOPTED));
      next.owned.set(move.first(), move.last() + 1);
    }
  }

  /* The repair after a recovery. Each step names the version of the state that needs it. */

  private SlotState successorOf(long version) {
    require(present().version == version, "the slots have changed");
    return next();
  }

  /** Gives up slots that another group owns. {@link #purge} then deletes their keys. */
  public void disown(long version, int first, int last) {
    SlotState next = successorOf(version);
    next.fence++; // The step may end a freeze of other slots.
    next.owned.clear(first, last + 1);
    next.outgoing = new SlotMove(next.version, first, last, next.group, SlotMove.Phase.RELEASED, 0);
  }

  /** Takes slots without an owner, with the keys of a released or sealed move of exactly these. */
  public void claim(long version, int first, int last) {
    SlotState next = successorOf(version);
    next.fence++;
    next.owned.set(first, last + 1);
    if (next.outgoing != null && next.outgoing.phase() == SlotMove.Phase.RELEASED) {
      next.outgoing = null;
    }
    next.incoming.replaceAll((source, move) ->
        move.phase() == SlotMove.Phase.SEALED && move.first() == first && move.last() == last
            ? move.in(SlotMove.Phase.ADOPTED)
            : move);
  }

  /** Deletes some keys of an attempt that its source will not complete. */
  public void discard(long version, int source) {
    SlotState next = successorOf(version);
    if (deleteSome(requireNonNull(next.incoming.get(source)), next)) {
      next.incoming.remove(source);
    }
  }

  /** Ends the attempts whose keys FLUSHALL has deleted in one of their two groups. */
  void flushed() {
    SlotState known = state.slots;
    if (known == null) {
      return;
    }
    if (known.outgoing != null && known.outgoing.phase() != SlotMove.Phase.RELEASED) {
      abort(known.outgoing);
    }
    for (SlotMove move : known.incoming.values()) {
      if (move.phase() == SlotMove.Phase.COPYING) {
        next().incoming.put(move.peer(), move.in(SlotMove.Phase.DISCARDED));
      }
    }
  }
}
