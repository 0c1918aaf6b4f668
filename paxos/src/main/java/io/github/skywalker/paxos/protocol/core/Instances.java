package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Value;
import io.github.skywalker.util.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of the log that is in memory: all votes above {@code chosenUpTo}, and the last chosen
 * values below it for nodes that lag a little: Rule Q5. Older values are read from the log on disk.
 */
final class Instances {

  /**
   * The most bytes of votes above {@code chosenUpTo}. Further votes are withheld. The value of the
   * next instance does not count.
   */
  static final long MAX_OPEN_BYTES = 256L << 20;

  /**
   * The most bytes of chosen values in memory. The bound is low because the garbage collector
   * copies values that survive a young collection.
   */
  static final long MAX_TAIL_BYTES = 4L << 20;

  /** The value at one instance. */
  static final class Slot {
    /** The ballot of the vote; null if the value is known to be chosen. */
    final @Nullable Ballot accepted;

    final Value value;

    Slot(@Nullable Ballot accepted, Value value) {
      this.accepted = accepted;
      this.value = value;
    }
  }

  private final int tailInstances;
  private final LongSupplier share;
  private final ChosenTail tail = new ChosenTail();
  private final ValueChecksums checksums = new ValueChecksums();

  private final Votes votes = new Votes();

  private long chosenUpTo;
  private long top;
  private long openBytes;

  /** The highest instance with a vote for a membership change; 0 if there was none. */
  private long changeAt;

  private @Nullable LagBudget lagBudget;

  /** The bytes that this group has added to {@link #lagBudget}. */
  private long chargedBytes;

  /**
   * Starts without values.
   *
   * @param upTo all instances up to this one are chosen, and are in the log or a checkpoint
   * @param tailInstances the most chosen values to keep
   * @param share the most bytes of chosen values to keep; asked each time
   */
  Instances(long upTo, int tailInstances, LongSupplier share) {
    this.chosenUpTo = upTo;
    this.top = upTo;
    this.tailInstances = tailInstances;
    this.share = share;
  }

  /** Sets the budget for the votes while this group lags. Null frees the group's part of it. */
  void setLagBudget(@Nullable LagBudget budget) {
    charge(0);
    lagBudget = budget;
    updateCharge();
  }

  /**
   * Whether {@code voteCount} votes, the highest at {@code upTo}, show that this node lags. It lags
   * if the votes have a gap, or if {@code upTo} is more than two windows above {@code chosenUpTo}.
   */
  private boolean lags(int voteCount, long upTo) {
    return upTo - chosenUpTo > Math.min(voteCount, tailInstances);
  }

  private void updateCharge() {
    charge(lags(votes.size(), top) ? openBytes : 0);
  }

  private void charge(long bytes) {
    if (bytes != chargedBytes && lagBudget != null) {
      lagBudget.add(bytes - chargedBytes);
      chargedBytes = bytes;
    }
  }

  /** No value is in memory at this instance or below it. */
  long floor() {
    return chosenUpTo - tail.count();
  }

  /** All instances up to this one are known to be chosen. */
  long chosenUpTo() {
    return chosenUpTo;
  }

  /** The highest instance with a value in memory; {@code chosenUpTo} if there is none above it. */
  long top() {
    return top;
  }

  /**
   * The instances from {@code first} on that have a value in memory, in order. The cost does not
   * depend on the size of gaps.
   */
  List<Long> heldFrom(long first) {
    List<Long> held = new ArrayList<>();
    for (long instance = Math.max(first, floor() + 1); instance <= chosenUpTo; instance++) {
      held.add(instance);
    }
    votes.addFrom(first, held);
    Collections.sort(held);
    return held;
  }

  @Nullable Slot get(long instance) {
    if (instance > chosenUpTo) {
      return instance > top ? null : votes.get(instance);
    }
    return instance > floor() ? new Slot(null, tail.get((int) (instance - floor() - 1))) : null;
  }

  /** Whether a vote is for the skip of a command up to {@code chosenUpTo}. Rule K5. */
  boolean hasVoteForSkip() {
    return heldFrom(chosenUpTo + 1).stream()
        .flatMap(instance -> Objects.requireNonNull(votes.get(instance)).value.entries().stream())
        .map(Skip::of)
        .anyMatch(skip -> skip != null && skip.spans(chosenUpTo));
  }

  /** Whether this node has voted for a membership change, and knows no result. Rule M9. */
  boolean hasOpenChange() {
    return changeAt > chosenUpTo && get(changeAt) != null;
  }

  boolean isChosen(long instance) {
    return instance <= chosenUpTo;
  }

  /** Notes the checksum of a value that was executed before, and is not in memory as chosen. */
  void noteExecuted(long instance, int checksum) {
    checksums.put(instance, checksum);
  }

  /**
   * The last instance that a machine had applied before the start, if that is above {@code
   * chosenUpTo}.
   */
  long executedUpTo() {
    return Math.max(chosenUpTo, checksums.last());
  }

  /**
   * Keeps the checksum of the value at {@code chosenUpTo} until the next call, also when later
   * values are chosen. Returns false if it is unknown.
   */
  boolean pinLast() {
    OptionalInt last = lastChecksum();
    last.ifPresent(checksum -> checksums.pin(chosenUpTo, checksum));
    return last.isPresent();
  }

