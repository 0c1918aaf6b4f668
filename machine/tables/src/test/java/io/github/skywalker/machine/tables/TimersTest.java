package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.BothStores.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests timers in memory and on RocksDB. */
final class TimersTest {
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

  private void set(String key, long seconds) throws Exception {
    both.run(machine -> machine.timers.set(key, START.plusSeconds(seconds)));
  }

  @Test
  void timersFireOnceInTheOrderOfTheirLastTimes() throws Exception {
    set("replaced", 1);
    set("cancelled", 2);
    set("b", 3);
    set("a", 3);
    set("late", 9);
    set("replaced", 4);
    assertEquals("true", both.call(machine -> machine.timers.cancel("cancelled")));
    assertEquals("false", both.call(machine -> machine.timers.cancel("cancelled")));
    assertEquals(Optional.of(START.plusSeconds(3)), both.memory.wakeUpTime());

    both.wakeUp(START.plusSeconds(4), Scripted::append);
    both.wakeUp(START.plusSeconds(5), Scripted::append);

    assertEquals("[a, b, replaced]", both.log());
    assertEquals("Optional.empty", both.ask(machine -> machine.timers.get("a")));
    assertEquals("Optional[2027-01-01T00:00:09Z]", both.ask(machine -> machine.timers.get("late")));
  }

  @Test
  void theWakeUpTimeIsAlwaysThatOfTheFirstTimer() throws Exception {
    Random random = new Random(1);
    Map<String, Instant> model = new HashMap<>();
    for (int i = 0; i < 600; i++) {
      String key = "k" + random.nextInt(6);
      Instant time = both.now.plusMillis(random.nextInt(1, 20));
      switch (random.nextInt(6)) {
        case 0, 1, 2 -> {
          both.run(machine -> machine.timers.set(key, time));
          model.put(key, time);
        }
        case 3 -> {
          both.run(machine -> machine.timers.cancel(key));
          model.remove(key);
        }
        case 4 ->
            assertThrows(
                RefusedException.class,
                () ->
                    both.run(machine -> {
                      machine.timers.set(key, time);
                      throw new RefusedException("no");
                    }));
        default -> {
          both.wakeUp(both.now.plusMillis(5), (machine, due) -> {});
          model.values().removeIf(due -> !due.isAfter(both.now));
        }
      }
      assertEquals(
          model.isEmpty() ? Optional.empty() : Optional.of(Collections.min(model.values())),
          both.memory.wakeUpTime());
    }
    assertTrue(both.rocks.areIntact(both.storedRows().iterator()));
  }

  @Test
  void aTimerCanCancelAndMoveOtherDueTimersUnlessItIsRefused() throws Exception {
    both.run(machine ->
        IntStream.range(100, 700).forEach(key -> machine.timers.set("" + key, Duration.ZERO)));

    both.wakeUp(
        START.plusSeconds(1),
        (machine, key) -> {
          int number = Integer.parseInt(key);
          machine.append(key);
          if (number % 5 == 0) {
            machine.timers.cancel("" + (number + 1));
            machine.timers.set("" + (number + 3), Duration.ZERO);
          }
          if (number % 10 == 5) {
            throw new RefusedException("no");
          }
        });

    Set<Integer> absent = Set.of(1, 3, 5);
    assertEquals(
        IntStream.range(100, 700)
            .filter(key -> !absent.contains(key % 10))
            .boxed()
            .toList()
            .toString(),
        both.log());
    assertEquals(Optional.of(START.plusMillis(1_001)), both.memory.wakeUpTime());
  }

  @Test
  void aTimerThatSetsItselfFiresOnceInAWakeUp() throws Exception {
    set("again", 1);

    both.wakeUp(
        START.plusSeconds(1),
        (machine, key) -> {
          machine.append(key);
          machine.timers.set(key, Instant.MIN);
        });

    assertEquals("[again]", both.log());
    assertEquals(Optional.of(START.plusMillis(1001)), both.memory.wakeUpTime());
  }

