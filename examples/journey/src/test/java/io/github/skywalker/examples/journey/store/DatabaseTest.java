package io.github.skywalker.examples.journey.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.legacy.Command;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** Tests the outputs of a database, and its contents after it is opened again. */
class DatabaseTest {

  @TempDir Path directory;

  @Test
  void commandsReturnTheirOutputs() throws Exception {
    try (Database database = open()) {
      assertArrayEquals(
          new Object[] {Command.OK, 1L, 0L, Command.OK},
          execute(database, 1, set("k", "1"), delete("k", "none"), delete("k"), set("k", "2")));
      assertArrayEquals(new Object[] {1L}, execute(database, 2, delete("k", "k")));
      assertNull(get(database, bytes("k")));
    }
  }

  @Test
  void aKeyAndAValueMayBeEmpty() throws Exception {
    try (Database database = open()) {
      execute(database, 1, set("", "v"), set("k", ""));
      assertArrayEquals(bytes("v"), get(database, bytes("")));
      assertArrayEquals(bytes(""), get(database, bytes("k")));
    }
  }

  @Test
  void aDatabaseKeepsItsContentsWhenItIsOpenedAgain() throws Exception {
    try (Database database = open()) {
      execute(database, 3, set("a", "1"));
      execute(database, 8, set("b", "2"));
    }
    try (Database database = open()) {
      assertEquals(8, database.executedUpTo());
      assertArrayEquals(bytes("1"), get(database, bytes("a")));
      execute(database, 9, delete("a"));
    }
    try (Database database = open()) {
      assertEquals(9, database.executedUpTo());
      assertNull(get(database, bytes("a")));
    }
  }

  @Test
  void aCheckpointHoldsOneMomentAndReplacesTheWholeDatabase() throws Exception {
    Path files = Files.createDirectory(directory.resolve("checkpoint"));
    try (Database database = open()) {
      execute(database, 5, set("a", "1"), set("b", "2"));
      Checkpoint checkpoint = database.checkpoint().orElseThrow();
      try (Checkpoint.Snapshot moment = checkpoint.capture()) {
        execute(database, 6, set("a", "later"), set("c", "later"), delete("b"));
        moment.writeTo(files);
      }
      assertArrayEquals(bytes("later"), get(database, bytes("a")));
    }
    try (Database other = Database.open(directory.resolve("other"))) {
      execute(other, 2, set("z", "old"), set("a", "old"));
      other.checkpoint().orElseThrow().restore(5, files);
      assertEquals(5, other.executedUpTo());
      assertArrayEquals(bytes("1"), get(other, bytes("a")));
      assertArrayEquals(bytes("2"), get(other, bytes("b")));
      assertNull(get(other, bytes("c")));
      assertNull(get(other, bytes("z")));
      execute(other, 7, set("z", "new"));
    }
    try (Database again = Database.open(directory.resolve("other"))) {
      assertEquals(7, again.executedUpTo());
      assertArrayEquals(bytes("1"), get(again, bytes("a")));
      assertArrayEquals(bytes("new"), get(again, bytes("z")));
    }
  }

  @Test
  void theDigestDependsOnlyOnTheContentsAtItsMoment() throws Exception {
    try (Database database = open();
        Database other = Database.open(directory.resolve("other"))) {
      execute(database, 5, set("a", "1"), set("b", "2"));
      execute(other, 3, set("b", "2"), set("c", "3"));
      execute(other, 4, set("a", "1"), delete("c"));
      try (StateDigest moment = database.stateDigest().orElseThrow()) {
        execute(database, 6, set("a", "12"), set("b", ""));
        assertArrayEquals(digest(other), moment.compute());
      }
      assertFalse(Arrays.equals(digest(other), digest(database)));
    }
  }

  private static byte[] digest(Database database) throws IOException {
    try (StateDigest now = database.stateDigest().orElseThrow()) {
      return now.compute();
    }
  }

  @Test
  void anInstanceIsNotExecutedTwice() throws Exception {
    try (Database database = open()) {
      execute(database, 5, set("a", "1"));
      assertThrows(IllegalStateException.class, () -> execute(database, 5, set("a", "2")));
      assertArrayEquals(bytes("1"), get(database, bytes("a")));
    }
  }

  @Test
  void aDatabaseWithoutItsLastInstanceIsRebuilt() throws Exception {
    fill(10);
    try (RocksDB db = RocksDB.open(directory.resolve("0").toString())) {
      db.delete(new byte[] {'a'});
    }
    assertIsRebuilt();
  }

  @Test
  void aDatabaseThatCannotBeOpenedIsRebuilt() throws Exception {
    fill(10);
    Files.writeString(directory.resolve("0").resolve("CURRENT"), "nonsense");
    assertIsRebuilt();
  }

