package io.github.skywalker.machine;

import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.util.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Results of one session, in the order of their sequence numbers. Each element is the result of one
 * or more consecutive numbers. A result without an output is held as numbers only, so that the
 * garbage collector has no work with it. Not thread-safe.
 */
class ResultQueue {
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final long[] NO_ROWS = {};

  /* The numbers in the row of an element. */
  private static final int SEQUENCE = 0;
  private static final int COUNT = 1;
  private static final int KIND = 2;
  private static final int NUMBER = 3;
  private static final int ROW_LONGS = 4;

  private long[] rows = NO_ROWS;

  /** Null until an element has an output. */
  private @Nullable Object @Nullable [] outputs;

  /** The elements that are used. */
  private int start;

  private int end;

  final boolean isEmpty() {
    return start == end;
  }

  /** Adds the result of sequence numbers that are higher than all others. */
  final void add(long first, int count, SessionResult result) {
    Invariant.check(
        isEmpty() || first >= read(end - 1, SEQUENCE) + read(end - 1, COUNT),
        "A session stores its results out of order");
    if (end == capacity()) {
      resize();
    }
    int row = end * ROW_LONGS;
    rows[row + SEQUENCE] = first;
    rows[row + COUNT] = count;
    rows[row + KIND] = KINDS.indexOf(result.kind());
    rows[row + NUMBER] = result.number();
    if (result.output() != null) {
      if (outputs == null) {
        outputs = new @Nullable Object[capacity()];
      }
      outputs[end] = result.output();
    }
    end++;
  }

  final long firstSequence() {
    return read(start, SEQUENCE);
  }

  final @Nullable Object firstOutput() {
    return outputAt(start);
  }

  /** Removes the sequence numbers of the first element up to a limit, and returns how many. */
  final int removeFirst(long upTo) {
    int removed = (int) Math.min(read(start, COUNT) - 1, upTo - firstSequence()) + 1;
    rows[start * ROW_LONGS + SEQUENCE] += removed;
    rows[start * ROW_LONGS + COUNT] -= removed;
    if (read(start, COUNT) == 0) {
      if (outputs != null) {
        outputs[start] = null;
      }
      if (++start == end) {
        start = 0;
        end = 0;
      }
    }
    return removed;
  }

  /** Frees most of the unused memory, so that an idle session does not keep that of a burst. */
  final void trim() {
    if (end - start < capacity() / 8) {
      resize();
    }
  }

  final @Nullable SessionResult get(long sequence) {
    int low = start;
    for (int high = end; low < high; ) {
      int middle = (low + high) >>> 1;
      if (sequence < read(middle, SEQUENCE)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    int index = low - 1;
    return index >= start && sequence - read(index, SEQUENCE) < read(index, COUNT)
        ? resultAt(index)
        : null;
  }

  final void copyTo(Map<Long, SessionResult> all) {
    for (int i = start; i < end; i++) {
      SessionResult result = resultAt(i);
      for (int k = 0; k < read(i, COUNT); k++) {
        all.put(read(i, SEQUENCE) + k, result);
      }
    }
  }

  private SessionResult resultAt(int index) {
    return new SessionResult(
        KINDS.get((int) read(index, KIND)), read(index, NUMBER), outputAt(index));
  }

  private @Nullable Object outputAt(int index) {
    return outputs == null ? null : outputs[index];
  }

  private long read(int index, int column) {
    return rows[index * ROW_LONGS + column];
  }

  private int capacity() {
    return rows.length / ROW_LONGS;
  }

  /** Moves the results to the beginning of arrays that have room for as many again. */
  private void resize() {
    int length = Math.max(1, 2 * (end - start));
    rows = Arrays.copyOfRange(rows, start * ROW_LONGS, (start + length) * ROW_LONGS);
    outputs = outputs == null ? null : Arrays.copyOfRange(outputs, start, start + length);
    end -= start;
    start = 0;
  }
}
