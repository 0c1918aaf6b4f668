package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A command is refused if it stores a record that would come back different. */
final class ChangedValuesTest {
  enum Place {
    KEY,
    INNER_KEY,
    ROW,
    TIMER,
    EVENT,
    MESSAGE,
    RESULT
  }

  record Prefixed(String id) implements Command<Long> {
    Prefixed {
      id = "user-" + id;
    }
  }

  record Masked(String id) {
    @Override
    public String id() {
      return "**" + id.substring(2);
    }
  }

  record Pair(long first, Masked second) {}

  record Lower(String id) {
    Lower {
      id = id.toLowerCase(Locale.ROOT);
    }
  }

  record Store(Place place) implements Command<Optional<Masked>> {}

  record StoreLater() implements Command<@Nullable Void> {}

  record Count() implements Command<Long> {}

  private static final Service SERVICE = Service.of(Store.class, StoreLater.class, Count.class);

  private static final class Holder extends TableMachine {
    final Table<Lower, Long> counts = table("counts", Lower.class, Long.class);
    final Table<Prefixed, Long> byKey = table("byKey", Prefixed.class, Long.class);
    final Table<Pair, Long> byPair = table("byPair", Pair.class, Long.class);
    final Table<Long, Masked> rows = table("rows", Long.class, Masked.class);
    final Timers<Prefixed> timers = timers("timers", Prefixed.class, _ -> {});

    final Timers<Long> storing = timers("storing", Long.class, _ -> store(new Store(Place.EVENT)));

    Holder() {
      super(SERVICE);
      onCommand(Count.class, _ -> counts.get(new Lower("n")).orElse(0L));
      onCommand(Store.class, this::store);
      onVoidCommand(StoreLater.class, _ -> storing.set(1L, Duration.ZERO));
    }

    private Optional<Masked> store(Store store) {
      counts.put(new Lower("N"), 1L);
      Masked masked = new Masked("1234");
      switch (store.place()) {
        case KEY -> byKey.put(new Prefixed("a"), 1L);
        case INNER_KEY -> byPair.put(new Pair(1, masked), 1L);
        case ROW -> rows.put(1L, masked);
        case TIMER -> timers.set(new Prefixed("a"), Duration.ofHours(1));
        case EVENT -> {
          var _ = RecordCodec.of(Masked.class).encode(masked);
        }
        case MESSAGE -> {
          var _ = Service.of(Prefixed.class).codecs().command(new Prefixed("a"));
        }
        case RESULT -> {
          return Optional.of(masked);
        }
      }
      return Optional.empty();
    }
  }

  private final Holder machine = new Holder();

  private <R extends @Nullable Object> R call(Command<R> command) throws Exception {
    ByteBuffer bytes = ByteBuffer.wrap(SERVICE.codecs().command(command));
    return SERVICE.resultOf(command, machine.execute(Execution.of(1, 1, 1, bytes, Instant.EPOCH)));
  }

  @ParameterizedTest
  @EnumSource
  void theCommandIsRefusedAndChangesNothing(Place place) throws Exception {
    String reason = assertThrows(RefusedException.class, () -> call(new Store(place))).toString();

    assertTrue(reason.contains("would not come back as it is stored"), reason);
    assertEquals(0, call(new Count()));
  }

  @Test
  void aTimerIsRefusedLikeACommand() throws Exception {
    var _ = call(new StoreLater());
    var _ = machine.wakeUpStep(Instant.EPOCH.plusSeconds(1), Effects.NONE, 9);

    assertEquals(1, machine.firedTimers().getFirst().refused());
    assertEquals(0, call(new Count()));
  }

  @Test
  void theLogOfFormat8IsExecutedAsBefore() throws Exception {
    for (Place place : Place.values()) {
      var _ = LogFormat.call(8, () -> call(new Store(place)));
    }
    assertEquals(1, call(new Count()));
  }
}
