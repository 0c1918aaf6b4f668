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
 *
 * <p>Some hashes are only incremented together, by one transaction. With the default sizes they
 * exceed the heap, and their numbers must stay equal through all crashes.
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

  /** The share of the data that is in the hashes of the transaction. */
  private static final int TRANSACTION_PERCENT = 40;

  /** The largest number of keys in the transaction. It keeps the request within its limit. */
  private static final int MAX_TRANSACTION_KEYS = 10_000;

  private static final int TRANSACTION_PAUSE_MILLIS = 2000;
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
  private final List<Counter> inTransaction = new ArrayList<>();
  private final List<Counter> independent = new ArrayList<>();
  private final LongAdder transactions = new LongAdder();
  private final LongAdder increments = new LongAdder();
  private final AtomicInteger reports = new AtomicInteger();

  DataSet(int mebibytes, HashTags tags, Clients clients, Results results) {
    this.clients = clients;
    this.results = results;
    long total = (long) mebibytes << 20;
    long keys = total * TRANSACTION_PERCENT / 100 / (ELEMENTS * ELEMENT_BYTES);
    for (int number = 0; number < Math.min(keys, MAX_TRANSACTION_KEYS); number++) {
      String key = tags.of(0) + "together-" + number;
      inTransaction.add(new Counter(DataType.HASH, key, ELEMENTS, ELEMENT_BYTES));
    }
    for (DataType type : DataType.values()) {
      independent.add(new Counter(type, largeKey(type, tags), LARGE_ELEMENTS, LARGE_ELEMENT_BYTES));
    }
    long bytes = bytes(inTransaction) + bytes(independent);
    for (int number = 0; bytes < total; number++) {
      DataType type = number % 2 == 0 ? DataType.STRING : DataType.of(number);
      Counter counter = new Counter(type, type.word() + "-" + number, ELEMENTS, ELEMENT_BYTES);
      independent.add(counter);
      bytes += counter.bytes();
    }
    counters.addAll(independent);
    counters.addAll(inTransaction);
  }

  private static long bytes(List<Counter> some) {
    return some.stream().mapToLong(Counter::bytes).sum();
  }

  /** Returns the key of the large value of a type. It begins with a hash tag. */
  static String largeKey(DataType type, HashTags tags) {
    return tags.of(List.of(DataType.values()).indexOf(type)) + "large-" + type.word();
  }

  /** Writes all keys. */
  void create() throws IOException, InterruptedException {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (int client = 0; client < CREATING_CLIENTS; client++) {
      List<Counter> share = share(counters, client, CREATING_CLIENTS);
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

  private static List<Counter> share(List<Counter> keys, int client, int all) {
    return IntStream.range(0, keys.size())
        .filter(index -> index % all == client)
        .mapToObj(keys::get)
        .toList();
  }

  /** Returns the clients. Each one increments and reads its own share of the keys. */
  List<Background.Activity> activities(long seed) {
    List<Background.Activity> activities = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      List<Counter> share = share(independent, client, CLIENTS);
      Random random = new Random(seed * 31 + client);
      activities.add(() -> use(share, random));
    }
    Random random = new Random(seed * 31 + CLIENTS);
    activities.add(() -> {
      Thread.sleep(TRANSACTION_PAUSE_MILLIS);
      incrementTogether(random);
    });
    return activities;
  }

  /** Increments the hashes of the transaction, and checks that their numbers are equal. */
  void incrementTogether(Random random) throws IOException {
    try (RedisClient client = clients.patient(random)) {
      List<String> exec = List.of("EXEC");
      List<List<String>> commands = new ArrayList<>();
      commands.add(List.of("MULTI"));
      inTransaction.forEach(counter -> commands.add(counter.increment()));
      commands.add(exec);
      Reply reply = client.pipeline(commands).get(commands.size() - 1);
      if (reply.isRefusal()) {
        inTransaction.forEach(Counter::refused);
      }
      List<Reply> numbers = client.succeeded(exec, reply).elements();
      if (numbers.size() != inTransaction.size() || numbers.stream().anyMatch(Reply::isError)) {
        throw client.unexpected(exec, reply);
      }
      String source = "node " + client.node();
      for (int i = 0; i < numbers.size(); i++) {
        report(source, inTransaction.get(i).observe(numbers.get(i), true));
      }
      List<String> distinct = reply.texts().stream().distinct().toList();
      if (distinct.size() > 1) {
        report(source, "a transaction was executed in part: its keys count " + distinct);
      }
      transactions.increment();
    }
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
        "%d increments and %d large transactions on %d keys with %d MiB checked",
        increments.sum(),
        transactions.sum(),
        counters.size(),
        bytes(counters) >> 20);
  }
}
