package io.github.skywalker.machine;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Results of one session, in the order of their sequence numbers. Each element is the result of one
 * or more consecutive numbers. Not thread-safe.
 */
final class ResultQueue {

  private static final int MIN_LENGTH = 2;

  private static final long[] NO_SEQUENCES = {};
  private static final int[] NO_COUNTS = {};
  private static final @Nullable SessionResult[] NO_RESULTS = {};

  private long[] sequences = NO_SEQUENCES;
  private int[] counts = NO_COUNTS;
  private @Nullable SessionResult[] results = NO_RESULTS;

  /** The part of the arrays that is used. */
  private int start;

  private int end;

  boolean isEmpty() {
    return start == end;
  }

  /** Adds the result of sequence numbers that are higher than all others. */
  void add(long first, int count, SessionResult result) {
    if (end == results.length) {
      resize();
    }
    sequences[end] = first;
    counts[end] = count;
    results[end++] = result;
  }

  long firstSequence() {
    return sequences[start];
  }

  SessionResult first() {
    return Objects.requireNonNull(results[start]);
  }

  /** Removes the sequence numbers of the first element up to a limit, and returns how many. */
  int removeFirst(long upTo) {
    int removed = (int) Math.min(counts[start] - 1, upTo - sequences[start]) + 1;
    sequences[start] += removed;
    counts[start] -= removed;
    if (counts[start] == 0) {
      results[start++] = null;
    }
    return removed;
  }

  /** Frees most of the unused memory, so that an idle session does not keep that of a burst. */
  void trim() {
    if (results.length > MIN_LENGTH && end - start < results.length / 8) {
      resize();
    }
  }

  @Nullable SessionResult get(long sequence) {
    int found = Arrays.binarySearch(sequences, start, end, sequence);
    int index = found >= 0 ? found : -found - 2;
    return index >= start && sequence - sequences[index] < counts[index] ? results[index] : null;
  }

  void copyTo(Map<Long, SessionResult> all) {
    for (int i = start; i < end; i++) {
      for (int k = 0; k < counts[i]; k++) {
        all.put(sequences[i] + k, Objects.requireNonNull(results[i]));
      }
    }
  }

  /** Moves the results to the beginning of arrays that have room for as many again. */
  private void resize() {
    int length = Math.max(MIN_LENGTH, 2 * (end - start));
    sequences = Arrays.copyOfRange(sequences, start, start + length);
    counts = Arrays.copyOfRange(counts, start, start + length);
    results = Arrays.copyOfRange(results, start, start + length);
    end -= start;
    start = 0;
  }
}
