package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.keyspace.PortableRecords;
import io.github.skywalker.examples.journey.keyspace.RecordKeys;
import io.github.skywalker.examples.journey.keyspace.Records;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.machine.rocksdb.RocksSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The digest of the {@link PortableRecords} of a database at one moment. In format 1 it covers the
 * keys of the clients, without the prefix of their records. Thread: any.
 */
final class PortableDigest implements StateDigest {
  private final RocksSnapshot snapshot;
  private final int group;
  private final int groups;
  private final boolean isFormat1;

  /** Captures the records after their last commit. */
  PortableDigest(RocksDatabase disk, int group, int groups, boolean isFormat1) {
    this.snapshot = disk.snapshot();
    this.group = group;
    this.groups = groups;
    this.isFormat1 = isFormat1;
  }

  @Override
  public byte[] compute() throws IOException {
    return compute(() -> {});
  }

  @Override
  public byte[] compute(Runnable pause) throws IOException {
    Hasher hash = Hashing.sha256().newHasher();
    visit((key, value) -> {
      ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
      hash.putBytes(lengths.putInt(key.length).putInt(value.length).flip());
      hash.putBytes(key).putBytes(value);
      pause.run();
    });
    return hash.hash().asBytes();
  }

  /** Passes the key and the value of each record to a receiver. */
  void visit(BiConsumer<byte[], byte[]> to) throws IOException {
    try {
      PortableRecords.read(
          new View(),
          group,
          groups,
          row -> to.accept(isFormat1 ? RecordKeys.keyOf(row.key()) : row.key(), row.value()));
    } catch (UncheckedIOException failed) {
      throw new IOException(requireNonNull(failed.getCause()).getMessage(), failed);
    }
  }

  @Override
  public void close() {
    snapshot.close();
  }

  /** The records at the captured moment, which cannot be changed. */
  private final class View implements Records {
    @Override
    public byte @Nullable [] get(byte[] key) {
      return snapshot.get(key);
    }

    @Override
    public List<Row> page(byte[] from, byte[] to, int limit) {
      return snapshot.page(from, to, limit);
    }

    @Override
    public void beforeDiskAccess() {}

    @Override
    public void beforeReading(int length) {}

    @Override
    public void put(byte[] key, byte[] value) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void delete(byte[] key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }
  }
}