  @Test
  void aDamagedValueIsNotReturnedAndTheNextStartRebuildsTheDatabase() throws Exception {
    fill(10);
    try (Database database = openDamaged()) {

      IOException damage = assertThrows(IOException.class, () -> get(database, bytes("k3")));
      assertTrue(damage.getMessage().contains("will be rebuilt"), damage.getMessage());
      assertThrows(
          IOException.class,
          () -> get(database, bytes("k4")),
          "the damaged database is still in use");
      assertThrows(IOException.class, () -> execute(database, 12, set("k", "v")));
    }
    assertIsRebuilt();
  }

  @Test
  void aDamagedDatabaseThatWasBeingDeletedAtACrashIsDeletedAtTheNextStart() throws Exception {
    fill(3);
    Files.move(directory.resolve("0"), directory.resolve("0.damaged"));
    assertIsRebuilt();
  }

  @Test
  void aClosedDatabaseRefusesCommandsWithoutACrash() throws Exception {
    Database database = open();
    database.close();
    database.close();
    assertThrows(IOException.class, () -> get(database, bytes("k")));
    assertThrows(IOException.class, () -> execute(database, 1, set("k", "v")));
  }

  @Test
  void aDatabaseThatCannotBeUsedGivesItsReasonOnce() throws Exception {
    fill(10);
    Database database = openDamaged();

    IOException damage = assertThrows(IOException.class, () -> get(database, bytes("k3")));
    assertEquals(
        damage.getMessage(), assertThrows(IOException.class, database::flush).getMessage());
    assertEquals(
        damage.getMessage(), assertThrows(IOException.class, database::flush).getMessage());

    database.close();
    assertEquals(database + " is closed", reasonOfRestore(database));
  }

  @Test
  void aDamagedDatabaseGivesProofAndLoadsACheckpoint() throws Exception {
    fill(10);
    Path checkpoint = Files.createDirectory(directory.resolve("checkpoint"));
    try (Database intact = open();
        var snapshot = intact.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(checkpoint);
    }
    try (Database database = openDamaged()) {
      assertTrue(
          DamagedStateException.isCauseOf(
              assertThrows(IOException.class, () -> get(database, bytes("k3")))));

      database.checkpoint().orElseThrow().restore(20, checkpoint);

      execute(database, 21, set("k3", "v"));
      assertEquals(21, database.executedUpTo());
    }
  }

  /** Opens the database with an additional file, in which the value of k3 is damaged. */
  private Database openDamaged() throws IOException {
    byte[] value = new byte[100_000];
    new Random(1).nextBytes(value);
    try (Database database = open()) {
      execute(
          database,
          11,
          set("k2", "v".repeat(10_000)),
          new Command.Set(bytes("k3"), value),
          set("k4", "v".repeat(10_000)),
          set("k9", "v".repeat(10_000)));
    }
    Path table =
        Collections.max(
            MoreFiles.listFiles(directory.resolve("0")),
            Comparator.comparingLong(
                file -> file.toString().endsWith(".sst") ? file.toFile().length() : 0));
    byte[] content = Files.readAllBytes(table);
    content[content.length / 2] ^= 1;
    Files.write(table, content);
    return open();
  }

  private String reasonOfRestore(Database database) {
    Checkpoint checkpoint = database.checkpoint().orElseThrow();
    return assertThrows(IOException.class, () -> checkpoint.restore(11, directory)).getMessage();
  }

  private void fill(int instances) throws Exception {
    try (Database database = open()) {
      for (int instance = 1; instance <= instances; instance++) {
        execute(database, instance, set("k" + instance, "v" + instance));
      }
    }
  }

  private void assertIsRebuilt() throws Exception {
    try (Database database = open()) {
      assertEquals(0, database.executedUpTo());
      assertNull(get(database, bytes("k1")));
      execute(database, 1, set("k1", "again"));
    }
    try (Database database = open()) {
      assertEquals(1, database.executedUpTo());
      assertArrayEquals(bytes("again"), get(database, bytes("k1")));
    }
    try (var files = Files.list(directory)) {
      assertEquals(List.of(directory.resolve("0")), files.toList());
    }
  }

  private Database open() throws IOException {
    return Database.open(directory.resolve("0"));
  }

  static Object[] execute(Database database, long instance, Command... commands)
      throws IOException {
    List<Execution> executions = new ArrayList<>();
    for (Command command : commands) {
      executions.add(
          Execution.of(
              0,
              instance,
              1,
              ByteBuffer.wrap(OldValues.encode(command)).asReadOnlyBuffer(),
              Instant.EPOCH));
    }
    return database.executeAll(executions);
  }

  /** Returns the string of a key; null if the key does not exist. */
  static byte[] get(Database database, byte[] key) throws IOException {
    Replies out = new Replies();
    byte[][] words = {bytes("get"), key};
    database.read(DataCommands.find(words[0]), 0, words, false, false, out);
    EncodedReply reply = EncodedReply.of(out, 0);
    return reply.isNull() ? null : reply.string();
  }

  static Command set(String key, String value) {
    return new Command.Set(bytes(key), bytes(value));
  }

  static Command delete(String... keys) {
    return new Command.Delete(List.of(keys).stream().map(DatabaseTest::bytes).toList());
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
