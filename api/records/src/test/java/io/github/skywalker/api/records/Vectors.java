package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Values with their bytes. Logs and tables hold these bytes, so a vector never changes. The module
 * {@code examples/versions} also checks them with other JDKs.
 */
public final class Vectors {
  record Small(boolean on, byte b, short s, char c, int i, float f) {}

  sealed interface Figure {}

  record Dot(int x, int y) implements Figure {}

  enum Colour implements Figure {
    RED,
    BLUE
  }

  record Add(String name, long amount) implements Command<Long> {}

  private Vectors() {}

  /** Throws an {@link AssertionError} at the first difference. */
  public static void main(String[] arguments) throws IOException {
    checkValues();
    checkLengths();
    assertEquals(
        "a163416464a266616d6f756e7401646e616d656161",
        hex(Service.of(Add.class).codecs().command(new Add("a", 1))));
  }

  private static void checkValues() throws IOException {
    check(
        new TypeOf<List<Long>>() {},
        List.of(0L, 23L, 24L, 255L, 256L, 65_535L, 65_536L, -1L, -24L, -25L),
        "8a0017181818ff19010019ffff1a0001000020373818");
    check(
        new TypeOf<List<Long>>() {},
        List.of(1L << 31, (1L << 32) - 1, 1L << 32, -(1L << 32), -(1L << 32) - 1),
        "851a800000001affffffff1b00000001000000003affffffff3b0000000100000000");
    check(
        new TypeOf<List<Long>>() {},
        List.of(Long.MAX_VALUE, Long.MIN_VALUE),
        "821b7fffffffffffffff3b7fffffffffffffff");
    check(
        new TypeOf<List<Double>>() {},
        List.of(1.5, -0.0, Double.longBitsToDouble(-1), Double.NEGATIVE_INFINITY),
        "84fb3ff8000000000000fb8000000000000000fb7ff8000000000000fbfff0000000000000");
    check(
        new TypeOf<Small>() {},
        new Small(true, (byte) -128, (short) 300, 'é', Integer.MIN_VALUE, 0.1f),
        "a66162387f616318e96166fb3fb99999a000000061693a7fffffff626f6ef5617319012c");
    check(new TypeOf<Small>() {}, new Small(false, (byte) 0, (short) 0, '\0', 0, 0), "a0");
    check(new TypeOf<List<String>>() {}, List.of("", "a\0é€😀"), "82606b6100c3a9e282acf09f9880");
    check(
        new TypeOf<List<BigInteger>>() {},
        List.of(BigInteger.ZERO, BigInteger.TWO.pow(64).negate()),
        "82410049ff0000000000000000");
    check(
        new TypeOf<List<BigDecimal>>() {},
        List.of(new BigDecimal("1.50"), new BigDecimal("-1E+3")),
        "828202420096822241ff");
    check(new TypeOf<UUID>() {}, new UUID(1, -1), "500000000000000001ffffffffffffffff");
    check(new TypeOf<Instant>() {}, Instant.ofEpochSecond(1_800_000_000, 5), "821a6b49d20005");
    check(new TypeOf<Duration>() {}, Duration.ofMillis(-1), "82201a3b8b87c0");
    check(new TypeOf<LocalDate>() {}, LocalDate.of(1969, 12, 31), "20");
    check(new TypeOf<LocalTime>() {}, LocalTime.of(0, 0, 1, 2), "1a3b9aca02");
    check(new TypeOf<LocalDateTime>() {}, LocalDateTime.of(1970, 1, 3, 0, 0, 1), "82021a3b9aca00");
    check(
        new TypeOf<OffsetDateTime>() {},
        OffsetDateTime.parse("1970-01-03T00:00:01-01:00"),
        "83021a3b9aca00390e0f");
    check(
        new TypeOf<List<Optional<Integer>>>() {},
        List.of(Optional.empty(), Optional.of(0)),
        "82f600");
    check(new TypeOf<Set<Long>>() {}, Set.of(300L, -1L, 7L, -300L), "8439012b200719012c");
    check(
        new TypeOf<Set<String>>() {},
        Set.of("b", "ab", "a", "B", "€", "😀", "\uFB01"),
        "8761426161626162616263e282ac64f09f988063efac81");
    check(
        new TypeOf<Set<UUID>>() {},
        Set.of(new UUID(-1, 0), new UUID(1, 0)),
        "82500000000000000001000000000000000050ffffffffffffffff0000000000000000");
    check(
        new TypeOf<Set<Optional<Boolean>>>() {},
        Set.of(Optional.of(true), Optional.of(false), Optional.empty()),
        "83f6f4f5");
    check(
        new TypeOf<Map<Colour, List<Integer>>>() {},
        Map.of(Colour.RED, List.of(2, 1), Colour.BLUE, List.of()),
        "828264424c5545808263524544820201");
    check(
        new TypeOf<Set<Figure>>() {},
        Set.of(new Dot(0, 1), new Dot(2, 0), new Dot(1, 0), new Dot(1, 1), Colour.RED),
        "85a166436f6c6f757263524544a163446f74a1617801a163446f74a1617802a163446f74a261"
            + "7801617901a163446f74a1617901");
  }

  /** Each size of a header. */
  private static void checkLengths() throws IOException {
    Map<Integer, String> headers =
        Map.of(
            23,
            "17",
            24,
            "1818",
            255,
            "18ff",
            256,
            "190100",
            65_535,
            "19ffff",
            65_536,
            "1a00010000");
    for (Map.Entry<Integer, String> each : headers.entrySet()) {
      int length = each.getKey();
      String text = "é".repeat(length / 2) + "a".repeat(length % 2);
      byte[] bytes = text.getBytes(UTF_8);
      check(new TypeOf<String>() {}, text, header(3, each.getValue()) + hex(bytes));
      check(
          new TypeOf<List<Boolean>>() {},
          Collections.nCopies(length, true),
          header(4, each.getValue()) + "f5".repeat(length));
      RecordCodec<byte[]> arrays = RecordCodec.of(byte[].class);
      assertEquals(header(2, each.getValue()) + hex(bytes), hex(arrays.encode(bytes)));
      assertArrayEquals(bytes, arrays.decode(arrays.encode(bytes)));
    }
  }

  private static String header(int majorType, String length) {
    byte[] bytes = HexFormat.of().parseHex(length);
    bytes[0] |= (byte) (majorType << 5);
    return hex(bytes);
  }

  private static <T> void check(TypeOf<T> type, T value, String expected) throws IOException {
    RecordCodec<T> codec = RecordCodec.of(type);
    assertEquals(expected, hex(codec.encode(value)), codec::toString);
    assertEquals(value, codec.decode(HexFormat.of().parseHex(expected)), codec::toString);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
