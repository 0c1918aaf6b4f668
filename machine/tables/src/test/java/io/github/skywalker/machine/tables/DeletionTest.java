package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.Scripted.RowKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranges are deleted at once for readers, and in steps for the store. */
final class DeletionTest {
  @TempDir Path directory;

  private BothStores stores;

  @BeforeEach
  void open() throws Exception {
    stores = new BothStores(directory);
  }

  @AfterEach
  void close() {
    stores.close();
  }

  private void fill(String tenant, int from, int to) throws Exception {
    stores.run(machine -> {
      for (int i = from; i < to; i++) {
        machine.rows.put(new RowKey(tenant, i), "old");
      }
    });
  }

  private void step() throws Exception {
    stores.wakeUp(stores.now.plusMillis(10), (machine, key) -> machine.append(key));
  }

  private int finish() throws Exception {
    int steps = 0;
    for (; stores.memory.wakeUpTime().isPresent(); steps++) {
      step();
    }
    return steps;
  }

  private String count() throws Exception {
    return stores.ask(machine -> machine.rows.all().stream().count());
  }

  @Test
  void theRowsVanishAtOnceAndTheStepsLeaveNoTrace() throws Exception {
    fill("a", 0, 3);
    fill("c", 0, 3);
    fill("b", 7, 8);
    String expected = BothStores.digestOf(stores.memory);
    fill("b", 0, 3000);

    stores.run(machine -> {
      machine.rows.prefix("b").delete();
      assertFalse(machine.rows.contains(new RowKey("b", 7)));
      assertFalse(machine.rows.delete(new RowKey("b", 8)));
      machine.rows.put(new RowKey("b", 7), "old");
    });
    assertEquals("7", count());
    step();
    assertEquals(
        "removing deleted rows: 1023 are done, and the group has 1983",
        stores.rocks.machineTypes().orElseThrow().conversion().orElseThrow());
    stores.restore(stores.checkpointOf(stores.memory), stores.checkpointOf(stores.memory));

    assertEquals("7", count());
    assertEquals(2, finish());
    assertEquals(expected, BothStores.digestOf(stores.memory));
  }

  @Test
  void aRefusalUndoesTheDeletion() throws Exception {
    fill("a", 0, 200);
    assertThrows(
        RefusedException.class,
        () ->
            stores.run(machine -> {
              machine.rows.all().delete();
              throw new RefusedException("no");
            }));

    assertEquals("200", count());
    assertEquals(0, finish());
  }

  @Test
  void aFullDiskAllowsADeletion() throws Exception {
    fill("a", 0, 200);
    stores.isDiskFull = true;
    stores.run(machine -> machine.rows.all().delete());

    assertEquals("0", count());
  }

  @Test
  void aQueryCannotDelete() {
    assertThrows(
        IllegalStateException.class,
        () ->
            stores.ask(machine -> {
              machine.rows.all().delete();
              return "";
            }));
  }

  @Test
  void beforeTheUpgradeIsFinalizedTheCallRemovesTheRowsItself() throws Exception {
    stores.format = 8;
    fill("a", 0, 200);
    stores.run(machine -> machine.rows.all().delete());

    assertEquals(0, stores.storedRows().stream().filter(row -> row.key()[0] != 'h').count());
  }

  @Test
  void cancelledTimersDoNotFireAndALaterOneDoes() throws Exception {
    stores.run(machine -> {
      for (int i = 0; i < 200; i++) {
        machine.timers.set("t" + i, Duration.ofMillis(5));
      }
      machine.timers.cancelAll();
      assertTrue(machine.timers.get("t3").isEmpty());
      machine.timers.set("t17", Duration.ofMillis(5));
    });
    step();

    assertEquals("[t17]", stores.log());
    assertEquals(1, stores.memory.firedTimers().getFirst().accepted());
    assertEquals(0, finish());
  }

  @Test
  @Tag("extended")
  void aSecondDeletionEndsMoreSurvivorsThanOneCallCouldChange() throws Exception {
    for (int round = 0; round < 2; round++) {
      for (int from = 0; from < 160_000; from += 20_000) {
        fill("a", from, from + 20_000);
      }
      stores.run(machine -> machine.rows.all().delete());
      assertEquals("0", count());
    }
    var _ = finish();

    assertEquals("0".repeat(32), BothStores.digestOf(stores.memory));
  }

  @Test
  void randomChangesMatchASortedMap() throws Exception {
    Random random = new Random(Long.getLong("seed", 1));
    NavigableMap<Integer, String> model = new TreeMap<>();
    for (int i = 0; i < 120; i++) {
      int from = random.nextInt(2500);
      int to = from + random.nextInt(1 << random.nextInt(12));
      String value = "v" + i;
      switch (random.nextInt(12)) {
        case 0 -> step();
        case 1, 2, 3 -> {
          model.subMap(from, to).clear();
          stores.run(machine -> machine.log.all().atLeast(from).below(to).delete());
        }
        case 4 ->
            assertEquals(
                String.valueOf(model.remove(from) != null),
                stores.call(machine -> machine.log.delete(from)));
        default -> {
          int stride = 1 + random.nextInt(3);
          for (int key = from; key < to; key += stride) {
            model.put(key, value);
          }
          stores.run(machine -> {
            for (int key = from; key < to; key += stride) {
              machine.log.put(key, value);
            }
          });
        }
      }
      NavigableMap<Integer, String> part = model.subMap(from - 100, true, to + 100, false);
      assertEquals(
          List.of(part.entrySet(), part.descendingMap().entrySet()).toString(),
          stores.ask(machine -> {
            Range<Integer, String> range = machine.log.all().atLeast(from - 100).below(to + 100);
            return List.of(entriesOf(range), entriesOf(range.reversed()));
          }));
    }
    var _ = finish();

    assertEquals(model.entrySet().toString(), stores.ask(machine -> entriesOf(machine.log.all())));
    assertEquals(
        String.format("%016x", model.size()), BothStores.digestOf(stores.rocks).substring(0, 16));
  }

  private static List<Map.Entry<Integer, String>> entriesOf(Range<Integer, String> range) {
    return range.stream().map(row -> Map.entry(row.key(), row.value())).toList();
  }
}
