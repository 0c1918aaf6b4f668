package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.Workspace;
import io.github.skywalker.examples.journey.legacy.Conversion;
import io.github.skywalker.examples.journey.legacy.LevelDbReader;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.util.Releases;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the conversion of a LevelDB database that version 0.2.0 has written. */
class ConversionTest {

  @TempDir Path directory;

  private Path databases;
  private Path old;

  /** The state after a conversion without any fault. */
  private long instance;

  private String digest;

  @BeforeEach
  void convertACopy() throws IOException {
    Releases.unpack(Path.of("src/test/resources/released-types/0.2.0.zip"), directory);
    databases = directory.resolve("data/journey");
    old = databases.resolve("0");
    Path copy = Files.createDirectory(directory.resolve("copy"));
    TestFiles.copy(old, copy);
    try (Replica expected = open("expected")) {
      DatabaseDirectory.convert(
          new Conversion(copy),
          LevelDbReader.bestEngine(directory.resolve("native")),
          expected.database);
      instance = expected.database.executedUpTo();
      digest = expected.digest();
      assertTrue(expected.database.keyCount() > 10);
    }
  }

  private Replica open(String name) throws IOException {
    return new Replica(databases.resolve(name), 0, 2, Replica.TINY_CACHE);
  }

  private void assertConverted(Replica replica) throws IOException {
    assertEquals(instance, replica.database.executedUpTo());
    assertEquals(digest, replica.digest());
  }

  @Test
  void theEngineInJavaGivesTheSameResultAndAKillLosesNothingOfIt() throws IOException {
    try (Replica replica = open("group-0")) {
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      TestFiles.copy(
          databases.resolve("group-0"), Files.createDirectory(databases.resolve("killed")));
    }
    try (Replica killed = open("killed")) {
      assertConverted(killed);
    }
  }

  @Test
  void aDatabaseThatWasStoredInTheMiddleOfTheConversionIsConvertedAgain() throws IOException {
    try (LevelDbReader reader = new LevelDbReader(old, Iq80DBFactory.factory)) {
      RocksDatabase disk = SharedEngine.get(null).open(databases.resolve("group-0"));
      StoredRecords records =
          new StoredRecords(disk, new Workspace(new Semaphore(1)), () -> 10_000);
      ((RecordSource) reader::read).loadInto(records, 1000);
      assertTrue(disk.isIncomplete());
      records.disk().close();
    }
    try (Replica replica = open("group-0")) {
      assertEquals(0, replica.database.executedUpTo());
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      assertConverted(replica);
    }
  }

  @Test
  void aLackOfOpenFilesOnlyDelaysTheConversion() throws IOException {
    Iq80DBFactory exhausted =
        new Iq80DBFactory() {
          @Override
          public DB open(File path, Options options) throws IOException {
            throw new IOException(path + ": Zu viele offene Dateien");
          }
        };
    try (Replica replica = open("group-0")) {
      assertThrows(
          IOException.class,
          () -> DatabaseDirectory.convert(new Conversion(old), exhausted, replica.database));
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      assertConverted(replica);
    }
  }

  @Test
  void theDatabaseThatIsFurtherIsUsed() throws IOException {
    try (Replica replica = open("group-0")) {
      replica.run("script flush"); // The earlier version has run since this instance.
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      assertConverted(replica);
      replica.run("flushall");
      replica.restart();
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      assertEquals(instance + 1, replica.database.executedUpTo());
      assertEquals(0, replica.database.keyCount());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDatabaseWithAChangedOrMissingKeyIsLeftToTheLog(boolean isMissing) throws IOException {
    try (DB db = Iq80DBFactory.factory.open(old.toFile(), new Options());
        DBIterator records = db.iterator()) {
      records.seek(new byte[] {'k'});
      byte[] key = records.next().getKey();
      if (isMissing) {
        db.delete(key);
      } else {
        db.put(key, new byte[30]);
      }
    }
    try (Replica replica = open("group-0")) {
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      assertEquals(0, replica.database.executedUpTo());
      assertEquals(0, replica.database.keyCount());
    }
  }

  @Test
  void theOldDatabaseIsDeletedOnlyWhenTheNewOneHasPassedItDurably() throws IOException {
    DatabaseDirectory files = new DatabaseDirectory(databases, 2);
    try (Replica replica = open("group-0")) {
      DatabaseDirectory.convert(new Conversion(old), Iq80DBFactory.factory, replica.database);
      assertFalse(files.deleteOldIfReplaced(0, replica.database));
      assertTrue(Files.exists(old));

      replica.run("script flush");
      assertTrue(files.deleteOldIfReplaced(0, replica.database));
      assertFalse(Files.exists(old));
      TestFiles.copy(
          databases.resolve("group-0"), Files.createDirectory(databases.resolve("killed")));
    }
    try (Replica killed = open("killed")) {
      assertEquals(instance + 1, killed.database.executedUpTo());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theConversionIsRefusedWhileTheEarlierVersionRuns(boolean inJava) throws IOException {
    DBFactory engine =
        inJava ? Iq80DBFactory.factory : LevelDbReader.bestEngine(directory.resolve("native"));
    DB running = engine.open(old.toFile(), new Options());
    try (running;
        Replica replica = open("group-0")) {
      IOException refused =
          assertThrows(
              IOException.class,
              () -> DatabaseDirectory.convert(new Conversion(old), engine, replica.database));
      assertTrue(refused.getMessage().contains("stop the other server"), refused::getMessage);
    }
  }
}
