package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.github.skywalker.api.CommandCheck;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.api.typed.TypedMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each replica decodes a command, so few bytes must not take much time or memory. */
class CostOfDecodingTest {
  private static final AtomicLong COMPARISONS = new AtomicLong();

  /** A caller can choose such values for any record, as in {@code (1, -31), (2, -62)}. */
  record Colliding(int number) {
    @Override
    public boolean equals(Object other) {
      COMPARISONS.incrementAndGet();
      return other instanceof Colliding that && that.number == number;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  record Sparse(List<String> list, Set<String> set, Map<String, Long> map, BigDecimal amount) {}

  /** With these tags, three bytes repeat a text of any length. */
  @ParameterizedTest
  @ValueSource(strings = {"d901008263616161d81900", "daffffffffd901008263616161d81900"})
  void aReferenceToAnEarlierTextIsNotFollowed(String hex) {
    RecordCodec<List<String>> codec = RecordCodec.of(new TypeOf<List<String>>() {});
    IOException failure =
        assertThrows(IOException.class, () -> codec.decode(HexFormat.of().parseHex(hex)));

    assertEquals(
        "Cannot decode List<String>: the bytes use a part of CBOR that no codec writes",
        failure.getMessage());
  }

  @Test
  void elementsWithEqualHashesAreNotComparedWithEachOther() throws IOException {
    List<Colliding> all = IntStream.rangeClosed(1, 1_000).mapToObj(Colliding::new).toList();
    byte[] bytes = RecordCodec.of(new TypeOf<List<Colliding>>() {}).encode(all);
    COMPARISONS.set(0);

    Set<Colliding> set = RecordCodec.of(new TypeOf<Set<Colliding>>() {}).decode(bytes);

    assertTrue(set.containsAll(all));
    assertFalse(set.contains(new Colliding(1_001)));
    assertTrue(COMPARISONS.get() <= 2_000, COMPARISONS + " comparisons");
    assertEquals(all, List.copyOf(set));
  }

  @Test
  void keysWithEqualHashesAreNotComparedWithEachOther() throws IOException {
    RecordCodec<Map<Colliding, Integer>> codec =
        RecordCodec.of(new TypeOf<Map<Colliding, Integer>>() {});
    Map<Colliding, Integer> original = new HashMap<>();
    IntStream.range(-100, 100).forEach(number -> original.put(new Colliding(number), number));
    byte[] bytes = codec.encode(original);
    COMPARISONS.set(0);

    Map<Colliding, Integer> map = codec.decode(bytes);

    assertEquals(original, map);
    assertTrue(COMPARISONS.get() <= 400, COMPARISONS + " comparisons");
    assertEquals(original.keySet(), map.keySet());
    assertEquals(original.hashCode(), map.hashCode());
  }

  @Test
  @SuppressWarnings("CollectionIncompatibleType")
  void aDecodedMapLacksValuesThatItCannotHoldAndCannotBeChanged() throws IOException {
    RecordCodec<Map<String, Long>> codec = RecordCodec.of(new TypeOf<Map<String, Long>>() {});
    Map<String, Long> map = codec.decode(codec.encode(Map.of("a", 1L, "b", 2L)));

    assertNull(map.get(null));
    assertNull(map.get(7));
    assertFalse(map.containsKey("\ud800"));
    assertThrows(UnsupportedOperationException.class, () -> map.remove("a"));
    assertThrows(UnsupportedOperationException.class, () -> map.keySet().clear());
    assertThrows(
        UnsupportedOperationException.class, () -> map.entrySet().iterator().next().setValue(3L));
  }

  record Transfer(String from, String to, long amount) {}

  @Test
  void aSmallRecordIsEncodedAndDecodedWithLittleMemory() throws IOException {
    RecordCodec<Transfer> codec = RecordCodec.of(Transfer.class);
    Transfer transfer = new Transfer("Ann", "Bob", 7);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    for (int round = 0; round < 100; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      Transfer decoded = codec.decode(codec.encode(transfer));
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
      assertEquals(transfer, decoded);
    }
    assertTrue(least < 1_000, least + " bytes");
  }

  /** Each of these arrays announces as many elements as a whole value may have. */
  @Test
  void nestedArraysCannotAnnounceMorePartsThanTheLimit() {
    var codec = RecordCodec.of(new TypeOf<List<List<List<Long>>>>() {});
    byte[] bytes = Arrays.copyOf(HexFormat.of().parseHex("9a0007a11f".repeat(3)), 600_000);

    IOException failure = assertThrows(IOException.class, () -> codec.decode(bytes));

    assertTrue(failure.toString().contains("500000 parts"), failure::toString);
  }

  record Wide(long a, long b, long c, long d, long e, long f, long g, long h, long i, long j) {}

  record Wider(
      long a,
      long b,
      long c,
      long d,
      long e,
      long f,
      long g,
      long h,
      long i,
      long j,
      @Since(1) long k) {}

  record Count(List<Wide> all) implements Command<Integer>, Query<Integer> {}

  private static final Service COUNTING = Service.of(Count.class);
  private static final Wide EMPTY = new Wide(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  private static final class Counter extends TypedMachine<Command<?>, Query<?>, Result> {
    Counter() {
      super(COUNTING.codecs());
    }

    @Override
    protected Result apply(Command<?> command, Execution execution) {
      return answer((Count) command);
    }

    @Override
    protected Result answer(Query<?> query) {
      return COUNTING.result((Query<Integer>) (Count) query, ((Count) query).all().size());
    }
  }

  /** Returns the bytes of a command or query with so many empty records. */
  private static byte[] count(int records) {
    return COUNTING.codecs().command(new Count(Collections.nCopies(records, EMPTY)));
  }

  private static int countOf(byte[] output) {
    return COUNTING.resultOf((Query<Integer>) new Count(List.of()), output);
  }

  private static int execute(byte[] command, Validity validity) throws Exception {
    return countOf(
        new Counter()
            .execute(
                new Execution(
                    1,
                    1,
                    1,
                    ByteBuffer.wrap(command),
                    Instant.EPOCH,
                    0,
                    false,
                    Effects.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    validity,
                    /* format= */ 9)));
  }

  @Test
  void aCommandOrQueryWithTooManyEmptyFieldsIsRefused() throws Exception {
    CommandCheck check = new Counter().commandCheck().orElseThrow();
    byte[] tooLarge = count(200_000);

    assertTrue(check.isValid(count(199_999)));
    assertFalse(check.isValid(tooLarge));
    for (Executable request :
        List.<Executable>of(
            () -> execute(tooLarge, Validity.INVALID),
            () -> countOf(new Counter().query(tooLarge)))) {
      String reason = assertThrows(RefusedException.class, request).toString();
      assertTrue(reason.contains("more than 2000000 fields"), reason);
    }
    assertEquals(Optional.empty(), COUNTING.codecs().queryOf(tooLarge));
  }

  @Test
  void aCommandThatIsInTheLogAlreadyHasNoLimitOnFields() throws Exception {
    assertEquals(200_000, execute(count(200_000), Validity.VALID));
    assertEquals(200_000, execute(count(200_000), Validity.UNCHECKED));
  }

  @Test
  void aNewFieldCountsOnlyWhenTheGroupHasItsVersion() {
    RecordCodec<List<Wider>> codec = RecordCodec.of(new TypeOf<List<Wider>>() {});
    List<Wider> row = Collections.nCopies(200_000, new Wider(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));

    assertEquals(200_005, codec.encodeToStore(row, 0).length);
    assertThrows(RefusedException.class, () -> codec.encodeToStore(row, 1));
  }

  /** A record without any field takes one byte. */
  @Test
  void fieldsThatAreLeftOutShareTheirValues() throws IOException {
    List<Sparse> both =
        RecordCodec.of(new TypeOf<List<Sparse>>() {}).decode(HexFormat.of().parseHex("82a0a0"));

    assertSame(both.get(0).list(), both.get(1).list());
    assertSame(both.get(0).set(), both.get(1).set());
    assertSame(both.get(0).map(), both.get(1).map());
    assertSame(both.get(0).amount(), both.get(1).amount());
  }
}
