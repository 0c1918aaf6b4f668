package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Shard;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.tables.Scripted.RowKey;
import io.github.skywalker.util.Modes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class TableStateBuilderTest {
  private static final Instant SOON = BothStores.START.plusSeconds(5);

  @TempDir Path directory;
  private final Scripted schema = new Scripted();

  @Test
  void aBuiltStateEqualsTheOneThatCommandsLeave() throws Exception {
    Path inMemory = directory.resolve("memory");
    Path onRocks = directory.resolve("rocks");
    try (RocksEngine engine = RocksEngine.builder().build();
        TableStateBuilder first = TableStateBuilder.inMemory(inMemory);
        TableStateBuilder second = RocksTableMachine.stateBuilder(engine.newState(onRocks))) {
      for (TableStateBuilder state : List.of(first, second)) {
        state.put(schema.rows, new RowKey("b", 1), "replaced");
        state.set(schema.timers, "late", SOON.minusSeconds(1));
        state.put(schema.rows, new RowKey("a", 2), "two");
        state.set(schema.timers, "soon", SOON);
        state.put(schema.rows, new RowKey("b", 1), "one");
        state.set(schema.timers, "late", SOON.plusSeconds(1));
        assertThrows(RefusedException.class, () -> state.put(schema.log, 1, "x".repeat(15 << 20)));
        assertThrows(IllegalStateException.class, () -> state.shardOf("a").put(schema.log, 1, ""));
        state.finish();
      }
    }
    try (BothStores stores = new BothStores(directory)) {
      stores.run(machine -> {
        machine.rows.put(new RowKey("a", 2), "two");
        machine.rows.put(new RowKey("b", 1), "one");
        machine.timers.set("soon", SOON);
        machine.timers.set("late", SOON.plusSeconds(1));
      });
      String expected = BothStores.digestOf(stores.memory);
      stores.run(machine -> machine.append("not in the built state"));

      stores.restore(inMemory, onRocks);
      assertEquals(expected, BothStores.digestOf(stores.rocks));
      assertEquals(Optional.of(SOON), stores.rocks.wakeUpTime());
      assertEquals("Optional[one]", stores.ask(machine -> machine.rows.get(new RowKey("b", 1))));
      stores.wakeUp(SOON.plusSeconds(1), Scripted::append);
      assertEquals("[soon, late]", stores.log());
    }
  }

  @Test
  void eachShardGetsTheRowsOfItsKeys() throws Exception {
    Path inMemory = directory.resolve("memory");
    Path onRocks = directory.resolve("rocks");
    List<String> tenants = IntStream.range(0, 10).mapToObj(i -> "tenant-" + i).toList();
    try (RocksEngine engine = RocksEngine.builder().build();
        TableStateBuilder first = TableStateBuilder.inMemory(inMemory, 3);
        TableStateBuilder second =
            RocksTableMachine.stateBuilder(engine.newShardStates(onRocks, 3))) {
      for (TableStateBuilder state : List.of(first, second)) {
        for (String tenant : tenants) {
          state.shardOf(tenant).put(schema.rows, new RowKey(tenant, 1), tenant);
        }
        assertThrows(IllegalStateException.class, () -> state.put(schema.log, 1, ""));
        state.finish();
      }
    }
    Modes.assertPrivate(inMemory);
    Modes.assertPrivate(onRocks);
    assertThrows(IOException.class, () -> TableStateBuilder.inMemory(inMemory));
    try (BothStores stores = new BothStores(directory)) {
      stores.run(machine -> machine.append("not in the built state"));
      for (int i = 0; i < 3; i++) {
        int index = i;
        String shard = "shard-" + i + "-of-3";
        stores.restore(inMemory.resolve(shard), onRocks.resolve(shard));
        assertEquals(
            tenants.stream()
                .filter(tenant -> Shard.indexOf(tenant.getBytes(UTF_8), 3) == index)
                .toList()
                .toString(),
            stores.ask(machine -> machine.rows.all().stream().map(Row::value).toList()));
      }
    }
  }
}
