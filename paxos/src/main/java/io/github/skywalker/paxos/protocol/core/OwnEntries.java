package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.OriginTable;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.Rare;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries that this node has proposed and not yet seen executed, in order. They are handed out
 * to the proposer of this node or to the leader, repeatedly until they are executed: Rule E1.
 */
final class OwnEntries {

  /** The stages of an entry. */
  private enum Stage {
    /** The proposal is sent. */
    WANTED,
    /**
     * Its deadline has passed or its condition is false, and a tombstone is sent in its place. Rule
     * E4.
     */
    TOMBSTONE,
    /** The user has heard that the outcome is unknown. The tombstone is still sent. */
    REPORTED,
    /**
     * Another process has used its sequence number, see {@link #otherProcess}. It is never
     * executed.
     */
    DISPLACED
  }

  private static final class Pending {
    final long patienceNanos;
    final int bytes;
    final @Nullable BooleanSupplier condition;
    long deadline;
    Stage stage = Stage.WANTED;

    /** The entry to send: the proposal, or the tombstone in its place. */
    Entry entry;

    /** The proposal; null once the user has been answered. */
    @Nullable Entry proposed;

    /** The caller of the proposal; null once the user has been answered. */
    @Nullable Caller caller;

    /** The next newer entry; null if this is the newest. */
    @Nullable Pending next;

    Pending(Event.Proposal proposal, long deadline, Entry entry) {
      this.caller = proposal.caller();
      this.patienceNanos = proposal.patienceNanos();
      this.condition = proposal.condition();
      this.deadline = deadline;
      this.entry = entry;
      this.proposed = entry;
      this.bytes = entry.bytesInValue(); // This size stays when a tombstone takes its place.
    }

    /** Whether an executed entry is this proposal or its tombstone. Rule V5. */
    boolean matches(Entry executed) {
      if (executed.sequence() != entry.sequence()) {
        return false;
      }
      if (executed.isTombstone()) {
        return stage != Stage.WANTED;
      }
      Entry mine = proposed;
      return mine == null
          || (mine.machine() == executed.machine()
              && mine.fence() == executed.fence()
              && mine.hasPayloadOf(executed));
    }
  }

  private final int self;
  private final int boot;
  private final StepOutput out;

  /** The oldest and the newest entry that is not executed; null if there is none. */
  private @Nullable Pending first;

  private @Nullable Pending last;

  /** The first entry that was not handed out since the last {@link #rewind}; null if all were. */
  private @Nullable Pending waiting;

  private int size;
  private long pendingBytes;
  private long onTheWayBytes;
  private long nextSequence = 1;
  private long lastDeadline = Long.MIN_VALUE;
  private long nextDeadline = Times.NEVER;

  /** Whether an entry of this process was executed from the log since its start. */
  private boolean seenInLog;

  private @Nullable String otherProcess;

  OwnEntries(int self, int boot, StepOutput out) {
    this.self = self;
    this.boot = boot;
    this.out = out;
  }

  void propose(Event.Proposal proposal) {
    long deadline =
        lastDeadline == Long.MIN_VALUE
            ? proposal.deadlineNanos()
            : later(lastDeadline, proposal.deadlineNanos());
    lastDeadline = deadline;
    byte[] payload = proposal.payload();
    Pending added =
        new Pending(
            proposal,
            deadline,
            new Entry(
                self,
                boot,
                nextSequence++,
                proposal.machine(),
                proposal.fence(),
                payload,
                0,
                payload.length,
                proposal.request(),
                proposal.checks()));
    add(added);
    pendingBytes += added.bytes;
    nextDeadline = nextDeadline == Times.NEVER ? deadline : sooner(nextDeadline, deadline);
  }

  private void add(Pending added) {
    if (last == null) {
      first = added;
    } else {
      last.next = added;
    }
    last = added;
    waiting = waiting == null ? added : waiting;
    size++;
  }

  /** Removes the oldest entry. */
  private void remove(Pending oldest) {
    first = oldest.next;
    // Otherwise a removed entry in the old generation would keep the next one from being collected.
    oldest.next = null;
    size--;
    pendingBytes -= oldest.bytes;
    if (waiting == oldest) {
      waiting = first;
    } else {
      onTheWayBytes -= oldest.bytes;
    }
    if (first == null) {
      last = null;
      nextDeadline = Times.NEVER;
      lastDeadline = Long.MIN_VALUE;
    }
  }

  private static long later(long a, long b) {
    return a - b > 0 ? a : b;
  }

  private static long sooner(long a, long b) {
    return a - b < 0 ? a : b;
  }

  /** Whether there are entries that were not handed out since the last {@link #rewind}. */
  boolean hasMore() {
    return waiting != null;
  }

  /** Whether all entries are executed. */
  boolean isEmpty() {
    return first == null;
  }

  int size() {
    return size;
  }

  /**
   * Adds the next entries to a batch: at least one, and more up to a number of bytes.
   *
   * @return the bytes of the added entries
   */
  @NotInlined
  long handOut(List<Entry> batch, long maxBytes) {
    long bytes = 0;
    Pending next = waiting;
    while (next != null && (bytes == 0 || bytes + next.bytes <= maxBytes)) {
      if (next.condition != null && next.stage == Stage.WANTED && !next.condition.getAsBoolean()) {
        next.entry = Entry.tombstone(self, boot, next.entry.sequence());
        next.stage = Stage.TOMBSTONE; // An unknown outcome is reported at the same deadline.
      }
      bytes += next.bytes;
      batch.add(next.entry);
      next = next.next;
    }
    waiting = next;
    onTheWayBytes += bytes;
    return bytes;
  }

