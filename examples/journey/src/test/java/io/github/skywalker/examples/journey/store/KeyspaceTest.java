package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the behavior that a comparison with Redis cannot show: time, watches, cursors and limits.
 */
@Tag("real-time")
class KeyspaceTest {

  @TempDir Path directory;
  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = new Replica(directory.resolve("0"), Replica.LARGE_CACHE);
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  @Test
  void aKeyExpiresByTheTimeOfTheGroup() {
    replica.run("rpush k old");
    replica.run("pexpire k 1500");
    assertEquals("2", replica.run("ttl k"));
    replica.time += 1500;
    assertEquals("0", replica.run("pttl k"));
    replica.time++;
    assertEquals("[]", replica.run("keys *"));
    assertEquals("nil", replica.run("randomkey"));
    assertEquals("1", replica.run("rpush k new"));
    assertEquals("-1", replica.run("ttl k"));
  }

  @Test
  void aLinearizableReadLeavesAnExpiryToTheLog() throws IOException {
    replica.run("set k v px 10"); // The time of the group is long before that of the clock.
    assertNull(replica.read(true, "get", "k"));
    assertNull(replica.read(true, "scan", "0"));
    assertEquals("nil", replica.read(false, "get", "k"));
    replica.time += 11;
    replica.run("ping");
    assertEquals("nil", replica.read(true, "get", "k"));
  }

  @Test
  void theRemovalOfExpiredKeysSparesARenewedKey() throws IOException {
    replica.run("set a v px 10");
    replica.run("set b v px 10");
    replica.restart();
    byte[][] due = replica.database.expiredKeys(0).toArray(byte[][]::new);
    assertEquals(2, due.length);
    replica.run("persist b");
    replica.time += 11;
    replica.execute(Maintenance.of(Maintenance.EXPIRE, due));
    assertEquals("1", replica.run("dbsize"));
    assertEquals("v", replica.run("get b"));
    assertEquals(0, replica.database.summary().expiringKeys());
  }

  @Test
  void aWatchNoticesEveryChangeOfItsKey() throws IOException {
    replica.time = System.currentTimeMillis() + 3_600_000;
    replica.run("ping");
    assertFalse(abortsAfter("set other v", "del other", "del k", "flushall"));
    assertTrue(abortsAfter("set k v", "del k"));
    assertTrue(abortsAfter("set k v", "flushall"));
    assertTrue(abortsAfter("sadd k a"));
    assertFalse(abortsAfter("sadd k a", "srem k b", "get k"));
    assertTrue(abortsAfter("pexpire k 1500"));
    assertTrue(abortsAfter("ping"), "the key has expired");
    assertFalse(abortsAfter("ping"), "the key had expired before");
  }

  private boolean abortsAfter(String... commands) throws IOException {
    long token = replica.database.watch(0, Bytes.of("k"));
    Arrays.stream(commands).forEach(replica::run);
    replica.restart();
    replica.time += 1000;
    Proposal transaction =
        new Proposal().add(Replica.words("set", "done", "1"), false).watch(Bytes.of("k"), token);
    boolean isAborted = ((Replies) replica.execute(transaction.encode())).isAborted();
    assertEquals(isAborted ? "0" : "1", replica.run("del done"));
    return isAborted;
  }

  @Test
  void aScanReturnsEachLastingElementOnceWhileOthersChange() {
    assertScanIsComplete("scan", "set % v", "del %");
    assertScanIsComplete("hscan h", "hset h % v", "hdel h %");
    assertScanIsComplete("sscan s", "sadd s %", "srem s %");
    assertScanIsComplete("zscan z", "zincrby z 1 %", "zrem z %");
  }

  private void assertScanIsComplete(String scan, String add, String remove) {
    for (int i = 0; i < 200; i++) {
      replica.run(add.replace("%", "lasting" + i));
      replica.run(add.replace("%", "other" + i));
    }
    List<String> found = new ArrayList<>();
    String cursor = "0";
    int calls = 0;
    do {
      List<Resp> reply = Resp.parse(replica.raw((scan + " " + cursor).split(" ", 0))).elements();
      cursor = reply.get(0).toString();
      reply.get(1).elements().stream()
          .map(Resp::toString)
          .filter(name -> name.startsWith("lasting"))
          .forEach(found::add);
      replica.run(remove.replace("%", "other" + calls));
      replica.run(add.replace("%", "lasting" + calls));
      replica.run(add.replace("%", "new" + calls++));
    } while (!cursor.equals("0"));
    assertTrue(calls > 30, scan);
    assertEquals(200, found.size(), scan);
    assertEquals(200, Set.copyOf(found).size(), scan);
  }

  @Test
  void aLargeSortedSetKeepsItsRanks() throws IOException {
    Random random = new Random(1);
    Map<String, Integer> scores = new TreeMap<>();
    for (int removals : new int[] {1, 10, 3}) {
      for (int i = 0; i < 8000; i++) {
        String member = "m" + random.nextInt(4000);
        if (random.nextInt(10) < removals) {
          scores.remove(member);
          replica.call("zrem", "z", member);
        } else {
          scores.put(member, random.nextInt(500));
          replica.call("zadd", "z", "" + scores.get(member), member);
        }
      }
      List<String> ranked =
          scores.keySet().stream().sorted(Comparator.comparing(scores::get)).toList();
      assertEquals(ranked.toString(), replica.run("zrange z 0 -1"));
      assertEquals(
          "" + (ranked.size() - 7), replica.run("zrank z " + ranked.get(ranked.size() - 7)));
      replica.restart();
    }
  }

