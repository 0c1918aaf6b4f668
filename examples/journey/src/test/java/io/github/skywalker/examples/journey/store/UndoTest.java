package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.keyspace.StoredParts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script or transaction that reaches a limit of journey leaves no trace. */
class UndoTest {
  private static final String WRITE = "redis.call('incr', 'n') redis.call('publish', 'c', 'm') ";
  private static final String EXCEED = " return ('x'):rep(2^30)";
  private static final String LONG_KEY = "k".repeat(70_000);

  @TempDir Path directory;
  private final List<String> messages = new ArrayList<>();
  private Replica replica;

  /** Gets a command without an effect in place of each one that must be undone. */
  private Replica control;

  private void open(long cacheBytes) throws IOException {
    replica = new Replica(directory.resolve("replica"), cacheBytes);
    control = new Replica(directory.resolve("control"), Replica.LARGE_CACHE);
    replica.database.listen(
        new KeyspaceListener() {
          @Override
          public int published(byte[] channel, byte[] message, boolean sharded, long time) {
            messages.add(Bytes.text(message));
            return 0;
          }
        });
    onBoth("config", "set", "notify-keyspace-events", "EA");
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
    control.close();
  }

  private void onBoth(String... words) {
    assertEquals(control.raw(words), replica.raw(words), words[0]);
  }

  private void assertUndone(String script) throws IOException {
    messages.clear();
    String reply = replica.call("eval", script, "0");
    control.call("script", "load", script);
    assertTrue(reply.endsWith(". The script had no effect."), reply);
    assertEquals(List.of(), messages);
    assertEqualStates();
  }

  private void assertEqualStates() throws IOException {
    assertEquals(control.database.summary(), replica.database.summary());
    assertEquals(control.digest(), replica.digest());
    assertEquals(
        control.database.<Long>withKeys(StoredParts::count),
        replica.database.<Long>withKeys(StoredParts::count));
  }

  private static Proposal commands(String... lines) {
    Proposal all = new Proposal();
    for (String line : lines) {
      all.add(Replica.words(line.split(" ", -1)), false);
    }
    return all;
  }

  @Test
  void aScriptCannotCatchALimit() throws IOException {
    open(Replica.LARGE_CACHE);
    onBoth("setrange", "long", "70000000", "x");
    for (String ending :
        List.of(
            EXCEED,
            "local function f() return 1 + f() end f()",
            "collectgarbage()",
            "redis.pcall('get', ('k'):rep(7e4))",
            "redis.pcall('get', 'long')",
            "redis.pcall('lcs', 'long', 'long')",
            "redis.pcall('info', 'cpu')")) {
      assertUndone(WRITE + "pcall(function() " + ending + " end)");
    }
  }

  @Test
  void errorsThatRedisAlsoHasKeepTheEarlierEffects() throws IOException {
    open(Replica.LARGE_CACHE);
    assertTrue(
        replica.call("eval", WRITE + "redis.call('lpop', 'n')", "0").startsWith("WRONGTYPE"));
    replica.execute(new Proposal().addTransaction(commands("incr n", "lpop n", "incr n")).encode());
    assertEquals("3", replica.run("get n"));
    assertEquals(List.of("n", "m", "n", "n"), messages);
  }

  @Test
  void aLogOfTheFormerVersionKeepsTheEarlierEffects() throws IOException {
    open(Replica.LARGE_CACHE);
    replica.version = MachineVersion.V2;
    replica.call("eval", WRITE + EXCEED, "0");
    replica.execute(new Proposal().addTransaction(commands("incr n", "get " + LONG_KEY)).encode());
    assertEquals("2", replica.run("get n"));
  }

