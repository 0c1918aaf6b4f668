package io.github.skywalker.machine.rocksdb;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The rows in the checkpoint of a {@link RocksMachine}, for example in a backup. It changes no
 * file. Reads throw {@link UncheckedIOException} if a file is damaged. Thread: one.
 */
public final class RocksCheckpointReader implements KeyValueReader, Closeable {
  private static final int MAX_RANGE_BYTES = 16 << 20;

  private final NativePath path;
  private final Options options;
  private final RocksDB db;

  private RocksCheckpointReader(NativePath path, Options options, RocksDB db) {
    this.path = path;
    this.options = options;
    this.db = db;
  }

  /** Opens the directory of a machine in a checkpoint. */
  public static RocksCheckpointReader open(Path directory) throws IOException {
    NativeLibrary.load(null);
    Path files = FileSnapshot.filesIn(directory);
    if (files == null) {
      throw new IOException(directory + " has no state that the library has written");
    }
    NativePath path = NativePath.of(files);
    Options options = new Options().setMaxOpenFiles(256);
    try {
      return new RocksCheckpointReader(
          path, options, RocksDB.openReadOnly(options, path.toString()));
    } catch (RocksDBException failure) {
      options.close();
      path.close();
      throw RocksFailure.translate(failure);
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    try {
      return db.get(stored(key));
    } catch (RocksDBException failure) {
      throw new UncheckedIOException(RocksFailure.translate(failure));
    }
  }

  private static byte[] stored(byte[] key) {
    return Bytes.concat(Transaction.FIRST, key);
  }

  @Override
  public List<Row> range(byte[] from, byte @Nullable [] to, int limit) {
    return read(from, to, limit, false);
  }

  @Override
  public List<Row> descendingRange(byte[] from, byte @Nullable [] to, int limit) {
    return read(from, to, limit, true);
  }

  private List<Row> read(byte[] from, byte @Nullable [] to, int limit, boolean isDescending) {
    byte[] first = stored(from);
    byte[] end = to == null ? Transaction.END : stored(to);
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    try (RocksIterator at = db.newIterator()) {
      if (isDescending) {
        at.seekForPrev(end);
        if (at.isValid() && Arrays.equals(at.key(), end)) {
          at.prev();
        }
      } else {
        at.seek(first);
      }
      while (rows.size() < limit && at.isValid()) {
        byte[] key = at.key();
        if (Keys.isBefore(key, first) || !Keys.isBefore(key, end)) {
          break;
        }
        rows.add(
            new Row(Arrays.copyOfRange(key, Transaction.FIRST.length, key.length), at.value()));
        bytes += key.length + rows.getLast().value().length;
        if (bytes > MAX_RANGE_BYTES && rows.size() > 1) {
          throw new RefusedException("The range exceeds 16 MiB; read it with a lower limit");
        }
        if (isDescending) {
          at.prev();
        } else {
          at.next();
        }
      }
      at.status();
    } catch (RocksDBException failure) {
      throw new UncheckedIOException(RocksFailure.translate(failure));
    }
    return rows;
  }

  @Override
  public void close() {
    db.close();
    options.close();
    path.close();
  }
}
