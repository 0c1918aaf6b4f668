package io.github.skywalker.examples.journey.store;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Draws commands for streams, whose IDs are close to those of the last entries. Some commands run
 * in a script, or get a missing, repeated or invalid word.
 */
final class StreamGenerator {
  private static final List<String> TEMPLATES = CommandGenerator.lines("stream-templates.txt");

  private final Random random;
  private final boolean isLarge;
  private final Map<String, Supplier<String>> choices = new HashMap<>();
  private int lastMillis;

  /** If {@code isLarge} is set, entries and consumers fill many pages, and some are long. */
  StreamGenerator(long seed, boolean isLarge) {
    this.random = new Random(seed);
    this.isLarge = isLarge;
    choices.put("K", () -> random.nextInt(30) == 0 ? "other" : "t1|t1|t2");
    choices.put("G", () -> isLarge ? name(random.nextInt(4)) : "g1|g1|g2");
    choices.put("C", () -> isLarge ? name(random.nextInt(150)) : "a|ab|\351|");
    choices.put("V", () -> isLarge ? "v".repeat(random.nextInt(300)) : "|a|12|007|\r\n\377");
    choices.put("N", () -> isLarge ? "1|3|40|200" : "-1|0|1|1|2|3|5");
    choices.put("L", () -> "" + (isLarge ? 400 + random.nextInt(900) : random.nextInt(30) - 1));
    choices.put("IDLE", () -> "0|0|1000000");
    choices.put("NEW", () -> (lastMillis += random.nextInt(2)) + "-*");
    choices.put("ID", () -> recent(isLarge ? 300 : 12));
    choices.put("OLD", () -> recent(isLarge ? 30_000 : 100));
    choices.put("B", () -> (random.nextInt(4) == 0 ? "(" : "") + recent(isLarge ? 300 : 12));
    choices.put(
        "TRIM",
        () ->
            "maxlen,L|maxlen,=,L|maxlen,~,L,limit,N|minid,OLD|minid,~,OLD,limit,N"
                + (isLarge ? "" : "|maxlen,~,L|limit,N|minid,0,limit,N|maxlen,L,minid,0"));
  }

  private String recent(int span) {
    return Math.max(0, lastMillis + 1 - random.nextInt(span)) + pick(List.of("", "-0", "-1"));
  }

  /**
   * Returns a name. Long names differ only at their ends, and are around the longest inline name.
   */
  private static String name(int number) {
    return "n".repeat(new int[] {0, 127, 128, 300}[number % 4]) + number;
  }

  String[] next() {
    String template = isLarge && random.nextBoolean() ? TEMPLATES.get(0) : pick(TEMPLATES);
    if (template.startsWith("RARE ") && random.nextInt(isLarge ? 12 : 3) > 0) {
      return next();
    }
    List<String> words = new ArrayList<>();
    for (String part : Splitter.on(' ').split(template.replace("RARE ", ""))) {
      if (!part.startsWith("?") || random.nextInt(5) < 2) {
        expand(part.replace("?", ""), words);
      }
    }
    if (words.contains("*")) {
      // The clocks of two servers differ, so the stream must have an ID that is ahead of them.
      String add = "redis.pcall('xadd', KEYS[1], '9999999999999-*', 'a', 1) ";
      return new String[] {
        "eval", add + "return redis.pcall('xadd', KEYS[1], '*', 'a', 1)", "1", "future"
      };
    }
    int index = 1 + random.nextInt(words.size() - 1);
    switch (random.nextInt(isLarge ? 300 : 30)) {
      case 0 -> words.remove(index);
      case 1 -> words.add(words.get(index));
      case 2 -> words.set(index, "other");
      case 3, 4 -> {
        // Scripts return the fields of a map, and SCAN the keys, in no particular order.
        int protocol = words.get(0).matches("xinfo|xread.*") ? 2 : 2 + random.nextInt(2);
        if (!words.get(0).equals("scan")) {
          words.addAll(
              0,
              List.of(
                  "eval",
                  "redis.setresp(%d) return redis.pcall(unpack(ARGV))".formatted(protocol),
                  "0"));
        }
      }
      default -> {}
    }
    return words.toArray(String[]::new);
  }

  private void expand(String alternatives, List<String> words) {
    for (String word : Splitter.on(',').split(pick(Splitter.on('|').splitToList(alternatives)))) {
      if (choices.containsKey(word)) {
        expand(choices.get(word).get(), words);
      } else {
        words.add(word);
      }
    }
  }

  private String pick(List<String> options) {
    return options.get(random.nextInt(options.size()));
  }
}
