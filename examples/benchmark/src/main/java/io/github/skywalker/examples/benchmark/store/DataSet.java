package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The contents of a store. The keys are numbers of eight bytes. Each value begins with its key, and
 * continues with random bytes, which cannot be compressed.
 */
public record DataSet(int keys, int valueBytes) {
  /** The bytes of a megabyte. */
  public static final long MB = 1_000_000;

  private static final int MAX_VALUE_BYTES = 500_000;
  private static final int CHECKED_KEYS = 200;

  public DataSet {
    checkValueBytes(valueBytes);
    if (keys < 1) {
      throw new IllegalArgumentException("--keys must be at least 1; got " + keys);
    }
  }

  /** Returns the data set whose values have a total size. */
  public static DataSet ofSize(long bytes, int valueBytes) {
    checkValueBytes(valueBytes);
    if (bytes / valueBytes > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          bytes / MB + " MB need too many keys; raise --value-bytes");
    }
    return new DataSet((int) (bytes / valueBytes), valueBytes);
  }

  private static void checkValueBytes(int bytes) {
    if (bytes < Long.BYTES || bytes > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "--value-bytes must be between "
              + Long.BYTES
              + " and "
              + MAX_VALUE_BYTES
              + "; got "
              + bytes);
    }
  }

  long bytes() {
    return (long) keys * valueBytes;
  }

  /** Returns a new value for the key with a number. */
  Put put(long number) {
    byte[] value = new byte[valueBytes];
    ThreadLocalRandom.current().nextBytes(value);
    return new Put(key(number), ByteBuffer.wrap(value).putLong(number).array());
  }

  Put randomPut() {
    return put(ThreadLocalRandom.current().nextInt(keys));
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /**
   * Reads evenly spaced keys, from the first to the last. Fails if one lacks a value of its own.
   */
  void check(Store store) throws IOException {
    for (long i = 0; i < CHECKED_KEYS; i++) {
      long number = i * (keys - 1) / (CHECKED_KEYS - 1);
      byte[] value = Waiting.result("The read of key " + number, store.get(key(number)));
      if (value.length != valueBytes || ByteBuffer.wrap(value).getLong() != number) {
        throw new IOException("The store has a wrong value for key " + number + ".");
      }
    }
  }
}
