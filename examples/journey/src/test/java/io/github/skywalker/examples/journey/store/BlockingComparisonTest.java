package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.server.Conditions;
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
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lets several connections wait in blocking commands on redis-server 7.0 and on journey, while
 * another one changes the keys with commands, transactions and scripts. After each step, the same
 * connections must have got the same replies, and the keys must have the same values.
 */
@Tag("extended")
@Tag("real-time")
class BlockingComparisonTest {
  private static final int STEPS = Integer.getInteger("steps", 200);
  private static final long SEED = Long.getLong("seed", 1);
  private static final int CLIENTS = 12;
  private static final Pattern BLOCKED = Pattern.compile(" name=client([0-9]+) .* flags=b");

  /** K and L are different keys, N is a new number, and G is a group. */
  private static final List<String> WAITS =
      List.of(
          "blpop K 0",
          "brpop K L 0",
          "blmpop 0 2 K L left count 2",
          "blmove K target left right 0",
          "blpop target 0",
          "bzpopmin K 0",
          "bzpopmax K L 0",
          "bzmpop 0 2 K L min count 2",
          "xread block 0 streams K $",
          "xread count 1 block 0 streams K L $ $",
          "xreadgroup group G N block 0 streams K >",
          "xreadgroup group G c count 1 noack block 0 streams K >",
          "xreadgroup group G c count 1 block 0 streams K L > >");

  /**
   * Each change concerns one key, because journey serves the clients of different keys in parallel.
   */
  private static final List<String> CHANGES =
      List.of(
          "del K",
          "del K",
          "del K;rpush K N",
          "del K;rpush K N N N",
          "del K;zadd K N N N N",
          "rpush K N",
          "lpop K",
          "zadd K N N",
          "zpopmin K",
          "set K N",
          "xadd K N-1 f N",
          "xadd K N-1 f N;xadd K N-1 f N",
          "xgroup create K G $ mkstream",
          "del K;xgroup create K g1 0 mkstream;xgroup create K g2 0",
          "xgroup destroy K G",
          "rpush new N;rename new K",
          "xadd new N-1 f N;rename new K");

  /** The connections to redis-server and to journey that get the same commands. */
  private record Pair(RawClient redis, RawClient journey) {}

  @TempDir Path directory;
  private final Closer closer = Closer.create();
  private final List<Pair> clients = new ArrayList<>();
  private final Map<Integer, String> waiting = new TreeMap<>();
  private final Set<String> neverServed = new TreeSet<>(WAITS);
  private final List<String> history = new ArrayList<>();
  private Random random;
  private Pair writer;
  private int number;

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void blockedClientsGetTheRepliesOfRedis(int protocol) throws Exception {
    random = new Random(SEED * 10 + protocol);
    connect(protocol);
    for (int step = 0; step < STEPS; step++) {
      int client = random.nextInt(CLIENTS);
      String key = "k" + random.nextInt(2);
      if (!waiting.containsKey(client)) {
        beginWaiting(client, pick(neverServed.isEmpty() ? WAITS : List.copyOf(neverServed)), key);
      } else if (random.nextInt(20) == 0) {
        write("rpush", "target", "element");
      } else if (random.nextInt(40) == 0) {
        write("flushall");
      } else {
        change(key);
      }
      compareReplies();
      for (String each : List.of(key, "target")) {
        compareValue(each);
      }
    }
    assertEquals(Set.of(), neverServed, "Use more steps");
  }

  private void connect(int protocol) throws IOException {
    RedisProcess redis = new RedisProcess(directory);
    closer.register(redis::close);
    List<String> members = List.of("1=127.0.0.1:" + FreePorts.find());
    Server server =
        Server.start(
            ServerOptions.of(1, members, directory, 1, FreePorts.find(), Duration.ofSeconds(10)),
            FakeNode::start);
    closer.register(server::close);

    for (int i = 0; i <= CLIENTS; i++) {
      Pair pair =
          new Pair(RawClient.local(redis.port), RawClient.local(server.clientAddress().getPort()));
      for (RawClient connection : List.of(pair.redis(), pair.journey())) {
        closer.register(connection::close);
        connection.ask("hello", "" + protocol, "setname", "client" + i);
      }
      clients.add(pair);
    }
    writer = clients.remove(CLIENTS);
  }

