package io.github.skywalker.machine.tables;

import io.github.skywalker.machine.rocksdb.RocksCheckpointReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries in a checkpoint of a machine with tables, for example in a backup. It changes no
 * file. A state that was in memory is loaded into the heap, and one of RocksDB needs the artifact
 * {@code skywalker-rocksdb}. Thread: one.
 */
public final class SavedTables implements StoredEntries, Closeable {
  private final Store store;
  private final Closeable files;

  private SavedTables(Store store, Closeable files) {
    this.store = store;
    this.files = files;
  }

  /** Opens the directory of a machine in a checkpoint. */
  public static SavedTables open(Path directory) throws IOException {
    if (EntryFile.isIn(directory)) {
      EntryTree tree = new EntryTree();
      long count =
          EntryFile.read(directory, each -> tree.replace(each.key(), each.value())).entries();
      return new SavedTables(new InMemory(tree, count), () -> {});
    }
    try {
      return OnDisk.open(directory);
    } catch (NoClassDefFoundError missing) {
      throw new IOException(
          "The state is one of RocksDB. Use the command skywalker, or add skywalker-rocksdb to"
              + " this program",
          missing);
    }
  }

  private record InMemory(EntryTree tree, long entries) implements Store {
    @Override
    public byte @Nullable [] get(byte[] key) {
      return tree.get(key);
    }

    @Override
    public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
      List<Entry> found = tree.page(from, to, isDescending, limit);
      return new Page(found, found.size() < limit);
    }

    @Override
    public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
      throw new UnsupportedOperationException("A checkpoint is only read");
    }

    @Override
    public void addToDigest(Digest changes) {
      throw new UnsupportedOperationException("A checkpoint is only read");
    }
  }

  /** Is loaded only for a state of RocksDB. */
  private static final class OnDisk {
    static SavedTables open(Path directory) throws IOException {
      RocksCheckpointReader reader = RocksCheckpointReader.open(directory);
      return new SavedTables(new RocksStore(reader), reader);
    }
  }

  @Override
  public void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> reader) {
    var _ = TableTypes.scan(store, from, to, reader);
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
