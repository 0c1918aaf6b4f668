package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.util.NotInlined;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One call of a machine on a {@link Store}. It applies the limits, and keeps the digest and the
 * order of the timers in step with the changes. Thread: apply loop.
 */
final class Transaction {
  // These numbers decide which commands are refused, so all releases must agree on them. With the
  // entries of finish(), a call stays below the limit of a RocksMachine, which counts alike.
  static final int MAX_BYTES = 15 << 20;
  static final int ENTRY_BYTES = 128;

  /** A timer changes its entry, and up to two that sort it by time. */
  private static final int ENTRIES_OF_TIMER = 3;

  private static final byte[] NOTHING = {};

  /** The circumstances of a call that may change the state, as in an {@link Execution}. */
  record Cause(
      Instant time, Effects effects, Optional<String> sender, int format, KeyNotes notes) {}

  /** All entries, including those of deleted ranges. */
  final Store stored;

  final VisibleEntries store;

  /** The version of the group. */
  final int version;

  /** Set before the function of the call runs. */
  KeyScope scope = KeyScope.ALL;

  /** Whether the call takes the reply to a message, and so cannot be refused. */
  boolean isReply;

  /** Whether the call writes the rows of a restore, which are unique only when all are written. */
  boolean isRestore;

  /** Null until it is needed. */
  private Conversion.@Nullable Progress progress;

  /** Null until it is needed. */
  private Filling.@Nullable Progress filling;

  /** Null in a query. */
  private final @Nullable Cause cause;

  private final Digest changes = new Digest();
  private long changedBytes;
  private long growth;

  /** Null unless {@link #together} has left incomplete changes. */
  private @Nullable RuntimeException failure;

  /** The lowest key that was added to the order of the timers, or removed; null if none was. */
  private byte @Nullable [] lowestDue;

  /** Null outside a wake-up. */
  private final @Nullable DueTimers dueTimers;

  private final List<byte[]> removedDue = new ArrayList<>(0);

  Transaction(Store store, int version, @Nullable Cause cause) {
    this(store, version, cause, null);
  }

  Transaction(Store store, int version, @Nullable Cause cause, @Nullable DueTimers dueTimers) {
    this.version = version;
    this.dueTimers = dueTimers;
    this.stored = store;
    this.store = new VisibleEntries(store);
    this.cause = cause;
  }

  Cause cause() {
    checkState(cause != null, "A query cannot change the state, and has no time; use a command");
    return cause;
  }

  /** Returns the progress of the conversion before the call. */
  Conversion.Progress progress() {
    if (progress == null) {
      progress = Conversion.Progress.of(stored);
    }
    return progress;
  }

  Filling.Progress filling() {
    if (filling == null) {
      filling = new Filling.Progress(stored);
    }
    return filling;
  }

  /** Sets a row, or deletes it if the value is null. Returns whether readers have seen it. */
  @NotInlined
  boolean setRow(byte[] key, byte @Nullable [] value) {
    byte[] mark = markOf(key);
    count(ENTRY_BYTES + key.length + (value == null ? 0L : value.length) + bytesOf(mark));
    return noteChange(key, mark, replace(key, value), value);
  }

  /** Sets a timer, or cancels it if the time is null. Returns whether readers have seen it. */
  @NotInlined
  boolean setTimer(byte[] key, @Nullable Long millis) {
    byte[] mark = markOf(key);
    count(ENTRIES_OF_TIMER * (ENTRY_BYTES + key.length + 1L + Long.BYTES) + bytesOf(mark));
    byte[] value = millis == null ? null : Longs.toByteArray(millis);
    byte[] former = replace(key, value);
    if (former != null) {
      replaceDue(Layout.due(Longs.fromByteArray(former), key), null);
    }
    if (millis != null) {
      replaceDue(Layout.due(millis, key), NOTHING);
    }
    return noteChange(key, mark, former, value);
  }

