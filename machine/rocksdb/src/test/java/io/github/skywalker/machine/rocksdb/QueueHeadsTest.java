package io.github.skywalker.machine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import com.sun.management.ThreadMXBean;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that begin at a remembered head have the same results, and step over few deletions. */
final class QueueHeadsTest {
  private static final byte[] VALUE = {1};

  @TempDir Path directory;

  private static List<Integer> read(
      Transaction state, int from, int to, boolean isDescending, int limit) {
    List<Row> rows =
        isDescending
            ? state.descendingRange(Ints.toByteArray(from), Ints.toByteArray(to), limit)
            : state.range(Ints.toByteArray(from), Ints.toByteArray(to), limit);
    return rows.stream().map(row -> Ints.fromByteArray(row.key())).toList();
  }

  @Test
  void randomQueuesMatchASortedSetAlsoAfterRefusals() throws IOException {
    Random random = new Random(1);
    NavigableSet<Integer> applied = new TreeSet<>();
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksDatabase database = engine.open(directory.resolve("database"))) {
      for (int instance = 1; instance < 1500; instance++) {
        Transaction state = new Transaction(database, false);
        NavigableSet<Integer> model = new TreeSet<>(applied);
        for (int i = random.nextInt(20); i > 0; i--) {
          int from = 10 * random.nextInt(8);
          int to = from + 10 * random.nextInt(4);
          boolean isDescending = random.nextBoolean();
          int limit = random.nextInt(3);
          NavigableSet<Integer> part = model.subSet(from, true, to, false);
          List<Integer> first = read(state, from, to, isDescending, limit);
          assertEquals(
              (isDescending ? part.descendingSet() : part).stream().limit(limit).toList(), first);
          if (!first.isEmpty() && random.nextBoolean()) {
            model.remove(first.getFirst());
            state.delete(Ints.toByteArray(first.getFirst()));
          } else if (random.nextInt(3) == 0) {
            int key = random.nextInt(100);
            model.add(key);
            state.put(Ints.toByteArray(key), VALUE);
          }
        }
        if (random.nextInt(4) > 0) {
          state.apply();
          applied = model;
        }
        if (random.nextInt(20) == 0) {
          database.commit(instance);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordsThatWereReadAheadFollowAllChanges(boolean isDescending) throws IOException {
    Random random = new Random(2);
    NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    Span all = new Span(new byte[0], new byte[] {1}, isDescending);
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksDatabase database = engine.open(directory.resolve("database"))) {
      for (int step = 1; step < 15_000; step++) {
        int number = random.nextInt(1500);
        byte[] key = Arrays.copyOf(Ints.toByteArray(number), number % 97 == 0 ? 300 : 4);
        assertArrayEquals(model.get(key), database.get(key));
        if (random.nextInt(10) < (step % 4000 < 2000 ? 9 : 2)) {
          model.put(key, new byte[random.nextInt(random.nextInt(100) == 0 ? 300_000 : 50)]);
          database.put(key, model.get(key));
        } else if (random.nextInt(200) == 0) {
          byte[] end = Ints.toByteArray(number + 500);
          model.subMap(key, end).clear();
          var _ = database.deleteRange(key, end);
        } else if (random.nextInt(3) == 0) {
          model.remove(key);
          database.delete(key);
        } else {
          int limit = random.nextInt(1, 4);
          List<Row> rows = database.page(all, limit);
          assertEquals(Math.min(limit, model.size()), rows.size());
          var expected = (isDescending ? model.descendingMap() : model).entrySet().iterator();
          for (Row row : rows) {
            Map.Entry<byte[], byte[]> entry = expected.next();
            assertArrayEquals(entry.getKey(), row.key());
            assertArrayEquals(entry.getValue(), row.value());
            expected.remove();
            database.delete(row.key());
          }
        }
        if (random.nextInt(300) == 0) {
          database.commitInBackground(step);
          assertEquals(0, database.pendingBytes());
        }
      }
    }
  }

  @Test
  void aReadFindsTheChangesThatReadsOfOtherKeysHavePassedOver() {
    Changes changes = new Changes();
    for (int kind = 0; kind < 20; kind++) {
      for (int other = 0; other < 20; other++) {
        changes.put(new byte[] {'k', (byte) other, (byte) kind}, VALUE);
      }
      byte read = (byte) ((7 * kind + 9) % 20);
      assertEquals(
          kind + 1, changes.between(new byte[] {'k', read}, new byte[] {'k', read, 99}).size());
    }
  }

  /** Each step over a deleted row allocates, so the bytes count the work without a clock. */
  private long bytesToEmpty(RocksEngine engine, int rows, boolean isInOneCall) throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (RocksDatabase database = engine.open(directory.resolve("database-" + rows))) {
      Transaction state = new Transaction(database, false);
      for (int key = 0; key < rows; key++) {
        state.put(Ints.toByteArray(key), VALUE);
      }
      state.apply();
      database.commit(1);
      long before = threads.getCurrentThreadAllocatedBytes();
      state = new Transaction(database, false);
      for (int key = 0; key < rows; key++) {
        assertEquals(List.of(key), read(state, 0, rows, false, 1));
        state.delete(Ints.toByteArray(key));
        if (!isInOneCall) {
          state.apply();
          state = new Transaction(database, false);
        }
      }
      return threads.getCurrentThreadAllocatedBytes() - before;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tenTimesTheRowsTakeTenTimesTheWork(boolean isInOneCall) throws IOException {
    try (RocksEngine engine = RocksEngine.builder().build()) {
      long small = bytesToEmpty(engine, 200, isInOneCall);
      long large = bytesToEmpty(engine, 2000, isInOneCall);

      assertTrue(large < 13 * small, small + " bytes have become " + large);
    }
  }
}
