package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Removed;
import io.github.skywalker.api.records.TypeOf;
import io.github.skywalker.api.records.Widened;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The declarations of changes, with the mistakes that they can have. */
final class TableHistoryTest {
  private static final TableHistory<String, Long> SUMS =
      TableHistory.ofTable("sums", String.class, Long.class);

  record Key(String tenant, String name) {}

  private static final class One<K, V> extends Replicas.Machine {
    final Table<K, V> rows;

    One(TableHistory<K, V> history) {
      rows = table(history);
    }
  }

  @TempDir Path directory;

  private <K, V> Replicas<One<K, V>> replicas(TableHistory<K, V> history) throws Exception {
    return new Replicas<>(directory, () -> new One<>(history));
  }

  private static <K, V> Function<One<K, V>, Object> put(K key, V value) {
    return machine -> {
      machine.rows.put(key, value);
      return "";
    };
  }

  private static void assertFails(Class<? extends Exception> kind, String part, Executable call) {
    String message = String.valueOf(assertThrows(kind, call).getMessage());
    assertTrue(message.contains(part), message);
  }

  /** Checks a release against the rows Ann=150 and ann=2^40. */
  private void assertConflict(String part, TableHistory<?, ?> next) throws Exception {
    try (Replicas<One<String, Long>> old = replicas(SUMS);
        Replicas<?> checked = replicas(next)) {
      var _ = old.call(0, put("Ann", 150L));
      var _ = old.call(0, put("ann", 1L << 40));
      checked.load(old);
      String conflict = checked.conflict().orElseThrow();
      assertTrue(conflict.contains(part), conflict);
    }
  }

  @Test
  void theCheckFindsFunctionsThatThrowOrLoseSomething() throws Exception {
    assertConflict(
        "cannot be converted to or from version 1: java.lang.ArithmeticException",
        SUMS.rows(1, Integer.class, Math::toIntExact, Integer::longValue));
    assertConflict(
        "lose a part", SUMS.rows(1, Long.class, cents -> cents / 100, euros -> euros * 100));
    assertConflict(
        "lose a part",
        SUMS.keys(1, String.class, 0, name -> name.toLowerCase(Locale.ROOT), name -> name));
    assertConflict(
        "lower keptFields", SUMS.keys(1, Key.class, 1, name -> new Key("", name), Key::name));
    assertConflict("from before its version 1", SUMS.addedIn(1));
    assertConflict(
        "rows of the table \"sums\"", TableHistory.ofTable("totals", String.class, Long.class));
  }

  @Test
  void theCheckFindsAConstructorThatNeedsARemovedField() throws Exception {
    record Before(String name) {}
    record After(@Removed(1) String name) {
      @SuppressWarnings("UnusedMethod") // The codec calls it.
      After {
        if (name.isEmpty()) {
          throw new IllegalArgumentException("no name");
        }
      }
    }
    try (Replicas<One<Long, Before>> old =
            replicas(TableHistory.ofTable("t", Long.class, Before.class));
        Replicas<?> next = replicas(TableHistory.ofTable("t", Long.class, After.class))) {
      var _ = old.call(0, put(1L, new Before("Ann")));
      next.load(old);
      assertTrue(next.conflict().orElseThrow().contains("no name"));
    }
  }

  private <K, V> void assertNeedsVersion(String part, TableHistory<K, V> history, K key, V value)
      throws Exception {
    try (Replicas<One<K, V>> replicas = replicas(history)) {
      assertFails(IllegalStateException.class, part, () -> replicas.call(0, put(key, value)));
      assertEquals("[]", replicas.call(0, machine -> machine.rows.all().list(5)));
      replicas.raise(1);
      var _ = replicas.call(0, put(key, value));
      assertEquals(
          Optional.of(value).toString(), replicas.call(0, machine -> machine.rows.get(key)));
    }
  }

  @Test
  void aReplicaStopsBeforeItStoresWhatTheFormerReleaseCannotRead() throws Exception {
    record Wide(@Widened(since = 1, from = int.class) long number) {}
    assertNeedsVersion("is added in version 1", SUMS.addedIn(1), "a", 1L);
    assertNeedsVersion(
        "cannot be stored in the types of version 0",
        SUMS.keys(1, Key.class, 0, name -> new Key("", name), Key::name),
        new Key("acme", "a"),
        1L);
    assertNeedsVersion(
        "cannot be stored in the types of version 0",
        SUMS.rows(1, Double.class, Long::doubleValue, Double::longValue),
        "a",
        0.5);
    assertNeedsVersion(
        "needs version 1",
        TableHistory.ofTable("t", Long.class, Wide.class),
        1L,
        new Wide(1L << 31));
    assertNeedsVersion(
        "needs version 1",
        TableHistory.ofTable("t", Wide.class, Long.class),
        new Wide(-1L << 32),
        1L);
  }

