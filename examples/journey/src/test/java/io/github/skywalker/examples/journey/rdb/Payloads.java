package io.github.skywalker.examples.journey.rdb;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Builds payloads and files whose content is given byte by byte. Each character is one byte. */
public final class Payloads {

  /** Values in the encodings that Redis 7.0 reads but does not write, each with its content. */
  public static final ImmutableMap<String, String> OLD_ENCODINGS =
      ImmutableMap.of(
          "01 02 01'a c0fe", "list[a, -2]",
          "03 03 01'a 03'1.5 01'b fe 01'c ff", "zset[c, -inf, a, 1.5, b, inf]",
          "09 0e 02 01'f 01 02'v 0000 01'g 01 00'w ff", "hash[[f, v], [g, w]]",
          "0a 15 15000000 0f000000 0300 00 01'a 03 f5 02 f0 feffff ff", "list[a, 4, -2]",
          "0c 12 12000000 0d000000 0200 00 01'a 03 c0 0001 ff", "zset[a, 256]",
          "0d 11 11000000 0d000000 0200 00 01'f 03 fe 80 ff", "hash[[f, -128]]",
          "0e 02 0e 0e000000 0a000000 0100 00 01'a ff 0d 0d000000 0a000000 0100 00 f1 ff",
              "list[a, 0]");

  private static final String SPECIAL_BYTES = bytes("00017f8081c3f0feff");

  private Payloads() {}

  /** Decodes hexadecimal digits. The rest of a word after an apostrophe is text. */
  public static String bytes(String notation) {
    StringBuilder bytes = new StringBuilder();
    for (String word : notation.split(" ", 0)) {
      String[] parts = (word + "'").split("'", -1);
      bytes.append(Bytes.text(HexFormat.of().parseHex(parts[0]))).append(parts[1]);
    }
    return bytes.toString();
  }

  /** Returns the payload of Redis 7.0 for a type and a value in the notation of {@link #bytes}. */
  public static String of(String notation) {
    return withChecksum(bytes(notation + " 0a00"));
  }

  public static String withChecksum(String content) {
    Crc64 crc = new Crc64();
    crc.update(Bytes.of(content), 0, content.length());
    return content + Bytes.text(Longs.toByteArray(Long.reverseBytes(crc.value())));
  }

  private static String length(long value) {
    RdbOutput out = new RdbOutput().number(value);
    return Bytes.text(out.bytes().read(0, out.bytes().size()));
  }

  /** Returns a compressed string in which a unit repeats for {@code runs} times 264 more bytes. */
  public static String compressed(String head, String unit, int runs, String tail) {
    String data =
        literal(head + unit)
            + (bytes("e0ff") + (char) (unit.length() - 1)).repeat(runs)
            + literal(tail);
    long expanded = head.length() + unit.length() + 264L * runs + tail.length();
    return bytes("c3") + length(data.length()) + length(expanded) + data;
  }

  private static String literal(String text) {
    return text.isEmpty() ? "" : (char) (text.length() - 1) + text;
  }

  /** Returns the files that other versions of Redis and Valkey have saved. */
  public static List<Path> savedFiles() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/rdb"))) {
      return files.sorted().toList();
    }
  }

  /** Returns the values of {@link #savedFiles} as payloads. */
  public static List<String> inSavedFiles() throws IOException {
    List<String> payloads = new ArrayList<>();
    for (Path path : savedFiles()) {
      String content = Bytes.text(Files.readAllBytes(path));
      try (RdbFile file = RdbFile.open(path)) {
        for (RdbFile.Key key = file.next(); key != null; key = file.next()) {
          file.read(key, new ValueSink() {});
          String value = content.substring((int) key.offset(), (int) file.position());
          String version = bytes(content.startsWith("VALKEY") ? "5000" : "0a00");
          payloads.add(withChecksum((char) key.type() + value + version));
        }
      }
    }
    return payloads;
  }

  /** Changes, inserts or removes a few bytes before the version, and corrects the checksum. */
  public static String mutate(String original, Random random) {
    StringBuilder content = new StringBuilder(original.substring(0, original.length() - 8));
    for (int changes = 1 + random.nextInt(2); changes > 0 && content.length() > 3; changes--) {
      int end = content.length() - 2;
      int index = random.nextInt(random.nextBoolean() ? end : Math.min(40, end));
      char other =
          random.nextBoolean()
              ? (char) random.nextInt(256)
              : SPECIAL_BYTES.charAt(random.nextInt(SPECIAL_BYTES.length()));
      switch (random.nextInt(8)) {
        case 0 -> content.deleteCharAt(index);
        case 1 -> content.insert(index, other);
        case 2 -> content.delete(index, end);
        default -> content.setCharAt(index, other);
      }
    }
    return withChecksum(content.toString());
  }
}
