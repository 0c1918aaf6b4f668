package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.examples.journey.server.wire.Limits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the way from format 1 to hash slots, with failures at any step. */
class MigrationTest {

  private static final int GROUPS = 3;

  @TempDir Path directory;
  private final List<Replica> replicas = new ArrayList<>();
  private final List<Runnable> proposed = new ArrayList<>();
  private final Random random = new Random(3);

  @BeforeEach
  void open() throws IOException {
    for (int group = 0; group < GROUPS; group++) {
      replicas.add(new Replica(directory.resolve("" + group), group, GROUPS, 1 << 20));
    }
  }

  @AfterEach
  void close() throws IOException {
    for (Replica replica : replicas) {
      replica.close();
    }
  }

  private Distribution rule() {
    return replicas.get(0).database.summary().distribution();
  }

  private Replica owner(String key) {
    return replicas.get(rule().groupOf(Bytes.of(key), GROUPS));
  }

  /**
   * Returns a coordinator whose proposals fail before or after their effect, and come again late.
   */
  private Coordinator coordinator(int failurePercent) {
    return new Coordinator(
        replicas.stream().map(replica -> replica.database).toList(),
        (group, value) -> {
          assertTrue(value.length <= Limits.PROPOSAL_BYTES, "proposes " + value.length);
          proposed.add(() -> replicas.get(group).execute(value));
          proposed.get(random.nextInt(proposed.size())).run();
          boolean fails = random.nextInt(100) < failurePercent;
          Object output = fails && random.nextBoolean() ? null : replicas.get(group).execute(value);
          return fails
              ? CompletableFuture.failedFuture(new IOException("lost"))
              : CompletableFuture.completedFuture((Keyspace.Summary) output);
        });
  }

  @Test
  void aClusterWithoutKeysGoesToSlotsOnItsOwn() throws Exception {
    coordinator(0).upgrade();
    coordinator(0).move();
    replicas.forEach(
        replica -> assertEquals(Distribution.SLOTS, replica.database.summary().distribution()));
  }

  @Test
  void aSingleKeyInAnyGroupKeepsTheOldRule() throws Exception {
    replicas.get(2).execute(OldValues.encode(DatabaseTest.set("k", "v")));
    coordinator(0).upgrade();
    assertEquals(Distribution.CHECKSUM, rule());
  }

  @Test
  void commandsWorkWhileTheOldKeysAreConverted() throws IOException {
    try (Replica replica = new Replica(directory.resolve("single"), Replica.LARGE_CACHE)) {
      for (int i = 10; i < 50; i++) {
        replica.execute(OldValues.encode(DatabaseTest.set("k" + i, "v".repeat(100_000))));
      }
      assertEquals(Store.LOADING, replica.read(true, "strlen", "k49"));
      assertEquals("100001", replica.run("append k49 x"));
      assertEquals("2", replica.run("del k10 k48"));
      assertEquals("100000", replica.run("strlen k47"));
      assertTrue(replica.run("dbsize").startsWith("LOADING"));
      while (replica.database.summary().isConverting()) {
        replica.execute(Maintenance.of(Maintenance.CONVERT));
      }
      assertEquals("1", replica.run("del k47 k48"));
      assertEquals("100001", replica.run("strlen k49"));
      assertEquals("37", replica.run("dbsize"));
      assertEquals(37, Resp.parse(replica.raw("keys", "*")).elements().size());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aScriptCannotCreateAFieldThatIsTooLongToMove(DataLimits limits) throws Exception {
    replicas.forEach(replica -> replica.usesFormat3 = limits == DataLimits.FORMAT_3);
    String key = "k".repeat(DataLimits.KEY_BYTES);
    while (Distribution.SLOTS.groupOf(Bytes.of(key), GROUPS)
        == Distribution.CHECKSUM.groupOf(Bytes.of(key), GROUPS)) {
      key = key.substring(1);
    }
    String script = "return redis.call('hset', KEYS[1], ('f'):rep(ARGV[1]), ('v'):rep(ARGV[2]))";
    String length = "" + limits.valueBytes();
    assertEquals("1", owner(key).call("eval", script, "1", key, "" + (128 << 10), length));
    String tooLong = owner(key).call("eval", script, "1", key, "" + (1 << 20), length);
    coordinator(0).upgrade();
    replicas.get(0).execute(Maintenance.of(Maintenance.BEGIN_MOVE));
    coordinator(0).move();
    assertEquals("1", owner(key).call("hlen", key));
    assertTrue(tooLong.startsWith("ERR the field with its value has"), tooLong);
  }

  @Test
  void reshardingKeepsEveryKeyThroughFailuresAndRepeatedSteps() throws Exception {
    String large = "v".repeat(20_000);
    for (int i = 0; i < 100; i++) {
      owner("s" + i).execute(OldValues.encode(DatabaseTest.set("s" + i, large + i)));
    }
    coordinator(0).upgrade();
    for (int i = 0; i < 100; i++) {
      owner("l" + i % 4).call("rpush", "l" + i % 4, large + i);
      owner("z" + i).run("zadd z" + i + " 2 a 1 b");
      owner("z" + i).run("expire z" + i + " 50");
    }
    replicas.get(0).execute(Maintenance.of(Maintenance.BEGIN_MOVE));
    assertTrue(replicas.get(0).raw("flushall").startsWith("TRYAGAIN"));
    int failures = 0;
    while (rule() != Distribution.SLOTS) {
      try {
        coordinator(15).move();
      } catch (ExecutionException lost) {
        replicas.get(failures++ % GROUPS).restart();
      }
    }
    assertTrue(failures > 2);
    for (int i = 0; i < 100; i++) {
      assertEquals(large + i, owner("s" + i).run("getdel s" + i));
      assertEquals(large + i, owner("l" + i % 4).run("lpop l" + i % 4));
      assertEquals("[b, a]", owner("z" + i).run("zrange z" + i + " 0 -1"));
      assertEquals("50", owner("z" + i).run("ttl z" + i));
    }
    proposed.forEach(Runnable::run);
    for (Replica replica : replicas) {
      replica.time += 60_000;
      replica.execute(
          Maintenance.of(
              Maintenance.EXPIRE, replica.database.expiredKeys(0).toArray(byte[][]::new)));
      assertEquals("0", replica.run("dbsize"));
      assertEquals("[]", replica.run("keys *"));
    }
    assertTrue(replicas.get(0).raw("set", "a", "by the old rule").startsWith("TRYAGAIN"));
  }
}
