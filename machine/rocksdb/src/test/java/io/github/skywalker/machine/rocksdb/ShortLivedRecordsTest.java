package io.github.skywalker.machine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A record that is added and deleted between two commits never reaches RocksDB. */
final class ShortLivedRecordsTest {
  private static final byte[] VALUE = {1};

  @TempDir Path directory;

  private static byte[] key(int number) {
    return Ints.toByteArray(number);
  }

  @Test
  void onlyARecordThatMayBeStoredGetsATombstone() throws IOException, RocksDBException {
    Changes changes = new Changes();
    changes.put(key(1), VALUE, true);
    changes.put(key(1), null, false);
    changes.put(key(2), null, false);
    changes.put(key(2), VALUE, true);
    changes.put(key(2), null, false);

    try (RocksEngine engine = RocksEngine.builder().build();
        var _ = engine.open(directory); // It loads the native library.
        WriteBatch batch = new WriteBatch()) {
      changes.addTo(batch);

      assertEquals(1, batch.count());
    }
  }

  @Test
  void randomReadsChangesAndCommitsLeaveTheRecordsOfASortedSet() throws IOException {
    Random random = new Random(1);
    NavigableSet<Integer> model = new TreeSet<>();
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksDatabase database = engine.open(directory)) {
      for (int instance = 1; instance <= 1000; instance++) {
        for (int step = random.nextInt(30); step > 0; step--) {
          int number = random.nextInt(10);
          switch (random.nextInt(3)) {
            case 0 -> assertEquals(model.contains(number), database.get(key(number)) != null);
            case 1 -> {
              model.add(number);
              database.put(key(number), VALUE);
            }
            default -> {
              model.remove(number);
              database.delete(key(number));
            }
          }
        }
        database.commitInBackground(instance);
        if (instance % 3 == 0) {
          try (RocksSnapshot stored = database.snapshot()) {
            List<RocksMachine.Row> rows = stored.page(key(0), key(10), 10);
            assertEquals(
                List.copyOf(model),
                rows.stream().map(row -> Ints.fromByteArray(row.key())).toList());
          }
        }
      }
    }
  }
}
