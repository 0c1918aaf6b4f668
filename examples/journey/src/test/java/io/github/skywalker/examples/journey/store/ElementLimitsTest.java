package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.CommandRunner;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ConsumerGroup;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Workspace;
import io.github.skywalker.examples.journey.libraries.Sample;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the limits for the number of elements that one command processes. */
@Timeout(600)
@Tag("real-time")
class ElementLimitsTest {
  private static final int BATCH = 100_000;
  private static final int COLLECTED = 1_000_000;
  private static final int SCANNED = 5_000_000;

  @TempDir Path directory;
  private StoredRecords records;
  private Keyspace keys;
  private CommandRunner runner;

  @BeforeEach
  void open() throws IOException {
    Workspace workspace = new Workspace(new Semaphore(1));
    RocksDatabase disk = SharedEngine.get(null).open(directory.resolve("0"));
    records = new StoredRecords(disk, workspace, () -> 16 << 20);
    keys = new Keyspace(records, workspace, 0, 1, Replica.LARGE_CACHE);
    keys.useFormat3();
    keys.beginProposal(1000);
    runner = new CommandRunner(keys);
  }

  @AfterEach
  void close() {
    records.disk().close();
  }

  /** Returns the beginning of the reply, with blanks for its line ends. */
  private String run(String line) {
    byte[][] words = Replica.words(line.split(" ", -1));
    Replies out = new Replies();
    runner.run(DataCommands.find(words[0]), words, false, out);
    String reply = out.toString();
    return reply.substring(0, Math.min(reply.length(), 200)).replace("\r\n", " ");
  }

  private void assertReply(String start, String line) {
    String reply = run(line);
    assertTrue(reply.startsWith(start), reply);
  }

  private void assertRefused(int limit, String line) {
    assertReply("-ERR one command can process at most " + limit + " ", line);
  }

  private long stepsOf(String line) {
    long before = keys.work();
    run(line);
    return keys.work() - before;
  }

  /** Stores the stream s with the group g, whose consumer c has the first entries pending. */
  private void fill(int entries, int pending) {
    StreamValue stream = keys.newStream();
    List<byte[]> words = List.of(Bytes.of("f"), Bytes.of("v"));
    ConsumerGroup group = stream.addGroup(Bytes.of("g"), new StreamId(pending, 0), pending);
    ConsumerGroup.Member consumer = group.addConsumer(Bytes.of("c"), 0);
    for (int i = 1; i <= entries; i++) {
      stream.append(new StreamId(i, 0), words);
      if (i <= pending) {
        group.assign(new StreamId(i, 0), consumer, 1000, 1);
      }
    }
    keys.update(Bytes.of("s"), stream);
  }

  @Test
  @Tag("extended")
  void aCommandHasALimitedNumberOfIds() {
    fill(10, 10);
    String ids = Sample.numbered("#", BATCH);
    for (String command : List.of("xclaim s g d 0 ", "xack s g ", "xdel s ")) {
      assertRefused(BATCH, command + ids + " 1");
    }
    assertRefused(BATCH, "xreadgroup group g c streams" + " s".repeat(BATCH + 1) + " 0 " + ids);
    assertReply("*4 :10 $3 1-0 $4 10-0 *1 *2 $1 c", "xpending s g");
    assertReply("*10 ", "xclaim s g d 0 " + ids);
    assertReply(":10 ", "xack s g " + ids);
    assertReply(":10 ", "xdel s " + ids);
  }

  @Test
  @Tag("extended")
  void aLargeBacklogIsDeliveredAndClaimedInParts() {
    fill(BATCH + 5, 0);
    assertReply("*1 *2 $1 s *100000 ", "xreadgroup group g c streams s s > >");
    assertReply("*4 :100000 ", "xpending s g");
    assertReply("*1 *2 $1 s *5 *2 $8 100001-0", "xreadgroup group g c streams s >");
    assertRefused(BATCH, "xreadgroup group g c streams s 0");
    assertRefused(BATCH, "xreadgroup group g c count 60000 streams s s 0 0");
    assertRefused(BATCH, "xgroup delconsumer s g c");
    assertReply("*3 $8 100001-0 *100000 ", "xautoclaim s g d 0 0 count 1000000 justid");
    assertReply(":5 ", "xgroup delconsumer s g c");
    assertReply(":100000 ", "xgroup delconsumer s g d");
  }

