package io.github.skywalker.machine.tables;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.github.skywalker.util.NotInlined;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The number of some entries, and the sum of their hashes. A sum does not depend on the order of
 * the changes, and a change updates it without reading other entries. All releases must compute it
 * alike.
 */
final class Digest {
  static final int BYTES = 2 * Long.BYTES;

  /** A fingerprint is the same in all versions of Guava. */
  private static final HashFunction HASH = Hashing.farmHashFingerprint64();

  private long entries;
  private long sum;

  /** Reads the result of {@link #toBytes}; null stands for no entries. */
  static Digest of(byte @Nullable [] bytes) {
    Digest digest = new Digest();
    if (bytes != null) {
      ByteBuffer numbers = ByteBuffer.wrap(bytes);
      digest.entries = numbers.getLong();
      digest.sum = numbers.getLong();
    }
    return digest;
  }

  /** Notes the change of an entry. A value is null while the entry does not exist. */
  @NotInlined
  void change(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
    long ofKey = HASH.hashBytes(key).asLong();
    if (before != null) {
      entries--;
      sum -= hash(ofKey, before);
    }
    if (after != null) {
      entries++;
      sum += hash(ofKey, after);
    }
  }

  /** Mixes as SplitMix64 does, so that the sum changes if two keys exchange their values. */
  private static long hash(long ofKey, byte[] value) {
    long mixed = ofKey * 0x9E3779B97F4A7C15L + HASH.hashBytes(value).asLong();
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  void add(Digest other) {
    entries += other.entries;
    sum += other.sum;
  }

  long entries() {
    return entries;
  }

  boolean isZero() {
    return entries == 0 && sum == 0;
  }

  byte[] toBytes() {
    return ByteBuffer.allocate(BYTES).putLong(entries).putLong(sum).array();
  }
}
