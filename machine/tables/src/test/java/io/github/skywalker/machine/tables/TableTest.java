package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import io.github.skywalker.machine.tables.Scripted.RowKey;
import io.github.skywalker.testkit.RecordingEffects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests tables, their checkpoints and their digests, in memory and on RocksDB. */
final class TableTest {
  private static final Comparator<RowKey> ORDER =
      Comparator.comparing(RowKey::tenant).thenComparingInt(RowKey::number);
  private static final List<String> TENANTS = List.of("", "a", "a\0", "ab", "b");
  private static final RowKey A = new RowKey("a", 1);
  private static final RowKey B = new RowKey("b", 1);

  @TempDir Path directory;

  private BothStores both;

  @BeforeEach
  void open() throws IOException {
    both = new BothStores(directory);
  }

  @AfterEach
  void close() {
    both.close();
  }

  @Test
  void randomCommandsActAsOnASortedMap() throws Exception {
    NavigableMap<RowKey, String> model = new TreeMap<>(ORDER);
    for (int command = 0; command < 400; command++) {
      int seed = command;
      boolean isRefused = command % 5 == 0;
      List<NavigableMap<RowKey, String>> results = new ArrayList<>();
      Consumer<Scripted> script =
          machine -> {
            Random random = new Random(seed);
            NavigableMap<RowKey, String> next = new TreeMap<>(model);
            for (int i = 0; i < 12; i++) {
              step(machine.rows, next, random);
            }
            if (isRefused) {
              throw new RefusedException("no");
            }
            results.add(next);
          };
      if (isRefused) {
        String before = BothStores.digestOf(both.memory);
        assertThrows(RefusedException.class, () -> both.run(script));
        assertEquals(before, BothStores.digestOf(both.memory));
      } else {
        both.run(script);
        model.clear();
        model.putAll(results.get(0));
      }
      if (command % 100 == 50) {
        both.restore(both.checkpointOf(both.memory), both.checkpointOf(both.rocks));
      }
    }
    assertTrue(model.size() > 50);
  }

  private static void step(
      Table<RowKey, String> table, NavigableMap<RowKey, String> model, Random random) {
    RowKey key = key(random);
    switch (random.nextInt(8)) {
      case 0, 1, 2 -> {
        String value = "v".repeat(random.nextInt(3));
        table.put(key, value);
        model.put(key, value);
      }
      case 3, 4 -> assertEquals(model.remove(key) != null, table.delete(key));
      case 5 -> {
        assertEquals(Optional.ofNullable(model.get(key)), table.get(key));
        assertEquals(model.containsKey(key), table.contains(key));
      }
      default -> readRange(table, model, random);
    }
  }

  private static void readRange(
      Table<RowKey, String> table, NavigableMap<RowKey, String> model, Random random) {
    record Case(Range<RowKey, String> range, Predicate<RowKey> contains) {}
    RowKey low = key(random);
    RowKey high = key(random);
    String tenant = low.tenant();
    Case chosen =
        List.of(
                new Case(table.all(), key -> true),
                new Case(table.prefix(tenant), key -> key.tenant().equals(tenant)),
                new Case(table.prefix(tenant, low.number()), low::equals),
                new Case(table.textPrefix(tenant), key -> key.tenant().startsWith(tenant)),
                new Case(
                    table.all().atLeast(low).below(high),
                    key -> ORDER.compare(key, low) >= 0 && ORDER.compare(key, high) < 0),
                new Case(
                    table.prefix(tenant).above(low).atMost(high),
                    key ->
                        key.tenant().equals(tenant)
                            && ORDER.compare(key, low) > 0
                            && ORDER.compare(key, high) <= 0))
            .get(random.nextInt(6));
    List<Row<RowKey, String>> expected =
        model.entrySet().stream()
            .filter(row -> chosen.contains.test(row.getKey()))
            .map(row -> new Row<>(row.getKey(), row.getValue()))
            .toList();
    Range<RowKey, String> range = chosen.range;
    if (random.nextBoolean()) {
      range = range.reversed();
      expected = Lists.reverse(expected);
    }
    int limit = random.nextInt(10);
    assertEquals(expected, range.stream().toList());
    assertEquals(expected.stream().limit(limit).toList(), range.list(limit));
    assertEquals(expected.stream().findFirst(), range.first());
  }

  private static RowKey key(Random random) {
    return new RowKey(TENANTS.get(random.nextInt(TENANTS.size())), random.nextInt(-20, 20));
  }

