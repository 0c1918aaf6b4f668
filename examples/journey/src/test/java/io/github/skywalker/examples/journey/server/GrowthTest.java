package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A managed cluster whose groups have one replica, so that server 1 begins without any. */
@Tag("extended")
@Tag("real-time")
class GrowthTest {

  private static final int RINGS = 5;
  private static final int KEYS = 3000;

  private JoinedServers servers;
  private final List<RawClient> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private RawClient connect(int server) throws Exception {
    RawClient client = servers.connect(server);
    clients.add(client);
    return client;
  }

  private boolean holdsGroup(int server) {
    return servers.node(server).groups().stream().anyMatch(group -> group != Catalog.GROUP);
  }

  @Test
  void clientsContinueOnEveryServerWhileTheGroupsChange(@TempDir Path data) throws Exception {
    try (JoinedServers started = new JoinedServers(data, 1, 1, false)) {
      servers = started;
      connect(0);
      servers.add();
      servers.add();
      connect(1);
      int empty = holdsGroup(1) ? 2 : 1;
      RawClient client = connect(empty);
      actsAsOneRedis(client, connect(empty), connect(0));
      refusesWhileAnotherDatabaseHasKeys(client);
      keepsItsPromisesDuringChanges(client, empty);
      survivesARestartOfAllServers();
    } finally {
      threads.shutdownNow();
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  private void actsAsOneRedis(RawClient client, RawClient watcher, RawClient other)
      throws Exception {
    assertEquals("+OK", client.call("MSET a 1 b 2"));
    assertEquals("*2 $1 1 $1 2", client.call("MGET a b"));
    assertEquals("+OK", client.call("WATCH a b"));
    assertEquals(":2", other.call("INCR a"));
    client.send("MULTI\r\nINCR b\r\nEXEC\r\nMULTI\r\nINCR b\r\nDBSIZE\r\nEXEC\r\n");
    client.expect("+OK\r\n+QUEUED\r\n*-1\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:3\r\n:2\r\n");
    assertEquals(":0", client.call("WAIT 0 0"));
    assertEquals(":0", client.call("WAIT 1 50"));
    assertEquals(":1", client.call("CLUSTER COUNTKEYSINSLOT 15495"));
    assertEquals("*1 $1 a", client.call("CLUSTER GETKEYSINSLOT 15495 5"));

    client.send("BLPOP jobs 0\r\n");
    assertEquals("+OK", other.call("SET short 1 PX 1"));
    assertEquals(":1", other.call("RPUSH jobs one"));
    assertEquals("*2 $4 jobs $3 one", client.read());
    client.send("XREAD BLOCK 0 STREAMS log $\r\n");
    Conditions.await("the blocked client", () -> watcher.info("blocked_clients") == 1);
    other.call("XADD log 1-1 a b");
    assertTrue(client.read().contains("1-1"));
    other.call("DEL log");
    Conditions.await("the removal of an expired key", () -> client.call("DBSIZE").equals(":2"));
  }

  private void refusesWhileAnotherDatabaseHasKeys(RawClient client) throws IOException {
    client.send("SELECT 3\r\nSET c 1\r\nGET c\r\nSELECT 0\r\nGET c\r\n");
    client.expect("+OK\r\n+OK\r\n$1\r\n1\r\n+OK\r\n$-1\r\n");
    assertTrue(client.call("JOURNEY RESHARD 4").contains("database 3 has 1"));
    assertEquals("+OK", client.call("FLUSHALL"));
  }

  private void keepsItsPromisesDuringChanges(RawClient client, int server) throws Exception {
    client.repeat(KEYS, 500, i -> List.of("SET", "key" + i, "value" + i));
    client.sendWords("SCRIPT", "LOAD", "return redis.call('get', KEYS[1])");
    String sha = client.readBulk();
    assertEquals("+OK", client.call("CONFIG SET notify-keyspace-events Kl"));
    assertTrue(client.call("CONFIG GET notify-keyspace-events").endsWith(" lK"));
    RawClient blocked = connect(server);
    blocked.send("BLPOP late 0\r\n");
    RawClient events = connect(server);
    events.call("SUBSCRIBE __keyspace@0__:late");

    AtomicBoolean isDone = new AtomicBoolean();
    List<Future<?>> checks = new ArrayList<>();
    for (Round round :
        List.of(
            countsInOrder(connect(server), "key"),
            receivesInOrder(connect(server), connect(0)),
            movesInRings(connect(server), connect(0), connect(0)),
            listsAllKeys(connect(server)),
            runsScript(connect(server), sha))) {
      checks.add(
          threads.submit(() -> {
            for (int number = 0; !isDone.get(); number++) {
              round.run(number);
            }
            return null;
          }));
    }
    servers.reshard(6);
    Conditions.await(
        "groups on all servers", () -> holdsGroup(0) && holdsGroup(1) && holdsGroup(2));
    assertTrue(client.call("MSET a 1 b 2").startsWith("-CROSSSLOT"));
    assertTrue(client.call("SELECT 1").startsWith("-ERR"));
    assertEquals("*2 $6 value1 $6 value2", client.call("MGET key1 key2"));
    servers.reshard(4);
    isDone.set(true);
    for (Future<?> check : checks) {
      check.get();
    }

    assertEquals(":1", client.call("RPUSH late one"));
    assertEquals("*2 $4 late $3 one", blocked.read());
    assertTrue(events.read().endsWith("rpush"));
    Conditions.await(
        "the deletion of two groups",
        () -> servers.node(0).control().catalog().layout().groups().size() == 4 + 1);
  }

  private interface Round {
    void run(int number) throws Exception;
  }

  /** Pipelines writes and reads of the same keys, whose replies show any change of their order. */
  private Round countsInOrder(RawClient client, String prefix) {
    int keys = 40;
    int writes = 5;
    return number -> {
      StringBuilder commands = new StringBuilder();
      StringBuilder replies = new StringBuilder();
      for (int write = 0; write < writes; write++) {
        for (int key = 0; key < keys; key++) {
          String name = prefix + (KEYS - 1 - key);
          String before =
              number + write == 0 ? "value" + (KEYS - 1 - key) : "" + (number * writes + write - 1);
          commands.append("GETSET " + name + " " + (number * writes + write) + "\r\n");
          replies.append("$" + before.length() + "\r\n" + before + "\r\n");
        }
        if (write == 0) {
          client.send(commands.toString()); // The later ones get into other proposals.
          commands.setLength(0);
        }
      }
      client.send(commands + "GET " + prefix + (KEYS - 1) + "\r\n");
      client.expect(replies.toString());
      assertTrue(client.read().endsWith(" " + (number * writes + writes - 1)));
    };
  }

  /** Each message arrives once, also while its channel or its group moves. */
  private Round receivesInOrder(RawClient subscriber, RawClient publisher) throws IOException {
    subscriber.call("SSUBSCRIBE a");
    subscriber.call("SUBSCRIBE news");
    return number -> {
      assertEquals(
          ":1", publisher.call((number % 2 == 0 ? "SPUBLISH a " : "PUBLISH news ") + number));
      String message = subscriber.read();
      assertTrue(message.endsWith(" " + number), message);
      // A new group counts the subscribers as soon as it has a slot.
      assertEquals(
          ":1",
          publisher.call("EVAL \"return redis.call('pubsub','numsub','news')[2]\" 1 " + number));
    };
  }

  /** The element of each ring passes two moves, also while its slot moves. */
  private Round movesInRings(RawClient first, RawClient second, RawClient producer)
      throws IOException {
    for (int ring = 0; ring < RINGS; ring++) {
      producer.call("RPUSH {" + ring + "}a x");
    }
    return number -> {
      String ring = "{" + number % RINGS + "}";
      first.send("BLMOVE " + ring + "b " + ring + "c LEFT RIGHT 0\r\n");
      second.send("BLMOVE " + ring + "c " + ring + "a LEFT RIGHT 0\r\n");
      assertEquals("$1 x", producer.call("LMOVE " + ring + "a " + ring + "b LEFT RIGHT"));
      assertEquals("$1 x", first.read());
      assertEquals("$1 x", second.read());
    };
  }

  private Round listsAllKeys(RawClient client) {
    return number -> {
      assertEquals(":" + (KEYS + RINGS), client.call("DBSIZE"));
      assertEquals("*" + KEYS, client.call("KEYS key*").split(" ", 2)[0]);
      List<String> found = new ArrayList<>();
      String cursor = "0";
      do {
        List<String> words = List.of(client.call("SCAN " + cursor + " COUNT 300").split(" ", -1));
        cursor = words.get(2);
        words.stream().filter(word -> word.startsWith("key")).forEach(found::add);
      } while (!cursor.equals("0"));
      assertEquals(KEYS, found.size());
      assertEquals(KEYS, new HashSet<>(found).size());
    };
  }

  private Round runsScript(RawClient client, String sha) {
    return number -> {
      String reply = client.call("EVALSHA " + sha + " 1 key" + number % 1000);
      assertTrue(reply.endsWith(" value" + number % 1000), reply);
    };
  }

  private void survivesARestartOfAllServers() throws Exception {
    for (int server = 0; server < 3; server++) {
      servers.stop(server);
    }
    for (int server = 0; server < 3; server++) {
      servers.start(server);
    }
    RawClient client = connect(2);
    Conditions.await("all groups", () -> client.call("DBSIZE").equals(":" + (KEYS + RINGS)));
    servers.reshard(1);
    Conditions.await("one Redis", () -> client.call("RENAME key1 a").equals("+OK"));
    assertEquals("*2 $6 value1 $6 value2", client.call("MGET a key2"));
  }
}
