package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.service.Parallel;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Data that is larger than the heap: keys of 100 kB in all types, and one large collection of each
 * type. Every key is a {@link Counter}. An increment of a key that has left the cache reads it from
 * the database and writes it back, so an old value from the database becomes a lost increment.
 */
final class DataSet {

  private static final int ELEMENTS = 100;
  private static final int ELEMENT_BYTES = 1000;
  private static final int LARGE_ELEMENTS = 20_000;
  private static final int LARGE_ELEMENT_BYTES = 50;

  /**
   * The number of keys that get most increments, so that the database has many versions of them.
   */
  private static final int HOT_KEYS = 200;

  private static final int CLIENTS = 3;
  private static final int CREATING_CLIENTS = 6;
  private static final int ROUNDS_PER_CONNECTION = 20;
  private static final int INCREMENTS_PER_ROUND = 8;
  private static final int READS_PER_ROUND = 8;
  private static final int PAUSE_MILLIS = 40;
  private static final int CHECKED_AT_ONCE = 50;

  /** The number of wrong answers that are described. One lost file can cause thousands. */
  private static final int MAX_REPORTS = 20;

  private final Clients clients;
  private final Results results;
  private final List<Counter> counters = new ArrayList<>();
  private final LongAdder increments = new LongAdder();
  private final AtomicInteger reports = new AtomicInteger();

  DataSet(int mebibytes, HashTags tags, Clients clients, Results results) {
    this.clients = clients;
    this.results = results;
    for (DataType type : DataType.values()) {
      counters.add(new Counter(type, largeKey(type, tags), LARGE_ELEMENTS, LARGE_ELEMENT_BYTES));
    }
    long bytes = counters.stream().mapToLong(Counter::bytes).sum();
    for (int number = 0; bytes < (long) mebibytes << 20; number++) {
      DataType type = number % 2 == 0 ? DataType.STRING : DataType.of(number);
      Counter counter = new Counter(type, type.word() + "-" + number, ELEMENTS, ELEMENT_BYTES);
      counters.add(counter);
      bytes += counter.bytes();
    }
  }

  /** Returns the key of the large value of a type. It begins with a hash tag. */
  static String largeKey(DataType type, HashTags tags) {
    return tags.of(List.of(DataType.values()).indexOf(type)) + "large-" + type.word();
  }

  /** Writes all keys. */
  void create() throws IOException, InterruptedException {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (int client = 0; client < CREATING_CLIENTS; client++) {
      List<Counter> share = share(client, CREATING_CLIENTS);
      tasks.add(() -> create(share));
    }
    Parallel.call(tasks);
  }

  private boolean create(List<Counter> share) throws IOException, InterruptedException {
    Random random = new Random(share.size());
    for (int first = 0; first < share.size(); first += CHECKED_AT_ONCE) {
      List<Counter> some = share.subList(first, Math.min(share.size(), first + CHECKED_AT_ONCE));
      Retry.untilDone(
          "write the data",
          () -> {
            try (RedisClient client = clients.patient(random)) {
              for (Counter counter : some) {
                for (List<String> command : counter.create()) {
                  client.call(command);
                }
              }
            }
          });
    }
    return true;
  }

  private List<Counter> share(int client, int all) {
    return IntStream.range(0, counters.size())
        .filter(index -> index % all == client)
        .mapToObj(counters::get)
        .toList();
  }

  /** Returns the clients. Each one increments and reads its own share of the keys. */
  List<Background.Activity> activities(long seed) {
    List<Background.Activity> activities = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      List<Counter> share = share(client, CLIENTS);
      Random random = new Random(seed * 31 + client);
      activities.add(() -> use(share, random));
    }
    return activities;
  }

  private void use(List<Counter> share, Random random) throws IOException, InterruptedException {
    try (RedisClient client = clients.any(random)) {
      for (int round = 0; round < ROUNDS_PER_CONNECTION; round++) {
        increment(client, choose(share, INCREMENTS_PER_ROUND, random));
        read(client, choose(share, READS_PER_ROUND, random), random);
        Thread.sleep(random.nextInt(2 * PAUSE_MILLIS));
      }
    }
  }

  private static List<Counter> choose(List<Counter> share, int count, Random random) {
    int hot = Math.min(share.size(), HOT_KEYS / CLIENTS);
    return Stream.generate(
            () -> share.get(random.nextInt(random.nextInt(4) == 0 ? share.size() : hot)))
        .limit(count)
        .distinct()
        .toList();
  }

  private void increment(RedisClient client, List<Counter> chosen) throws IOException {
    List<List<String>> commands = chosen.stream().map(Counter::increment).toList();
    List<Reply> replies = client.pipeline(commands);
    for (int i = 0; i < chosen.size(); i++) {
      if (replies.get(i).isRefusal()) {
        chosen.get(i).refused();
      } else if (!replies.get(i).isError()) {
        report("node " + client.node(), chosen.get(i).observe(replies.get(i), true));
        increments.increment();
      }
    }
    for (int i = 0; i < chosen.size(); i++) {
      client.succeeded(commands.get(i), replies.get(i));
    }
  }

  private void read(RedisClient client, List<Counter> chosen, Random random) throws IOException {
    read(
        client, chosen, random, "node " + client.node(), (one, reply) -> one.observe(reply, false));
  }

  /** Reads the number and one element of each counter, and checks them. */
  private void read(
      RedisClient client,
      List<Counter> chosen,
      Random random,
      String source,
      BiFunction<Counter, Reply, String> check)
      throws IOException {
    List<Counter.Probe> probes = chosen.stream().map(counter -> counter.probe(random)).toList();
    List<List<String>> commands = new ArrayList<>();
    for (int i = 0; i < chosen.size(); i++) {
      commands.add(chosen.get(i).read());
      commands.add(probes.get(i).command());
    }
    List<Reply> replies = client.pipeline(commands);
    for (int i = 0; i < chosen.size(); i++) {
      Counter counter = chosen.get(i);
      report(source, check.apply(counter, client.succeeded(counter.read(), replies.get(2 * i))));
      Reply element = client.succeeded(probes.get(i).command(), replies.get(2 * i + 1));
      if (!element.text().equals(probes.get(i).expected())) {
        report(source, counter.key() + " has lost or changed an element");
      }
    }
  }

  private void report(String source, String error) {
    if (!error.isEmpty() && reports.incrementAndGet() <= MAX_REPORTS) {
      results.wrong("on " + source + ", " + error);
    }
  }

  /** Returns the acknowledged number of each counter. */
  Map<Counter, Long> acknowledged() {
    return counters.stream().collect(Collectors.toMap(counter -> counter, Counter::seen));
  }

  /**
   * Checks that a server has all keys, with at least the given numbers.
   *
   * @param source the name of the server in messages
   */
  void check(String source, Clients.Connector server, Map<Counter, Long> least)
      throws IOException, InterruptedException {
    Random random = new Random(increments.sum());
    for (int first = 0; first < counters.size(); first += CHECKED_AT_ONCE) {
      List<Counter> some =
          counters.subList(first, Math.min(counters.size(), first + CHECKED_AT_ONCE));
      Retry.untilDone(
          "read the data of " + source,
          () -> {
            try (RedisClient client = server.connect()) {
              read(
                  client,
                  some,
                  random,
                  source,
                  (counter, reply) -> counter.checkAtLeast(reply, least.getOrDefault(counter, 0L)));
            }
          });
    }
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%d increments on %d keys with %d MiB checked",
        increments.sum(),
        counters.size(),
        counters.stream().mapToLong(Counter::bytes).sum() >> 20);
  }
}
