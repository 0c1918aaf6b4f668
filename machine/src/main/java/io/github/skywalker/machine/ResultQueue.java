package io.github.skywalker.machine;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Results of one session, in the order of their sequence numbers. Not thread-safe. */
final class ResultQueue {

  private static final int MIN_LENGTH = 4;

  private long[] sequences = new long[0];
  private @Nullable SessionResult[] results = new SessionResult[0];

  /** The part of the arrays that is used. */
  private int start;

  private int end;

  boolean isEmpty() {
    return start == end;
  }

  /** Adds a result with a higher sequence number than all others. */
  void add(long sequence, SessionResult result) {
    if (end == results.length) {
      resize();
    }
    sequences[end] = sequence;
    results[end++] = result;
  }

  long firstSequence() {
    return sequences[start];
  }

  SessionResult removeFirst() {
    SessionResult first = Objects.requireNonNull(results[start]);
    results[start++] = null;
    return first;
  }

  /** Frees most of the unused memory, so that an idle session does not keep that of a burst. */
  void trim() {
    if (results.length > MIN_LENGTH && end - start < results.length / 8) {
      resize();
    }
  }

  @Nullable SessionResult get(long sequence) {
    int index = Arrays.binarySearch(sequences, start, end, sequence);
    return index < 0 ? null : results[index];
  }

  void copyTo(Map<Long, SessionResult> all) {
    for (int i = start; i < end; i++) {
      all.put(sequences[i], Objects.requireNonNull(results[i]));
    }
  }

  /** Moves the results to the beginning of arrays that have room for as many again. */
  private void resize() {
    int length = Math.max(MIN_LENGTH, 2 * (end - start));
    sequences = Arrays.copyOfRange(sequences, start, start + length);
    results = Arrays.copyOfRange(results, start, start + length);
    end -= start;
    start = 0;
  }
}
