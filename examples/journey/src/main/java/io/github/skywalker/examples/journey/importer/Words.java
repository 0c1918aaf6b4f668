package io.github.skywalker.examples.journey.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.rdb.RdbFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between Java values, the words of commands, and answers. */
final class Words {

  private static final int SHOWN_BYTES = 100;

  private Words() {}

  /** Returns a modifiable list. Arrays are taken as they are, other objects as their text. */
  static List<byte[]> of(Object... words) {
    List<byte[]> list = new ArrayList<>(words.length);
    for (Object word : words) {
      list.add(word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8));
    }
    return list;
  }

  /** Returns the strings and numbers of an answer in their order. An error or a null is null. */
  static List<byte @Nullable []> flatten(Answer answer) {
    List<byte @Nullable []> words = new ArrayList<>();
    if (answer instanceof Answer.Many many) {
      many.items().forEach(item -> words.addAll(flatten(item)));
    } else if (answer instanceof Answer.Bulk bulk) {
      words.add(bulk.bytes());
    } else {
      boolean isAbsent = answer instanceof Answer.Nil || answer instanceof Answer.Failure;
      words.add(isAbsent ? null : text(answer).getBytes(UTF_8));
    }
    return words;
  }

  /** Returns whether an answer consists of these words. */
  static boolean match(Answer answer, List<byte[]> expected) {
    return Arrays.deepEquals(flatten(answer).toArray(), expected.toArray());
  }

  /** Returns the elements of an array; none for another answer. */
  static List<Answer> items(Answer answer) {
    return answer instanceof Answer.Many many ? many.items() : List.of();
  }

  /** Returns the text of an answer; an empty one for a null or an array. */
  static String text(Answer answer) {
    return switch (answer) {
      case Answer.Bulk bulk -> bulk.text();
      case Answer.Count count -> Long.toString(count.value());
      case Answer.Failure failure -> failure.text();
      case Answer.Simple simple -> simple.text();
      default -> "";
    };
  }

  /** Returns the lines {@code name:value} of the answer to INFO. */
  static Map<String, String> info(Answer answer) {
    Map<String, String> fields = new LinkedHashMap<>();
    text(answer)
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> fields.put(parts[0], parts[1]));
    return fields;
  }

  /** Returns the milliseconds since 1970 in the answer to TIME. */
  static long millis(Answer time) throws IOException {
    List<Answer> parts = items(time);
    if (parts.size() != 2) {
      throw new IOException("TIME has failed: " + text(time));
    }
    return 1000 * Long.parseLong(text(parts.get(0))) + Long.parseLong(text(parts.get(1))) / 1000;
  }

  /** Names a key for a message, with escapes for bytes that are not printable. */
  static String show(RdbFile.Key key) {
    StringBuilder text = new StringBuilder("\"");
    for (byte next : Arrays.copyOf(key.name(), Math.min(key.name().length, SHOWN_BYTES))) {
      text.append(
          next >= ' ' && next < 0x7f ? Character.toString(next) : String.format("\\x%02x", next));
    }
    text.append(key.name().length > SHOWN_BYTES ? "...\"" : "\"");
    return text + (key.database() == 0 ? "" : " in database " + key.database());
  }
}
