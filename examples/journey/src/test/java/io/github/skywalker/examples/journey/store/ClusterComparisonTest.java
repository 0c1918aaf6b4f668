package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.examples.journey.store.CommandMix.Pipeline;
import io.github.skywalker.examples.journey.store.ComparedCluster.Role;
import io.github.skywalker.examples.journey.store.ComparedPipeline.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends generated commands to redis-server 7.0 and to the default cluster: to the master, to the
 * other members, and to a server without a replica. Compares the replies, the published messages,
 * the data and the replicas. A run continues until each option of each command has succeeded on
 * each kind of server.
 *
 * <p>{@code COMMAND DOCS} of Redis supplies these options, and the test fails if 30 rounds do not
 * cover them. SCRIPT KILL, CLUSTER REPLICAS and CLIENT TRACKING with REDIRECT get only errors. Of
 * JOURNEY, only three reports are sent.
 *
 * <p>Each of the 16 databases has its own generator, whose pipelines run beside those of the
 * others, in RESP2 or RESP3. Some commands run in a script or a transaction, and some have a
 * missing, repeated or foreign word. Commands for several databases, the settings, the stored
 * scripts or the connection run alone. The test also fails if a server logs an error.
 *
 * <p>Replies must be equal byte for byte, with these exceptions:
 *
 * <ul>
 *   <li>Unordered replies are sorted, and random ones are compared by their size.
 *   <li>Relative times may differ by 30 seconds, or by twice the time of the slowest pipeline.
 *   <li>DUMP and descriptions of the server, such as INFO, are compared by their type, and syntax
 *       errors in scripts by their line number.
 *   <li>Redis can answer OBJECT REFCOUNT with 2 for a value that the same transaction has set.
 *   <li>CLUSTER, SENTINEL and other commands that a single Redis refuses are not compared.
 * </ul>
 *
 * <p>{@code -Dcommands} is the least number of commands: 0, or 1,000,000 in the long test. {@code
 * -Dseed} selects the commands, and the run ends at {@code -Ddifferences} differences. Both are 1
 * by default.
 */
@Tag("real-time")
class ClusterComparisonTest {
  private static final long SEED = Long.getLong("seed", 1);

  /** A run ends after the round in which it has found this many differences. */
  private static final int DIFFERENCES = Integer.getInteger("differences", 1);

  /** After this many rounds, the test compares the data and removes it. */
  private static final int ROUNDS_WITH_THE_SAME_DATA = 4;

  /** The factor by which the pipelines of a long run are longer. */
  private static final int LONG_ROUND = 20;

  /** The rounds in which all options must succeed. */
  private static final int ROUNDS_FOR_OPTIONS = 30;

  /** The commands that read a whole key, whatever its type. */
  private static final List<String> READS =
      List.of(
          "pexpiretime K",
          "get K",
          "hgetall K",
          "lrange K 0 -1",
          "smembers K",
          "zrange K 0 -1 withscores",
          "xinfo stream K full count 0");

  private static final List<Role> ROLES = List.of(Role.values());

  private record Subscriber(RawClient ofRedis, RawClient ofJourney) {}

  private record Begun(ComparedPipeline pipeline, Role role, int database) {}

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Random random = new Random(SEED);
  private final Map<Role, OptionCoverage> coverage = new EnumMap<>(Role.class);
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();
  private final ReplyComparison comparison = new ReplyComparison();
  private RedisProcess redis;
  private ComparedCluster cluster;
  private CommandMix mix;
  private int round;
  private long generated;

  @BeforeEach
  void start() throws Exception {
    cluster = new ComparedCluster(directory);
    closer.register(cluster::close);
    redis = new RedisProcess(directory, "--hz", "100"); // Ends blocked commands sooner.
    closer.register(redis::close);
    mix = new CommandMix(SEED);
    cluster.complete();
    try (RawClient one = RawClient.local(redis.port);
        RawClient other = RawClient.local(cluster.port(0))) {
      Set<String> forms = OptionCoverage.allForms(one, other);
      assertTrue(forms.containsAll(List.of("set get", "xgroup create mkstream")), forms::toString);
      for (Role role : ROLES) {
        coverage.put(role, new OptionCoverage(forms));
      }
      System.out.println(forms.size() + " commands and options, seed " + SEED);
    }
    for (int server = 0; server < ComparedCluster.SERVERS; server++) {
      subscribers.add(new Subscriber(subscribe(redis.port), subscribe(cluster.port(server))));
    }
  }

  private RawClient subscribe(int port) throws IOException {
    RawClient client = RawClient.local(port);
    closer.register(client::close);
    client.ask("subscribe", "a");
    client.ask("psubscribe", "[1e]*");
    client.ask("ssubscribe", "b");
    return client;
  }

  @AfterEach
  void stop() throws IOException {
    try (closer) {
      threads.shutdownNow();
      cluster.assertNoErrorIsLogged();
    }
  }

  @Test
  @Tag("extended")
  void eachOptionOfEachCommandWorksOnEachKindOfServer() throws Exception {
    run(Integer.getInteger("commands", 0));
  }

  @Test
  @Tag("extended")
  void anOverflowInAScriptDoesNotChangeALaterSort() throws Exception {
    List<String[]> commands =
        Stream.of("rpush l1 2.5 1.5", "eval return(tostring(10^400)) 0", "sort_ro l1")
            .map(line -> line.split(" ", 0))
            .toList();

    check(CommandMix.withClearedErrno(commands), role(0));
  }

