package io.github.skywalker.examples.journey.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads all keys of a server with ordinary commands, in a form that is equal for equal data. */
public final class Contents {

  /** Sends a command, and returns the strings and numbers of its answer. Errors begin with "-". */
  public interface Caller {
    List<String> call(String... words) throws IOException;
  }

  private Contents() {}

  /** Returns a caller for a connection. Each character stands for one byte. */
  public static Caller of(Servers.Connection connection) {
    return words -> flatten(connection.call(Stream.of(words).map(Bytes::of).toList(), 120_000));
  }

  private static List<String> flatten(Answer answer) {
    return switch (answer) {
      case Answer.Many many ->
          many.items().stream().flatMap(item -> flatten(item).stream()).toList();
      case Answer.Bulk bulk -> List.of(Bytes.text(bulk.bytes()));
      case Answer.Count count -> List.of("" + count.value());
      case Answer.Simple simple -> List.of(simple.text());
      default -> List.of(answer instanceof Answer.Failure failure ? "-" + failure.text() : "nil");
    };
  }

  /** Returns the keys of the selected database, each with its expiry time and its value. */
  public static Map<String, String> read(Caller server) throws IOException {
    Map<String, String> keys = new TreeMap<>();
    for (String key : server.call("keys", "*")) {
      keys.put(key, server.call("pexpiretime", key) + value(server, key));
    }
    return keys;
  }

  /** Returns the type and the value of a key. A long value is shortened to its hash. */
  public static String value(Caller server, String key) throws IOException {
    String type = server.call("type", key).get(0);
    List<?> words =
        switch (type) {
          case "string" -> server.call("get", key);
          case "list" -> server.call("lrange", key, "0", "-1");
          case "set" -> server.call("smembers", key).stream().sorted().toList();
          case "zset" -> server.call("zrange", key, "0", "-1", "withscores");
          case "hash" ->
              Lists.partition(server.call("hgetall", key), 2).stream()
                  .map(List::toString)
                  .sorted()
                  .toList();
          case "stream" -> server.call("xinfo", "stream", key, "full", "count", "0");
          default -> List.of();
        };
    String text = type + words;
    if (type.equals("stream")) {
      text = text.replaceAll("radix-tree-(keys|nodes), \\d+, ", "");
    }
    return text.length() < 100_000 ? text : type + Hashing.murmur3_128().hashUnencodedChars(text);
  }

  /** Compares two results of {@link #read}, and names the first key that differs. */
  public static void assertSame(Map<String, String> expected, Map<String, String> actual) {
    assertEquals(expected.keySet(), actual.keySet());
    expected.forEach((key, value) -> assertEquals(value, actual.get(key), key));
  }
}
