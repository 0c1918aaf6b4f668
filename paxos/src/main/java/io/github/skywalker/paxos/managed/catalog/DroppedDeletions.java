package io.github.skywalker.paxos.managed.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Shard;
import io.github.skywalker.util.Checksum;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A Bloom filter of the deletions that the catalog has dropped before a consumer has learned of
 * them. It misses none, and a false match only makes a consumer read a new group's state. Rule O12.
 *
 * <p>Thread: any. Guarded by this object.
 */
@NullMarked
final class DroppedDeletions {
  /* Catalogs store the bits, so these numbers must never change. */
  private static final int BITS = 1 << 23;
  private static final int HASHES = 6;

  private final BitSet bits;

  DroppedDeletions(ByteString encoded) {
    this.bits = BitSet.valueOf(encoded.asReadOnlyByteBuffer());
  }

  /** All shards with one name count as one group, because their number may change. */
  private static IntStream bitsOf(String group, String consumer) {
    String text = Shard.ofGroup(group).map(Shard::name).orElse(group) + '\n' + consumer;
    ByteBuffer hash = ByteBuffer.wrap(Checksum.sha256().digest(text.getBytes(UTF_8)));
    return IntStream.range(0, HASHES).map(i -> hash.getInt(i * Integer.BYTES) & (BITS - 1));
  }

  synchronized void add(String group, String consumer) {
    bitsOf(group, consumer).forEach(bits::set);
  }

  synchronized boolean isEmpty() {
    return bits.isEmpty();
  }

  synchronized boolean mayContain(String group, String consumer) {
    return !bits.isEmpty() && bitsOf(group, consumer).allMatch(bits::get);
  }

  synchronized ByteString encode() {
    return ByteString.copyFrom(bits.toByteArray());
  }
}
