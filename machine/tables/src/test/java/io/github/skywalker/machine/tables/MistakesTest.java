package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.testkit.RecordingEffects;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A mistake in a machine is reported with its cause, and loses nothing silently. */
final class MistakesTest {
  record Touch() implements Command<Void> {}

  record Other() implements Command<Void> {}

  record Note(String text) {}

  record LaterNote(String text, @Since(1) int stars) {}

  private static final Service SERVICE = Service.of(Touch.class);

  /** Reads and writes one row, and sets a timer. */
  private static class OneRow<K, V> extends TableMachine {
    OneRow(Class<K> keyType, K key, Class<V> valueType, V value, String nameOfTimers) {
      super(SERVICE);
      Table<K, V> table = table("notes", keyType, valueType);
      Timers<String> timers = timers(nameOfTimers, String.class, due -> {});
      onVoidCommand(
          Touch.class,
          touch -> {
            var _ = table.get(key);
            table.put(key, value);
            timers.set("t", Duration.ZERO);
          });
    }
  }

  private static class Plain extends OneRow<String, Note> {
    Plain() {
      super(String.class, "k", Note.class, new Note("n"), "timers");
    }
  }

  @TempDir Path files;

  enum Kind {
    OLD,
    @Since(1)
    NEW
  }

  /** The old release could not decode the key, and a rollback would stop at it. */
  @Test
  void aKeyWithANewConstantNeedsTheVersionOfTheGroup() throws Exception {
    touch(new OneRow<>(Kind.class, Kind.OLD, String.class, "", "timers"), 0);
    touch(new OneRow<>(Kind.class, Kind.NEW, String.class, "", "timers"), 1);

    TableMachine early = new OneRow<>(Kind.class, Kind.NEW, String.class, "", "timers");
    String message = assertThrows(IllegalStateException.class, () -> touch(early, 0)).toString();
    assertTrue(message.contains("A key of \"notes\" needs version 1"), message);
  }

  @Test
  void anEventThatIsTooLargeRefusesItsCommand() throws Exception {
    class Emitter extends TableMachine {
      Emitter(int bytes) {
        super(SERVICE);
        onVoidCommand(Touch.class, touch -> effects().emit(new byte[1], new byte[bytes]));
      }
    }
    touch(new Emitter(Effects.MAX_EVENT_BYTES - 1), 0);

    assertThrows(RefusedException.class, () -> touch(new Emitter(Effects.MAX_EVENT_BYTES), 0));
  }

  enum Switch implements Command<String> {
    ON {}
  }

  @Test
  void aConstantWithABodyFindsTheFunctionOfItsEnum() throws Exception {
    Service service = Service.of(Switch.class);
    class Lamp extends TableMachine {
      Lamp() {
        super(service);
        onCommand(Switch.class, Switch::name);
      }
    }
    byte[] command = service.codecs().command(Switch.ON);
    byte[] output = new Lamp().execute(new RecordingEffects(0).proposal(command));

    assertEquals("ON", service.resultOf(Switch.ON, output));
  }

  private static void touch(TableMachine machine, int version) throws Exception {
    byte[] command = SERVICE.codecs().command(new Touch());
    byte[] output = machine.execute(new RecordingEffects(version).proposal(command));
    var _ = SERVICE.resultOf(new Touch(), output);
  }

  private TableMachine withStateOf(TableMachine writer, TableMachine reader) throws Exception {
    touch(writer, writer.version());
    try (Checkpoint.Snapshot snapshot = writer.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(files);
    }
    reader.checkpoint().orElseThrow().restore(1, files);
    return reader;
  }

  private static void assertFails(String text, Executable mistake) {
    String message = assertThrows(RuntimeException.class, mistake).toString();
    assertTrue(message.startsWith("java.lang.Illegal") && message.contains(text), message);
  }

  private static TableMachine withStars(int stars) {
    return new OneRow<>(String.class, "k", LaterNote.class, new LaterNote("n", stars), "timers");
  }