  @Test
  void anIterationSeesTheChangesThatItMakes() throws Exception {
    both.run(machine -> {
      for (int i = 0; i < 20; i++) {
        machine.log.put(i, "");
      }
    });

    String seen =
        both.call(machine -> {
          List<Integer> keys = new ArrayList<>();
          for (Row<Integer, String> row : machine.log.all()) {
            keys.add(row.key());
            if (row.key() >= 6 && row.key() < 20) {
              machine.log.delete(row.key());
              machine.log.delete(row.key() + 1);
              machine.log.put(100, "");
            }
          }
          return keys;
        });

    assertEquals("[0, 1, 2, 3, 4, 5, 6, 8, 10, 12, 14, 16, 18, 100]", seen);
  }

  @Test
  void bothStoresHaveTheSameLimits() throws Exception {
    String large = "x".repeat(6 << 20);
    assertTrue(
        refusal(machine -> List.of(1, 2, 3).forEach(key -> machine.log.put(key, large)))
            .contains("exceed 15 MiB"));
    assertEquals("[]", both.log());

    for (int i = 0; i < 5; i++) {
      both.run(machine -> machine.append(large));
    }

    assertEquals("5", both.ask(machine -> machine.log.all().stream().count()));
    assertTrue(refusal(machine -> machine.log.all().list(3)).contains("lower limit"));
    assertTrue(refusal(machine -> machine.log.all().list(-1)).contains("negative"));
    assertTrue(
        refusal(machine -> machine.log.put(0, large.repeat(3))).contains("cannot be stored"));
  }

  private String refusal(Consumer<Scripted> script) {
    return String.valueOf(
        assertThrows(RefusedException.class, () -> both.run(script)).getMessage());
  }

  @Test
  void aResultThatCannotBeSentChangesNothing() throws Exception {
    assertThrows(
        RefusedException.class,
        () ->
            both.call(machine -> {
              machine.append("lost");
              return "x".repeat(17 << 20);
            }));

    assertEquals("[]", both.log());
  }

  @Test
  void aFullDiskRefusesOnlyCommandsThatMakeTheStateLarger() throws Exception {
    both.run(machine -> machine.rows.put(A, "one"));
    both.isDiskFull = true;

    assertEquals(RefusedException.DISKS_ARE_FULL, refusal(machine -> machine.rows.put(B, "")));
    assertEquals(
        RefusedException.DISKS_ARE_FULL, refusal(machine -> machine.timers.set("", Duration.ZERO)));
    both.run(machine -> machine.rows.put(A, "two"));
    both.execute(
        new byte[0],
        Optional.of(
            new MessageReply("b", new byte[0], MessageReply.Outcome.NO_GROUP, new byte[0])));

    assertEquals("Optional[two]", both.ask(machine -> machine.rows.get(A)));
    assertEquals("[reply of b]", both.log());
  }

  @Test
  void aRowWithTooManyFieldsIsRefusedAndOneOfFormat8StaysReadable() throws Exception {
    both.format = 8;
    both.run(machine -> machine.lists.put(1, Scripted.TOO_WIDE));
    both.format = 9;

    assertTrue(
        refusal(machine -> machine.lists.put(2, Scripted.TOO_WIDE)).contains("2000000 fields"));
    assertEquals("200001", both.call(machine -> machine.lists.get(1).orElseThrow().size()));
  }

  @Test
  void aRefusedReplyStopsTheMachineInBothStores() {
    RecordingEffects effects = new RecordingEffects(0);
    var sent = new RecordingEffects.Message(Scripted.REFUSED_TARGET, new byte[0]);
    Execution reply = effects.reply(sent, MessageReply.Outcome.NO_GROUP, new byte[0]);

    for (StateMachine machine : List.of(both.memory, both.rocks)) {
      String text =
          assertThrows(IllegalStateException.class, () -> machine.execute(reply)).toString();
      assertTrue(text.contains("refused a reply") && text.contains("locked"), text);
    }
    assertEquals(0, both.rocks.executedUpTo());
  }

  @Test
  void aRefusedReplyInFormat8HasNoEffectAsInItsRelease() throws Exception {
    both.format = 8;

    both.execute(
        new byte[0],
        Optional.of(
            new MessageReply(
                Scripted.REFUSED_TARGET, new byte[0], MessageReply.Outcome.NO_GROUP, new byte[0])));

    assertEquals("[]", both.log());
    assertEquals(List.of(), both.effects.events());
  }

