package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordCodecTest {
  enum State {
    READY,
    LEASED {}
  }

  record Job(String id, State state, Optional<Instant> due, Map<String, Set<Long>> tags) {}

  private static final Job JOB =
      new Job("é7", State.LEASED, Optional.of(Instant.EPOCH), Map.of("a", Set.of(1L, 300L)));

  private static void assertFails(Class<? extends Exception> kind, String part, Executable call) {
    String message = String.valueOf(assertThrows(kind, call).getMessage());
    assertTrue(message.contains(part), message);
  }

  private static <T> void assertReturns(RecordCodec<T> codec, T value) throws IOException {
    assertEquals(value, codec.decode(codec.encode(value)));
  }

  @Test
  void theVectorsHaveTheirBytes() throws IOException {
    Vectors.main(new String[0]);
  }

  sealed interface Outcome<T> {
    record Done<V>(V value) implements Outcome<V> {}

    sealed interface Problem<U> extends Outcome<U> {}

    record Partial<W>(List<W> values, Optional<Outcome<W>> next) implements Problem<W> {}

    enum Failure implements Problem<Duration> {
      LATE {}
    }
  }

  @Test
  void genericSealedAndRecursiveTypesKeepTheirValues() throws IOException {
    assertReturns(RecordCodec.of(Job.class), JOB);
    assertReturns(
        RecordCodec.of(new TypeOf<List<Outcome<Duration>>>() {}),
        List.of(
            new Outcome.Done<>(Duration.ofMillis(-1)),
            new Outcome.Partial<>(List.of(Duration.ZERO), Optional.of(Outcome.Failure.LATE))));
  }

  @Test
  void theOrderOfASetOrAMapChangesNeitherTheBytesNorTheDecodedOrder() throws IOException {
    var codec = RecordCodec.of(new TypeOf<Map<Set<String>, Integer>>() {});
    Random random = new Random(1);
    List<String> names = new ArrayList<>(List.of("a", "b", "c", "d", "e"));
    Set<String> distinct = new LinkedHashSet<>();
    for (int round = 0; round < 20; round++) {
      Collections.shuffle(names, random);
      Map<Set<String>, Integer> map = new LinkedHashMap<>();
      names.forEach(name -> map.put(Set.of(name), 1));
      map.put(new LinkedHashSet<>(names), 5);
      distinct.add(HexFormat.of().formatHex(codec.encode(map)));
      assertEquals(
          "{[a]=1, [a, b, c, d, e]=5, [b]=1, [c]=1, [d]=1, [e]=1}",
          codec.decode(codec.encode(map)).toString());
    }
    assertEquals(1, distinct.size());
  }

  @Test
  void allMachinesShareTheCodecOfAClass() {
    RecordCodec<Job> first = RecordCodec.of(Job.class);
    assertSame(first, RecordCodec.of(Job.class));
  }

  @Test
  void decodedCollectionsCannotBeChanged() throws IOException {
    RecordCodec<Job> codec = RecordCodec.of(Job.class);
    Job job = codec.decode(codec.encode(JOB));
    assertThrows(UnsupportedOperationException.class, job.tags()::clear);
    assertThrows(UnsupportedOperationException.class, job.tags().values().iterator().next()::clear);
  }

  enum OldColour {
    RED
  }

  enum NewColour {
    @Since(2)
    BLUE,
    @StoredAs("RED")
    CRIMSON
  }

  record Old(String name, OldColour colour) {}

  record New(NewColour colour, @Since(1) int rank, @StoredAs("name") String title) {}

  @Test
  void aNewFieldChangesNoBytesUntilItIsUsed() throws IOException {
    byte[] released = RecordCodec.of(Old.class).encode(new Old("x", OldColour.RED));
    RecordCodec<New> codec = RecordCodec.of(New.class);
    assertEquals(new New(NewColour.CRIMSON, 0, "x"), codec.decode(released));
    assertArrayEquals(released, codec.encode(new New(NewColour.CRIMSON, 0, "x")));
    assertEquals(0, codec.versionOf(new New(NewColour.CRIMSON, 0, "x")));
    assertEquals(1, codec.versionOf(new New(NewColour.CRIMSON, 7, "x")));
    assertEquals(2, codec.versionOf(new New(NewColour.BLUE, 7, "x")));
    assertEquals(2, codec.version());
  }

  @Test
  void anOldReleaseNamesAFieldOrAConstantThatItDoesNotKnow() {
    RecordCodec<Old> old = RecordCodec.of(Old.class);
    RecordCodec<New> codec = RecordCodec.of(New.class);
    assertFails(
        IOException.class,
        "Old: this release does not know the field \"rank\"",
        () -> old.decode(codec.encode(new New(NewColour.CRIMSON, 7, "x"))));
    assertFails(
        IOException.class,
        "Old.colour: this release does not know the constant \"BLUE\"",
        () -> old.decode(codec.encode(new New(NewColour.BLUE, 0, "x"))));
  }

  record Positive(int number) {
    Positive {
      if (number == -2) {
        throw new RefusedException("the number is negative");
      } else if (number == -1) {
        throw new IllegalStateException("minus one");
      }
      number = Math.max(1, number);
    }
  }

  record Unchecked(int number) {}

  @Test
  void aConstructorCannotChangeAStoredValueSilently() {
    RecordCodec<Positive> codec = RecordCodec.of(Positive.class);
    RecordCodec<Unchecked> stored = RecordCodec.of(Unchecked.class);
    assertFails(
        IOException.class,
        "changes a stored value",
        () -> codec.decode(stored.encode(new Unchecked(0))));
    assertFails(
        IOException.class, "minus one", () -> codec.decode(stored.encode(new Unchecked(-1))));
    assertFails(
        RefusedException.class, "negative", () -> codec.decode(stored.encode(new Unchecked(-2))));
  }

  sealed interface Figure {
    record Dot() implements Figure {}
  }

  @Test
  void theBytesCannotSelectAnotherClass() {
    for (String name : List.of(Figure.Dot.class.getName(), "Unchecked", "a\nb")) {
      CborWriter out = new CborWriter(CborWriter.Form.PRESENT);
      out.beginFields(1);
      out.text(name);
      out.beginFields(0);
      byte[] bytes = out.toBytes();
      assertFails(
          IOException.class,
          "does not know the type \"" + name.replace('\n', '?') + '"',
          () -> RecordCodec.of(Figure.class).decode(bytes));
    }
  }

  /** The text of the field "number" is 666e756d626572. */
  @ParameterizedTest
  @CsvSource({
    "'', end too early",
    "a1666e756d62657201ff, other bytes",
    "a1666e756d6265721801, other bytes",
    "a1666e756d62657200, other bytes",
    "bf666e756d62657201ff, no codec writes",
    "a2666e756d62657201666e756d62657202, other bytes",
    "a1666e756d626572d86401, a part of CBOR",
    "a1666e756d6265721b0000000100000000, no valid int",
    "a1666e756d626572c249010000000000000000, no codec writes",
    "a1666e756d6265726131, 'expected an integer, and found a text'",
    "a1666e756d6265721b8000000000000000, no codec writes",
    "a1666e756d6265725a7fffffff, 'expected an integer, and found bytes'",
    "a17a7fffffff, end too early",
    "a1666e756d6265721900, end too early",
    "9a7fffffff, 'expected a record, and found an array'",
    "aced0005, end too early"
  })
  void onlyTheBytesOfAValueAreDecoded(String hex, String problem) {
    assertFails(
        IOException.class,
        problem,
        () -> RecordCodec.of(Unchecked.class).decode(HexFormat.of().parseHex(hex)));
  }

  @Test
  void damagedBytesGiveAnErrorOrTheValueThatHasThem() {
    RecordCodec<Job> codec = RecordCodec.of(Job.class);
    byte[] intact = codec.encode(JOB);
    Random random = new Random(1);
    int errors = 0;
    for (int round = 0; round < 3_000; round++) {
      byte[] bytes = Arrays.copyOf(intact, intact.length - random.nextInt(8) / 7 * round % 30);
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      try {
        assertArrayEquals(bytes, codec.encode(codec.decode(bytes)));
      } catch (IOException invalid) {
        errors++;
      }
    }
    assertTrue(errors > 2_000 && errors < 3_000, errors + " errors");
  }

  record Chain(Optional<Chain> next) {
    static Chain of(int length) {
      Chain chain = new Chain(Optional.empty());
      for (int i = 1; i < length; i++) {
        chain = new Chain(Optional.of(chain));
      }
      return chain;
    }
  }

  @Test
  void bothDirectionsHaveTheSameLimitOfDepth() throws IOException {
    RecordCodec<Chain> codec = RecordCodec.of(Chain.class);
    assertReturns(codec, Chain.of(RecordCodec.MAX_DEPTH));
    for (int depth : new int[] {RecordCodec.MAX_DEPTH + 1, 100_000}) {
      assertFails(IllegalArgumentException.class, "64 levels", () -> codec.encode(Chain.of(depth)));
      byte[] bytes = HexFormat.of().parseHex("a1646e657874".repeat(depth - 1) + "a0");
      assertFails(IOException.class, "64 levels", () -> codec.decode(bytes));
    }
  }

  @Test
  void bothDirectionsHaveTheSameLimitsOfSize() throws IOException {
    var flags = RecordCodec.of(new TypeOf<List<Boolean>>() {});
    byte[] most = flags.encode(Collections.nCopies(RecordCodec.MAX_PARTS - 1, true));
    assertEquals(RecordCodec.MAX_PARTS - 1, flags.decode(most).size());
    assertFails(
        IllegalArgumentException.class,
        "500000 parts",
        () -> flags.encode(Collections.nCopies(RecordCodec.MAX_PARTS, true)));
    byte[] more = Arrays.copyOf(most, most.length + 1);
    more[4]++;
    assertFails(IOException.class, "500000 parts", () -> flags.decode(more));

    var arrays = RecordCodec.of(new TypeOf<List<byte[]>>() {});
    assertFails(
        IllegalArgumentException.class,
        "16777216 bytes",
        () -> arrays.encode(Collections.nCopies(100_000, new byte[1 << 20])));
    assertFails(
        IOException.class,
        "16777216 bytes",
        () -> arrays.decode(new byte[RecordCodec.MAX_BYTES + 1]));
  }

  record Note(@Nullable String text) {}

  record Notes(List<Note> all) {}

  @Test
  void aValueThatWouldChangeIsNotEncoded() {
    RecordCodec<Notes> codec = RecordCodec.of(Notes.class);
    assertFails(
        IllegalArgumentException.class,
        "Notes.all.text: the value is null",
        () -> codec.encode(new Notes(List.of(new Note(null)))));
    assertFails(
        IllegalArgumentException.class,
        "half of a surrogate pair at index 1",
        () -> codec.encode(new Notes(List.of(new Note("a😀".substring(0, 2))))));
    assertFails(
        IllegalArgumentException.class,
        "have the same bytes",
        () ->
            RecordCodec.of(new TypeOf<Set<byte[]>>() {})
                .encode(Set.of("a".getBytes(UTF_8), new byte[] {97})));
  }

  @Test
  void aCollectionThatChangesMeanwhileIsNotEncoded() {
    List<Long> shrinking =
        new ArrayList<>(List.of(1L, 2L)) {
          @Override
          public int size() {
            return 3;
          }
        };
    assertFails(
        IllegalArgumentException.class,
        "has changed while it was encoded",
        () -> RecordCodec.of(new TypeOf<List<Long>>() {}).encode(shrinking));
  }

  record Nosy(String text) {
    @Override
    public String text() {
      var _ = RecordCodec.of(String.class).encode("something else");
      return text;
    }
  }

  @Test
  void anAccessorMayUseACodec() throws IOException {
    assertReturns(
        RecordCodec.of(new TypeOf<List<Nosy>>() {}), List.of(new Nosy("a"), new Nosy("b")));
  }

  record Zoned(List<Optional<ZonedDateTime>> times) {}

  record Anything(Map<String, ?> values) {}

  record Twice(int a, @StoredAs("a") int b) {}

  record Nest<T>(Optional<Nest<List<T>>> inner) {}

  record Maybe(Optional<Optional<String>> text) {}

  sealed interface Open {
    non-sealed interface Any extends Open {}
  }

  @Test
  void aTypeThatIsNotSupportedIsNamedBeforeItsFirstValue() {
    Map.of(
            Zoned.class, "Zoned.times: java.time.ZonedDateTime is not supported",
            Anything.class, "Anything.values: the type is Object",
            Twice.class, "Twice.b: the name a occurs twice",
            Nest.class, "grow without end",
            Maybe.class, "Optional<Optional<String>> is not supported",
            Open.class, "Any must be a record",
            List.class, "a type argument is missing",
            int[].class, "int[] is not supported")
        .forEach((type, problem) ->
            assertFails(IllegalArgumentException.class, problem, () -> RecordCodec.of(type)));
  }
}