  @Test
  @SuppressWarnings("unused") // The fields are the mistakes.
  void stateInAFieldIsRefused() {
    class WithNumber extends Plain {
      private long total;
    }
    class WithMap extends Plain {
      private final Map<String, Long> totals = new HashMap<>();
    }
    class WithoutState extends Plain {
      private final Duration timeout = Duration.ofSeconds(1);
      private transient long metric;
    }

    assertFails("The field total of", () -> new WithNumber().service());
    assertFails("The field totals of", () -> new WithMap().service());
    assertEquals(0, new WithoutState().version());
  }

  static final class Tally {
    long total;
  }

  record Holder(String name, Optional<Tally> tally) {}

  record Box<T>(T content) {}

  record Settings(
      int size, Kind kind, ZoneId zone, Optional<Settings> fallback, Table<String, Note> notes) {}

  @Test
  @SuppressWarnings("unused") // The fields are the mistakes.
  void aFinalFieldNeedsATypeThatIsKnownToHoldNoState() {
    List<TableMachine> withState =
        List.of(
            new Plain() {
              final Tally state = new Tally();
            },
            new Plain() {
              final StringBuilder state = new StringBuilder();
            },
            new Plain() {
              final BitSet state = new BitSet();
            },
            new Plain() {
              final Random state = new Random(1);
            },
            new Plain() {
              final Object state = new Tally();
            },
            new Plain() {
              final Instant[] state = new Instant[1];
            },
            new Plain() {
              final Holder state = new Holder("", Optional.empty());
            },
            new Plain() {
              final Box<Tally> state = new Box<>(new Tally());
            });
    class Configured extends Plain {
      final Settings settings =
          new Settings(
              1,
              Kind.OLD,
              ZoneOffset.UTC,
              Optional.empty(),
              table("more", String.class, Note.class));
      final Long limit = 1L;
      final RecordCodec<Note> events = RecordCodec.of(Note.class);
      final FeedOptions feed = FeedOptions.DEFAULT;
      final transient Tally metric = new Tally();
    }

    withState.forEach(machine -> assertFails("The field state of", machine::service));
    assertEquals(0, new Configured().version());
  }

  @Test
  void wrongDeclarationsAreRefused() {
    assertFails("has no function for", () -> new TableMachine(SERVICE) {}.service());
    assertFails("add it to Service.of", () -> new Plain().onVoidCommand(Other.class, other -> {}));
    assertFails("two functions", () -> new Plain().onVoidCommand(Touch.class, touch -> {}));
    assertFails("\"notes\" twice", () -> new Plain().table("notes", String.class, Note.class));
    assertFails("1 to 64 letters", () -> new Plain().table("a\0", String.class, Note.class));
    Plain used = new Plain();
    assertEquals(0, used.version());
    assertFails("in its fields or its constructor", () -> used.table("b", Long.class, Note.class));
  }

  @Test
  void anotherTypeOfKeysDoesNotHideTheRows() throws Exception {
    TableMachine later =
        withStateOf(new Plain(), new OneRow<>(Long.class, 1L, Note.class, new Note("n"), "timers"));

    assertFails("A stored key of \"notes\" is no java.lang.Long", () -> touch(later, 0));
  }

  @Test
  void aFieldThatAReleaseDoesNotKnowIsNotDropped() throws Exception {
    TableMachine earlier = withStateOf(withStars(5), new Plain());

    assertFails("A stored row of \"notes\"", () -> touch(earlier, 0));
  }

  @Test
  void aNewFieldChangesNoDigestUntilTheGroupHasItsVersion() throws Exception {
    TableMachine earlier = new Plain();
    TableMachine later = withStars(0);
    touch(earlier, 0);
    touch(later, 0);

    assertEquals(1, later.version());
    assertEquals(BothStores.digestOf(earlier), BothStores.digestOf(later));
    assertFails("needs version 1, and the group has version 0", () -> touch(withStars(5), 0));
  }

  @Test
  void theTimersOfARenamedDeclarationAreNotLost() throws Exception {
    TableMachine later =
        withStateOf(new Plain(), new OneRow<>(String.class, "k", Note.class, new Note(""), "new"));

    assertFails(
        "A timer of \"timers\" is due", () -> later.wakeUp(Instant.ofEpochSecond(1L << 40)));
  }
}
