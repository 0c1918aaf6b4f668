package io.github.skywalker.storage;

import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.ThreadSafeQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The appends of a {@link LogWriter} that are not on disk yet. Some of them are taken: they form
 * the batch that is being written. All others wait.
 *
 * <p>Thread: the loop of the log writer, unless a method says otherwise.
 */
final class AppendQueue {

  /** The overhead of a record on disk, for the maximum size of a batch. */
  private static final int RECORD_OVERHEAD_BYTES = 32;

  /** The approximate memory that an append uses in addition to its bytes. */
  private static final int APPEND_OVERHEAD_BYTES = 256;

  /** Records that must be written in one batch. */
  record Append(List<LogRecord> records, LogWriter.Completion completion, long bytes) {

    private long memory() {
      return bytes + APPEND_OVERHEAD_BYTES;
    }

    /**
     * Returns whether the records only delete values. An append without records does not: it waits
     * for earlier ones to be synced.
     */
    private boolean onlyCleans() {
      return !records.isEmpty()
          && records.stream().allMatch(record -> record.kind() == LogRecord.Kind.CLEAN);
    }
  }

  private final Queue<Append> queue = new ThreadSafeQueue<>();

  /** The total memory of all appends, waiting or taken. */
  private final AtomicLong memory = new AtomicLong();

  /** The appends that were taken and put back. They come before those in the queue. */
  private final ArrayDeque<Append> putBack = new ArrayDeque<>();

  private final List<Append> taken = new ArrayList<>();
  private int takenRecords;
  private long takenBytes;

  /** Adds an append at the end. Thread: any. */
  void add(List<LogRecord> records, LogWriter.Completion completion) {
    long bytes = 0;
    for (int i = 0; i < records.size(); i++) {
      bytes += RECORD_OVERHEAD_BYTES + records.get(i).bytes();
    }
    Append append = new Append(records, completion, bytes);
    memory.addAndGet(append.memory());
    queue.add(append);
  }

  /** Returns the approximate memory that all appends use. Thread: any. */
  long memory() {
    return memory.get();
  }

  boolean isEmpty() {
    return putBack.isEmpty() && queue.isEmpty();
  }

  /** Removes the first append that waits, and returns its completion; null if none waits. */
  LogWriter.@Nullable Completion remove() {
    Append first = poll();
    if (first == null) {
      return null;
    }
    memory.addAndGet(-first.memory());
    return first.completion;
  }

  private @Nullable Append peek() {
    return putBack.isEmpty() ? queue.peek() : putBack.peekFirst();
  }

  private @Nullable Append poll() {
    return putBack.isEmpty() ? queue.poll() : putBack.pollFirst();
  }

  /**
   * Takes the appends for one batch: at least one, and more up to a size. Returns their records;
   * null if no append waits.
   */
  @NotInlined
  @Nullable List<LogRecord> take(int maxBytes) {
    Invariant.check(taken.isEmpty(), "The log begins a batch before the last one has ended");
    Append first = poll();
    if (first == null) {
      return null;
    }
    take(first);
    List<LogRecord> records = first.records;
    Append next = peek();
    if (next != null) {
      records = new ArrayList<>(records);
      while (next != null && takenBytes + next.bytes <= maxBytes) {
        take(next);
        for (int i = 0; i < next.records.size(); i++) { // addAll would copy them twice.
          records.add(next.records.get(i));
        }
        poll();
        next = peek();
      }
    }
    return records;
  }

  /**
   * Takes all appends that only delete values. Returns their records; null if there are none. They
   * may overtake others: a group deletes only values that a checkpoint covers, so it does not need
   * them any more, even if they are written later.
   */
  @Nullable List<LogRecord> takeCleaning() {
    List<LogRecord> records = new ArrayList<>();
    for (Collection<Append> waiting : List.of(putBack, queue)) {
      for (Iterator<Append> each = waiting.iterator(); each.hasNext(); ) {
        Append next = each.next();
        if (next.onlyCleans()) {
          each.remove();
          take(next);
          records.addAll(next.records);
        }
      }
    }
    return records.isEmpty() ? null : records;
  }

  private void take(Append append) {
    taken.add(append);
    takenRecords += append.records.size();
    takenBytes += append.bytes;
  }

  /** Returns the appends that are taken, in the order of their records. */
  List<Append> taken() {
    return taken;
  }

  int takenRecords() {
    return takenRecords;
  }

  /** Returns the total size of the heads and bodies of the records that are taken. */
  long takenBytes() {
    return takenBytes - (long) takenRecords * RECORD_OVERHEAD_BYTES;
  }

  /** Lets the appends that are taken wait again, before all others. */
  void putBackTaken() {
    taken.reversed().forEach(putBack::addFirst);
    clearTaken();
  }

  void removeTaken() {
    memory.addAndGet(-(takenBytes + (long) taken.size() * APPEND_OVERHEAD_BYTES));
    clearTaken();
  }

  private void clearTaken() {
    taken.clear();
    takenRecords = 0;
    takenBytes = 0;
  }
}