  @Test
  void aWakeUpInFormat8EndsWhenItsTimersHaveMadeAsManyChangesAsACommand() throws Exception {
    both.format = 8;
    for (String key : new String[] {"a", "b", "c"}) {
      set(key, 1);
    }
    String large = "x".repeat(8 << 20);

    both.wakeUp(
        START.plusSeconds(1),
        (machine, key) -> {
          machine.append(key);
          machine.rows.put(new Scripted.RowKey("large", 0), large);
        });
    assertEquals("[a, b]", both.log());

    both.wakeUp(START.plusSeconds(1), Scripted::append);
    assertEquals("[a, b, c]", both.log());
  }

  @Test
  void aWakeUpFiresAllTimersHoweverMuchTheyChange() throws Exception {
    for (String key : new String[] {"a", "b", "c"}) {
      set(key, 1);
    }
    String large = "x".repeat(8 << 20);

    both.wakeUp(
        START.plusSeconds(1),
        (machine, key) -> {
          machine.append(key);
          machine.rows.put(new Scripted.RowKey("large", 0), large);
        });

    assertEquals("[a, b, c]", both.log());
  }

  @Test
  void aTimerCannotStoreARowWithTooManyFields() throws Exception {
    set("t", 1);

    both.wakeUp(START.plusSeconds(1), (machine, key) -> machine.lists.put(1, Scripted.TOO_WIDE));

    assertEquals(1, both.memory.firedTimers().get(0).refused());
  }

  @Test
  void anyTimeAndAnyDelayAreAllowed() throws Exception {
    both.run(machine -> machine.timers.set("a", Instant.MAX));
    both.run(machine -> machine.timers.set("b", Duration.ofSeconds(Long.MAX_VALUE)));
    assertTrue(both.memory.wakeUpTime().orElseThrow().isAfter(START.plusSeconds(1L << 40)));

    both.run(machine -> machine.timers.set("c", Duration.ofNanos(1_000_001)));
    assertEquals(Optional.of(START.plusMillis(2)), both.memory.wakeUpTime());

    both.run(machine -> machine.timers.set("d", Duration.ofSeconds(Long.MIN_VALUE)));
    assertEquals(Optional.of(START.plusMillis(1)), both.memory.wakeUpTime());
  }

  @Test
  void aRefusalDropsTheChangesOfOneTimerAndPostponesIt() throws Exception {
    set("a", 1);
    set("refused", 2);
    set("z", 3);

    both.wakeUp(
        START.plusSeconds(3),
        (machine, key) -> {
          machine.append(key);
          machine.effects().emit(new byte[0], new byte[0]);
          if (key.equals("refused")) {
            throw new RefusedException("not yet");
          }
        });

    assertEquals("[a, z]", both.log());
    assertEquals(2, both.effects.events().size());
    assertEquals(Optional.of(START.plusSeconds(63)), both.memory.wakeUpTime());
    both.wakeUp(START.plusSeconds(63), Scripted::append);
    assertEquals("[a, z, refused]", both.log());
  }

  @Test
  void aWakeUpInFormat8FiresTenThousandTimers() throws Exception {
    both.format = 8;
    both.run(machine -> {
      for (int i = 10_000; i <= 20_000; i++) {
        machine.timers.set("k" + i, Duration.ZERO);
      }
    });

    both.wakeUp(START.plusSeconds(1), (machine, key) -> {});
    both.wakeUp(START.plusSeconds(1), Scripted::append);

    assertEquals("[k20000]", both.log());
  }

  @Test
  void aTimerAndAQueryKnowTheVersionAndATimerKnowsTheTime() throws Exception {
    set("t", 1);
    both.memory.onGroupVersion(2);
    both.rocks.onGroupVersion(2);

    assertEquals("2", both.ask(Scripted::groupVersion));
    both.wakeUp(
        START.plusSeconds(5),
        (machine, key) -> machine.append(machine.groupVersion() + " at " + machine.now()));

    assertEquals("[2 at 2027-01-01T00:00:05Z]", both.log());
  }
}
