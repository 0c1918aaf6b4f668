package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.keyspace.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the numbered databases of a group. */
class DatabasesTest {

  @TempDir Path directory;

  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("a"), Replica.TINY_CACHE);
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  @Test
  void aFlushRemovesTheLargeValuesOfItsOwnDatabaseOnly() throws IOException {
    String elements = " element".repeat(2000);
    replica.runIn(0, "rpush k" + elements);
    long bytes = replica.database.usage().usedBytes();
    replica.runIn(1, "rpush k" + elements + " last");

    assertEquals("OK", replica.run("flushdb"));
    replica.restart();

    assertEquals("0", replica.run("dbsize"));
    assertEquals("element", replica.runIn(0, "lindex k 1000"));
    assertEquals(bytes, replica.database.usage().usedBytes());
  }

  @Test
  void aCheckpointHasAllDatabasesAndTheSettings() throws IOException {
    replica.runIn(0, "set k zero");
    replica.runIn(7, "set k seven ex 2000000000");
    replica.run("swapdb 0 7");
    replica.run("config set maxmemory 1gb");

    try (Replica other = new Replica(directory.resolve("b"), Replica.LARGE_CACHE)) {
      replica.transferTo(other, directory);

      assertEquals(replica.digest(), other.digest());
      assertEquals("seven", other.read(false, "get", "k"));
      assertEquals("zero", other.runIn(7, "get k"));
      assertEquals(1 << 30, other.database.settings().number(Setting.MAXMEMORY));
      assertEquals(
          List.of(new Usage.Count(0, 1, 1), new Usage.Count(7, 1, 0)),
          other.database.usage().databases());
    }
  }

  @Test
  void theDigestCoversTheValuesOfEachDatabase() throws IOException {
    try (Replica other = new Replica(directory.resolve("b"), Replica.LARGE_CACHE)) {
      replica.runIn(15, "rpush k a");
      other.runIn(15, "rpush k b");

      assertNotEquals(replica.digest(), other.digest());
    }
  }

  @Test
  void expiredKeysAreRemovedFromTheirOwnDatabase() throws IOException {
    replica.runIn(0, "set k lasting");
    replica.runIn(3, "set k brief px 5");
    replica.run("move k 4");
    replica.time += 10;

    assertEquals(List.of(), replica.database.expiredKeys(3));
    replica.execute(Maintenance.expire(4, replica.database.expiredKeys(4)));

    assertEquals(List.of(new Usage.Count(0, 1, 0)), replica.database.usage().databases());
  }

  @ParameterizedTest
  @CsvSource({
    "k, 2:set k v, false",
    "k, 2:flushdb, false",
    "k, 1:flushdb, true",
    "k, 2:flushall, true",
    "k, 1:swapdb 1 2, true",
    "k, 1:swapdb 1 1, false",
    "k, 1:swapdb 2 3, false",
    "k, 1:move k 3, true",
    "missing, 2:set missing v;2:del missing, false",
    "missing, 1:swapdb 1 2, false",
    "other, 2:move other 1, true",
    "other, 1:swapdb 1 2, true",
    "other, 1:swapdb 1 2;1:del other, true",
    "other, 1:swapdb 1 2;1:swapdb 1 2, true"
  })
  void aWatchInDatabaseOneAborts(String key, String commands, boolean aborts) throws IOException {
    replica.runIn(1, "set k v");
    replica.runIn(2, "mset k v other v");
    long token = replica.database.watch(1, Bytes.of(key));

    for (String command : commands.split(";", 0)) {
      replica.runIn(command.charAt(0) - '0', command.substring(2));
    }

    Proposal transaction =
        new Proposal().in(1).watch(Bytes.of(key), token).in(5).add(Replica.words("ping"), false);
    assertEquals(aborts, ((Replies) replica.execute(transaction.encode())).isAborted());
  }

  @Test
  void formatTwoHasTheCommandsOfTheLastRelease() {
    replica.usesFormat3 = false;
    replica.run("set k v");

    assertEquals("ERR DB index is out of range", replica.run("copy k k db 1"));
    for (String command :
        List.of("'select',0", "'move','k',1", "'swapdb',0,0", "'config','get','x'")) {
      assertTrue(
          replica
              .run("eval redis.call(" + command + ") 0")
              .startsWith("ERR Unknown Redis command"));
    }
  }

  @Test
  void aShardHasOneDatabase() throws IOException {
    try (Replica shard = new Replica(directory.resolve("b"), 0, 2, Replica.TINY_CACHE)) {
      assertEquals("ERR SWAPDB is not allowed in cluster mode", shard.run("swapdb 0 1"));
      assertTrue(
          shard.run("eval redis.call('select',1) 0").startsWith("ERR SELECT is not allowed"));
      shard.selected = 1;
      assertTrue(shard.raw("dbsize").contains("only database 0"));
    }
  }
}