  /** Whether this node knows the value that it has executed at an instance, or its checksum. */
  boolean canCompare(long instance) {
    return (isChosen(instance) && instance > floor()) || checksums.get(instance).isPresent();
  }

  /** Whether this node is known to have executed another value at an instance. Rules V1, V6. */
  boolean differs(long instance, Value value) {
    Slot slot = isChosen(instance) ? get(instance) : null;
    return slot != null ? !slot.value.equals(value) : checksums.differs(instance, value);
  }

  /** As {@link #differs(long, Value)}, for the checksum of a value. */
  boolean differs(long instance, int checksum) {
    OptionalInt own = checksum(instance);
    return own.isPresent() && own.getAsInt() != checksum;
  }

  private OptionalInt checksum(long instance) {
    Slot slot = isChosen(instance) ? get(instance) : null;
    return slot == null ? checksums.get(instance) : OptionalInt.of(slot.value.checksum());
  }

  /** The checksum of the value at {@code chosenUpTo}; empty if it is unknown. */
  OptionalInt lastChecksum() {
    return checksum(chosenUpTo);
  }

  /**
   * Whether a vote fits into memory. Rule Q2. A vote for the next instance always fits: until that
   * instance is chosen, no other vote can leave the memory.
   */
  boolean hasRoomFor(long instance, Value value) {
    if (lags(votes.size() + 1, instance) && lagBudget != null) {
      long added = openBytes - chargedBytes - heldAt(instance) + value.bytes().length;
      if (added > 0 && !lagBudget.hasRoomFor(added)) {
        return false;
      }
    }
    return instance == chosenUpTo + 1
        || openBytes + value.bytes().length <= MAX_OPEN_BYTES
        || openBytes - heldAt(chosenUpTo + 1) - heldAt(instance) + value.bytes().length
            <= MAX_OPEN_BYTES;
  }

  private long heldAt(long instance) {
    Slot slot = get(instance);
    return slot == null ? 0 : slot.value.bytes().length;
  }

  /** The bytes of votes above {@code chosenUpTo}. */
  long openBytes() {
    return openBytes;
  }

  /** The bytes of chosen values in memory. */
  long tailBytes() {
    return tail.bytes();
  }

  /** Keeps a vote, in place of the former one for the instance. */
  void accept(long instance, Ballot ballot, Value value) {
    Invariant.check(
        instance > chosenUpTo,
        "A vote for instance %d, but all up to %d are chosen",
        instance,
        chosenUpTo);
    forget(votes.put(instance, new Slot(ballot, value)));
    top = Math.max(top, instance);
    changeAt = value.kind() == Value.Kind.CHANGE ? Math.max(changeAt, instance) : changeAt;
    openBytes += value.bytes().length;
    updateCharge();
  }

  /** Stores the chosen value of the next instance, and removes the vote for that instance. */
  void choose(long instance, Value value) {
    Invariant.check(
        instance == chosenUpTo + 1, "Instance %d is chosen after %d", instance, chosenUpTo);
    Invariant.check(
        !checksums.differs(instance, value),
        "A value is chosen in place of one that a machine has applied");
    checksums.removeUpTo(instance);
    forget(votes.remove(instance));
    tail.addNewest(value);
    chosenUpTo = instance;
    top = Math.max(top, instance);
    updateCharge();
    trim();
    if (tail.count() == 0) {
      checksums.put(instance, value.checksum());
    }
  }

  /** Removes all values up to an instance from memory, because a checkpoint covers them. */
  void cover(long upTo) {
    Invariant.check(
        upTo > chosenUpTo,
        "A checkpoint of instance %d, but all up to %d are chosen",
        upTo,
        chosenUpTo);
    for (long instance : heldFrom(chosenUpTo + 1)) {
      if (instance <= upTo) {
        forget(votes.remove(instance));
      }
    }
    tail.clear();
    checksums.clear(); // Machines that are ahead load the checkpoint, too.
    chosenUpTo = upTo;
    top = Math.max(top, upTo);
    updateCharge();
  }

  private void forget(@Nullable Slot vote) {
    if (vote != null) {
      openBytes -= vote.value.bytes().length;
    }
  }

  /** Removes the chosen values below an instance, but not the last one. */
  void forgetBelow(long instance) {
    while (tail.count() > 1 && floor() + 1 < instance) {
      tail.removeOldest();
    }
  }

  boolean exceedsShare() {
    return tail.bytes() > share.getAsLong();
  }

  /** Removes the chosen values that exceed a share that has become smaller. */
  void fitShare() {
    if (tail.count() > 0) {
      Value last = tail.get(tail.count() - 1);
      trim();
      if (tail.count() == 0) {
        checksums.put(chosenUpTo, last.checksum());
      }
    }
  }

  private void trim() {
    long mostBytes = Math.min(MAX_TAIL_BYTES, share.getAsLong());
    while (tail.count() > tailInstances || tail.bytes() > mostBytes) {
      tail.removeOldest();
    }
  }
}
