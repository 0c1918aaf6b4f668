package io.github.skywalker.storage;

import java.io.IOException;
import java.util.Arrays;

/**
 * The headers of the records of one batch. They are collected while the batch is verified, so that
 * a large batch is not read a second time. Not thread-safe.
 */
final class RecordHeaders implements SegmentReplay.Visitor {
  /** The code, the group, the offset and the length of a record. */
  private static final int FIELDS = 4;

  private long[] instances = new long[64];
  private int[] fields = new int[64 * FIELDS];
  private int count;

  void clear() {
    count = 0;
  }

  @Override
  public void record(int code, int group, long instance, int offset, int length) {
    if (count == instances.length) {
      instances = Arrays.copyOf(instances, 2 * count);
      fields = Arrays.copyOf(fields, 2 * count * FIELDS);
    }
    int at = count * FIELDS;
    fields[at] = code;
    fields[at + 1] = group;
    fields[at + 2] = offset;
    fields[at + 3] = length;
    instances[count++] = instance;
  }

  /** Passes the records on, in their order. */
  void passTo(SegmentReplay.Visitor visitor) throws IOException {
    for (int i = 0; i < count; i++) {
      int at = i * FIELDS;
      visitor.record(fields[at], fields[at + 1], instances[i], fields[at + 2], fields[at + 3]);
    }
  }
}
