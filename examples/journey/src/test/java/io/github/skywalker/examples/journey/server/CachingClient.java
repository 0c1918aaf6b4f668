package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A client with a cache of counters that the tracking keeps up to date. Not thread-safe. */
final class CachingClient implements AutoCloseable {

  private final RawClient connection;
  private final Map<String, String> cache = new HashMap<>();
  private int flushes;
  private int invalidatedKeys;

  CachingClient(RawClient connection, String options) throws IOException {
    this.connection = TrackingTest.track(connection, options);
  }

  /** Reads a key that is not cached, directly or in a script. An error leaves it uncached. */
  void load(String key, boolean usesScript) throws IOException {
    if (!cache.containsKey(key)) {
      String value =
          call(usesScript ? "EVAL \"return redis.call('get',KEYS[1])\" 1 " + key : "GET " + key);
      if (!value.startsWith("-")) {
        cache.put(key, value);
      }
    }
  }

  /** Returns the reply to a command, after the messages that precede it. */
  String call(String command) throws IOException {
    String reply = connection.call(command);
    for (; reply.equals(">2"); reply = connection.read()) {
      assertEquals("$10 invalidate", connection.read());
      String keys = connection.read();
      if (keys.equals("_")) {
        cache.clear();
        flushes++;
      } else {
        List<String> words = List.of(keys.split(" ", -1));
        for (int i = 2; i < words.size(); i += 2) {
          cache.remove(words.get(i));
          invalidatedKeys++;
        }
      }
    }
    return reply;
  }

  /** Returns the cached replies after the messages that have arrived. */
  Map<String, String> cache() throws IOException {
    call("PING");
    return Map.copyOf(cache);
  }

  /** The number of messages for all keys. */
  int flushes() {
    return flushes;
  }

  int invalidatedKeys() {
    return invalidatedKeys;
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
