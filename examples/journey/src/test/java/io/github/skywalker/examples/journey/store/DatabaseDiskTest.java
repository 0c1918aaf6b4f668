package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Validity;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.storage.disk.SmallMount;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a database while RocksDB flushes and compacts its files, and on a full disk. */
@Tag("real-time")
class DatabaseDiskTest {

  @TempDir Path directory;

  private final Random random = new Random(1);

  private String noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.text(bytes);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void readsAndCheckpointsAreRightWhileKeysAreOverwritten(boolean usesFormat3) throws IOException {
    try (Replica live = new Replica(directory.resolve("live"), Replica.TINY_CACHE);
        Replica loaded = new Replica(directory.resolve("loaded"), Replica.TINY_CACHE)) {
      live.usesFormat3 = usesFormat3;
      Map<Checkpoint.Snapshot, String> captured = new LinkedHashMap<>();
      for (int round = 1; round <= 12; round++) {
        for (int key = 0; key < 100; key++) {
          assertEquals("" + round, live.run("incr counter" + key));
          live.call("set", "padding" + key, noise(5000));
        }
        // Each capture adds a file, and four files start a compaction.
        captured.put(live.database.checkpoint().orElseThrow().capture(), live.digest());
      }
      for (Map.Entry<Checkpoint.Snapshot, String> each : captured.entrySet()) {
        Path files = Files.createTempDirectory(directory, "checkpoint");
        try (Checkpoint.Snapshot snapshot = each.getKey()) {
          snapshot.writeTo(files);
        }
        loaded.database.checkpoint().orElseThrow().restore(1, files);
        assertEquals(each.getValue(), loaded.digest());
      }
    }
  }

  @Test
  void aDigestDoesNotDelayAStop() throws IOException {
    try (Replica replica = new Replica(directory.resolve("0"), Replica.TINY_CACHE)) {
      replica.run("set k v");
      try (StateDigest digest = replica.database.stateDigest().orElseThrow()) {
        replica.database.beginStop();
        assertThrows(IOException.class, digest::compute);
      }
    }
  }

  @Test
  void aReadThatNeedsTheDiskIsNotRunOnAThreadThatMustNotWait() throws IOException {
    try (Replica replica = new Replica(directory.resolve("0"), 100 * Replica.TINY_CACHE)) {
      for (int i = 0; i < 1000; i++) {
        replica.run("zadd scores " + i + " member" + i);
      }
      replica.restart();
      Database.Query<String> rank = database -> replica.read(false, "zrank", "scores", "member700");
      assertNull(replica.database.askWithoutWaiting(rank));
      assertEquals("700", rank.ask(replica.database));
      assertEquals("700", replica.database.askWithoutWaiting(rank));
    }
  }

  @Test
  @Tag("extended")
  void executionsWaitWhileTheDiskIsFullAndThenContinue() throws Exception {
    try (SmallMount disk = SmallMount.at(directory, 512);
        Replica replica = new Replica(directory.resolve("0"), Replica.TINY_CACHE)) {
      Path filler = disk.fill(0);
      String element = noise(10_000);
      AtomicBoolean isFull = new AtomicBoolean(true);
      FutureTask<Integer> writes =
          new FutureTask<>(() -> {
            int count = 0;
            while (isFull.get()) {
              assertEquals("" + ++count, replica.call("rpush", "list", element));
              replica.database.flush();
            }
            return count;
          });
      new Thread(writes).start();
      Conditions.await("a write that waits for space", () -> writes.isDone() || isWaiting());
      isFull.set(false);
      Files.delete(filler);
      int count = writes.get();
      replica.restart();
      assertEquals(count, replica.database.executedUpTo());
      assertEquals("" + count, replica.call("lrem", "list", "0", element));
    }
  }

  @Test
  @Tag("extended")
  void aDatabaseWhoseWriteWaitsForSpaceCanBeDiscarded() throws Exception {
    try (SmallMount disk = SmallMount.at(directory, 512);
        Replica replica = new Replica(directory.resolve("0"), Replica.TINY_CACHE)) {
      endAWaitingWrite(disk, replica.database, replica.database::beforeDiscard);

      replica.database.discardStoredState();

      assertEquals("1", replica.run("incr k"));
      replica.restart();
      assertEquals("2", replica.run("incr k"));
    }
  }

  @Test
  @Tag("extended")
  void theEndOfAManagedReplicaEndsAWriteThatWaitsForSpace() throws Exception {
    var _ = SharedEngine.get(null); // A native library on the volume would keep it mounted.
    try (SmallMount disk = SmallMount.at(directory, 512)) {
      ManagedReplica replica =
          ManagedReplica.open(
              new DatabaseDirectory(directory, 1),
              0,
              OptionalInt.of(0),
              1,
              new ManagedReplica.Shared());
      try (Database database = replica.database()) {
        endAWaitingWrite(
            disk, database, assertInstanceOf(CloseableMachine.class, replica)::beforeClose);
      }
    }
  }

  private void endAWaitingWrite(SmallMount disk, Database database, Runnable announcement)
      throws Exception {
    Path filler = disk.fill(0);
    byte[] value = new Proposal().add(Replica.words("set", "k", noise(10_000)), false).encode();
    FutureTask<Void> writes =
        new FutureTask<>(() -> {
          for (long instance = 1; ; instance++) {
            database.execute(
                new Execution(
                    0,
                    instance,
                    1,
                    ByteBuffer.wrap(value),
                    Instant.EPOCH,
                    0,
                    false,
                    Effects.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    Validity.UNCHECKED,
                    /* format= */ 9));
            database.flush();
          }
        });
    new Thread(writes).start();
    Conditions.await("a write that waits for space", () -> writes.isDone() || isWaiting());
    assertFalse(writes.isDone());

    announcement.run();

    Conditions.await("the end of the write", writes::isDone);
    String failure = assertThrows(ExecutionException.class, writes::get).getMessage();
    assertTrue(failure.contains("the disk is full"), failure);
    Files.delete(filler);
  }

  /** Returns whether a thread waits to repeat a call of RocksDB. */
  private static boolean isWaiting() {
    return Thread.getAllStackTraces().values().stream()
        .anyMatch(stack -> Arrays.toString(stack).matches(".*parkNanos[^,]*, [^,]*RocksWriter.*"));
  }
}
