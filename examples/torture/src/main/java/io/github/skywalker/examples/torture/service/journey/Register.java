package io.github.skywalker.examples.torture.service.journey;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A key of the history, stored in one of the data types. Its value is a sequence of words. A string
 * holds them with spaces between them. A collection has one element for each word, with its
 * position.
 */
record Register(DataType type, String key) {

  /** Returns the command that reads the value. */
  List<String> read() {
    return switch (type) {
      case STRING -> List.of("GET", key);
      case HASH -> List.of("HVALS", key);
      case LIST -> List.of("LRANGE", key, "0", "-1");
      case SET -> List.of("SMEMBERS", key);
      case ZSET -> List.of("ZRANGE", key, "0", "-1");
    };
  }

  /** Returns the value in the reply to {@link #read}. */
  String value(Reply reply) {
    return switch (type) {
      case STRING -> reply.text();
      case LIST, ZSET -> String.join(" ", reply.texts());
      case HASH, SET ->
          reply.texts().stream()
              .sorted()
              .map(element -> element.substring(element.indexOf(':') + 1))
              .collect(Collectors.joining(" "));
    };
  }

  /** Returns the commands that replace the value by one word. They need a transaction. */
  List<List<String>> write(String word) {
    return type == DataType.STRING
        ? List.of(List.of("SET", key, word))
        : List.of(List.of("DEL", key), append(word));
  }

  /** Returns the command that appends a word. */
  List<String> append(String word) {
    return switch (type) {
      case LIST -> List.of("RPUSH", key, word);
      case STRING -> script("STRLEN", "'APPEND', KEYS[1], (n == 0 and '' or ' ') .. ARGV[1]", word);
      case HASH -> script("HLEN", "'HSET', KEYS[1], n, (1000000 + n) .. ':' .. ARGV[1]", word);
      case SET -> script("SCARD", "'SADD', KEYS[1], (1000000 + n) .. ':' .. ARGV[1]", word);
      case ZSET -> script("ZCARD", "'ZADD', KEYS[1], n, ARGV[1]", word);
    };
  }

  private List<String> script(String size, String arguments, String word) {
    String text =
        "local n = redis.call('" + size + "', KEYS[1]) return redis.call(" + arguments + ")";
    return List.of("EVAL", text, "1", key, word);
  }
}