  @Test
  @Tag("long")
  void aMillionCommandsHaveTheResultsOfRedis() throws Exception {
    run(Integer.getInteger("commands", 1_000_000));
  }

  private void run(int commands) throws Exception {
    long start = System.nanoTime();
    flush();
    for (boolean isLast = false; !isLast; ) {
      round++;
      runConcurrentPipelines(commands - generated > LONG_ROUND * 1000 ? LONG_ROUND : 1);
      runExclusivePipelines();
      boolean hasAllOptions = coverage.values().stream().allMatch(each -> each.missing().isEmpty());
      isLast = generated >= commands && hasAllOptions;
      if (round == ROUNDS_FOR_OPTIONS) {
        coverage.forEach((role, each) ->
            assertEquals(Set.of(), each.missing(), "add templates; never succeeded on " + role));
      }
      if (isLast || round % ROUNDS_WITH_THE_SAME_DATA == 0) {
        compareMessages();
        compareData();
        cluster.assertEqualReplicas();
        flush();
        System.out.printf(
            "%,d commands in %d s, %d differences%n",
            generated,
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
            differences.size());
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  private void runConcurrentPipelines(int scale) throws Exception {
    List<Begun> all = new ArrayList<>();
    for (int database = 0; database < mix.databases(); database++) {
      Role role = role(database);
      // The remaining options need certain data, so they get more attempts in each round.
      Predicate<String[]> wanted = coverage.get(role).wanted(6 * (round - 1) * (round - 1));
      all.add(begin(mix.concurrent(database, scale, wanted), role, database, true));
    }
    for (Begun begun : all) {
      finish(begun);
    }
  }

  private void runExclusivePipelines() throws Exception {
    for (int i = 0; i < ROLES.size(); i++) {
      Role role = role(i);
      finish(begin(mix.exclusive(coverage.get(role).wanted(round * round)), role, -1, true));
      for (Pipeline conversation : mix.conversations(coverage.get(role).wanted(round * round))) {
        finish(begin(conversation, role, -1, false));
      }
    }
  }

  private Role role(int offset) {
    return ROLES.get((round + offset) % ROLES.size());
  }

  private Begun begin(Pipeline pipeline, Role role, int database, boolean mayTrack) {
    generated += pipeline.generated();
    int port = cluster.port(cluster.server(role, random.nextInt(2)));
    int protocol = 2 + random.nextInt(2);
    Settings settings = new Settings(protocol, mayTrack && protocol == 3 && random.nextBoolean());
    return new Begun(
        new ComparedPipeline(pipeline.commands(), redis.port, port, settings, threads),
        role,
        database);
  }

  private void finish(Begun begun) throws Exception {
    String difference =
        begun.pipeline.firstDifference(comparison, coverage.get(begun.role)::answered).orElse(null);
    cluster.assertNoErrorIsLogged();
    if (difference != null) {
      String found = "seed %d, round %d, %s: %s".formatted(SEED, round, begun.role, difference);
      System.out.println(found);
      differences.add(found);
      assertTrue(differences.size() < DIFFERENCES, () -> String.join("\n", differences));
      // The data may differ now.
      check(
          begun.database < 0
              ? List.<String[]>of(new String[] {"flushall"})
              : List.of(new String[] {"select", "" + begun.database}, new String[] {"flushdb"}),
          role(0));
    }
  }

  /** Compares the replies of commands that are not generated, and returns those of Redis. */
  private List<Resp> check(List<String[]> commands, Role role) throws Exception {
    Begun begun = begin(new Pipeline(commands, 0), role, -1, false);
    finish(begun);
    return begun.pipeline.repliesOfRedis();
  }

  private void compareMessages() throws Exception {
    check(List.<String[]>of(new String[] {"publish", "end", ""}), role(0));
    for (Subscriber subscriber : subscribers) {
      assertEquals(messages(subscriber.ofRedis), messages(subscriber.ofJourney));
    }
  }

  /** Returns the messages up to one on the channel "end". Pipelines publish in any order. */
  private static List<String> messages(RawClient subscriber) throws IOException {
    List<String> messages = new ArrayList<>();
    do {
      messages.add(subscriber.readResp().toString());
    } while (!messages.get(messages.size() - 1).endsWith(", end, ]"));
    Collections.sort(messages);
    return messages;
  }

  private void compareData() throws Exception {
    List<String[]> listing = new ArrayList<>();
    for (int database = 0; database < mix.databases(); database++) {
      listing.add(new String[] {"select", "" + database});
      listing.add(new String[] {"keys", "*"});
    }
    List<Resp> replies = check(listing, role(0));
    List<String[]> reads = new ArrayList<>();
    for (int i = 0; i < listing.size(); i += 2) {
      reads.add(listing.get(i));
      for (Resp key : replies.get(i + 1).elements()) {
        for (String read : READS) {
          String[] words = read.split(" ", 0);
          words[List.of(words).indexOf("K")] = key.toString();
          reads.add(words);
        }
      }
    }
    assertTrue(reads.size() > mix.databases() || !differences.isEmpty(), "there are no keys");
    check(reads, role(0));
  }

  private void flush() throws Exception {
    for (Role role : ROLES) {
      check(CommandMix.FLUSHES, role);
    }
  }
}
