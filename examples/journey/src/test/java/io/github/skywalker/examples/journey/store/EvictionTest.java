package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.CommandRunner;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limit for the size of the data. */
@Tag("extended")
class EvictionTest {

  private static final String VALUE = "v".repeat(100);
  private static final int LIMIT = 100_000;

  @TempDir Path directory;

  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("a"), Replica.LARGE_CACHE);
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  private void limit(long bytes, String policy) {
    assertEquals(
        "OK", replica.run("config set maxmemory " + bytes + " maxmemory-policy " + policy));
  }

  private Usage usage() {
    return replica.database.usage();
  }

  private void fill(String prefix, int count, String options) {
    for (int i = 0; i < count; i++) {
      assertEquals("OK", replica.run("set " + prefix + i + " " + VALUE + options));
    }
  }

  private long existing(String prefix, int from, int to) {
    return IntStream.range(from, to)
        .filter(i -> replica.run("exists " + prefix + i).equals("1"))
        .count();
  }

  @Test
  void withoutEvictionOnlyCommandsThatAddDataAreRefused() {
    fill("k", 2, "");
    limit(200, "noeviction");

    assertEquals(CommandRunner.FULL, replica.run("set new v"));
    assertEquals(VALUE, replica.run("getdel k0"));
    assertEquals("OK", replica.run("set new v"));
  }

  @Test
  void aTransactionOrScriptIsNeverRefusedInPart() {
    limit(100, "noeviction");
    Proposal sets =
        new Proposal()
            .add(Replica.words("set", "a", VALUE), false)
            .add(Replica.words("set", "b", "v"), false);
    Proposal growing =
        new Proposal()
            .add(Replica.words("del", "a"), false)
            .add(Replica.words("set", "c", "v"), false);
    Proposal shrinking = new Proposal().add(Replica.words("del", "b"), false);

    Replies replies =
        (Replies)
            replica.execute(
                new Proposal()
                    .addTransaction(sets)
                    .addTransaction(growing)
                    .add(Replica.words("set", "d", "v"), false)
                    .addTransaction(shrinking)
                    .encode());

    assertEquals("+OK\r\n+OK\r\n-" + CommandRunner.FULL + "\r\n:1\r\n", replies.toString());
    assertEquals(
        List.of(2, 3), IntStream.range(0, 6).filter(replies::isDiscarded).boxed().toList());
    assertEquals("[a]", replica.run("keys *"));
    assertEquals(
        "OK", replica.call("eval", "redis.call('del','x') return redis.call('set','e',1)", "0"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "allkeys-lru",
        "allkeys-random",
        "volatile-lru",
        "volatile-random",
        "volatile-ttl"
      })
  void aCacheStaysAtItsLimit(String policy) {
    limit(LIMIT, policy);

    for (int i = 0; i < 1500; i++) {
      assertEquals("OK", replica.runIn(i % 2, "set k" + i + " " + VALUE + " ex 100"));
      assertTrue(usage().usedBytes() < LIMIT + 200);
    }

    assertTrue(usage().usedBytes() > LIMIT * 0.98);
    assertEquals(1500, usage().evictedKeys() + replica.database.keyCount());
  }

  @Test
  void keysThatWereWrittenRecentlyStay() {
    limit(LIMIT, "allkeys-lru"); // About 590 keys.

    fill("k", 2000, "");

    assertEquals(200, existing("k", 1800, 2000));
    assertEquals(0, existing("k", 0, 800));
  }

  @Test
  void aDatabaseWithOldKeysLosesThemFirst() {
    limit(LIMIT, "allkeys-lru");
    fill("old", 580, "");

    replica.selected = 1;
    fill("new", 300, "");

    assertEquals(300, existing("new", 0, 300));
  }

  @ParameterizedTest
  @ValueSource(strings = {"volatile-lru", "volatile-random", "volatile-ttl"})
  void aVolatilePolicyEvictsEachExpiringKeyAndNoOther(String policy) {
    fill("lasting", 300, "");
    long lasting = usage().usedBytes();
    fill("brief", 3, " ex 100");

    limit(lasting - 1, policy);

    assertEquals(CommandRunner.FULL, replica.run("set new v"));
    assertEquals(lasting, usage().usedBytes());
    assertFalse(usage().needsEviction());
  }

  @Test
  void theKeysThatExpireFirstAreEvictedFirst() {
    fill("late", 100, " ex 200");
    long late = usage().usedBytes();
    fill("soon", 100, " ex 100");

    limit(late + 1000, "volatile-ttl");

    assertEquals(100, existing("late", 0, 100));
    assertTrue(usage().usedBytes() <= late + 1000);
  }

  @Test
  void aCommandEvictsFewKeysAndTheMasterProposesTheRest() {
    fill("k", 1000, "");
    limit(1000, "allkeys-lru");

    assertEquals("OK", replica.run("set new v"));
    assertEquals(192, usage().evictedKeys());
    for (int i = 0; i < 10 && usage().needsEviction(); i++) {
      replica.execute(Maintenance.of(Maintenance.EVICT));
    }

    assertTrue(usage().usedBytes() <= 1000);
  }

  @Test
  void aCommandReadsFewLongStringsForItsSamples() {
    for (int i = 0; i < 20; i++) {
      replica.run("setrange k" + i + " 1000000 v");
    }
    limit(1000, "allkeys-lru");

    replica.run("ping");

    assertEquals(4, usage().evictedKeys()); // Each sample has 5 MB.
  }

  @Test
  void theEvictionOfAWatchedKeyAbortsTheTransaction() throws IOException {
    fill("k", 1, "");
    limit(1, "allkeys-lru");
    long token = replica.database.watch(0, Bytes.of("k0"));

    Proposal transaction =
        new Proposal().watch(Bytes.of("k0"), token).add(Replica.words("ping"), false);

    assertTrue(((Replies) replica.execute(transaction.encode())).isAborted());
  }

  @Test
  void dataFromFormatTwoHasItsSize() throws IOException {
    replica.usesFormat3 = false;
    replica.run("rpush list" + " element".repeat(1000));
    fill("k", 10, "");

    try (Replica other = new Replica(directory.resolve("b"), Replica.TINY_CACHE)) {
      replica.transferTo(other, directory);
      assertEquals(usage(), other.database.usage());
      assertEquals(68 + 1000 * (32 + 7) + 10 * (66 + 100), usage().usedBytes());
    }
  }

  /** The sum of the sizes is compared with zero, after the removal of each key by its name. */
  @ParameterizedTest
  @CsvSource({
    "allkeys-lru, 1500, false",
    "volatile-random, 2500, false",
    "volatile-ttl, 2500, false",
    "allkeys-random, 300000, true"
  })
  void replicasWithDifferentCachesCountAndEvictEqually(String policy, int limit, boolean isLarge)
      throws IOException {
    CommandGenerator generator = new CommandGenerator(limit, isLarge);
    Random random = new Random(limit);
    limit(limit, policy);
    try (Replica restless = new Replica(directory.resolve("b"), 3 * Replica.TINY_CACHE)) {
      replica.transferTo(restless, directory);
      for (int i = 1; i <= Integer.getInteger("commands", isLarge ? 1000 : 3000); i++) {
        restless.time = ++replica.time;
        restless.selected = random.nextInt(3);
        replica.selected = restless.selected;
        String[] words = i % 5 == 0 ? other(random) : generator.next();
        assertEquals(replica.raw(words), restless.raw(words), Arrays.toString(words));
        assertEquals(usage(), restless.database.usage(), Arrays.toString(words));
        if (i % 330 == 0) {
          assertEquals(replica.digest(), restless.digest());
          restless.restart();
        }
      }
      assertTrue(usage().evictedKeys() > 10);
      for (int database = 0; database < 3; database++) {
        restless.selected = database;
        restless.call(
            "eval", "for _, k in ipairs(redis.call('keys', '*')) do redis.call('del', k) end", "0");
        restless.execute(Maintenance.expire(database, restless.database.expiredKeys(database)));
      }
      assertEquals(0, restless.database.usage().usedBytes());
    }
  }

  private static String[] other(Random random) {
    String key = "shlez".charAt(random.nextInt(5)) + "1";
    String database = "" + random.nextInt(3);
    return switch (random.nextInt(7)) {
      case 0 -> new String[] {"swapdb", "1", database};
      case 1 -> new String[] {"move", key, database};
      case 2 -> new String[] {"copy", key, key, "db", database, "replace"};
      case 3 -> new String[] {"pexpire", key, "" + (1 + random.nextInt(300))};
      case 4 -> new String[] {"setrange", "s2", random.nextInt(20) == 0 ? "1100000" : "50", "v"};
      case 5 -> new String[] {"set", "k" + random.nextInt(50), "v", "ex", "100"};
      default -> new String[] {random.nextInt(10) == 0 ? "flushdb" : "randomkey"};
    };
  }

  @Test
  void onFullDisksKeysCanOnlyBeDeleted() {
    fill("k", 2, "");
    replica.isDiskFull = true;
    Proposal set = new Proposal().add(Replica.words("set", "a", "v"), false);

    assertEquals(CommandRunner.DISK_FULL, replica.run("set new v"));
    Replies replies = (Replies) replica.execute(new Proposal().addTransaction(set).encode());
    assertTrue(replies.isDiscarded(0));
    assertEquals(CommandRunner.DISK_FULL, replies.causeOfDiscard(0));
    assertEquals("1", replica.run("del k0"));
    assertEquals("[k1]", replica.run("keys *"));
  }
}
