package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Removed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares a machine whose tables have a history with one that has always had the last types, while
 * random commands run between the steps of its conversions.
 */
final class ConversionTest {
  private static final int TENANTS = 5;
  private static final int NUMBERS = 300;
  private static final int LAST_VERSION = 4;

  record FirstKey(String tenant, int number) {}

  record Key(String tenant, long number, String part) {}

  record Account(long balance, @Removed(3) String note) {}

  /** Three changes of the key, of which each keeps as many fields as its position says. */
  enum KeyChange {
    SWAPPED,
    REVERSED,
    LONGER;

    Key forward(FirstKey key) {
      return switch (this) {
        case SWAPPED -> new Key("", key.number, key.tenant);
        case REVERSED -> new Key(key.tenant, -key.number, "");
        case LONGER -> new Key(key.tenant, key.number, "");
      };
    }

    FirstKey back(Key key) {
      int number = Math.toIntExact(this == REVERSED ? -key.number : key.number);
      return new FirstKey(this == SWAPPED ? key.part : key.tenant, number);
    }

    int keptFields() {
      return List.of(values()).indexOf(this);
    }
  }

  private static final class First extends Replicas.Machine {
    final Table<FirstKey, String> notes = table("notes", FirstKey.class, String.class);
    final Table<FirstKey, Long> audit = table("audit", FirstKey.class, Long.class);
    final Timers<FirstKey> due = timers("due", FirstKey.class, notes::delete);
  }

  private static final class Last extends Replicas.Machine {
    final Table<Key, Account> accounts;
    final Table<FirstKey, Long> audit;
    final Timers<Key> expiry;

    /** Has always had the last types. */
    Last() {
      accounts = table("accounts", Key.class, Account.class);
      audit = table(TableHistory.ofTable("audit", FirstKey.class, Long.class).removedIn(2));
      expiry = timers("expiry", Key.class, accounts::delete);
    }

    Last(KeyChange change) {
      accounts =
          table(
              TableHistory.ofTable("notes", FirstKey.class, String.class)
                  .rows(1, Account.class, note -> new Account(note.length(), note), Account::note)
                  .keys(2, Key.class, change.keptFields(), change::forward, change::back)
                  .renamed(LAST_VERSION, "accounts"));
      audit = table(TableHistory.ofTable("audit", FirstKey.class, Long.class).removedIn(2));
      expiry =
          timers(
              TableHistory.ofTimers("due", FirstKey.class)
                  .renamed(1, "expiry")
                  .keys(1, Key.class, change.keptFields(), change::forward, change::back),
              accounts::delete);
    }
  }

  @TempDir Path directory;

  private Random random;
  private KeyChange change;
  private Replicas<First> first;
  private Replicas<Last> converted;
  private Replicas<Last> reference;
  private int version;

  @ParameterizedTest
  @CsvSource({"SWAPPED, 1", "REVERSED, 1", "LONGER, 1", "REVERSED, 2", "LONGER, 4"})
  void callsSeeOnlyTheLastTypes(KeyChange ofKeys, int versionsAtOnce) throws Exception {
    random = new Random(Long.getLong("seed", 1));
    change = ofKeys;
    try (Replicas<First> old = new Replicas<>(directory, First::new);
        Replicas<Last> withHistory = new Replicas<>(directory, () -> new Last(change));
        Replicas<Last> plain = new Replicas<>(directory, Last::new)) {
      first = old;
      converted = withHistory;
      reference = plain;
      fill();
      for (int i = 0; i < 60; i++) {
        callAtRandom();
        assertEquals(first.digest(), converted.digest(), "The first release stores the same bytes");
      }
      assertEquals("", converted.conflict().orElse(""));

      while (version < LAST_VERSION) {
        version += versionsAtOnce;
        converted.raise(version);
        reference.raise(version);
        assertTrue(
            converted.conversion().orElseThrow().contains("version " + version + ": 0 rows"));
        for (int i = 40 + random.nextInt(80); i > 0; i--) { // Some end before the conversion.
          callAtRandom();
          if (random.nextInt(60) == 0) {
            converted.load(converted);
          }
        }
      }

      while (converted.conversion().isPresent()) {
        compare(10, _ -> "");
      }
      compare(0, machine -> machine.accounts.all().list(10_000));
      assertHasOnlyItsLastForms();
    }
  }

  /** A new group that stores the same rows and timers has no entry in an earlier form. */
  private void assertHasOnlyItsLastForms() throws Exception {
    try (Replicas<Last> fresh = new Replicas<>(directory, () -> new Last(change))) {
      fresh.raise(LAST_VERSION);
      List<List<Row<Key, Account>>> rows = new ArrayList<>();
      var _ =
          converted.call(
              0,
              machine -> {
                allKeys().forEach(key -> machine.expiry.cancel(change.forward(key)));
                rows.add(machine.accounts.all().list(10_000));
                return "";
              });
      var _ =
          fresh.call(
              0,
              machine -> {
                rows.getFirst().forEach(row -> machine.accounts.put(row.key(), row.value()));
                return "";
              });
      assertTrue(rows.getFirst().size() > NUMBERS);
      assertEquals(fresh.digest(), converted.digest());
    }
  }

  private static List<FirstKey> allKeys() {
    return IntStream.range(0, TENANTS * NUMBERS)
        .mapToObj(i -> new FirstKey(tenant(i / NUMBERS), i % NUMBERS))
        .toList();
  }