  @Test
  void theOtherCommandsOfTheProposalKeepTheirEffects() throws IOException {
    open(Replica.LARGE_CACHE);
    Proposal failing =
        commands("incr n", "eval return(1) 0", "blpop l 0", "get " + LONG_KEY, "incr n");
    Replies replies =
        (Replies)
            replica.execute(
                commands("incr n")
                    .addTransaction(failing)
                    .addTransaction(commands("incr n"))
                    .encode());

    assertTrue(replies.isDiscarded(1));
    assertEquals(
        "ERR the key has 70000 bytes; at most 65536 are allowed", replies.causeOfDiscard(1));
    assertFalse(replies.isDiscarded(6));
    assertEquals(":2\r\n", replies.toString().substring(replies.start(6)));
    assertTrue(
        replica
            .run("evalsha " + control.run("script load return(1)") + " 0")
            .startsWith("NOSCRIPT"));
  }

  @Test
  @Tag("extended")
  void theMemoryAndTheVersionFollowTheNoteOfItsGroup() throws IOException {
    open(Replica.LARGE_CACHE);
    String script = "local t = {} for i = 1, 70 do t[i] = ('x'):rep(1e6) end return #t";
    assertUndone(script);
    replica.version = MachineVersion.NEWEST_STATIC;
    replica.execute(Maintenance.note(ScriptMemory.LIMIT_NOTE, "80000000"));
    assertEquals("70", replica.call("eval", script, "0"));
    assertTrue(replica.call("eval", WRITE + EXCEED, "0").endsWith("no effect."));
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(longs = {100_000, Replica.LARGE_CACHE})
  void changesThatExceedTheMemoryAreUndoneOrCommitted(long cacheBytes) throws IOException {
    open(cacheBytes);
    String each = "local v = ('v'):rep(1000) for i = 1, 8000 do %s end ";
    onBoth(
        "eval",
        each.replace(
            "%s",
            "redis.call('setex', i, 99, v) redis.call('hset', 'h', i, v) redis.call('xadd', 'x', i,"
                + " 'f', v)"),
        "0");
    String change =
        each.replace(
            "%s",
            "redis.call('rename', i, -i) redis.call('hdel', 'h', i) redis.call('rpush', 'l', v)");
    for (String script :
        List.of(
            change,
            "redis.call('del', 'h', 'x')",
            "redis.call('xtrim', 'x', 'maxlen', 1)",
            change + "redis.call('flushall') " + WRITE)) {
      assertUndone(script + EXCEED);
    }

    control.version = MachineVersion.V2;
    onBoth("eval", change + "redis.call('del', 'x')", "0");
    assertEquals(4 * 8000 + 2, messages.size());
    assertEquals(List.of("1", "-1", "h", "l"), messages.subList(0, 4));
    replica.restart();
    assertEqualStates();
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "command-templates.txt, false, 100000000",
    "command-templates.txt, false, 3000",
    "command-templates.txt, true, 100000000",
    "command-templates.txt, true, 30000",
    "stream-templates.txt, true, 100000000",
    "long-string-templates.txt, false, 100000000",
    "geo-and-hyperloglog-templates.txt, false, 100000000"
  })
  void generatedTransactionsLeaveNoTrace(String templates, boolean isLarge, long cacheBytes)
      throws IOException {
    open(cacheBytes);
    control.version = MachineVersion.V2;
    Supplier<String[]> generator =
        templates.startsWith("stream")
            ? new StreamGenerator(3, isLarge)::next
            : new CommandGenerator(3, isLarge, templates)::next;
    Random random = new Random(3);
    List<String> rare =
        List.of(
            "flushall",
            "flushdb",
            "swapdb 0 1",
            "script flush",
            "move h1 1",
            "config set maxmemory 1",
            "pexpire l1 1");
    for (int round = 1; round <= 300; round++) {
      control.time = ++replica.time;
      Proposal undone = new Proposal();
      for (int i = 0; i < 6; i++) {
        onBoth(generator.get());
        undone.add(
            Replica.words(
                random.nextInt(15) == 0
                    ? rare.get(random.nextInt(rare.size())).split(" ", -1)
                    : generator.get()),
            false);
      }
      messages.clear();
      replica.execute(
          new Proposal().addTransaction(undone.addAll(commands("get " + LONG_KEY))).encode());
      control.run("ping");
      assertEquals(List.of(), messages);
      if (round % 20 == 0) {
        assertEqualStates();
      }
    }
  }
}