  @Test
  void aStepIsBoundedByItsRowsAndItsBytes() throws Exception {
    TableHistory<Integer, byte[]> blobs =
        TableHistory.ofTable("blobs", Integer.class, byte[].class);
    try (Replicas<One<Integer, byte[]>> replicas = replicas(blobs.renamed(1, "files"))) {
      int number = 0;
      for (int size : List.of(6 << 20, 12 << 20, 200_000, 200_000, 200_000)) {
        var _ = replicas.call(0, put(number++, new byte[size]));
      }
      var _ =
          replicas.call(
              0,
              machine -> {
                for (int i = 5; i < 600; i++) {
                  machine.rows.put(i, new byte[1]);
                }
                return "";
              });
      replicas.raise(1);
      assertEquals("600", replicas.call(10, machine -> machine.rows.all().stream().count()));
      assertEquals(
          "converting to version 1: 1 rows are done, and the group has 600",
          replicas.conversion().orElseThrow());
      assertEquals(5, replicas.finishConversion()); // The steps have 1, 2, 256, 256 and 84 rows.
    }
  }

  @Test
  void rowsOfATypeThatCannotWorkCanBeConverted() {
    TableHistory<Long, Set<byte[]>> sets = TableHistory.ofTable("t", Long.class, new TypeOf<>() {});
    assertFails(IllegalArgumentException.class, "never finds", () -> new One<>(sets));
    TypeOf<List<byte[]>> list = new TypeOf<>() {};
    assertEquals(1, new One<>(sets.rows(1, list, List::copyOf, Set::copyOf)).version());
  }

  private static final class Alarms extends Replicas.Machine {
    final Table<String, Long> fired = table(SUMS);
    final Timers<String> due =
        timers(TableHistory.ofTimers("due", String.class).removedIn(1), key -> fired.put(key, 1L));
  }

  @Test
  void removedTimersDoNotFireAndAreDeleted() throws Exception {
    try (Replicas<Alarms> replicas = new Replicas<>(directory, Alarms::new)) {
      String empty = replicas.digest();
      var _ =
          replicas.call(
              0,
              machine -> {
                machine.due.set("soon", Duration.ofMillis(5));
                machine.due.set("later", Duration.ofDays(1));
                return "";
              });
      replicas.raise(1);
      assertEquals(
          "Optional.empty",
          replicas.call(
              10,
              machine -> {
                machine.due.set("new", Duration.ofDays(1));
                return machine.due.get("new");
              }));
      assertEquals(empty, replicas.digest());
    }
  }

  @Test
  void aWrongDeclarationIsRefusedAtOnce() {
    record Real(@Widened(since = 1, from = float.class) double number) {}
    record Shorter(String tenant, @Removed(1) String name) {}
    Class<IllegalArgumentException> invalid = IllegalArgumentException.class;
    assertFails(invalid, "needs at least version 1", () -> SUMS.renamed(0, "a"));
    assertFails(invalid, "needs at least version 3", () -> SUMS.renamed(3, "a").renamed(2, "b"));
    assertFails(invalid, "first change", () -> SUMS.renamed(1, "a").addedIn(2));
    assertFails(invalid, "in a version above 2", () -> SUMS.addedIn(2).removedIn(2));
    assertFails(invalid, "1 to 64 letters", () -> SUMS.renamed(1, "sums@1"));
    assertFails(
        invalid,
        "can keep 0 to 1 fields",
        () -> SUMS.keys(1, Key.class, 2, name -> new Key(name, ""), Key::tenant));
    assertFails(
        invalid,
        "is no integer",
        () -> new One<>(TableHistory.ofTable("t", Real.class, Long.class)));
    assertFails(
        invalid,
        "cannot be removed",
        () -> new One<>(TableHistory.ofTable("t", Shorter.class, Long.class)));
    assertFails(
        invalid, "a history of timers", () -> new One<>(TableHistory.ofTimers("t", Long.class)));
    Supplier<Object> twice =
        () ->
            new Replicas.Machine() {
              {
                var _ = table(SUMS.renamed(1, "totals"));
                var _ = table(SUMS.addedIn(2));
              }
            };
    assertFails(invalid, "declares the name \"sums\" twice", twice::get);
  }
}
