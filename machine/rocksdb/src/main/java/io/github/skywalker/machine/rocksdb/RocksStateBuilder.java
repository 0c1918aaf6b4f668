package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Shard;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.paxos.DataPaths;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;

/**
 * Writes the state of a {@link RocksMachine} from a stream of rows, for {@code GroupImport}. {@link
 * RocksEngine#newState} and {@link RocksEngine#newShardStates} return one.
 *
 * <pre>{@code
 * try (RocksStateBuilder state = engine.newState(directory)) {
 *   for (Row row : rows) state.put(row.key(), row.value());
 *   state.finish();
 * }
 * }</pre>
 *
 * <p>The rows may come in any order, and the last value of a key counts. They are sorted in the
 * directory, which needs room for them twice. The heap does not depend on their number. Close the
 * builder before its engine. Not thread-safe.
 *
 * <p>It takes about 200 MiB outside the heap.
 */
public final class RocksStateBuilder implements Closeable {
  /** Computes further rows of one group, such as an index or a digest. */
  public interface Derivation {
    /**
     * Gets each row that was put, in ascending order, and must not change its arrays. It may pass
     * further rows to the output.
     */
    void add(Row row, Consumer<Row> output);

    /** Called after the last row. */
    void end(Consumer<Row> output);
  }

  private static final Derivation NOTHING =
      new Derivation() {
        @Override
        public void add(Row row, Consumer<Row> output) {}

        @Override
        public void end(Consumer<Row> output) {}
      };

  private final Budget budget;
  private final Path directory;

  /** Holds all files until they are complete, so that no machine can load a part of a state. */
  private final Path unfinished;

  /** 0 for a single group. */
  private final int shards;

  private final RowSorter sorter;
  private boolean isOpen = true;

  RocksStateBuilder(Budget budget, Path directory, int shards) throws IOException {
    this.budget = budget;
    this.directory = directory;
    this.shards = shards;
    this.unfinished = directory.resolve("unfinished");
    if (Files.exists(directory) && !MoreFiles.listFiles(directory).isEmpty()) {
      throw new IOException(directory + " is not empty. Delete its files, or name a new directory");
    }
    DataPaths.createPrivate(directory);
    this.sorter = new RowSorter(created(unfinished.resolve("sort")));
  }

  private static Path created(Path directory) throws IOException {
    DataPaths.create(directory);
    return directory;
  }

  /**
   * Sets a row of a single group, like {@link KeyValueStore#put}. The arrays are copied.
   *
   * @throws IllegalArgumentException if the row exceeds 16 MiB
   * @throws IllegalStateException if the builder writes shards
   */
  public void put(byte[] key, byte[] value) throws IOException {
    checkState(shards == 0, "A row of shards needs the key that selects its shard");
    add(0, key, value);
  }

  /**
   * Sets a row of a shard.
   *
   * @param shardKey the key that the service passes to {@link io.github.skywalker.api.Shards#of}
   * @throws IllegalStateException if the builder writes a single group
   */
  public void put(byte[] shardKey, byte[] key, byte[] value) throws IOException {
    checkState(shards > 0, "A row of a single group has no key of a shard");
    add(Shard.indexOf(shardKey, shards), key, value);
  }

  private void add(int group, byte[] key, byte[] value) throws IOException {
    checkState(isOpen, "The builder is finished or closed");
    long bytes = (long) key.length + value.length + Transaction.ROW_BYTES;
    checkArgument(bytes < Transaction.MAX_BYTES, "A row must be below 16 MiB; got %s bytes", bytes);
    try {
      sorter.put(group, key, value);
    } catch (RocksDBException failure) {
      isOpen = false; // Earlier rows may be lost.
      throw unwritten(failure);
    }
  }

  /** Writes the state. Without this call, {@link #close} leaves the directory empty. */
  public void finish() throws IOException {
    finish(() -> NOTHING);
  }

  /** Like {@link #finish()}, and adds the rows of a new derivation to each group. */
  public void finish(Supplier<? extends Derivation> derivations) throws IOException {
    checkState(isOpen, "The builder is finished or closed");
    isOpen = false;
    int groups = Math.max(1, shards);
    try {
      sorter.sort();
      for (int group = 0; group < groups; group++) {
        Path files = unfinished.resolve(nameOf(group));
        try (StateWriter writer =
            new StateWriter(
                budget,
                created(shards == 0 ? files : files.resolve(FileSnapshot.DIRECTORY)),
                derivations.get())) {
          sorter.read(group, writer);
          writer.finish();
        }
      }
    } catch (RocksDBException failure) {
      throw unwritten(failure);
    }
    sorter.close();
    for (int group = 0; group < groups; group++) {
      Files.move(unfinished.resolve(nameOf(group)), directory.resolve(nameOf(group)));
    }
    DatabaseFiles.delete(unfinished);
  }

  private String nameOf(int group) {
    return shards == 0 ? FileSnapshot.DIRECTORY : "shard-" + group + "-of-" + shards;
  }

  private IOException unwritten(RocksDBException failure) {
    return new IOException(
        "The state cannot be written to " + directory + ": " + failure.getMessage(), failure);
  }

  /** Deletes all files, unless {@link #finish} has succeeded. A second call does nothing. */
  @Override
  public void close() throws IOException {
    isOpen = false;
    sorter.close();
    DatabaseFiles.delete(unfinished);
  }
}
