package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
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
