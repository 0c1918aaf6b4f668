package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the tracking and the statistics in a managed cluster, also on a server without replicas.
 */
@Tag("real-time")
class JoinedClientsTest {

  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "key" + i).toList();

  @TempDir Path data;

  private final Closer closer = Closer.create();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CachingClient> caches = new ArrayList<>();
  private JoinedServers servers;
  private int round;

  @AfterEach
  void stop() throws IOException {
    threads.shutdownNow();
    closer.close();
  }

  private void start(int founders) throws Exception {
    servers = new JoinedServers(data, founders, 1, false);
    closer.register(servers::close);
    RawClient client = connect(0);
    servers.add();
    awaitTheClientPorts(client, founders + 1);
  }

  /**
   * The ports are not the default ones, so a server must not be listed before it announces its
   * port.
   */
  private void awaitTheClientPorts(RawClient client, int count) throws Exception {
    List<String> right =
        IntStream.range(0, count)
            .mapToObj(server -> "127.0.0.1:" + servers.address(server).getPort())
            .toList();
    Conditions.await(
        "all servers",
        () -> {
          List<String> listed =
              Pattern.compile("[\\d.]+:\\d+(?=@)")
                  .matcher(client.call("CLUSTER NODES"))
                  .results()
                  .map(MatchResult::group)
                  .toList();
          assertTrue(right.containsAll(listed), listed + " are not among " + right);
          return listed.size() == count;
        });
  }

  private RawClient connect(int server) throws Exception {
    RawClient client = servers.connect(server);
    closer.register(client::close);
    return client;
  }

  private void addCaches(int server) throws Exception {
    caches.add(new CachingClient(connect(server), ""));
    caches.add(new CachingClient(connect(server), "BCAST"));
  }

  @Test
  @Tag("extended")
  void aServerWithoutReplicasTracksAndCountsLikeOneWithThem() throws Exception {
    start(1);
    RawClient first = connect(1);
    ConversationsTest.repeat(
        "tracking",
        first,
        first.call("CLIENT ID").substring(1),
        connect(1),
        () -> first.info("blocked_clients"),
        "standalone");
    for (int server = 1; server >= 0; server--) {
      countsTheCommandsOfItsOwnClients(server);
      logsSlowCommands(server);
      addCaches(server);
    }
    assertEquals(
        List.of(),
        servers.node(1).groups().stream().filter(group -> group != Catalog.GROUP).toList());

    RawClient writer = connect(0);
    for (int i = 0; i < 5; i++) {
      changeKeysWhileTheyAreRead(writer);
    }
    assertTrue(caches.stream().allMatch(cache -> cache.invalidatedKeys() > 0));
    reshardWhileKeysAreRead(writer, 2);

    CachingClient cutOff = caches.get(0);
    loadAll(cutOff);
    servers.stop(0);
    Conditions.await("an empty cache", () -> cutOff.cache().isEmpty());
  }

  @Test
  @Tag("long")
  void noInvalidationIsLostWhenMastersFailAndSlotsMove() throws Exception {
    start(3);
    Conditions.await("a master", () -> IntStream.range(0, 3).anyMatch(this::isMaster));
    int master = IntStream.range(0, 3).filter(this::isMaster).findFirst().orElseThrow();
    addCaches(3);
    addCaches((master + 1) % 3);
    RawClient writer = connect((master + 2) % 3);
    changeKeysWhileTheyAreRead(writer);

    during(
        writer,
        () -> {
          servers.stop(master);
          return null;
        });
    changeKeysWhileTheyAreRead(writer);
    servers.start(master);
    reshardWhileKeysAreRead(writer, 6);
    reshardWhileKeysAreRead(writer, 1);
  }

  private boolean isMaster(int server) {
    Node node = servers.node(server);
    return node.groups().stream()
        .anyMatch(group -> group != Catalog.GROUP && LocalReplica.of(node, group).isMaster());
  }

  private void countsTheCommandsOfItsOwnClients(int server) throws Exception {
    RawClient client = connect(server);
    RawClient other = connect(1 - server);
    client.call("FLUSHALL");
    client.call("CLIENT TRACKING off"); // Waits for the reports of the earlier commands.
    client.call("CONFIG RESETSTAT");
    for (String command :
        List.of(
            "SET a 1",
            "GET a",
            "GET none",
            "LLEN a",
            "MGET a b c",
            "MULTI",
            "LLEN a",
            "EXEC",
            "DBSIZE",
            "OBJECT ENCODING a",
            "XGROUP CREATE s g $ MKSTREAM",
            "EVAL \"return redis.call('get','a')\" 1 a",
            "FLUSHDB")) {
      client.call(command);
      other.call("INCR n");
    }
    other.call("SET short 1 PX 1");

    Conditions.await("the expired key", () -> client.info("expired_keys") == 1);
    assertEquals(
        """
        config|resetstat 1 0, dbsize 1 0, eval 1 0, exec 1 0, flushdb 1 0, get 3 0, llen 2 2, mget 1 0, multi 1 0, \
        object|encoding 1 0, set 1 0, xgroup|create 1 0\
        """,
        client
            .call("INFO commandstats")
            .lines()
            .skip(1)
            .filter(line -> !line.startsWith("cmdstat_info"))
            .map(line ->
                line.replaceAll("cmdstat_(.*):calls=(\\d+),.*,failed_calls=(\\d+)", "$1 $2 $3"))
            .collect(Collectors.joining(", ")));
    assertEquals(5, client.info("keyspace_hits"));
    assertEquals(3, client.info("keyspace_misses"));
  }

  private void logsSlowCommands(int server) throws Exception {
    RawClient client = connect(server);
    client.call("CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 10000");
    try (RawClient leaving = servers.connect(server)) {
      leaving.call("CLIENT SETNAME worker");
      leaving.call("STRLEN long");
      leaving.call("SET long " + "x".repeat(130));
    }

    String sender = " \\$\\d+ 127.0.0.1:\\d+ \\$6 worker.*";
    Conditions.await(
        "the write",
        () ->
            client
                .call("SLOWLOG GET -1")
                .matches(".* SET \\$4 long \\$146 x{128}... \\(2 more bytes\\)" + sender));
    assertTrue(client.call("SLOWLOG GET -1").matches(".* STRLEN \\$4 long" + sender));
    client.call("CONFIG SET slowlog-log-slower-than -1");
  }

  private void reshardWhileKeysAreRead(RawClient writer, int groups) throws Exception {
    int flushes = caches.get(0).flushes();
    during(
        writer,
        () -> {
          servers.reshard(groups);
          return null;
        });
    changeKeysWhileTheyAreRead(writer);
    assertTrue(caches.get(0).flushes() > flushes);
  }

  private void during(RawClient writer, Callable<?> change) throws Exception {
    Future<?> running = threads.submit(change);
    do {
      changeKeysWhileTheyAreRead(writer);
    } while (!running.isDone());
    running.get();
  }

  private void loadAll(CachingClient cache) throws IOException {
    for (int i = 0; i < KEYS.size(); i++) {
      cache.load(KEYS.get(i), (i + round) % 4 == 0);
    }
  }

  /** Writes each key once, so that only its message can remove an earlier value from a cache. */
  private void changeKeysWhileTheyAreRead(RawClient writer) throws Exception {
    String value = Integer.toString(++round);
    List<Future<?>> readers = new ArrayList<>();
    for (CachingClient cache : caches) {
      readers.add(
          threads.submit(() -> {
            loadAll(cache);
            return null;
          }));
    }
    for (String key : KEYS) {
      Conditions.await("a write", () -> writer.call("SET " + key + " " + value).equals("+OK"));
    }
    for (Future<?> reader : readers) {
      reader.get();
    }

    for (CachingClient cache : caches) {
      Conditions.await(
          "the messages of round " + value,
          () -> cache.cache().values().stream().allMatch(reply -> reply.endsWith(" " + value)));
      if (round % 2 == 0) {
        loadAll(cache);
      }
    }
  }
}