  @Test
  void randomCommandsReachEveryMember() {
    replica.run("sadd s a b c d");
    replica.run("set t v");
    Set<String> replies = new TreeSet<>();
    for (int i = 0; i < 200; i++) {
      replies.add(replica.run("srandmember s 2"));
      replies.add(replica.run("randomkey"));
    }
    assertEquals(4 * 3 + 2, replies.size(), replies::toString);
    assertEquals("0", replica.run("sismember s " + replica.run("spop s")));
    assertEquals("3", replica.run("scard s"));
  }

  @Test
  void aCommandBeyondALimitChangesNothing() {
    String longest = "x".repeat(DataLimits.VALUE_BYTES);
    assertTrue(replica.call("mset", "a", "b", longest, "v").startsWith("ERR the key has"));
    assertTrue(replica.call("rpush", "a", longest + "x").startsWith("ERR the value has"));
    assertTrue(replica.run("setbit a 4294967296 1").startsWith("ERR bit offset"));
    assertTrue(replica.run("setrange a 536870912 x").startsWith("ERR string exceeds"));
    assertTrue(replica.run("setrange a 9223372036854775807 x").startsWith("ERR string exceeds"));
    assertEquals("0", replica.run("dbsize"));
    replica.run("sadd s a");
    assertTrue(
        replica.run("srandmember s -9223372036854775807").startsWith("ERR the reply exceeds"));
    replica.call("set", "a", longest);
    assertTrue(replica.run("lcs a a").contains("limit"));

    Proposal both =
        new Proposal()
            .add(Replica.words(("mget" + " a".repeat(4)).split(" ", 0)), false)
            .add(Replica.words("getdel", "a"), false);
    Replies replies = (Replies) replica.execute(both.encode());
    assertEquals('-', replies.bytes().get(replies.start(1)));
    assertEquals("1", replica.run("exists a"));
  }

  @Test
  void theProposalsOfAnInstanceShareALimitForTheirReplies() throws IOException {
    replica.run("setrange a 1000000 x");
    byte[] read = new Proposal().add(Replica.words("getex", "a"), false).encode();
    List<Execution> executions = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      executions.add(
          Execution.of(0, 2, 1, ByteBuffer.wrap(read), Instant.ofEpochMilli(replica.time)));
    }
    assertEquals(
        83,
        Arrays.stream(replica.database.executeAll(executions))
            .filter(output -> ((Replies) output).bytes().get(0) == '$')
            .count());
    assertEquals(1_000_001, replica.run("getex a").length());
  }

  @Test
  void aConnectionHasOneShareOfTheRepliesInAllItsProposals() throws IOException {
    replica.run("setrange a 1000000 x");
    byte[] read = new Proposal().from(7).add(Replica.words("getex", "a"), false).encode();
    List<Execution> executions = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      int node = 1 + i / 200;
      executions.add(
          Execution.of(0, 2, node, ByteBuffer.wrap(read), Instant.ofEpochMilli(replica.time)));
    }
    StringBuilder types = new StringBuilder();
    for (Object output : replica.database.executeAll(executions)) {
      types.append((char) ((Replies) output).bytes().get(0));
    }
    assertEquals(
        "$".repeat(67) + "-".repeat(133) + "$".repeat(13) + "-".repeat(187), types.toString());
  }

  @Test
  void aRefusedReplyKeepsNoMemory() {
    replica.run("setrange a 1000000 x");
    byte[][] words = Replica.words(("mget" + " a".repeat(70)).split(" ", 0));
    Replies replies = (Replies) replica.execute(new Proposal().add(words, false).encode());
    assertTrue(replies.toString().startsWith("-ERR the reply exceeds"));
    assertTrue(replies.bytes().capacity() < 4096, "keeps " + replies.bytes().capacity());
  }

  @Test
  void slotsAreThoseOfRedisAndEachHasOneGroup() {
    assertEquals(0x31c3, Slots.of(Bytes.of("123456789")));
    assertEquals(0x31c3, Slots.of(Bytes.of("}a{123456789}{b}")));
    assertNotEquals(0x31c3, Slots.of(Bytes.of("{}{123456789}")));
    for (int groups : new int[] {1, 3, 7, 1024}) {
      for (int slot = 0; slot < Slots.COUNT; slot++) {
        int group = Slots.groupOf(slot, groups);
        assertTrue(
            group < groups
                && slot >= Slots.first(group, groups)
                && slot <= Slots.last(group, groups));
      }
    }
  }

  @Test
  void theManualListsEveryCommand() throws IOException {
    String page = Files.readString(Path.of("docs/commands.md"));
    List<String> listed =
        Splitter.onPattern("\\W").splitToList(page.substring(0, page.indexOf("## Omitted")));
    DataCommands.all()
        .forEach(command ->
            assertTrue(listed.contains(command.name().toUpperCase(Locale.ROOT)), command::name));
  }
}
