package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.StringValue;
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
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;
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

/** Sends the same commands to redis-server 7.0 and to journey, and compares the replies. */
@Tag("extended")
@Tag("real-time")
class RedisComparisonTest {

  private static final int COMMANDS = Integer.getInteger("commands", 5000);
  private static final String SYNTAX_ERROR =
      "-ERR Error compiling script (new function): user_script:1: ";
  private static final String UNKNOWN_COMMAND = "-ERR Unknown Redis command called from script";
  private static final long SEED = Long.getLong("seed", 1);
  private static final Set<String> UNORDERED =
      Set.of("keys", "scan", "sscan", "smembers", "sinter", "sunion", "sdiff", "spop");
  private static final Set<String> RANDOM = Set.of("hrandfield", "srandmember", "zrandmember");
  private static final Set<String> TIMES = Set.of("ttl", "pttl", "expiretime", "pexpiretime");

  @TempDir Path directory;

  private final List<String> differences = new ArrayList<>();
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
    List<String> templates =
        List.of(
            "setrange S O V",
            "append S V",
            "set S V",
            "getrange S O O",
            "strlen S",
            "get S",
            "setbit S B 1",
            "setbit S B 0",
            "getbit S B",
            "bitcount S O O",
            "bitcount S B B bit",
            "bitpos S 1 O",
            "bitpos S 0 B B bit",
            "bitpos S 0",
            "bitfield S incrby i64 B O get u9 B",
            "bitop xor S S S",
            "bitop and S S S",
            "bitop or S S S",
            "bitop not S S",
            "copy S S replace",
            "rename S S",
            "getdel S",
            "incr S",
            "mget S S");
    Random random = new Random(SEED);
    // The offsets are close to the ends of pieces, and to the longest string that is stored whole.
    IntSupplier offset =
        () -> StringValue.SHORT_BYTES + 8192 * (random.nextInt(8) - 2) + random.nextInt(20) - 10;
    Map<String, Supplier<String>> choices =
        Map.of(
            "S", () -> "s" + random.nextInt(3),
            "O", () -> "" + offset.getAsInt(),
            "B", () -> "" + (8 * offset.getAsInt() + random.nextInt(8)),
            "V", () -> ("" + (char) (85 * random.nextInt(4))).repeat(random.nextInt(20_000)));
    try (Replica replica = new Replica(directory.resolve("0"), 50 * Replica.TINY_CACHE)) {
      Journey journey = connect(replica, 2);
      for (int i = 0; i < COMMANDS / 5 && differences.isEmpty(); i++) {
        compare(
            journey,
            Stream.of(templates.get(random.nextInt(templates.size())).split(" ", 0))
                .map(word -> choices.getOrDefault(word, () -> word).get())
                .toArray(String[]::new));
      }
    }
    assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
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
    boolean agrees =
        !Collections.disjoint(List.of(words), List.of("xinfo", "xpending"))
            ? agreeExceptForTimes(expected, actual, "")
            : agree(words, expected, actual);
    if (!agrees) {
      differences.add(
          (shown(List.of(words).toString())
                  + "\n  Redis:   "
                  + shown(expected.bytes())
                  + "\n  journey: "
                  + shown(actual.bytes()))
              .replace("\r\n", " "));
    }
    return agrees;
  }

  private static String shown(String text) {
    return Ascii.truncate(text.replaceAll("n{20,}", "n~"), 500, "...");
  }

  private static boolean agree(String[] words, Resp expected, Resp actual) {
    String name = words[0].toLowerCase(Locale.ROOT);
    if (expected.head().startsWith(SYNTAX_ERROR)) {
      return actual.head().startsWith(SYNTAX_ERROR); // The rest is the text of another compiler.
    }
    if (expected.head().startsWith(UNKNOWN_COMMAND)) {
      String called = words[1].contains("unpack(ARGV)") ? words[3] : "nothing";
      return actual
          .head()
          .equals(expected.head().replace(UNKNOWN_COMMAND, UNKNOWN_COMMAND + ": '" + called + "'"));
    }
    if (UNORDERED.contains(name)) {
      return expected.sorted().equals(actual.sorted());
    }
    if (RANDOM.contains(name)) {
      return expected.body().isEmpty()
          ? expected.head().equals(actual.head())
          : !actual.body().isEmpty();
    }
    // The two servers read the clock at different moments. The absolute times begin with 4102.
    if (TIMES.contains(name) && expected.toString().matches("(?!4102)\\d+")) {
      long difference = Long.parseLong(expected.toString()) - Long.parseLong(actual.toString());
      return Math.abs(difference) <= (name.startsWith("p") ? 30_000 : 30);
    }
    return expected.equals(actual);
  }

  /** Compares descriptions of a stream. {@code field} is the name of the value, if it has one. */
  private static boolean agreeExceptForTimes(Resp expected, Resp actual, String field) {
    if (expected.head().startsWith(":") && actual.head().startsWith(":")) {
      long value = Long.parseLong(expected.toString());
      boolean isTime = field.equals("idle") || value > 1_000_000_000_000L;
      return field.startsWith("radix-tree")
          || Math.abs(value - Long.parseLong(actual.toString())) <= (isTime ? 30_000 : 0);
    }
    List<Resp> elements = expected.elements();
    boolean agrees = expected.head().equals(actual.head()) && expected.body().equals(actual.body());
    // A pending entry has an ID, a consumer, a time and a count.
    boolean isPending = elements.size() == 4 && elements.get(0).toString().matches("[0-9]+-[0-9]+");
    for (int i = 0; agrees && i < elements.size(); i++) {
      String name = isPending && i == 2 ? "idle" : i == 0 ? "" : elements.get(i - 1).body().strip();
      agrees = agreeExceptForTimes(elements.get(i), actual.elements().get(i), name);
    }
    return agrees;
  }
}
