package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksStateBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.OptionsUtil;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;

/**
 * Exports the RocksDB database of a stopped service as the state of a {@code RocksMachine}. After
 * the import, call {@link #compare} with a query of the new group.
 *
 * <p>The machine finds each row under the same key. If the database has several column families,
 * each key begins with the name of its family and a zero byte.
 *
 * <p>The merge operator and the comparator come from the file {@code OPTIONS}. The export throws if
 * it needs one of your own; set that in the options of {@code families}. It also throws if the end
 * of the log is torn. In that case, start the former service, and stop it in an orderly way.
 */
class OldDatabase {
  interface Rows {
    void put(byte[] key, byte[] value) throws IOException;
  }

  interface NewService {
    byte[] get(byte[] key);
  }

  /** Writes all rows of the database of a stopped service as the state of a RocksMachine. */
  static void export(Path database, RocksEngine engine, Path to)
      throws IOException, RocksDBException {
    try (RocksStateBuilder state = engine.newState(to)) {
      var _ = read(database, state::put);
      state.finish();
    }
  }

  /** Throws unless the new service has each row. Returns the number of rows. */
  static long compare(Path database, NewService service) throws IOException, RocksDBException {
    return read(
        database,
        (key, value) -> {
          if (!Arrays.equals(value, service.get(key))) {
            throw new IOException("The row " + HexFormat.of().formatHex(key) + " differs");
          }
        });
  }

  private static long read(Path database, Rows target) throws IOException, RocksDBException {
    List<ColumnFamilyDescriptor> families = new ArrayList<>();
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    long count = 0;
    try (ConfigOptions loading = new ConfigOptions().setIgnoreUnknownOptions(true);
        ReadOptions all = new ReadOptions().setTotalOrderSeek(true);
        DBOptions options = new DBOptions()) {
      OptionsUtil.loadLatestOptions(loading, database.toString(), options, families);
      // By default, RocksDB silently ends the log at the first record that it cannot apply.
      options.setWalRecoveryMode(WALRecoveryMode.AbsoluteConsistency);
      try (RocksDB old = RocksDB.openReadOnly(options, database.toString(), families, handles)) {
        for (ColumnFamilyHandle family : handles) {
          String name = new String(family.getName(), UTF_8);
          byte[] prefix = (handles.size() == 1 ? "" : name + "\0").getBytes(UTF_8);
          try (RocksIterator rows = old.newIterator(family, all)) {
            for (rows.seekToFirst(); rows.isValid(); rows.next(), count++) {
              byte[] key = Arrays.copyOf(prefix, prefix.length + rows.key().length);
              System.arraycopy(rows.key(), 0, key, prefix.length, key.length - prefix.length);
              target.put(key, rows.value());
            }
            rows.status(); // Throws if an error has ended the loop.
          }
        }
      }
    }
    return count;
  }
}
