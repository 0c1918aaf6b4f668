package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.CommandRunner;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ListValue;
import io.github.skywalker.examples.journey.keyspace.MemberTable;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.Workspace;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the limits of expensive commands. Until a test switches to format 3, those of 0.2.0 apply.
 */
@Tag("extended")
class CommandLimitsTest {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path directory;
  private StoredRecords records;
  private Keyspace keys;
  private CommandRunner runner;

  @BeforeEach
  void open() throws IOException {
    Workspace workspace = new Workspace(new Semaphore(1));
    RocksDatabase disk = SharedEngine.get(null).open(directory.resolve("0"));
    records = new StoredRecords(disk, workspace, () -> Long.MAX_VALUE);
    keys = new Keyspace(records, workspace, 0, 1, Replica.LARGE_CACHE);
    runner = new CommandRunner(keys);
  }

  @AfterEach
  void close() {
    records.disk().close();
  }

  private String run(String line) {
    byte[][] words = Replica.words(line.split(" ", -1));
    Replies out = new Replies();
    runner.run(DataCommands.find(words[0]), words, false, out);
    return Resp.parse(out.toString()).toString();
  }

  private void assertRefused(String line) {
    String reply = run(line);
    assertTrue(reply.startsWith("ERR") && reply.contains("at most"), reply);
  }

  private long stepsOf(String line) {
    long before = keys.work();
    run(line);
    return keys.work() - before;
  }

  @Test
  void aLongKeyLimitsTheNumberOfElements() {
    String key = "k".repeat(DataLimits.KEY_BYTES);
    for (String command : List.of("rpush ", "sadd ", "hset ", "zadd ")) {
      assertRefused(command + key + " 1 1".repeat(4097));
    }
    assertEquals("4096", run("rpush " + key + " 1".repeat(4096)));
    run("rpush short" + " 1".repeat(4097));
    assertRefused("linsert " + key + " before 1 2");
    assertRefused("copy short " + key + " replace");
    for (String command : List.of("rename short ", "sort short store ", "rpoplpush short ")) {
      assertRefused(command + key);
    }
    assertEquals("1", run("rpoplpush " + key + " " + key));
    assertEquals("4096", run("llen " + key));
    assertEquals("4097", run("llen short"));
    keys.useFormat3();
    assertEquals("OK", run("rename short " + key));
  }

  /** Stores a list whose elements share one array. */
  private void fill(String key, int mebibytes) {
    ListValue list = keys.newList();
    byte[] element = new byte[MEBIBYTE];
    for (int i = 0; i < mebibytes; i++) {
      list.push(true, element);
    }
    keys.update(Bytes.of(key), list);
  }

  @Test
  void aFullListTakesMoreElementsOnlyInFormat3() {
    fill("list", 255);
    assertEquals("256", run("rpush list " + "x".repeat(MEBIBYTE)));
    assertRefused("rpush list x");
    keys.useFormat3();
    assertEquals("257", run("rpush list x"));
  }

  @Test
  void aCommandCopiesOrSortsAtMostFourGibibytes() {
    keys.useFormat3();
    fill("list", 4096);
    assertRefused("copy list other");
    assertRefused("sort list alpha limit 0 1");
    run("setbit bits 4294967295 1");
    assertRefused("bitop or other" + " bits".repeat(9));
    assertEquals("0", run("exists other"));
    assertEquals("OK", run("rename list other"));
  }

  @Test
  void theCollectionsOfACommandShareALimit() {
    run("sadd s " + "x".repeat(MEBIBYTE));
    byte[] member = new byte[MEBIBYTE];
    StringBuilder copies = new StringBuilder();
    for (int i = 0; i < 512; i++) {
      MemberTable set = keys.newTable(ValueType.SET);
      set.add(member); // The sets share the memory of the member.
      keys.update(Bytes.of("" + i), set);
      copies.append(' ').append(i);
    }

    assertRefused("sunionstore target" + copies);
    assertRefused("zunionstore target 512" + copies);
    assertEquals("0", run("exists target"));
    assertEquals("1", run("sinterstore target" + " s".repeat(513)));
  }

  @Test
  void theBacktrackingOfAPatternCountsAsSteps() {
    run("sadd s " + "a".repeat(10_000));
    assertTrue(stepsOf("sscan s 0 match *" + "a".repeat(200) + "b") > 400_000);
  }

  @Test
  void extremeFloatsCountAsSteps() {
    assertTrue(stepsOf("incrbyfloat a 1.5") < 100);
    assertTrue(stepsOf("incrbyfloat a 1e-4900") > 100_000);
    assertTrue(stepsOf("hincrbyfloat h f 1e-4900") > 100_000);
    assertTrue(stepsOf("incrbyfloat a " + "9".repeat(5000)) > 100_000);
  }
}