  /** Begins to hand out all entries again, because those on their way may be lost. */
  void rewind() {
    waiting = first;
    onTheWayBytes = 0;
  }

  /** The bytes of the entries that were not handed out yet. */
  long waitingBytes() {
    return pendingBytes - onTheWayBytes;
  }

  /** The bytes of the entries that were handed out and not executed, roughly. */
  long onTheWayBytes() {
    return onTheWayBytes;
  }

  /**
   * An entry of this node was executed, in the order of its origin.
   *
   * <p>If this process has not proposed it, another process has used the same node id and boot
   * count. Then no proposal is answered with OK any more, and the group must halt: Rule V5, {@link
   * #otherProcess}.
   *
   * @return the caller of the proposal; null if no user waits for it
   */
  @Nullable Caller executed(Entry entry) {
    if (entry.boot() < boot || otherProcess != null) {
      return null; // No user waits for an entry of an earlier boot.
    }
    Pending oldest = first;
    if (entry.boot() != boot || oldest == null || !oldest.matches(entry)) {
      noteOtherProcess(
          "entry " + entry.boot() + "#" + entry.sequence() + " of this node was executed");
      if (oldest != null && entry.boot() == boot && entry.sequence() == oldest.entry.sequence()) {
        oldest.stage = Stage.DISPLACED;
      }
      return null;
    }
    seenInLog = true;
    remove(oldest);
    return oldest.caller;
  }

  private void noteOtherProcess(String what) {
    otherProcess =
        what
            + ", but this process with boot count "
            + boot
            + " has not proposed it. So another process has used the id and boot count of this"
            + " node: the data directory was put back to an earlier copy, or is a copy. The node"
            + " may have forgotten votes. Stop it for good, and replace it by a new one with a new"
            + " id and an empty data directory, with \"skywalker replace-member\" or"
            + " control().changeEverywhere";
  }

  /**
   * The evidence that another process has used this node's id and boot count; null if there is
   * none.
   */
  @Nullable String otherProcess() {
    return otherProcess;
  }

  /**
   * A checkpoint was loaded, which names the last executed entry of this node. Rule E6.
   *
   * <p>A covered proposal was certainly executed if it relied on no mastership, was never replaced
   * by a tombstone, and an entry of this process was seen in the log before. Without the last
   * condition, the data directory may have been put back to an earlier copy, and another process
   * may have used the numbers.
   */
  void covered(OriginTable.Row executed) {
    if (executed.boot() < boot || otherProcess != null) {
      return;
    }
    if (executed.boot() > boot || executed.sequence() >= nextSequence) {
      String entry = executed.boot() + "#" + executed.sequence();
      noteOtherProcess("a checkpoint says that entry " + entry + " of this node was executed");
      return;
    }
    Pending oldest = first;
    while (oldest != null && oldest.entry.sequence() <= executed.sequence()) {
      remove(oldest);
      boolean sure = oldest.stage == Stage.WANTED && oldest.entry.fence() == 0 && seenInLog;
      if (oldest.caller != null && sure) {
        Rare.reached("E6: a checkpoint covers a waiting entry");
        out.report(new Outcome.Covered(oldest.caller));
      } else {
        answer(
            oldest,
            Status.TIMEOUT,
            "a checkpoint was loaded that does not say whether the proposal was executed");
      }
      oldest = first;
    }
    rewind();
  }

  /** When the next proposal has to be given up or reported. */
  long deadline() {
    return nextDeadline;
  }

  /** Replaces late proposals by tombstones, and reports late tombstones. Rule E4. */
  void due(long now) {
    if (nextDeadline == Times.NEVER || nextDeadline - now > 0) {
      return;
    }
    boolean changed = false;
    boolean earlierWaits = false;
    long next = Times.NEVER;
    long reportAt = now;
    for (Pending each = first; each != null; each = each.next) {
      if (each.stage == Stage.WANTED && each.deadline - now <= 0) {
        Rare.reached("E4: a tombstone replaces an entry at its deadline");
        each.entry = Entry.tombstone(self, boot, each.entry.sequence());
        each.stage = Stage.TOMBSTONE;
        each.deadline = later(reportAt, now + each.patienceNanos); // Rule E5: in order.
        changed = true;
      } else if (each.stage == Stage.TOMBSTONE && !earlierWaits && each.deadline - now <= 0) {
        each.proposed = null;
        each.stage = Stage.REPORTED;
        answer(
            each,
            Status.TIMEOUT,
            "it is unknown whether the proposal will be executed: no majority has answered in"
                + " time");
      }
      if (each.stage == Stage.TOMBSTONE) {
        reportAt = later(reportAt, each.deadline);
      }
      if (each.stage != Stage.REPORTED) {
        earlierWaits = true;
        next = next == Times.NEVER ? each.deadline : sooner(next, each.deadline);
      }
      if (each.stage == Stage.WANTED) {
        break; // Later entries have no earlier deadlines.
      }
    }
    nextDeadline = next;
    if (changed) {
      rewind();
    }
  }

  /** Answers the user of a proposal, unless that was done before. */
  private void answer(Pending proposal, Status status, String detail) {
    Caller caller = proposal.caller;
    if (caller != null) {
      proposal.caller = null; // The entry may stay pending for long. Its callback can be collected.
      out.report(new Outcome.Ended(caller, status, detail));
    }
  }

  /** The group halts or stops on this node: answers all proposals, in order. */
  void end(Status status, String detail) {
    for (Pending each = first; each != null; each = each.next) {
      answer(each, each.stage == Stage.DISPLACED ? Status.CANCELLED : status, detail);
    }
    first = null;
    last = null;
    waiting = null;
    size = 0;
    pendingBytes = 0;
    onTheWayBytes = 0;
    nextDeadline = Times.NEVER;
  }
}
