package io.github.skywalker.examples.journey.commands;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a HyperLogLog in the string format of Redis, with the same hash and the same estimate.
 *
 * <p>The header has "HYLL", the encoding, three unused bytes and a cached estimate. The dense
 * encoding then has six bits for each register. The sparse encoding has runs of equal registers:
 * {@code 00llllll} and {@code 01llllll llllllll} for zeros, and {@code 1vvvvvll} for other values.
 * Lengths and values are stored minus one.
 */
final class HyperLogLog {
  static final int REGISTERS = 1 << 14;

  private static final String WRONG_TYPE = "WRONGTYPE Key is not a valid HyperLogLog string value.";
  private static final String DAMAGED = "INVALIDOBJ Corrupted HLL object detected";
  private static final String MAGIC = "HYLL";
  private static final int ENCODING = 4;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;
  private static final int CACHE = 8;
  private static final int HEADER_BYTES = 16;
  private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * 6 / 8;

  /** The size at which a sparse value becomes dense. It is the default of Redis. */
  private static final int SPARSE_BYTES = 3000;

  private static final int MAX_SPARSE_VALUE = 32;
  private static final int MAX_VALUE_RUN = 4;
  private static final int MAX_SHORT_RUN = 64;
  private static final int FEW_ELEMENTS = 64;

  /** The bits of a hash that do not select the register. */
  private static final int RANK_BITS = 50;

  private final Keyspace keys;
  private byte[] bytes;

  private HyperLogLog(Keyspace keys, byte[] bytes) {
    this.keys = keys;
    this.bytes = bytes;
  }

  static HyperLogLog empty(Keyspace keys) {
    ByteBuffer to = ByteBuffer.allocate(HEADER_BYTES + 2).put(Bytes.of(MAGIC)).put(SPARSE);
    putRun(to.position(HEADER_BYTES), 0, REGISTERS);
    return new HyperLogLog(keys, to.array());
  }

  /** Returns the value of a key; null if it is missing. Throws the error reply for other values. */
  static @Nullable HyperLogLog read(Keyspace keys, byte[] key) {
    StringValue value = keys.string(key);
    if (value == null) {
      return null;
    }
    byte[] header = value.read(0, HEADER_BYTES);
    if (value.size() < HEADER_BYTES
        || !Bytes.text(header).startsWith(MAGIC)
        || !(header[ENCODING] == SPARSE
            || (header[ENCODING] == DENSE && value.size() == DENSE_BYTES))) {
      throw new CommandException(WRONG_TYPE);
    }
    if (value.size() > HEADER_BYTES + 2 * REGISTERS) {
      throw new CommandException(DAMAGED);
    }
    keys.countWork(value.size() / Keyspace.BYTES_PER_STEP);
    return new HyperLogLog(keys, value.read(0, value.size()));
  }

  /** Stores the value under a key, and keeps the expiry time. */
  void write(byte[] key) {
    bytes[HEADER_BYTES - 1] |= (byte) 0x80; // The cached estimate is outdated.
    keys.updateString(key, keys.newString(bytes));
  }

  boolean isDense() {
    return bytes[ENCODING] == DENSE;
  }

