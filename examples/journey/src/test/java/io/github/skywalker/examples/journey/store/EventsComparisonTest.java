package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.rdb.Payloads;
import io.github.skywalker.examples.journey.server.FakeNode;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same commands to redis-server 7.0 and to journey, in several databases and with several
 * settings. Compares the keyspace notifications of each command, and the replies.
 */
@Tag("extended")
@Tag("real-time")
class EventsComparisonTest {

  private static final int COMMANDS = Integer.getInteger("commands", 4000);
  private static final long SEED = Long.getLong("seed", 1);

  /** The replies of these commands are random, or depend on the clock. */
  private static final String VARYING = "(?i).*(rand|ttl|time|scan).*";

  /** These commands are sent in a transaction, where they do not wait. */
  private static final String BLOCKING = "(?i)b[lrz].*";

  /** D is a database, and K a key. A semicolon separates commands. */
  private static final List<String> TEMPLATES =
      List.of(
          "select D",
          "select D",
          "move K D",
          "copy K K db D",
          "copy K K replace db D",
          "swapdb D D",
          "dbsize",
          "keys *",
          "watch K",
          "watch K K",
          "unwatch",
          "multi;select D;set s1 v;select D;dbsize;move K D;exec",
          "multi;swapdb D D;del K;exec",
          "multi;select D;discard",
          "eval redis.call('select',ARGV[1])return(redis.call('del',KEYS[1])) 1 K D");

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final Random random = new Random(SEED);
  private final List<String> differences = new ArrayList<>();
  private Side redis;
  private Side journey;

  /** The connections to one server. */
  private final class Side {
    final List<RawClient> clients = new ArrayList<>();
    final RawClient publisher;
    final RawClient subscriber;

    Side(int port) throws IOException {
      clients.add(connect(port));
      clients.add(connect(port));
      publisher = connect(port);
      subscriber = connect(port);
      subscriber.ask("psubscribe", "[_e]*");
    }

    private RawClient connect(int port) throws IOException {
      RawClient connection = RawClient.local(port);
      closer.register(connection::close);
      return connection;
    }

    /** Returns the messages since the last call. */
    List<String> events() throws IOException {
      publisher.ask("publish", "end", "");
      List<String> events = new ArrayList<>();
      for (List<Resp> message = subscriber.readResp().elements();
          !message.get(2).toString().equals("end");
          message = subscriber.readResp().elements()) {
        events.add(message.get(2) + " " + message.get(3));
      }
      return events;
    }
  }

  @BeforeEach
  void start() throws IOException {
    RedisProcess process = new RedisProcess(directory);
    closer.register(process::close);
    redis = new Side(process.port);
    ServerOptions options =
        ServerOptions.of(
            1,
            List.of("1=127.0.0.1:" + FreePorts.find()),
            directory,
            1,
            FreePorts.find(),
            Duration.ofSeconds(10));
    Server server = Server.start(options, FakeNode::start);
    closer.register(server::close);
    journey = new Side(server.clientAddress().getPort());
  }

  @AfterEach
  void stop() throws IOException {
    closer.close();
    assertEquals("", String.join("\n", differences));
  }

  @ParameterizedTest
  @ValueSource(strings = {"KEAnm", "Eg$", "Klsh", "Ez"})
  void generatedCommandsHaveTheSameEvents(String classes) throws IOException {
    compare("config set notify-keyspace-events " + classes);
    CommandGenerator generator = new CommandGenerator(SEED);
    for (int i = classes.contains("A") ? COMMANDS : COMMANDS / 10;
        i > 0 && differences.size() < 10;
        i--) {
      int client = random.nextInt(2);
      if (random.nextInt(8) > 0) {
        String[] words = generator.next();
        if (words[0].matches(BLOCKING)) {
          compare(client, true, "unwatch");
        }
        compareUnlessExpired(client, words);
      } else if (random.nextInt(60) == 0) {
        compare(client, true, random.nextBoolean() ? "flushdb" : "flushall");
      } else {
        for (String command : TEMPLATES.get(random.nextInt(TEMPLATES.size())).split(";", 0)) {
          compare(
              client,
              true,
              Stream.of(command.split(" ", 0)).map(this::expand).toArray(String[]::new));
        }
      }
    }
  }

  @Test
  void positionsAndHyperLogLogsHaveTheSameEvents() throws IOException {
    compare("config set notify-keyspace-events KAn");
    CommandGenerator generator =
        new CommandGenerator(SEED, false, "geo-and-hyperloglog-templates.txt");
    for (int i = 0; i < COMMANDS / 8 && differences.size() < 10; i++) {
      String[] words = generator.next();
      if (!words[0].equalsIgnoreCase("object")) {
        compare(0, true, words);
      }
    }
  }

  @Test
  void streamCommandsHaveTheSameEvents() throws IOException {
    compare("config set notify-keyspace-events KAnm");
    StreamGenerator generator = new StreamGenerator(SEED, false);
    for (int i = 0; i < COMMANDS / 2 && differences.size() < 10; i++) {
      String[] words = generator.next();
      if (i % 100 == 0) {
        compare("config set maxmemory " + (i % 500 == 400 ? 1 : 0));
      }
      if (!List.of(words).contains("block")) {
        compare(0, true, words);
      }
    }
  }

