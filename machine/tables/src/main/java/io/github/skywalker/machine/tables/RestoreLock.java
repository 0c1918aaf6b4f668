package io.github.skywalker.machine.tables;

import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.machine.tables.undo.Restore.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@link Layout#RESTORE}, which exists while a restore runs.
 *
 * @param count the number of the last step while rows are staged; later that of the waiting replies
 * @param rows see {@link Restore.Running#rows}
 * @param millis the time of the last step while rows are staged; later that of the decision
 * @param cursor the present phase is done with all lower entries
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record RestoreLock(
    long id,
    byte[] key,
    Phase phase,
    long revision,
    long count,
    long rows,
    long millis,
    byte[] cursor) {
  private static final RecordCodec<RestoreLock> CODEC = RecordCodec.of(RestoreLock.class);

  /** Returns null if no restore runs. */
  static @Nullable RestoreLock of(Store stored) {
    byte[] value = stored.get(Layout.RESTORE);
    return value == null ? null : decode(CODEC, value);
  }

  static <T> T decode(RecordCodec<T> codec, byte[] stored) {
    try {
      return codec.decode(stored);
    } catch (IOException damaged) {
      throw new UncheckedIOException("The state of a restore is damaged", damaged);
    }
  }

  void store(Store stored) {
    var _ = stored.replace(Layout.RESTORE, CODEC.encode(this));
  }

  /** Returns whether a call with a key, or without one, could change the restored rows. */
  boolean concerns(byte @Nullable [] ofCall) {
    return phase != Phase.CLEANING && (ofCall == null || Arrays.equals(ofCall, key));
  }

  RestoreLock in(Phase next) {
    return new RestoreLock(id, key, next, revision, count, 0, millis, new byte[0]);
  }

  RestoreLock at(long newCount, long newMillis) {
    return new RestoreLock(id, key, phase, revision, newCount, rows, newMillis, cursor);
  }

  RestoreLock after(long moreRows, byte[] newCursor) {
    return new RestoreLock(id, key, phase, revision, count, rows + moreRows, millis, newCursor);
  }

  RestoreLock revised() {
    return new RestoreLock(id, key, phase, revision + 1, count, rows, millis, cursor);
  }
}