  /** Updates the mark and the history. Returns whether readers have seen the former value. */
  private boolean noteChange(
      byte[] key, byte @Nullable [] mark, byte @Nullable [] former, byte @Nullable [] value) {
    boolean wasSeen = updateMark(mark, former, value != null);
    KeyNotes notes = cause().notes();
    if (former != null && !wasSeen) {
      notes.removed(key, former, requireNonNull(store.deleted.containing(key)));
    }
    notes.changed(key, wasSeen ? former : null, value);
    return wasSeen;
  }

  /** Returns the mark that an entry needs to be seen; null outside the deleted ranges. */
  private byte @Nullable [] markOf(byte[] key) {
    DeletedRanges.Deleted range = store.deleted.containing(key);
    return range == null ? null : range.mark(key);
  }

  private static long bytesOf(byte @Nullable [] mark) {
    return mark == null ? 0 : ENTRY_BYTES + mark.length;
  }

  /** Returns whether readers have seen the former value. */
  private boolean updateMark(byte @Nullable [] mark, byte @Nullable [] former, boolean exists) {
    return mark == null ? former != null : write(mark, exists ? NOTHING : null) != null;
  }

  /** Changes a deleted range or a mark. That is no growth, so a full disk allows a deletion. */
  void setRecordOfDeletion(byte[] key, byte @Nullable [] value) {
    count(ENTRY_BYTES + key.length + (value == null ? 0L : value.length));
    var _ = write(key, value);
  }

  /**
   * Makes changes that belong together. If they end with an exception, the call fails, even if its
   * function catches the exception.
   */
  void together(Runnable changes) {
    try {
      changes.run();
    } catch (RuntimeException incomplete) {
      failure = incomplete;
      throw incomplete;
    }
  }

  private void count(long bytes) {
    var _ = cause();
    if (changedBytes + bytes > MAX_BYTES) {
      throw new RefusedException(
          "The changes of the command exceed 15 MiB; divide it into several commands");
    }
    changedBytes += bytes;
  }

  private byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
    byte[] former = write(key, value);
    growth += size(key, value) - size(key, former);
    return former;
  }

  @NotInlined
  private byte @Nullable [] write(byte[] key, byte @Nullable [] value) {
    byte[] former = stored.replace(key, value);
    changes.change(key, former, value);
    return former;
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) key.length + value.length;
  }

  @NotInlined
  private void replaceDue(byte[] due, byte @Nullable [] value) {
    stored.setUnread(due, value);
    if (value == null && dueTimers != null) {
      removedDue.add(due);
    }
    if (lowestDue == null || Layout.isBefore(due, lowestDue)) {
      lowestDue = due;
    }
  }

  /** Returns the size of the changes, as their limit counts it. */
  long changedBytes() {
    return changedBytes;
  }

  /** Returns whether the rows and timers have more bytes than before the call. */
  boolean hasGrown() {
    return growth > 0;
  }

  /** Completes the changes of a call that has succeeded. */
  @NotInlined
  void finish() {
    if (failure != null) {
      throw failure;
    }
    if (lowestDue != null) {
      updateNextDue(lowestDue);
    }
    if (!changes.isZero()) {
      stored.addToDigest(changes);
    }
  }

  /** The first timer is stored, because RocksDB would search it behind all that have ended. */
  private void updateNextDue(byte[] lowestChanged) {
    byte[] due = dueTimers == null ? null : dueTimers.firstAfter(removedDue, lowestChanged, stored);
    if (due != null) {
      var _ = stored.replace(Layout.NEXT_DUE, due);
      return;
    }
    byte[] next = stored.get(Layout.NEXT_DUE);
    if (next == null || !Layout.isBefore(next, lowestChanged)) {
      List<Entry> first = stored.page(lowestChanged, Layout.DUE_END, false, 1).entries();
      var _ = stored.replace(Layout.NEXT_DUE, first.isEmpty() ? null : first.get(0).key());
    }
  }
}
