package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.typed.RefusedException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares indexes with their table after each random command, during a rollout, and while their
 * filling, conversions of the keys and deletions of ranges overlap.
 */
final class IndexInReleasesTest {
  private static final int FOLDERS = 4;
  private static final int NUMBERS = 400;

  record FirstKey(int folder, int number) {}

  record Key(int folder, long negative) {
    static Key of(FirstKey key) {
      return new Key(key.folder, -key.number);
    }

    FirstKey first() {
      return new FirstKey(folder, (int) -negative);
    }
  }

  record File(int owner) {}

  private static final class First extends Replicas.Machine {
    final Table<FirstKey, Integer> files = table("files", FirstKey.class, Integer.class);

    First() {
      var _ = files.index("by-owner", owner -> owner % 5 == 0 ? null : owner);
    }
  }

  private static final class Last extends Replicas.Machine {
    final Table<Key, File> files =
        table(
            TableHistory.ofTable("files", FirstKey.class, Integer.class)
                .rows(2, File.class, File::new, File::owner)
                .keys(3, Key.class, 1, Key::of, Key::first)
                .renamed(4, "documents"));
    final Index<Integer, Key, File> byOwner =
        files.index("by-owner", file -> file.owner % 5 == 0 ? null : file.owner);
    final Index<Long, Key, File> byNumber =
        files
            .index("by-number", (key, _) -> key.negative * FOLDERS + key.folder)
            .unique()
            .addedIn(1);
  }

  @TempDir Path directory;

  private Random random;
  private Replicas<First> first;
  private Replicas<Last> last;
  private int version;
  private int refusals;

  @Test
  void theIndexesMatchTheTable() throws Exception {
    run(Long.getLong("seed", 1), 6);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7})
  @Tag("extended")
  void theIndexesMatchTheTableWithMoreSeeds(int seed) throws Exception {
    run(seed, 4 * seed);
  }

  private void run(long seed, int callsInVersion) throws Exception {
    random = new Random(seed);
    try (Replicas<First> old = new Replicas<>(directory, First::new);
        Replicas<Last> next = new Replicas<>(directory, Last::new)) {
      first = old;
      last = next;
      for (version = 0; version <= 4; version++) {
        last.raise(version);
        for (int folder = 0; version == 0 && folder < FOLDERS; folder++) {
          put(folder, 0, NUMBERS);
        }
        for (int i = version == 1 && seed % 2 == 0 ? callsInVersion - 1 : 0;
            i < callsInVersion;
            i++) {
          changeAtRandom();
          compare();
        }
        last.load(last);
      }
      var _ = last.finishConversion();
      compare();
      assertEquals(Optional.empty(), last.conflict());
      assertTrue(refusals > 0);

      var _ = last.call(0, machine -> run(() -> machine.files.all().delete()));
      var _ = last.finishConversion();
      assertEquals("0".repeat(32), last.digest());
    }
  }

  private static Object run(Runnable change) {
    change.run();
    return "";
  }

  private void change(Function<First, Object> inFirst, Function<Last, Object> inLast)
      throws Exception {
    long millis = random.nextInt(8);
    var _ = last.call(millis, inLast);
    if (version == 0) {
      var _ = first.call(millis, inFirst);
      assertEquals(first.digest(), last.digest(), "A rollback finds the bytes of its release");
    }
  }

  private void put(int folder, int from, int to) throws Exception {
    int shift = random.nextInt(3);
    change(
        machine -> {
          for (int number = from; number < to; number++) {
            machine.files.put(new FirstKey(folder, number), number % 40 + shift);
          }
          return "";
        },
        machine -> {
          for (int number = from; number < to; number++) {
            machine.files.put(new Key(folder, -number), new File(number % 40 + shift));
          }
          return "";
        });
  }

  private void changeAtRandom() throws Exception {
    int folder = random.nextInt(FOLDERS);
    FirstKey from = new FirstKey(folder, random.nextInt(NUMBERS));
    FirstKey to = new FirstKey(folder, from.number + random.nextInt(150));
    switch (random.nextInt(20)) {
      case 0 -> {
        change(
            it -> run(() -> it.files.prefix(folder).delete()),
            it -> run(() -> it.files.prefix(folder).delete()));
        put(folder, 50, NUMBERS);
      }
      case 1 -> {
        change(it -> run(() -> it.files.all().delete()), it -> run(() -> it.files.all().delete()));
        put(folder, 0, 3 * NUMBERS);
      }
      case 2, 3, 4, 5, 6 ->
          change(
              it -> run(() -> it.files.all().atLeast(from).below(to).delete()),
              it -> run(() -> it.files.all().above(Key.of(to)).atMost(Key.of(from)).delete()));
      case 7, 8, 9 -> change(it -> it.files.delete(from), it -> it.files.delete(Key.of(from)));
      default -> put(folder, from.number, to.number);
    }
  }

  private void compare() throws Exception {
    int owner = random.nextInt(40);
    boolean isReversed = random.nextBoolean();
    var _ = first.call(0, _ -> ""); // Makes the same steps.
    var _ =
        last.call(
            0,
            machine -> {
              List<Row<Key, File>> rows = machine.files.all().list(10_000);
              List<Row<Key, File>> owned =
                  rows.stream()
                      .filter(
                          row -> row.value().owner % 5 != 0 && row.value().owner / 4 == owner / 4)
                      .sorted(Comparator.comparingInt(row -> row.value().owner))
                      .toList();
              IndexRange<Integer, Key, File> range =
                  machine.byOwner.all().atLeast(owner / 4 * 4).below(owner / 4 * 4 + 4);
              assertEquals(
                  isReversed ? owned.reversed() : owned,
                  (isReversed ? range.reversed() : range).stream().toList());
              try {
                long number = 10L * owner;
                assertEquals(
                    rows.stream()
                        .filter(row ->
                            row.key().negative >= -number - 20 && row.key().negative < -number)
                        .sorted(Comparator.comparingLong(row -> row.key().negative))
                        .toList(),
                    machine
                        .byNumber
                        .all()
                        .atLeast((-number - 20) * FOLDERS)
                        .below(-number * FOLDERS)
                        .list(10_000));
              } catch (RefusedException incomplete) {
                assertTrue(incomplete.getMessage().contains("not complete"));
                refusals++;
              }
              return "";
            });
  }
}