  /** Each name is the start of the next one. */
  private static String tenant(int index) {
    return "t" + "\0".repeat(index % 2) + "x".repeat(index / 2);
  }

  private void fill() throws Exception {
    var _ =
        first.call(
            0,
            machine -> {
              for (FirstKey key : allKeys()) {
                machine.notes.put(key, "note");
                machine.audit.put(key, 1L);
                if (key.number % 5 == 0) {
                  machine.due.set(key, Duration.ofMillis(10L * key.number + 1));
                }
              }
              return "";
            });
    converted.load(first);
    var _ =
        reference.call(
            0,
            machine -> {
              for (FirstKey key : allKeys()) {
                machine.accounts.put(change.forward(key), new Account(4, "note"));
                machine.audit.put(key, 1L);
                if (key.number % 5 == 0) {
                  machine.expiry.set(change.forward(key), Duration.ofMillis(10L * key.number + 1));
                }
              }
              return "";
            });
  }

  private FirstKey randomKey() {
    return new FirstKey(tenant(random.nextInt(TENANTS)), random.nextInt(NUMBERS));
  }

  private void callAtRandom() throws Exception {
    long millis = random.nextInt(3);
    FirstKey old = randomKey();
    Key key = change.forward(old);
    Key onlyNew = new Key(key.tenant, key.number << (32 * random.nextInt(2)), "new");
    String note = "n".repeat(random.nextInt(9));
    Duration delay = Duration.ofMillis(random.nextInt(300));
    Function<First, Object> inFirst = _ -> "";
    Function<Last, Object> inLast;
    switch (random.nextInt(10)) {
      case 0 -> {
        inFirst =
            machine -> run(() -> machine.notes.put(old, note), () -> machine.audit.put(old, 2L));
        inLast =
            machine ->
                run(
                    () -> machine.accounts.put(key, new Account(note.length(), note)),
                    () -> machine.audit.put(old, 2L));
      }
      case 1 -> {
        inFirst = machine -> machine.notes.delete(old);
        inLast = machine -> machine.accounts.delete(key);
      }
      case 2 -> {
        inFirst = machine -> run(() -> machine.due.set(old, delay));
        inLast = machine -> run(() -> machine.expiry.set(key, delay));
      }
      case 3 -> {
        inFirst = machine -> machine.due.cancel(old);
        inLast = machine -> List.of(machine.expiry.get(key), machine.expiry.cancel(key));
      }
      case 4 ->
          inLast =
              machine ->
                  version < 2
                      ? machine.accounts.delete(onlyNew)
                      : run(() -> machine.accounts.put(onlyNew, new Account(-1, note)));
      case 5 ->
          inLast =
              machine ->
                  List.of(
                      machine.accounts.get(key),
                      machine.accounts.get(onlyNew),
                      machine.audit.get(old));
      case 6 -> {
        FirstKey end = new FirstKey(old.tenant, old.number + random.nextInt(100));
        inFirst = machine -> replace(machine.notes, old, end, any -> any, note);
        inLast =
            machine ->
                replace(
                    machine.accounts, old, end, change::forward, new Account(note.length(), note));
      }
      default -> inLast = randomRange(key, onlyNew);
    }
    if (version == 0) {
      var _ = first.call(millis, inFirst);
    }
    compare(millis, inLast);
  }

  /** Deletes the rows between two keys of a tenant, and writes most of them again. */
  private <K, V> Object replace(
      Table<K, V> table, FirstKey from, FirstKey to, Function<FirstKey, K> keyOf, V value) {
    K low = keyOf.apply(from);
    K high = keyOf.apply(to);
    boolean isReversed = low instanceof Key && change == KeyChange.REVERSED;
    if (change != KeyChange.SWAPPED || version >= 2) { // The first release has no such range.
      table.all().atLeast(isReversed ? high : low).atMost(isReversed ? low : high).delete();
    }
    for (int number = from.number; number < Math.min(to.number, NUMBERS); number++) {
      if (number % 7 != 0) {
        table.put(keyOf.apply(new FirstKey(from.tenant, number)), value);
      }
    }
    return "";
  }

  private Function<Last, Object> randomRange(Key key, Key onlyNew) {
    int start = random.nextInt(4);
    int bound = random.nextInt(5);
    Key at = random.nextBoolean() ? key : onlyNew;
    boolean isReversed = random.nextBoolean();
    int limit = random.nextInt(20) == 0 ? 400 : 1 + random.nextInt(6);
    return machine -> {
      Range<Key, Account> rows =
          switch (start) {
            case 0 -> machine.accounts.all();
            case 1 -> machine.accounts.prefix(key.tenant);
            case 2 -> machine.accounts.prefix(key.tenant, key.number);
            default -> machine.accounts.textPrefix(key.tenant);
          };
      rows =
          switch (bound) {
            case 0 -> rows.above(at);
            case 1 -> rows.atLeast(at);
            case 2 -> rows.below(at);
            case 3 -> rows.atMost(at);
            default -> rows;
          };
      return (isReversed ? rows.reversed() : rows).list(limit);
    };
  }

  private static Object run(Runnable... steps) {
    List.of(steps).forEach(Runnable::run);
    return "";
  }

  private void compare(long millis, Function<Last, Object> script) throws Exception {
    assertEquals(
        reference.call(millis, script), converted.call(millis, script), "In version " + version);
  }
}