  @Test
  void theStateIsUsableOnlyInACallAndAQueryOnlyReadsIt() throws Exception {
    assertThrows(IllegalStateException.class, () -> both.memory.rows.get(A));
    assertThrows(IllegalStateException.class, () -> both.ask(machine -> machine.rows.delete(A)));
    assertThrows(IllegalStateException.class, () -> both.ask(machine -> machine.timers.cancel("")));
  }

  @Test
  void theDigestDependsOnTheStateAndNotOnItsHistory() throws Exception {
    both.run(machine -> machine.rows.put(A, "1"));
    both.run(machine -> machine.rows.put(B, "2"));
    both.run(machine -> machine.timers.set("t", Duration.ofSeconds(1)));
    String first = BothStores.digestOf(both.memory);

    both.run(machine -> machine.rows.put(A, "2"));
    both.run(machine -> machine.rows.put(B, "1"));
    assertNotEquals(first, BothStores.digestOf(both.memory));
    both.run(machine -> machine.rows.delete(A));
    both.run(machine -> machine.rows.put(B, "2"));
    both.run(machine -> machine.rows.put(A, "1"));
    both.run(machine -> machine.timers.set("t", Duration.ofSeconds(2)));
    assertNotEquals(first, BothStores.digestOf(both.memory));
    both.run(machine -> machine.timers.set("t", Duration.ofSeconds(1)));

    assertEquals(first, BothStores.digestOf(both.memory));
    assertEquals(
        "00000000000000031818e21a689faf5a",
        first,
        "Nodes of different releases compare their digests");
  }

  @Test
  void aCheckpointHasTheStateOfItsCaptureAndRocksDbLoadsIt() throws Exception {
    both.run(machine -> machine.append("before"));
    both.run(machine -> machine.timers.set("t", Duration.ofSeconds(1)));
    Path files = Files.createDirectory(directory.resolve("captured"));
    try (Checkpoint.Snapshot snapshot = both.memory.checkpoint().orElseThrow().capture()) {
      both.run(machine -> machine.append("after"));
      both.run(machine -> machine.timers.cancel("t"));
      snapshot.writeTo(files);
    }

    both.restore(files, files);
    both.wakeUp(BothStores.START.plusSeconds(1), Scripted::append);

    assertEquals("[before, t]", both.log());
    Path ofRocks = both.checkpointOf(both.rocks);
    assertTrue(RocksDatabase.isCheckpoint(ofRocks));
    assertTrue(loadFailure(ofRocks).contains("run this replica on RocksDB too"));
  }

  @Test
  void eachMissingOrChangedEntryInRocksDbIsFound() throws Exception {
    assertTrue(both.rocks.areIntact(Collections.emptyIterator()));
    both.run(machine -> machine.rows.put(A, "one"));
    both.run(machine -> machine.timers.set("t", Duration.ofSeconds(1)));
    both.run(machine -> machine.timers.set("u", Duration.ofSeconds(2)));
    List<RocksMachine.Row> intact = both.storedRows();
    assertEquals(7, intact.size());
    assertTrue(both.rocks.areIntact(intact.iterator()));

    for (int i = 0; i < intact.size(); i++) {
      List<RocksMachine.Row> rows = new ArrayList<>(intact);
      RocksMachine.Row row = rows.remove(i);
      assertFalse(both.rocks.areIntact(rows.iterator()));
      byte[] value = Arrays.copyOf(row.value(), Math.max(1, row.value().length));
      value[value.length - 1] ^= 1;
      rows.add(i, new RocksMachine.Row(row.key(), value));
      assertFalse(both.rocks.areIntact(rows.iterator()));
    }
  }

  @Test
  void aDamagedCheckpointIsNotLoaded() throws Exception {
    both.run(machine -> machine.append("a value"));
    Path files = both.checkpointOf(both.memory);
    byte[] intact = Files.readAllBytes(files.resolve("tables"));

    for (int i = 0; i < intact.length; i++) {
      byte[] changed = intact.clone();
      changed[i] ^= 0x40;
      Files.write(files.resolve("tables"), changed);
      assertTrue(loadFailure(files).contains(i < Integer.BYTES ? "format" : "damaged"));
      Files.write(files.resolve("tables"), Arrays.copyOf(intact, i));
      assertTrue(loadFailure(files).contains("its end is missing"));
    }
  }

  private static String loadFailure(Path files) {
    Checkpoint checkpoint = new Scripted().checkpoint().orElseThrow();
    return assertThrows(IOException.class, () -> checkpoint.restore(1, files)).toString();
  }
}
