package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksStateBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trial of an import decodes each entry, in memory and on RocksDB. */
@Tag("real-time")
final class StoredRowsTest {
  private static final int ROWS = 3000;

  record Name(String text) {}

  record LowerName(String text) {
    LowerName {
      text = text.toLowerCase(Locale.ROOT);
    }
  }

  record Size(long bytes) {}

  record SmallSize(int bytes) {}

  private static final class Declared extends TableMachine {
    Declared(Consumer<Declared> declarations) {
      super(Service.of());
      declarations.accept(this);
    }

    Declared rows(String name, Class<?> key, Class<?> row) {
      var _ = table(name, key, row);
      return this;
    }

    Declared due(String name, Class<?> key) {
      var _ = timers(name, key, _ -> {});
      return this;
    }
  }

  private static final class Writer extends TableMachine {
    final Table<Name, Size> sizes = table("sizes", Name.class, Size.class);
    final Timers<Long> due = timers("due", Long.class, _ -> {});

    Writer() {
      super(Service.of());
    }
  }

  @TempDir Path directory;
  private RocksEngine engine;
  private int databases;

  /** Only the last row and the last timer need their whole types. */
  @BeforeEach
  void writeStates() throws IOException {
    engine = RocksEngine.builder().build();
    Writer writer = new Writer();
    try (TableStateBuilder first = TableStateBuilder.inMemory(directory.resolve("memory"));
        TableStateBuilder second =
            RocksTableMachine.stateBuilder(engine.newState(directory.resolve("rocks")))) {
      for (TableStateBuilder state : List.of(first, second)) {
        for (int i = 0; i < ROWS; i++) {
          state.put(writer.sizes, new Name("a" + i), new Size(i));
        }
        state.put(writer.sizes, new Name("zZ"), new Size(1L << 40));
        state.set(writer.due, 1L, Instant.EPOCH);
        state.set(writer.due, 1L << 40, Instant.EPOCH);
        state.finish();
      }
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private OptionalLong verify(StateMachine machine, String state) throws IOException {
    Checkpoint checkpoint = machine.checkpoint().orElseThrow();
    checkpoint.restore(1, directory.resolve(state));
    return checkpoint.verify(directory.resolve(state));
  }

  private OptionalLong verifyOnRocks(TableMachine machine, String state) throws IOException {
    RocksTableMachine rocks =
        new RocksTableMachine(engine.open(directory.resolve("db" + databases++)), () -> machine);
    try {
      return verify(rocks, state);
    } finally {
      rocks.close();
    }
  }

  private void assertRefused(String part, Consumer<Declared> declarations) {
    for (IOException refusal :
        List.of(
            assertThrows(IOException.class, () -> verify(new Declared(declarations), "memory")),
            assertThrows(
                IOException.class, () -> verifyOnRocks(new Declared(declarations), "rocks")))) {
      assertTrue(refusal.toString().contains(part), refusal::toString);
    }
  }

  @Test
  void allRowsAndTimersAreCounted() throws IOException {
    assertEquals(OptionalLong.of(ROWS + 3), verify(new Writer(), "memory"));
    assertEquals(OptionalLong.of(ROWS + 3), verifyOnRocks(new Writer(), "memory"));
    assertEquals(OptionalLong.of(ROWS + 3), verifyOnRocks(new Writer(), "rocks"));
  }

  @Test
  void oneEntryThatDoesNotFitIsFound() {
    assertRefused(
        "A stored row of \"sizes\"",
        all -> all.rows("sizes", Name.class, SmallSize.class).due("due", Long.class));
    assertRefused(
        "A stored key of \"sizes\" is no",
        all -> all.rows("sizes", Long.class, Size.class).due("due", Long.class));
    assertRefused(
        "no lookup finds it",
        all -> all.rows("sizes", LowerName.class, Size.class).due("due", Long.class));
  }

  /** The keys of both types would decode. */
  @Test
  void theBuilderStoresTheDescriptionOfItsTypes() {
    record Label(String label) {}
    assertRefused(
        "written with other types: key of table \"sizes\".text was removed or renamed",
        all -> all.rows("sizes", Label.class, Size.class).due("due", Long.class));
    assertRefused(
        "key of timers \"due\" has changed from long to int",
        all -> all.rows("sizes", Name.class, Size.class).due("due", Integer.class));
  }

  @Test
  void aNameThatTheMachineDoesNotDeclareIsFound() {
    assertRefused(
        "rows of the table \"sizes\"", all -> all.due("sizes", Name.class).due("due", Long.class));
    assertRefused("timers \"due\"", all -> all.rows("sizes", Name.class, Size.class));
  }

  @Test
  void theRowsOfAnotherKindOfMachineAreFound() throws IOException {
    for (String key : List.of("account-1", "route")) {
      try (RocksStateBuilder rows = engine.newState(directory.resolve(key))) {
        rows.put(key.getBytes(UTF_8), new byte[1]);
        rows.finish();
      }
      IOException refusal = assertThrows(IOException.class, () -> verifyOnRocks(new Writer(), key));
      assertTrue(refusal.toString().contains("no row of a table"), refusal::toString);
    }
  }

  @Test
  void damageInEachFileIsFound() throws IOException {
    for (String state : List.of("memory", "rocks")) {
      try (Stream<Path> files = Files.walk(directory.resolve(state))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          byte[] intact = Files.readAllBytes(file);
          boolean hasData = !file.endsWith("WRITTEN-BY"); // Only messages use that version.
          for (int fifth = 2; fifth < 5 && hasData; fifth += 2) {
            byte[] damaged = intact.clone();
            damaged[damaged.length * fifth / 5] ^= 0x55;
            Files.write(file, damaged);
            assertThrows(
                IOException.class, () -> verifyOnRocks(new Writer(), state), file + " " + fifth);
          }
          Files.write(file, intact);
        }
      }
    }
  }
}
