package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.service.Replicas;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads all keys from the local state of one server. */
final class Content {

  private static final int PAGE = 1000;

  private final RedisClient client;

  private Content(RedisClient client) {
    this.client = client;
  }

  /** Returns the type, the expiry time and a fingerprint of each key. */
  static SortedMap<String, String> read(RedisClient client) throws IOException {
    client.call("DBSIZE"); // Waits until the server has executed all acknowledged writes.
    client.call("READONLY");
    Content content = new Content(client);
    SortedMap<String, String> all = new TreeMap<>();
    for (String key : content.scan("SCAN")) {
      all.put(key, content.describe(key));
    }
    all.put("(number of keys)", client.call("DBSIZE").text());
    return all;
  }

  private String describe(String key) throws IOException {
    String type = client.call("TYPE", key).text();
    List<String> parts =
        switch (type) {
          case "string" -> List.of(client.call("GET", key).text());
          case "hash" -> sortedPairs(scan("HSCAN", key));
          case "list" -> range("LRANGE", key);
          case "set" -> scan("SSCAN", key).stream().distinct().sorted().toList();
          case "zset" -> range("ZRANGE", key, "WITHSCORES");
          default -> List.of();
        };
    return String.format(
        Locale.ROOT,
        "(%s, %d parts, %s, expires at %s)",
        type,
        parts.size(),
        Replicas.fingerprint(String.join("\n", parts)),
        client.call("PEXPIRETIME", key).text());
  }

  private static List<String> sortedPairs(List<String> words) {
    return IntStream.range(0, words.size() / 2)
        .mapToObj(pair -> words.get(2 * pair) + "=" + words.get(2 * pair + 1))
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> scan(String... command) throws IOException {
    List<String> found = new ArrayList<>();
    String cursor = "0";
    do {
      List<String> words = new ArrayList<>(List.of(command));
      words.addAll(List.of(cursor, "COUNT", Integer.toString(PAGE)));
      List<Reply> reply = client.call(words).elements();
      cursor = reply.get(0).text();
      found.addAll(reply.get(1).texts());
    } while (!cursor.equals("0"));
    return found;
  }

  private List<String> range(String command, String key, String... options) throws IOException {
    List<String> found = new ArrayList<>();
    for (int first = 0; ; first += PAGE) {
      List<String> words =
          new ArrayList<>(
              List.of(command, key, Integer.toString(first), Integer.toString(first + PAGE - 1)));
      words.addAll(List.of(options));
      List<String> page = client.call(words).texts();
      found.addAll(page);
      if (page.size() < PAGE) {
        return found;
      }
    }
  }
}
