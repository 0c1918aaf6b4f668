package io.github.skywalker.examples.journey.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.rdb.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Draws commands from templates. Some get a missing, repeated or invalid word. */
final class CommandGenerator {

  private static final Map<String, String> CHOICES =
      Map.ofEntries(
          Map.entry("S", "s1|s2|s3"),
          Map.entry("H", "h1|h2"),
          Map.entry("L", "l1|l2"),
          Map.entry("E", "e1|e2|e3"),
          Map.entry("Z", "z1|z2"),
          Map.entry("X", "x1"),
          Map.entry("K", "S|H|L|E|Z"),
          Map.entry("V", "|a|hello world|yellow wood|\377\377\1|line\r\nbreak|12|007"),
          Map.entry("M", "a|b|c|ab|1|2|3|10|-5|\351|"),
          Map.entry("I", "0|0|1|1|2|3|5|20|-1|-1|-2|-3|-20"),
          Map.entry(
              "N", "I|I|I|9223372036854775807|-9223372036854775808|9223372036854775808|+1|-0"),
          Map.entry(
              "F", "I|I|0.1|1.5|-2.25|3e3|1e-7|1e20|.5|5.|123456.789|inf|-inf|nan|0x10|1f| 1"),
          Map.entry("B", "F|I|(1|(2|(0.1|-inf|-inf|+inf|+inf|("),
          Map.entry("A", "-|-|+|+|[a|(a|[b|(c|[2|[|b"),
          Map.entry("T", "500000|900000|0|-1|9223372036854775807"),
          Map.entry("W", "4102444800|4102444900|4102445000|1"),
          Map.entry("P", "*|a*|*1|[a-h]*|[^s]?|\\a|*[12|s?"),
          Map.entry("D", "0|1|2|0|1|2|0|1|2|16|-1|x|4294967296"));

  /** The payloads of a string, a list and a sorted set. */
  private static final List<String> PAYLOADS =
      Stream.of("00 01'a", "01 02 01'a c0fe", "03 02 01'a 03'1.5 01'b fe")
          .map(Payloads::of)
          .toList();

  /** Commands, each with the part that is repeated in it. */
  private static final List<String> FILLS =
      List.of(
          "hset,H M,V",
          "rpush,L M",
          "lpush,L M",
          "sadd,E M",
          "zadd,Z I,M",
          "zadd,X 0,M",
          "hset,h1 M,V",
          "zadd,z1 I,M",
          "hdel,H M",
          "srem,E M",
          "zrem,Z M");

  /** Choices that reach the pages, the long names and the long values of large collections. */
  private static final Map<String, String> LARGE_CHOICES =
      Map.of(
          "M", "@name|@name|@name|a|1",
          "V", "@name|@name|12|",
          "I", "0|1|2|-1|-2|@index|@index|@index",
          "A", "-|+|[@name|(@name");

  private final Random random;
  private final boolean isLarge;
  private final List<String> templates;

  CommandGenerator(long seed) {
    this(seed, false);
  }

  /** If {@code isLarge} is set, collections get thousands of elements, some of which are long. */
  CommandGenerator(long seed, boolean isLarge) {
    this(seed, isLarge, "command-templates.txt");
  }

  CommandGenerator(long seed, boolean isLarge, String resource) {
    this.templates = lines(resource);
    this.random = new Random(seed);
    this.isLarge = isLarge;
  }

  /** Returns the lines of a resource, without comments. */
  static List<String> lines(String resource) {
    try {
      return Resources.readLines(Resources.getResource(resource), ISO_8859_1).stream()
          .filter(line -> !line.startsWith("#"))
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  String[] next() {
    List<String> words = new ArrayList<>();
    if (isLarge && random.nextInt(12) == 0) {
      List<String> fill = Splitter.on(' ').splitToList(pick(FILLS));
      expand(fill.get(0), words);
      for (int i = random.nextInt(600); i >= 0; i--) {
        expand(fill.get(1), words);
      }
      return words.toArray(String[]::new);
    }
    fill(pick(templates), words);
    if (words.size() > 1 && !words.contains("x1") && !words.get(0).equals("spop")) {
      int index = 1 + random.nextInt(words.size() - 1);
      switch (random.nextInt(30)) {
        case 0 -> words.remove(index);
        case 1 -> words.add(words.get(index));
        case 2 -> words.set(index, "other");
        default -> {}
      }
    }
    if (random.nextBoolean()) {
      words.set(0, words.get(0).toUpperCase(Locale.ROOT));
    }
    return words.toArray(String[]::new);
  }

  /** Draws a template whose commands are separated by semicolons, and changes none of its words. */
  List<String[]> nextSequence() {
    List<String[]> commands = new ArrayList<>();
    for (String template : Splitter.on("; ").split(pick(templates))) {
      List<String> words = new ArrayList<>();
      fill(template, words);
      commands.add(words.toArray(String[]::new));
    }
    return commands;
  }

  private void fill(String template, List<String> words) {
    for (String part : Splitter.on(' ').split(template)) {
      if (!part.startsWith("?")) {
        expand(part, words);
      } else if (random.nextInt(5) < 2) {
        expand(part.substring(1), words);
      }
    }
  }

  private void expand(String choices, List<String> words) {
    for (String word : Splitter.on(',').split(pick(Splitter.on('|').splitToList(choices)))) {
      if (word.equals("@index")) {
        words.add(Integer.toString(random.nextInt(900) - 300));
      } else if (word.equals("@offset")) {
        words.add(Integer.toString(offset()));
      } else if (word.equals("@bit")) {
        words.add(Integer.toString(8 * offset() + random.nextInt(8)));
      } else if (word.equals("@text")) {
        words.add(Character.toString(85 * random.nextInt(4)).repeat(random.nextInt(20_000)));
      } else if (word.equals("@payload")) {
        words.add(pick(PAYLOADS));
      } else if (word.endsWith("@name")) {
        words.add(word.replace("@name", name(random.nextInt(2000))));
      } else if (isLarge && LARGE_CHOICES.containsKey(word)) {
        expand(LARGE_CHOICES.get(word), words);
      } else if (!CHOICES.containsKey(word)) {
        words.add(word);
      } else if ("SHLEZ".contains(word) && random.nextInt(15) == 0) {
        words.add("other"); // This key has changing types.
      } else {
        expand(CHOICES.get(word), words);
      }
    }
  }

  /** Returns an offset near the end of a piece, or of the longest string that is stored whole. */
  private int offset() {
    return StringValue.SHORT_BYTES + 8192 * (random.nextInt(8) - 2) + random.nextInt(20) - 10;
  }

  /**
   * Returns a name. Long names differ only at their ends, and have lengths around the thresholds.
   */
  private static String name(int number) {
    int[] lengths = {0, 0, 0, 0, 0, 40, 125, 126, 300, 509, 700};
    return "n".repeat(lengths[number % lengths.length]) + number;
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