  @Test
  @Tag("extended")
  void aGroupWithTooManyConsumersIsNotDestroyed() {
    fill(1, 1);
    StreamValue stream = keys.stream(Bytes.of("s"));
    ConsumerGroup group = stream.group(Bytes.of("g"));
    for (int i = 0; i < BATCH; i++) {
      group.addConsumer(Bytes.of("" + i), 0);
    }
    keys.update(Bytes.of("s"), stream);
    assertRefused(BATCH, "xgroup destroy s g");
    assertRefused(BATCH, "xpending s g");
    assertReply(":1 ", "xgroup delconsumer s g c");
    assertReply(":1 ", "xgroup destroy s g");
  }

  @Test
  void removalsFromAStreamCountAsSteps() {
    fill(1000, 1000);
    run("copy s t");
    for (String line :
        List.of("xgroup delconsumer s g c", "xgroup destroy t g", "xtrim s maxlen 0")) {
      assertTrue(stepsOf(line) >= 1000, line);
    }
  }

  @Test
  @Tag("extended")
  void aUnionHasALimitedNumberOfHyperLogLogs() {
    assertRefused(BATCH, "pfcount" + " h".repeat(BATCH + 1));
    assertRefused(BATCH, "pfmerge" + " h".repeat(BATCH + 1));
    assertReply(":0 ", "pfcount" + " h".repeat(BATCH));
  }

  @Test
  void repeatedElementsNeedNoSearchInASparseHyperLogLog() {
    String elements = " " + Sample.numbered("#", 1000);
    run("pfadd h" + elements);
    assertTrue(stepsOf("pfadd h" + elements.repeat(20)) < 2 * stepsOf("pfadd h" + elements));
  }

  @Test
  @Tag("long")
  void aHugeStreamIsTrimmedInParts() {
    fill(SCANNED + 2, SCANNED + 1);
    for (String line :
        List.of(
            "xtrim s maxlen 1",
            "xtrim s minid 9000000",
            "xadd s maxlen 2 * f v",
            "xgroup destroy s g",
            "dump s")) {
      assertRefused(SCANNED, line);
    }
    assertRefused(COLLECTED, "xpending s g idle 5000 - + 1");
    assertRefused(COLLECTED, "xpending s g - + 2000000");
    assertReply("*0 ", "xpending s g idle 5000 - 1000000 1");
    assertReply("*1 ", "xpending s g - + 1");
    assertReply("-ERR the reply exceeds", "xrange s - +");
    assertReply(":5000002 ", "xlen s");
    assertReply(":5000000 ", "xtrim s maxlen ~ 0 limit 0");
    assertReply(":1 ", "xack s g 7");
    assertReply(":1 ", "xgroup destroy s g");
  }

  @Test
  @Tag("long")
  void aLongListIsNotDumped() {
    ListValue list = keys.newList();
    for (int i = 0; i <= SCANNED; i++) {
      list.push(false, Bytes.EMPTY);
    }
    keys.update(Bytes.of("list"), list);
    assertRefused(SCANNED, "dump list");
    run("lpop list");
    assertReply("$", "dump list");
  }

  @Test
  @Tag("long")
  void aSearchHasALimitedNumberOfPositions() {
    run("geoadd one 10 50 center");
    double score = keys.table(Bytes.of("one"), ValueType.ZSET).at(0).score();
    MemberTable set = keys.newTable(ValueType.ZSET);
    String area = " places fromlonlat 10 50 byradius 100 km";
    for (int size : new int[] {COLLECTED + 1, SCANNED + 1}) {
      while (set.size() < size) {
        set.score(Bytes.of("" + (10_000_000 + set.size())), score);
      }
      keys.update(Bytes.of("places"), set);
      assertRefused(size - 1, "geosearch" + area);
      assertRefused(size - 1, "geosearchstore other" + area);
      assertReply(size < SCANNED ? "*1 $8 10000000" : "-ERR", "geosearch" + area + " count 1");
      assertReply("*1 ", "geosearch" + area + " count 1 any");
    }
    assertEquals(":0 ", run("exists other"));
  }
}
