package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Describes all keys of a server as lines of text, through its client port. Equal states give equal
 * lines with every version of the server. Each character of a word stands for one byte.
 */
final class KeyDump {

  private static final int MILLIS = 30_000;

  /** Longer words are shown by their beginning, length and hash. */
  private static final int SHOWN_BYTES = 60;

  /** The number of elements of each collection that are also read one by one. */
  private static final int LOOKUPS = 20;

  private final RedisClient client;
  private final List<String> lines = new ArrayList<>();

  private KeyDump(RedisClient client) {
    this.client = client;
  }

  /** Reads all keys with their types, expiry times and contents. */
  static List<String> of(RedisClient client) throws IOException {
    KeyDump dump = new KeyDump(client);
    for (String key : dump.words("KEYS", "*").stream().sorted().toList()) {
      dump.addKey(key);
    }
    return dump.lines;
  }

  private void addKey(String key) throws IOException {
    String type = add("TYPE", key);
    add("PEXPIRETIME", key);
    switch (type) {
      case "string" -> {
        add("GET", key);
        add("BITCOUNT", key);
      }
      case "hash" -> {
        add("HLEN", key);
        for (String field : sample(addElements(pairs(words("HGETALL", key)).sorted()))) {
          add("HGET", key, field);
        }
      }
      case "set" -> {
        add("SCARD", key);
        for (String member : sample(addElements(singles(words("SMEMBERS", key)).sorted()))) {
          add("SISMEMBER", key, member);
        }
      }
      case "zset" -> {
        add("ZCARD", key);
        add("ZCOUNT", key, "0", "10");
        List<String> scored = words("ZRANGE", key, "0", "-1", "WITHSCORES");
        for (String member : sample(addElements(pairs(scored)))) {
          add("ZSCORE", key, member);
          add("ZRANK", key, member);
        }
      }
      case "list" -> {
        add("LLEN", key);
        int length = addElements(singles(words("LRANGE", key, "0", "-1"))).size();
        for (int index : List.of(0, length / 2, -1)) {
          add("LINDEX", key, Integer.toString(index));
        }
      }
      case "stream" -> {
        add("XLEN", key);
        lines.add("  " + call(client, "XINFO", "STREAM", key, "FULL", "COUNT", "0"));
      }
      case "none" -> {} // The key has expired since it was listed.
      default -> throw new IOException(shown(key) + " has the type " + type);
    }
  }

  /** An element of a collection, with its value or score if it has one. */
  private record Element(String name, String value) implements Comparable<Element> {
    @Override
    public int compareTo(Element other) {
      return name.compareTo(other.name);
    }
  }

  private static Stream<Element> singles(List<String> words) {
    return words.stream().map(word -> new Element(word, ""));
  }

  private static Stream<Element> pairs(List<String> words) {
    return Stream.iterate(0, at -> at < words.size(), at -> at + 2)
        .map(at -> new Element(words.get(at), words.get(at + 1)));
  }

  /** Adds a line for each element, and returns their names. */
  private List<String> addElements(Stream<Element> elements) {
    List<Element> all = elements.toList();
    all.forEach(each -> lines.add("  " + shown(each.name()) + " " + shown(each.value())));
    return all.stream().map(Element::name).toList();
  }

  private static List<String> sample(List<String> names) {
    int step = names.size() / LOOKUPS + 1;
    return Stream.iterate(0, at -> at < names.size(), at -> at + step).map(names::get).toList();
  }

  /** Adds a line with a command and its answer, and returns the answer. */
  private String add(String... command) throws IOException {
    String answer = call(client, command);
    List<String> words = Stream.of(command).map(KeyDump::shown).toList();
    lines.add(String.join(" ", words) + " -> " + shown(answer));
    return answer;
  }

  private List<String> words(String... command) throws IOException {
    Answer answer = send(client, command);
    if (answer instanceof Answer.Many many) {
      return many.items().stream().map(KeyDump::text).toList();
    }
    throw new IOException(command[0] + " was answered with " + text(answer));
  }

  /**
   * Sends a command, and returns its answer as text.
   *
   * @throws IOException also if the answer is an error
   */
  static String call(RedisClient client, String... command) throws IOException {
    Answer answer = send(client, command);
    if (answer instanceof Answer.Failure failure) {
      throw new IOException(command[0] + " was answered with " + failure.text());
    }
    return text(answer);
  }

  /** Sends a command, and returns its answer, which may be an error. */
  static Answer send(RedisClient client, String... command) throws IOException {
    return client.call(Stream.of(command).map(word -> word.getBytes(ISO_8859_1)).toList(), MILLIS);
  }

  /** Returns the content of an answer. */
  static String text(Answer answer) {
    return switch (answer) {
      case Answer.Bulk bulk -> new String(bulk.bytes(), ISO_8859_1);
      case Answer.Simple simple -> simple.text();
      case Answer.Count count -> Long.toString(count.value());
      case Answer.Many many -> many.items().stream().map(KeyDump::text).toList().toString();
      default -> answer instanceof Answer.Failure failure ? "(error) " + failure.text() : "(nil)";
    };
  }

  private static String shown(String word) {
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < Math.min(word.length(), SHOWN_BYTES); at++) {
      char next = word.charAt(at);
      boolean isPlain = next > ' ' && next <= '~' && next != '\\';
      text.append(
          isPlain ? String.valueOf(next) : String.format(Locale.ROOT, "\\x%02x", (int) next));
    }
    if (word.length() > SHOWN_BYTES) {
      text.append("...(" + word.length() + ":" + Integer.toHexString(word.hashCode()) + ")");
    }
    return text.toString();
  }

  /** Describes the first line in which two dumps differ; empty if they are equal. */
  static String difference(List<String> expected, List<String> found) {
    String key = "";
    for (int at = 0; at < Math.max(expected.size(), found.size()); at++) {
      String one = at < expected.size() ? expected.get(at) : "the end";
      String other = at < found.size() ? found.get(at) : "the end";
      if (!one.equals(other)) {
        return "After \"" + key + "\": expected \"" + one + "\", found \"" + other + "\"";
      }
      key = one.startsWith("TYPE") ? one : key;
    }
    return "";
  }
}
