package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.keyspace.PortableRecords;
import io.github.skywalker.examples.journey.keyspace.RecordKeys;
import io.github.skywalker.examples.journey.keyspace.Records;
import io.github.skywalker.examples.service.files.CheckpointFile;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksSnapshot;
import io.github.skywalker.machine.rocksdb.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PortableRecords} of a database at one moment, for a digest, or for a checkpoint in the
 * formats 1 and 2. A checkpoint in format 1 has one file with the keys and values. In format 2 this
 * file is in a subdirectory, and has all records. Thread: any.
 */
final class PortableSnapshot implements Checkpoint.Snapshot, StateDigest {
  private static final String FORMAT_2_DIRECTORY = "format-2";

  private final RocksSnapshot snapshot;
  private final int group;
  private final int groups;
  private final boolean isFormat1;

  /** Captures the records after their last commit. */
  PortableSnapshot(RocksDatabase disk, int group, int groups, boolean isFormat1) {
    this.snapshot = disk.snapshot();
    this.group = group;
    this.groups = groups;
    this.isFormat1 = isFormat1;
  }

  /** Passes the records of a checkpoint to a receiver. */
  static void read(Path directory, Consumer<Row> to) throws IOException {
    Path format2 = directory.resolve(FORMAT_2_DIRECTORY);
    boolean isFormat1 = !Files.exists(format2);
    try (CheckpointFile.Reader in = new CheckpointFile.Reader(isFormat1 ? directory : format2)) {
      for (CheckpointFile.Pair pair = in.next(); pair != null; pair = in.next()) {
        to.accept(new Row(isFormat1 ? RecordKeys.data(pair.key()) : pair.key(), pair.value()));
      }
    }
  }

  @Override
  public void writeTo(Path directory) throws IOException {
    Path place =
        isFormat1 ? directory : Files.createDirectory(directory.resolve(FORMAT_2_DIRECTORY));
    try (CheckpointFile.Writer out = new CheckpointFile.Writer(place)) {
      visit(out::put);
      out.end();
    }
  }

  @Override
  public byte[] compute() throws IOException {
    return compute(() -> {});
  }

  @Override
  public byte[] compute(Runnable pause) throws IOException {
    Hasher hash = Hashing.sha256().newHasher();
    visit(
        (key, value) -> {
          ByteBuffer lengths = ByteBuffer.allocate(2 * Integer.BYTES);
          hash.putBytes(lengths.putInt(key.length).putInt(value.length).flip());
          hash.putBytes(key).putBytes(value);
          pause.run();
        });
    return hash.hash().asBytes();
  }

  private interface Receiver {
    void put(byte[] key, byte[] value) throws IOException;
  }

  private void visit(Receiver to) throws IOException {
    try {
      PortableRecords.read(
          new View(),
          group,
          groups,
          row -> {
            try {
              to.put(isFormat1 ? RecordKeys.keyOf(row.key()) : row.key(), row.value());
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          });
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
