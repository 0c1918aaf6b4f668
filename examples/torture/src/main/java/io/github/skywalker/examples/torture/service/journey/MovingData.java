package io.github.skywalker.examples.torture.service.journey;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Data that must survive each resharding: strings in all slots, and hashes that are too large for
 * one batch and change while they move.
 *
 * <p>4,000 strings in 500 slots must keep their values. Four hashes of 600 kB, which a client
 * changes all the time, must lose no write.
 *
 * <p>Thread: one at a time.
 */
final class MovingData {

  private static final int TAGS = 500;
  private static final int STRINGS_PER_TAG = 8;
  private static final int HASHES = 4;
  private static final int FIELDS = 3000;
  private static final int VALUE_CHARACTERS = 200;
  private static final int PAUSE_MILLIS = 20;

  /** Connects a client. */
  interface Connector {
    ClusterClient connect(Random random) throws IOException;
  }

  private final Results results;
  private final Connector connector;
  private final Random random;

  /** For each hash and field, the values that it may have. A write can have an unknown outcome. */
  private final Map<String, Set<String>> possible = new HashMap<>();

  /**
   * The fields with such a write. It can take effect at any time, so they are not written again.
   */
  private final Set<String> undecided = new HashSet<>();

  private long writes;

  MovingData(RunSettings settings, Results results, Connector connector) {
    this.results = results;
    this.connector = connector;
    this.random = new Random(settings.seed());
  }

  private static String value(String name) {
    return name + "=".repeat(VALUE_CHARACTERS - name.length());
  }

  private static List<String> stringsOf(int tag) {
    return IntStream.range(0, STRINGS_PER_TAG).mapToObj(i -> "{data" + tag + "}" + i).toList();
  }

  private static String hash(int tag) {
    return "{data" + tag + "}hash";
  }

  /** Runs an exchange for each of the first tags, and continues after failures. */
  private void forTags(String what, int tags, IntFunction<ClusterClient.Exchange<?>> exchange)
      throws IOException, InterruptedException {
    int[] next = {0};
    Retry.untilDone(
        what,
        () -> {
          try (ClusterClient client = connector.connect(random)) {
            for (; next[0] < tags; next[0]++) {
              client.in("data" + next[0], exchange.apply(next[0]));
            }
          }
        });
  }

  void write() throws IOException, InterruptedException {
    forTags(
        "write the strings",
        TAGS,
        tag ->
            server -> {
              List<String> command = new ArrayList<>(List.of("MSET"));
              stringsOf(tag).forEach(key -> command.addAll(List.of(key, value(key))));
              return server.call(command);
            });
    forTags(
        "write the hashes",
        HASHES,
        tag ->
            server -> {
              List<String> command = new ArrayList<>(List.of("HSET", hash(tag)));
              for (int field = 0; field < FIELDS; field++) {
                command.addAll(List.of("f" + field, value("f" + field)));
                possible.put(hash(tag) + "f" + field, Set.of(value("f" + field)));
              }
              return server.call(command);
            });
  }

  /** Overwrites fields of the hashes, until a server fails. */
  void change() throws IOException, InterruptedException {
    try (ClusterClient client = connector.connect(random)) {
      while (true) {
        int tag = random.nextInt(HASHES);
        String field = "f" + random.nextInt(FIELDS);
        String name = hash(tag) + field;
        if (undecided.add(name)) {
          String value = value("w" + writes++);
          possible.put(name, Set.of(value, requireNonNull(possible.get(name)).iterator().next()));
          client.in("data" + tag, server -> server.call("HSET", hash(tag), field, value));
          possible.put(name, Set.of(value));
          undecided.remove(name);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  void check() throws IOException, InterruptedException {
    forTags(
        "read the strings",
        TAGS,
        tag ->
            server -> {
              List<String> keys = stringsOf(tag);
              List<String> found =
                  server.call(Stream.concat(Stream.of("MGET"), keys.stream()).toList()).texts();
              if (!found.equals(keys.stream().map(MovingData::value).toList())) {
                results.wrong("the strings " + keys + " are " + found);
              }
              return found;
            });
    forTags(
        "read the hashes",
        HASHES,
        tag ->
            server -> {
              List<String> found = server.call("HGETALL", hash(tag)).texts();
              if (found.size() != 2 * FIELDS) {
                results.wrong(
                    hash(tag) + " has " + found.size() / 2 + " fields; expected: " + FIELDS);
              }
              for (int i = 0; i < found.size(); i += 2) {
                if (!possible
                    .getOrDefault(hash(tag) + found.get(i), Set.of())
                    .contains(found.get(i + 1))) {
                  results.wrong(hash(tag) + " has lost a write of the field " + found.get(i));
                }
              }
              return found;
            });
    results.note(
        writes
            + " writes to large hashes checked, "
            + undecided.size()
            + " of them with an unknown outcome");
  }
}
