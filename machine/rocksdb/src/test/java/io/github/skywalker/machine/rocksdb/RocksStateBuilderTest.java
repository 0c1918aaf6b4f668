package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static io.github.skywalker.machine.rocksdb.Texts.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Shard;
import io.github.skywalker.util.Modes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class RocksStateBuilderTest {
  @TempDir Path directory;

  private List<String> rowsIn(RocksEngine engine, Path state) throws IOException {
    try (RocksDatabase loaded = engine.open(directory.resolve("database")).restore(state)) {
      return texts(loaded.page(Transaction.FIRST, Transaction.END, 100));
    }
  }

  @Test
  void rowsComeInAnyOrderAndTheLastValueCounts() throws IOException {
    Path state = directory.resolve("state");
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksStateBuilder builder = engine.newState(state)) {
      for (String row : List.of("\u00ff=1", "a=2", "=3", "a=4", "b=")) {
        int at = row.indexOf('=');
        builder.put(bytes(row.substring(0, at)), bytes(row.substring(at + 1)));
      }
      assertThrows(
          IllegalArgumentException.class, () -> builder.put(bytes("c"), new byte[16 << 20]));
      assertFalse(RocksDatabase.isCheckpoint(state));
      builder.finish();
      Modes.assertPrivate(state);

      assertEquals(List.of("k=3", "ka=4", "kb=", "k\u00ff=1"), rowsIn(engine, state));
      assertThrows(IllegalStateException.class, () -> builder.put(bytes("c"), bytes("5")));
      assertThrows(IOException.class, () -> engine.newState(state));
    }
  }

  @Test
  void aShardWithoutRowsGetsAnEmptyState() throws IOException {
    Path states = directory.resolve("states");
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksStateBuilder builder = engine.newShardStates(states, 2)) {
      builder.put(bytes("tenant"), bytes("a"), bytes("1"));
      builder.finish();

      int used = Shard.indexOf(bytes("tenant"), 2);
      assertEquals(List.of("ka=1"), rowsIn(engine, states.resolve("shard-" + used + "-of-2")));
      assertEquals(List.of(), rowsIn(engine, states.resolve("shard-" + (1 - used) + "-of-2")));
    }
  }

  @Test
  void anUnfinishedBuilderLeavesNothing() throws IOException {
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksStateBuilder builder = engine.newState(directory)) {
      builder.put(bytes("a"), bytes("1"));
    }
    assertEquals(List.of(), MoreFiles.listFiles(directory));
  }

  @Test
  @Tag("extended")
  void aValueReplacesOneInAnEarlierFileOfTheSorter() throws IOException {
    Path state = directory.resolve("state");
    try (RocksEngine engine = RocksEngine.builder().build();
        RocksStateBuilder builder = engine.newState(state)) {
      builder.put(bytes("z"), bytes("old"));
      for (int i = 0; i < 100; i++) {
        builder.put(bytes("row-" + i), bytes(Integer.toString(i % 10).repeat(1 << 20)));
      }
      builder.put(bytes("z"), bytes("new"));
      builder.finish();

      try (RocksDatabase loaded = engine.open(directory.resolve("database")).restore(state)) {
        assertEquals("new", text(loaded.get(bytes("kz"))));
        for (int i = 0; i < 100; i++) {
          assertEquals(
              Integer.toString(i % 10).repeat(1 << 20), text(loaded.get(bytes("krow-" + i))));
        }
      }
    }
  }
}