  /** Returns the estimate in the header; negative if it is outdated. */
  long cachedEstimate() {
    return ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN).getLong(CACHE);
  }

  /** Adds elements. Returns whether a register has changed. */
  boolean addAll(List<byte[]> elements) {
    // The highest rank so far for each register. It saves searches in the sparse encoding.
    byte[] seen = elements.size() > FEW_ELEMENTS ? new byte[REGISTERS] : null;
    boolean isChanged = false;
    for (byte[] element : elements) {
      long hash = hash(element);
      int index = (int) hash & (REGISTERS - 1);
      int rank =
          1 + Long.numberOfTrailingZeros((hash >>> (Long.SIZE - RANK_BITS)) | (1L << RANK_BITS));
      if (seen == null) {
        isChanged |= raise(index, rank);
      } else if (rank > seen[index]) {
        seen[index] = (byte) rank;
        isChanged |= raise(index, rank);
      }
    }
    return isChanged;
  }

  /** Raises each register to the value in an array. */
  void raiseAll(byte[] registers, boolean becomesDense) {
    if (becomesDense || bytes.length > SPARSE_BYTES) {
      makeDense();
    }
    for (int index = 0; index < REGISTERS; index++) {
      if (registers[index] > 0) {
        raise(index, registers[index]);
      }
    }
  }

  /** Raises each element of an array to the value of its register. */
  void mergeInto(byte[] registers) {
    keys.countWork(REGISTERS / Keyspace.BYTES_PER_STEP);
    if (isDense()) {
      for (int index = 0; index < REGISTERS; index++) {
        registers[index] = (byte) Math.max(registers[index], denseValue(index));
      }
      return;
    }
    int first = 0;
    for (int at = HEADER_BYTES; at < bytes.length; at = nextRun(at)) {
      int end = first + runLength(at);
      requireIntact(end <= REGISTERS);
      for (int index = first, value = runValue(at); value > 0 && index < end; index++) {
        registers[index] = (byte) Math.max(registers[index], value);
      }
      first = end;
    }
    requireIntact(first == REGISTERS);
  }

  private boolean raise(int index, int value) {
    if (value > MAX_SPARSE_VALUE) {
      makeDense();
    }
    return isDense() ? raiseDense(index, value) : raiseSparse(index, value);
  }

  private int denseValue(int index) {
    int at = HEADER_BYTES + index * 6 / 8;
    int next = at + 1 < bytes.length ? bytes[at + 1] : 0;
    return (((next << 8) | (bytes[at] & 0xff)) >> (index * 6 % 8)) & 63;
  }

  private boolean raiseDense(int index, int value) {
    int old = denseValue(index);
    if (value <= old) {
      return false;
    }
    int at = HEADER_BYTES + index * 6 / 8;
    int flipped = (old ^ value) << (index * 6 % 8);
    bytes[at] ^= (byte) flipped;
    if (flipped > 0xff) {
      bytes[at + 1] ^= (byte) (flipped >> 8);
    }
    return true;
  }

  private void makeDense() {
    if (!isDense()) {
      byte[] registers = new byte[REGISTERS];
      mergeInto(registers);
      bytes = Arrays.copyOf(Arrays.copyOf(bytes, HEADER_BYTES), DENSE_BYTES);
      bytes[ENCODING] = DENSE;
      raiseAll(registers, true);
    }
  }

  /** Splits the run of a register into up to three runs. */
  private boolean raiseSparse(int index, int value) {
    int previous = HEADER_BYTES;
    int at = HEADER_BYTES;
    int first = 0;
    while (first + runLength(at) <= index) {
      first += runLength(at);
      previous = at;
      at = nextRun(at);
    }
    keys.countWork(at / Keyspace.BYTES_PER_STEP);
    int old = runValue(at);
    if (value <= old) {
      return false;
    }
    ByteBuffer runs = ByteBuffer.allocate(5);
    putRun(runs, old, index - first);
    putRun(runs, value, 1);
    putRun(runs, old, first + runLength(at) - index - 1);
    int growth = runs.position() - (nextRun(at) - at);
    if (growth > 0 && bytes.length + growth > SPARSE_BYTES) {
      makeDense();
      return raiseDense(index, value);
    }
    replace(at, nextRun(at), runs);
    joinRuns(previous);
    return true;
  }

  /**
   * Joins neighbours with equal values. It takes five steps, as Redis does, to get the same bytes.
   */
  private void joinRuns(int from) {
    int at = from;
    for (int step = 0; step < 5 && at + 1 < bytes.length; step++) {
      int value = runValue(at);
      if (value > 0
          && runValue(at + 1) == value
          && runLength(at) + runLength(at + 1) <= MAX_VALUE_RUN) {
        ByteBuffer joined = ByteBuffer.allocate(1);
        putRun(joined, value, runLength(at) + runLength(at + 1));
        replace(at, at + 2, joined);
      } else {
        at = nextRun(at);
      }
    }
  }

  private void replace(int from, int to, ByteBuffer runs) {
    bytes =
        ByteBuffer.allocate(bytes.length - (to - from) + runs.position())
            .put(bytes, 0, from)
            .put(runs.flip())
            .put(bytes, to, bytes.length - to)
            .array();
  }

  private static void putRun(ByteBuffer to, int value, int length) {
    if (length > MAX_SHORT_RUN) {
      to.putShort((short) (0x4000 | (length - 1)));
    } else if (length > 0) {
      to.put((byte) ((value == 0 ? 0 : 0x80 | ((value - 1) << 2)) | (length - 1)));
    }
  }

  private int runValue(int at) {
    return bytes[at] < 0 ? ((bytes[at] >> 2) & 31) + 1 : 0;
  }

  private int runLength(int at) {
    requireIntact(at < bytes.length && nextRun(at) <= bytes.length);
    int code = bytes[at];
    return 1
        + (code < 0
            ? code & 3
            : code < 0x40 ? code : ((code & 0x3f) << 8) | (bytes[at + 1] & 0xff));
  }

  private int nextRun(int at) {
    return at + (bytes[at] >= 0x40 ? 2 : 1);
  }

  private static void requireIntact(boolean condition) {
    if (!condition) {
      throw new CommandException(DAMAGED);
    }
  }

  /** Computes MurmurHash64A with the seed of Redis. */
  private static long hash(byte[] element) {
    long multiplier = 0xc6a4a7935bd1e995L;
    long hash = 0xadc83b19L ^ (element.length * multiplier);
    ByteBuffer from = ByteBuffer.wrap(element).order(LITTLE_ENDIAN);
    while (from.remaining() >= Long.BYTES) {
      hash = (hash ^ (mix(from.getLong() * multiplier) * multiplier)) * multiplier;
    }
    if (from.hasRemaining()) {
      for (int shift = 0; from.hasRemaining(); shift += 8) {
        hash ^= (from.get() & 0xffL) << shift;
      }
      hash *= multiplier;
    }
    return mix(mix(hash) * multiplier);
  }

  private static long mix(long bits) {
    return bits ^ (bits >>> 47);
  }

  /**
   * Estimates the number of elements with the improved estimator of Otmar Ertl, "New cardinality
   * estimation algorithms for HyperLogLog sketches". All operations have results that Java fixes.
   */
  static long estimate(byte[] registers) {
    int[] counts = new int[64];
    for (byte value : registers) {
      counts[value]++;
    }
    double m = REGISTERS;
    double z = m * tau((m - counts[RANK_BITS + 1]) / m);
    for (int value = RANK_BITS; value >= 1; value--) {
      z = (z + counts[value]) / 2;
    }
    z += m * sigma(counts[0] / m);
    return Math.round(0.7213475204444817 * m * m / z); // The factor is 1 / (2 ln 2).
  }

  private static double sigma(double x) {
    if (x == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double sum = x;
    double before = -1;
    for (double power = x * x, weight = 1; sum != before; power *= power, weight *= 2) {
      before = sum;
      sum += power * weight;
    }
    return sum;
  }

  private static double tau(double x) {
    if (x == 0 || x == 1) {
      return 0;
    }
    double sum = 1 - x;
    double before = -1;
    for (double root = x, weight = 0.5; sum != before; weight /= 2) {
      root = StrictMath.sqrt(root);
      before = sum;
      sum -= (1 - root) * (1 - root) * weight;
    }
    return sum / 3;
  }
}