  @Test
  void dumpAndRestoreHaveTheSameEvents() throws IOException {
    compare("config set notify-keyspace-events KEAnm", "select 3", "dump k");
    String payload = Payloads.of("01 01 01'a");
    for (String time : List.of("0", "4102444800000", "1", "1")) {
      compare(0, true, "restore", "k", time, payload, "replace", "absttl");
    }
  }

  @Test
  void theSameCommandsAreRefusedAboveTheLimit() throws IOException {
    CommandGenerator generator = new CommandGenerator(SEED);
    compare("select 9", "set lasting v", "select 0");
    for (int i = 0; i < COMMANDS / 2 && differences.size() < 10; i++) {
      if (i % 100 == 0) {
        compare("config set maxmemory " + i / 100 % 2);
      }
      String[] words = generator.next();
      if (!words[0].matches(BLOCKING)) { // Redis refuses to queue a command.
        compareUnlessExpired(0, words);
      }
    }
    compare("config set maxmemory 1");
    for (String flags :
        List.of("", "#!lua\n", "#!lua flags=allow-oom\n", "#!lua flags=no-writes\n")) {
      for (String first : List.of("", "redis.call('get','s1') ", "redis.call('del','s1') ")) {
        compare(0, true, "eval", flags + first + "return redis.call('set','s1','v')", "0");
      }
    }
  }

  @Test
  void settingsHaveTheSameValuesAndErrors() throws IOException {
    for (String value :
        List.of(
            "0",
            "1kb",
            "2K",
            "3mb",
            "4M",
            "5Gb",
            "6g",
            "70000000b",
            "-1",
            "1.5",
            "kb",
            "1tb",
            "x")) {
      compare("config set maxmemory " + value, "config get maxmemory");
    }
    for (String value : List.of("AKE", "Egx", "mKx$", "g$lshzxetd", "nE", "tdK", "?", "a")) {
      compare("config set notify-keyspace-events " + value, "config get notify-*");
    }
    for (String value : List.of("-2", "-1", "0", "1", "01", "1k", "9223372036854775808")) {
      compare(
          "config set slowlog-max-len " + value,
          "config set slowlog-log-slower-than " + value,
          "config get slowlog-*");
    }
    compare(
        "config set MAXMEMORY-policy AllKeys-LRU maxmemory 1gb",
        "config set maxmemory 2gb maxmemory-policy other",
        "config set maxmemory 2gb other 1",
        "config set maxmemory 2gb databases 1",
        "config set maxmemory 2gb MaxMemory 3gb",
        "config set maxmemory 2gb maxmemory",
        "config set maxmemory",
        "multi",
        "config set maxmemory-policy volatile-ttl",
        "exec",
        "eval return(redis.call('config','set','maxmemory','1')) 0",
        "config get maxmemory maxmemory-policy databases");
  }

  private String expand(String word) {
    List<String> choices =
        switch (word) {
          case "D" ->
              random.nextInt(12) > 0
                  ? List.of("0", "1", "15")
                  : List.of("16", "-1", "x", "4294967296");
          case "K" -> List.of("s1", "h1", "l1", "e1", "z1");
          default -> List.of(word);
        };
    return choices.get(random.nextInt(choices.size()));
  }

  /** Omits a SET with an expiry time in the past. The servers remove its key at different times. */
  private void compareUnlessExpired(int client, String[] words) throws IOException {
    if (!String.join(" ", words).matches("(?is)set .* [ep]xat 1.*")) {
      compare(client, false, words);
    }
  }

  private void compare(String... lines) throws IOException {
    for (String line : lines) {
      compare(0, true, line.split(" ", 0));
    }
  }

  private void compare(int client, boolean isPlain, String... words) throws IOException {
    RawClient one = redis.clients.get(client);
    RawClient other = journey.clients.get(client);
    Resp expected = isPlain ? one.ask(words) : one.askWithoutWaiting(words);
    Resp actual = isPlain ? other.ask(words) : other.askWithoutWaiting(words);
    List<String> expectedEvents = redis.events();
    List<String> actualEvents = journey.events();
    if (expected.head().startsWith("-")) { // journey looks for missing keys before it parses.
      expectedEvents.removeIf(event -> event.contains("keymiss"));
      actualEvents.removeIf(event -> event.contains("keymiss"));
    }
    if (words[0].matches("(?i)sort.*")) { // The order of its lookups is not specified.
      Collections.sort(expectedEvents);
      Collections.sort(actualEvents);
    }
    boolean agrees =
        Stream.of(words).anyMatch(word -> word.matches("xinfo|xpending"))
            || words[0].matches(VARYING)
            || expected.head().contains("Error compiling")
            || expected.sorted().equals(actual.sorted());
    if (!agrees || !expectedEvents.equals(actualEvents)) {
      differences.add(
          List.of(words)
              + "\n  Redis:   "
              + expected
              + " "
              + expectedEvents
              + "\n  journey: "
              + actual
              + " "
              + actualEvents);
    }
  }
}
