package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A codec compares the bytes only if its reader is in doubt. So the reader must miss no case. */
class OtherBytesTest {
  private static final HexFormat HEX = HexFormat.of();

  record Pair(int a, int b) {}

  /** Changes each byte to each value. An accepted change must be the form of its value. */
  private static <T> void check(TypeOf<T> type, T value) {
    RecordCodec<T> codec = RecordCodec.of(type);
    byte[] intact = codec.encode(value);
    int refused = 0;
    for (int change = 0; change < 256 * intact.length; change++) {
      byte[] bytes = intact.clone();
      bytes[change / 256] = (byte) change;
      try {
        assertArrayEquals(bytes, codec.encode(codec.decode(bytes)), () -> HEX.formatHex(bytes));
      } catch (IOException invalid) {
        refused++;
      }
    }
    assertTrue(refused > 0 && refused <= 255 * intact.length, codec + ": " + refused);
  }

  @Test
  void numbersHaveOneForm() {
    for (long value : new long[] {24, -25, 256, 65_536, 1L << 32}) {
      check(new TypeOf<Long>() {}, value);
    }
    check(new TypeOf<Integer>() {}, Integer.MAX_VALUE);
    check(new TypeOf<Byte>() {}, (byte) 100);
    check(new TypeOf<Short>() {}, (short) 300);
    check(new TypeOf<Character>() {}, 'a');
    check(new TypeOf<Boolean>() {}, true);
    check(new TypeOf<Float>() {}, 1f);
    check(new TypeOf<Double>() {}, Double.NaN);
    check(new TypeOf<BigInteger>() {}, BigInteger.valueOf(257));
    check(new TypeOf<BigDecimal>() {}, new BigDecimal("2.57"));
  }

  @Test
  void textsAndTimesHaveOneForm() {
    check(new TypeOf<String>() {}, "aé€😀");
    check(new TypeOf<String>() {}, "\uFFFD");
    check(new TypeOf<UUID>() {}, new UUID(1, 2));
    check(new TypeOf<Instant>() {}, Instant.ofEpochSecond(1, 999_999_999));
    check(new TypeOf<Duration>() {}, Duration.ofSeconds(1, 1));
    check(new TypeOf<LocalDate>() {}, LocalDate.EPOCH);
    check(new TypeOf<LocalTime>() {}, LocalTime.NOON);
    check(new TypeOf<LocalDateTime>() {}, LocalDate.EPOCH.atTime(LocalTime.NOON));
  }

  @Test
  void collectionsAndRecordsHaveOneForm() {
    check(new TypeOf<Set<String>>() {}, Set.of("b", "d"));
    check(new TypeOf<Set<Long>>() {}, Set.of(-1L, 3L));
    check(new TypeOf<Set<Integer>>() {}, Set.of(-1, 3));
    check(new TypeOf<Map<String, Boolean>>() {}, Map.of("b", true, "d", false));
    check(new TypeOf<List<Optional<Long>>>() {}, List.of(Optional.empty(), Optional.of(1L)));
    check(new TypeOf<Pair>() {}, new Pair(1, 2));
  }

  record Lower(String a) {
    Lower {
      a = a.toLowerCase(Locale.ROOT);
    }
  }

  record Positive(int a) {
    @Override
    public int a() {
      return Math.max(1, a);
    }
  }

  record Sorted(List<byte[]> a) {
    Sorted {
      a.forEach(Arrays::sort);
    }
  }

  @Test
  void theCodeOfARecordMustNotChangeAValue() throws IOException {
    assertEquals(new Lower("b"), RecordCodec.of(Lower.class).decode(HEX.parseHex("a161616162")));
    assertHasOtherBytes(Lower.class, "a161616142");
    assertHasOtherBytes(Positive.class, "a0");
    assertHasOtherBytes(Sorted.class, "a1616181420201");
    assertHasOtherBytes(Pair.class, "a2616201616101");
  }

  private static void assertHasOtherBytes(Class<?> type, String hex) {
    IOException failure =
        assertThrows(IOException.class, () -> RecordCodec.of(type).decode(HEX.parseHex(hex)));
    assertTrue(String.valueOf(failure.getMessage()).contains("other bytes"), failure::toString);
  }
}
