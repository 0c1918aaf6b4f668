package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that replies and states do not depend on the cache, on local reads, or on restarts. */
@Tag("extended")
class DeterminismTest {

  private static final int COMMANDS = Integer.getInteger("commands", 3000);
  private static final List<String> RANDOM =
      List.of(
          "spop e1",
          "spop e2 2",
          "randomkey",
          "pexpire l1 20",
          "pexpire h1 30",
          "psetex s1 9 v",
          "eval redis.call('rpush','l2',math.random(),tostring({})) 0");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void replicasWithDifferentCachesAndHistoriesStayEqual(boolean usesFormat3, boolean isLarge)
      throws IOException {
    CommandGenerator generator = new CommandGenerator(7, isLarge);
    Random random = new Random(7);
    try (Replica steady = new Replica(directory.resolve("a"), Replica.LARGE_CACHE);
        Replica restless = new Replica(directory.resolve("b"), 3 * Replica.TINY_CACHE)) {
      steady.usesFormat3 = usesFormat3;
      restless.usesFormat3 = usesFormat3;
      for (int i = 1; i <= (isLarge ? COMMANDS / 3 : COMMANDS); i++) {
        restless.time = ++steady.time;
        String[] words =
            i % 10 == 0
                ? RANDOM.get(random.nextInt(RANDOM.size())).split(" ", 0)
                : generator.next();
        words = i % 1300 == 0 ? new String[] {"flushall"} : words;
        assertEquals(steady.raw(words), restless.raw(words), Arrays.toString(words));
        String[] local = generator.next();
        if (DataCommands.find(Bytes.of(local[0])).isReadOnly()) {
          restless.read(false, local);
        }
        if (i % 170 == 0) {
          byte[] removal =
              Maintenance.of(
                  Maintenance.EXPIRE, restless.database.expiredKeys(0).toArray(byte[][]::new));
          assertEquals(steady.execute(removal), restless.execute(removal));
          restless.restart();
        }
        if (i % 500 == 0) {
          assertEquals(steady.digest(), restless.digest());
          restless.run("rpush stray element");
          steady.transferTo(restless, directory);
        }
      }
    }
  }

  /** {@link SlotGroup} compares the events of each instance. */
  @ParameterizedTest
  @CsvSource({
    "false, command-templates.txt",
    "true, command-templates.txt",
    "false, geo-and-hyperloglog-templates.txt"
  })
  void replicasOfAManagedGroupEmitTheSameEvents(boolean isLarge, String templates)
      throws Exception {
    CommandGenerator generator = new CommandGenerator(9, isLarge, templates);
    try (SlotGroup group = new SlotGroup(directory)) {
      group.step(SlotSteps.found(1, 1));
      assertEquals(
          "OK",
          group.run(
              SlotScope.EACH,
              "config set notify-keyspace-events KEAmn maxmemory-policy allkeys-lru"));
      for (int i = 1; i <= COMMANDS / 3; i++) {
        group.time++;
        Proposal commands =
            new Proposal()
                .from(7 | CommandReport.TRACKED)
                .add(Replica.words(generator.next()), false);
        if (i % 10 == 0) {
          commands.add(Replica.words(RANDOM.get(i / 10 % RANDOM.size()).split(" ", 0)), false);
        }
        assertNotNull(group.route(SlotScope.ALL, group.state().fence(), commands));
        group.read(RoutedReads.Kind.RESP2, SlotScope.NONE, "mget s1 l1 h1");
        if (i % 400 == 0) {
          group.transfer();
        } else if (i % 170 == 0) {
          group.restart(1);
        }
        if (i == COMMANDS / 4) {
          group.run(
              SlotScope.EACH,
              "config set maxmemory " + group.replicas[0].database().usage().usedBytes() / 2);
        }
      }
      assertTrue(group.replicas[0].database().usage().evictedKeys() > 0);
    }
  }

  @Test
  void extremeArgumentsGetAReplyAndNeverHaltTheGroup() throws IOException {
    List<String> extremes =
        List.of(
            "",
            "-",
            "0",
            "2147483647",
            "-2147483648",
            "4294967296",
            "9223372036854775807",
            "-9223372036854775808",
            "1e999999999",
            "0e-999999999",
            "1e4000",
            "\0",
            "[",
            "store",
            "limit");
    CommandGenerator generator = new CommandGenerator(8);
    Random random = new Random(8);
    try (Replica replica = new Replica(directory.resolve("a"), Replica.LARGE_CACHE)) {
      for (int i = 0; i < 5 * COMMANDS; i++) {
        String[] words = generator.next();
        for (int word = 1; word < words.length; word++) {
          words[word] =
              random.nextInt(5) == 0 ? extremes.get(random.nextInt(extremes.size())) : words[word];
        }
        String reply = replica.raw(words);
        assertEquals(reply, Resp.parse(reply).bytes());
      }
    }
  }

  @Test
  void aFailureInTheMiddleOfAnInstanceStoresNoPartOfIt() throws IOException {
    for (int megabytes : new int[] {1, 12}) {
      try (Replica replica = new Replica(directory.resolve("" + megabytes), Replica.TINY_CACHE)) {
        replica.run("set first v");
        Proposal large = new Proposal();
        for (int i = 0; i < megabytes; i++) {
          large.add(Replica.words("setrange", "k" + i, "1000000", "x"), false);
        }
        List<Execution> executions = new ArrayList<>();
        for (byte[] value : List.of(large.encode(), Maintenance.of((byte) 99))) {
          executions.add(
              Execution.of(0, 2, 1, ByteBuffer.wrap(value), Instant.ofEpochMilli(replica.time)));
        }
        assertThrows(IllegalArgumentException.class, () -> replica.database.executeAll(executions));
        assertThrows(IOException.class, () -> replica.read(false, "get", "k0"));
        replica.restart();
        // The large change was written in parts, so that database starts empty.
        assertEquals(megabytes == 1 ? 1 : 0, replica.database.executedUpTo());
        assertEquals(megabytes == 1 ? "[first]" : "[]", replica.run("keys *"));
      }
    }
  }

  @Test
  void aCommandThatFailsAtTheLimitOfTheRepliesChangesNothing() throws IOException {
    int count = 6000;
    try (Replica replica = new Replica(directory.resolve("a"), Replica.LARGE_CACHE)) {
      replica.run("setrange large " + (DataLimits.REPLY_BYTES - 1000) + " x");

      Proposal proposal = new Proposal().add(Replica.words("get", "large"), false);
      String line =
          "bitfield count incrby i64 0 1"
              + " get i64 0".repeat(17)
              + " overflow fail incrby u1 0 5";

      replica.run("bitfield count set i64 0 1000000000000000000");
      for (int i = 0; i < count; i++) {
        proposal.add(Replica.words(line.split(" ", 0)), false);
      }
      Replies replies = (Replies) replica.execute(proposal.encode());
      long succeeded =
          IntStream.rangeClosed(1, count)
              .filter(i -> replies.bytes().get(replies.start(i)) == '*')
              .count();
      assertTrue(succeeded < count);
      assertEquals(
          "[" + (1_000_000_000_000_000_000L + succeeded) + "]",
          replica.run("bitfield count get i64 0"));
    }
  }
}
