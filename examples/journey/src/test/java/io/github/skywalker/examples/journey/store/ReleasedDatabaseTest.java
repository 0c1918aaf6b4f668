package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a database of this build and one of the last release can be replicas of one group:
 * they have the same replies, steps and digests, and load each other's checkpoints.
 */
@Tag("upgrade")
class ReleasedDatabaseTest {
  private static final int COMMANDS = Integer.getInteger("commands", 6000);
  private static final long SEED = Long.getLong("seed", 1);
  private static final List<String> RANDOM =
      List.of(
          "spop e1",
          "spop e2 3",
          "spop e3 150",
          "srandmember e1 90",
          "hrandfield h1 -9",
          "zrandmember z1 200",
          "randomkey",
          "pexpire l1 20",
          "pexpire h1 30",
          "hscan h1 50",
          "zscan z1 0 count 7",
          "sscan e1 9",
          "scan 0 count 3",
          "zrangebylex z1 [1 [n");

  private static URLClassLoader release;

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private long time = 1_000_000;

  /** The format of the proposed commands. */
  private int format = 2;

  /** The version of the machine that executes them. */
  private int version;

  @BeforeAll
  static void findRelease() throws Exception {
    release = AnyVersion.loaderOf(Releases.jar());
  }

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  private AnyVersion released(String name, int group, int groups) throws Exception {
    AnyVersion database = AnyVersion.released(release, directory.resolve(name), group, groups);
    closer.register(database::close);
    return database;
  }

  private Database present(String name, int group, int groups) throws IOException {
    Database database = new Database(directory.resolve(name), group, groups, 200_000);
    closer.register(database::close);
    return database;
  }

  @ParameterizedTest
  @CsvSource({"2, false, false", "3, true, false", "3, true, true"})
  void bothVersionsExecuteCommandsEqually(int format, boolean isLarge, boolean isRaised)
      throws Exception {
    this.format = format;
    AnyVersion old = released("old", 0, 1);
    version = isRaised ? old.version() : 0;
    AnyVersion present = new AnyVersion.Adapter(present("present", 0, 1));
    CommandGenerator generator = new CommandGenerator(SEED, isLarge);
    Random random = new Random(SEED);
    for (int i = 1; i <= COMMANDS; i++) {
      String[] words =
          i % 8 == 0 ? RANDOM.get(random.nextInt(RANDOM.size())).split(" ", 0) : generator.next();
      assertSameReply(old, present, random.nextBoolean(), words);
      if (i % 250 == 0) {
        assertEquals(old.digest(), present.digest(), "after command " + i);
      }
      if (i % 1500 == 0) {
        exchangeCheckpoints(old, present);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"2, false, false", "3, false, false", "3, true, false", "3, true, true"})
  void bothVersionsRunScriptsAndApplyLimitsEqually(
      int format, boolean isRaised, boolean hasMemoryNote) throws Exception {
    this.format = format;
    AnyVersion old = released("old", 0, 1);
    version = isRaised ? old.version() : 0;
    AnyVersion present = new AnyVersion.Adapter(present("present", 0, 1));
    if (hasMemoryNote) { // The note, and not the library, leads to MachineVersion.V3.
      byte[] note = Maintenance.note(ScriptMemory.LIMIT_NOTE, "80000000");
      assertEquals(old.execute(note, time, version), present.execute(note, time, version));
    }
    for (String line : CommandGenerator.lines("scripts.txt")) {
      String script = line.replace("<LF>", "\n");
      assertSameReply(old, present, false, "eval", script, "2", "k1", "k2", "10", "a\377\0b");
    }
    for (String line :
        List.of(
            "setrange s 1048575 x",
            "append s x",
            "setbit s 8388608 1",
            "setrange t 1048576 x",
            "bitfield s set u8 8388601 1",
            "bitop not t s",
            "lcs s t",
            "mget" + " s".repeat(65),
            "eval redis.call('set','u',('x'):rep(2^20+1)) 0",
            "eval for(i)=1,2 0",
            "eval return(#redis.call('mget',unpack(ARGV))) 0" + " s".repeat(40),
            "eval return(#redis.call('mget',unpack(ARGV))) 0" + " s".repeat(64),
            "eval while(1)do(redis.call)('incr','count')end 0",
            "get count")) {
      assertSameReply(old, present, false, line.split(" ", 0));
    }
    assertEquals(old.digest(), present.digest());
  }

  @Test
  void bothVersionsMoveKeysToSlotsEqually() throws Exception {
    List<AnyVersion> old = List.of(released("old-0", 0, 2), released("old-1", 1, 2));
    List<Database> present = List.of(present("present-0", 0, 2), present("present-1", 1, 2));
    Coordinator coordinator =
        new Coordinator(
            present,
            (group, value) -> {
              try {
                AnyVersion own = new AnyVersion.Adapter(present.get(group));
                assertEquals(old.get(group).execute(value, time), own.execute(value, time));
                assertEquals(old.get(group).digest(), own.digest());
                exchangeCheckpoints(old.get(group), own);
                return CompletableFuture.completedFuture(present.get(group).summary());
              } catch (Exception failure) {
                return CompletableFuture.failedFuture(failure);
              }
            });
    for (int i = 0; i < 20; i++) {
      int group = Distribution.FORMAT_1.groupOf(Bytes.of("k" + i), 2);
      byte[] value = OldValues.encode(DatabaseTest.set("k" + i, "v".repeat(100_000)));
      old.get(group).execute(value, time);
      new AnyVersion.Adapter(present.get(group)).execute(value, time);
    }
    coordinator.upgrade();
    format = 3;
    CommandGenerator generator = new CommandGenerator(SEED, true);
    for (int i = 0; i < 2000; i++) {
      assertSameReply(
          old.get(i % 2), new AnyVersion.Adapter(present.get(i % 2)), false, generator.next());
    }
    for (byte step : List.of(Maintenance.CONVERT, Maintenance.CONVERT, Maintenance.BEGIN_MOVE)) {
      for (int group = 0; group < (step == Maintenance.CONVERT ? 2 : 1); group++) {
        old.get(group).execute(Maintenance.of(step), time);
        new AnyVersion.Adapter(present.get(group)).execute(Maintenance.of(step), time);
      }
    }
    coordinator.move();
    assertEquals(Distribution.SLOTS, present.get(0).summary().distribution());
    assertTrue(present.get(0).summary().movedKeys() + present.get(1).summary().movedKeys() > 5);
  }

  private void assertSameReply(AnyVersion old, AnyVersion present, boolean resp3, String... words)
      throws Exception {
    byte[] value = new Proposal().add(Replica.words(words), resp3).encode();
    if (format == 2) {
      value = OldValues.inFormat2(value);
    }
    time++;
    assertEquals(
        old.execute(value, time, version),
        present.execute(value, time, version),
        () -> Arrays.toString(words));
  }

  private void exchangeCheckpoints(AnyVersion one, AnyVersion other) throws IOException {
    String digest = one.digest();
    Path first = Files.createTempDirectory(directory, "checkpoint");
    Path second = Files.createTempDirectory(directory, "checkpoint");
    one.writeCheckpoint(first);
    other.writeCheckpoint(second);
    one.restore(one.executedUpTo(), second);
    other.restore(one.executedUpTo(), first);
    assertEquals(digest, one.digest());
    assertEquals(digest, other.digest());
  }
}