  private void beginWaiting(int client, String template, String key) throws Exception {
    String[] words = expand(template, key);
    if (words[0].equals("xreadgroup")) {
      for (String stream : List.of("k0", "k1")) {
        write("xgroup", "create", stream, words[2], "$", "mkstream");
      }
    } else if (random.nextInt(3) == 0) {
      write("del", "k0", "k1");
      compareReplies();
    }
    history.add(client + "> " + String.join(" ", words));
    Pair pair = clients.get(client);
    pair.redis().sendWords(words);
    pair.journey().sendWords(words);
    Conditions.await(
        "redis-server", () -> pair.redis().hasReply() || blockedInRedis().contains(client));
    if (blockedInRedis().contains(client)) {
      waiting.put(client, template);
    } else {
      compare(pair.redis().readResp(), pair.journey().readResp());
    }
  }

  /** Executes some changes atomically, in a transaction or in a script. */
  private void change(String key) throws IOException {
    List<String[]> commands = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      Splitter.on(';').split(pick(CHANGES)).forEach(line -> commands.add(expand(line, key)));
    }
    if (commands.size() == 1) {
      write(commands.get(0));
    } else if (random.nextBoolean()) {
      write("multi");
      for (String[] words : commands) {
        write(words);
      }
      write("exec");
    } else {
      StringBuilder script = new StringBuilder();
      commands.forEach(words -> script.append("redis.pcall('" + String.join("','", words) + "') "));
      write("eval", script.toString(), "0");
    }
  }

  private void write(String... words) throws IOException {
    history.add(String.join(" ", words));
    compare(writer.redis().ask(words), writer.journey().ask(words));
  }

  private void compareReplies() throws Exception {
    Set<Integer> blocked = blockedInRedis();
    for (int client : List.copyOf(waiting.keySet())) {
      if (!blocked.contains(client)) {
        history.add(client + "> is served");
        compare(clients.get(client).redis().readResp(), clients.get(client).journey().readResp());
        neverServed.remove(waiting.remove(client));
      }
    }
    String expected = "blocked_clients:" + waiting.size() + "\r";
    Conditions.await(
        expected.strip() + " after " + lastSteps(),
        () -> writer.journey().ask("info", "clients").body().contains(expected));
  }

  private void compareValue(String key) throws IOException {
    String read =
        switch (writer.redis().ask("type", key).toString()) {
          case "list" -> "lrange K 0 -1";
          case "zset" -> "zrange K 0 -1";
          case "stream" -> "xinfo groups K";
          default -> "type K";
        };
    String[] words = expand(read, key);
    compare(writer.redis().ask(words), writer.journey().ask(words));
  }

  private Set<Integer> blockedInRedis() throws IOException {
    return BLOCKED
        .matcher(writer.redis().ask("client", "list").body())
        .results()
        .map(found -> Integer.valueOf(found.group(1)))
        .collect(Collectors.toSet());
  }

  private void compare(Resp expected, Resp actual) {
    assertEquals(expected.bytes(), actual.bytes(), this::lastSteps);
  }

  private String lastSteps() {
    return String.join("\n", history.subList(Math.max(0, history.size() - 30), history.size()));
  }

  private String[] expand(String line, String key) {
    return Splitter.on(' ')
        .splitToStream(line)
        .map(word ->
            switch (word) {
              case "K" -> key;
              case "L" -> key.equals("k0") ? "k1" : "k0";
              case "G" -> "g" + (1 + random.nextInt(2));
              default -> word.replace("N", "" + ++number);
            })
        .toArray(String[]::new);
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
