package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same commands to redis-server 7.0 and to journey, and compares the replies.
 *
 * <p>Generated commands, generated scripts and a list of scripts run on one database, with small
 * and large caches, and on one server with {@code --members}. The times in streams are compared
 * approximately, and the numbers of their radix trees not at all.
 */
@Tag("extended")
@Tag("real-time")
class RedisComparisonTest {

  private static final int COMMANDS = Integer.getInteger("commands", 5000);
  private static final long SEED = Long.getLong("seed", 1);

  @TempDir Path directory;

  private final List<String> differences = new ArrayList<>();
  private final ReplyComparison comparison = new ReplyComparison();
  private RedisProcess process;
  private RawClient redis;

  private interface Journey {
    Resp call(String... words) throws IOException;
  }

  @BeforeEach
  void startRedis() throws IOException {
    process = new RedisProcess(directory, "--databases", "1");
    redis = RawClient.local(process.port);
  }

  @AfterEach
  void stopRedis() throws Exception {
    process.close();
    redis.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aDatabaseAnswersGeneratedCommandsLikeRedis(int protocol) throws IOException {
    long cache = protocol == 2 ? Replica.TINY_CACHE : Replica.LARGE_CACHE;
    try (Replica replica = new Replica(directory.resolve("0"), cache)) {
      compareGenerated(
          connect(replica, protocol), new CommandGenerator(SEED * 10 + protocol)::next, COMMANDS);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {50 * Replica.TINY_CACHE, Replica.LARGE_CACHE})
  void largeCollectionsBehaveLikeThoseOfRedis(long cache) throws IOException {
    try (Replica replica = new Replica(directory.resolve("0"), cache)) {
      CommandGenerator generator = new CommandGenerator(SEED + cache, true);
      // In a large collection, each server pops and scans other members.
      Stream<String[]> commands =
          Stream.generate(generator::next).filter(words -> !words[0].matches("(?i)spop|[hsz]scan"));
      compareGenerated(connect(replica, 2), commands.iterator()::next, COMMANDS);
    }
  }

  @ParameterizedTest
  @CsvSource({"2, false", "3, false", "2, true"})
  void streamsBehaveLikeThoseOfRedis(int protocol, boolean isLarge) throws IOException {
    long cache = protocol == 2 ? 50 * Replica.TINY_CACHE : Replica.LARGE_CACHE;
    try (Replica replica = new Replica(directory.resolve("0"), cache)) {
      compareGenerated(
          connect(replica, protocol),
          new StreamGenerator(SEED * 10 + protocol, isLarge)::next,
          COMMANDS);
    }
  }

  @Test
  void longStringsBehaveLikeThoseOfRedis() throws IOException {
    try (Replica replica = new Replica(directory.resolve("0"), 50 * Replica.TINY_CACHE)) {
      CommandGenerator generator = new CommandGenerator(SEED, false, "long-string-templates.txt");
      compareGenerated(connect(replica, 2), generator::next, COMMANDS / 5);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void scriptsHaveTheSameResults(int protocol) throws IOException {
    try (Replica replica = new Replica(directory.resolve("0"), Replica.TINY_CACHE)) {
      Journey journey = connect(replica, protocol);
      for (String line : CommandGenerator.lines("scripts.txt")) {
        compare(journey, "flushall");
        compare(journey, "eval", line.replace("<LF>", "\n"), "2", "k1", "k2", "10", "a\377\0b");
      }
      assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
    }
  }

  @Test
  void generatedScriptsHaveTheSameResults() throws IOException {
    try (Replica replica = new Replica(directory.resolve("0"), Replica.LARGE_CACHE)) {
      ScriptGenerator scripts = new ScriptGenerator(SEED);
      compareGenerated(
          connect(replica, 2), () -> new String[] {"eval", scripts.next(), "0"}, COMMANDS);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aServerAnswersGeneratedCommandsLikeRedis(int protocol) throws IOException {
    ServerOptions options =
        ServerOptions.of(
            1,
            List.of("1=127.0.0.1:" + FreePorts.find()),
            directory,
            1,
            FreePorts.find(),
            Duration.ofSeconds(10));
    try (Server server = Server.start(options, PaxosNode::start);
        RawClient journey = RawClient.local(server.clientAddress().getPort())) {
      server.node().ready().join();
      redis.ask("hello", "" + protocol);
      journey.ask("hello", "" + protocol);
      compareGenerated(
          journey::askWithoutWaiting,
          new CommandGenerator(-SEED * 10 - protocol)::next,
          COMMANDS / 2);
    }
  }

  @Test
  void commandsHaveTheAritiesKeysAndFlagsOfRedis() throws IOException {
    for (CommandSpec command : DataCommands.all()) {
      List<Resp> info = redis.ask("command", "info", command.name()).elements().get(0).elements();
      boolean isForData = command.flags().contains("write") || command.flags().contains("readonly");
      // Unlike Redis 7.0, journey lets scripts call all blocking commands.
      String expected = info.subList(0, 6).toString().replace("noscript, blocking", "blocking");
      assertEquals(
          expected,
          List.of(
                  command.name(),
                  command.arity(),
                  isForData ? command.flags() : info.get(2),
                  command.firstKey(),
                  command.lastKey(),
                  command.keyStep())
              .toString());
    }
  }

  private Journey connect(Replica replica, int protocol) throws IOException {
    redis.ask("hello", "" + protocol);
    replica.resp3 = protocol == 3;
    return words -> {
      replica.time = System.currentTimeMillis();
      return Resp.parse(replica.raw(words));
    };
  }

  private void compareGenerated(Journey journey, Supplier<String[]> generator, int count)
      throws IOException {
    for (int i = 1; i <= count && differences.size() < 25; i++) {
      if (!compare(journey, generator.get()) || i % 2000 == 0) {
        compare(journey, "flushall");
        compare(journey, "dbsize");
        compare(journey, "randomkey");
      }
    }
    assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
  }

  private boolean compare(Journey journey, String... words) throws IOException {
    Resp expected = redis.askWithoutWaiting(words);
    Resp actual = journey.call(words);
    boolean agrees = comparison.agree(words, expected, actual);
    if (!agrees) {
      differences.add(ReplyComparison.describe(words, expected, actual));
    }
    return agrees;
  }
}
