package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static io.github.skywalker.machine.rocksdb.Texts.texts;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Modes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Tests databases, and the budget that they share. */
@Tag("real-time")
class RocksDatabaseTest {
  private static final int MEMORY_BYTES = 16 << 20;
  private static final int OPEN_FILES = 160;

  @TempDir Path directory;

  private final Random random = new Random(1);
  private RocksEngine engine;

  @BeforeEach
  void createEngine() throws IOException {
    engine = RocksEngine.builder().memoryBytes(MEMORY_BYTES).openFiles(OPEN_FILES).build();
  }

  @AfterEach
  void closeEngine() {
    engine.close();
  }

  private RocksDatabase open(int number) throws IOException {
    return engine.open(directory.resolve(Integer.toString(number)));
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private List<Path> tables(int number) throws IOException {
    return MoreFiles.listFiles(directory.resolve(Integer.toString(number))).stream()
        .filter(file -> file.toString().endsWith(".sst"))
        .toList();
  }

  @Test
  void onlyTheOwnerCanReadANewAnOlderOrAReplacedDatabase() throws IOException {
    Modes.openToAll(directory);
    Path files = directory.resolve("0");
    open(0).close();
    Modes.assertPrivate(files);

    Modes.openToAll(files);
    RocksDatabase older = open(0);
    Modes.assertPrivate(files);

    older.clear().close();
    Modes.assertPrivate(files);
  }

  @Test
  void aKeyThatWasMissingIsFoundAfterItsCommit() throws IOException {
    RocksDatabase database = open(0);
    database.put(bytes("old"), bytes("1"));
    database.commit(1);
    byte[] key = bytes("new");
    assertNull(database.get(key));
    System.arraycopy(bytes("old"), 0, key, 0, key.length);
    assertArrayEquals(bytes("1"), database.get(key));

    database.put(bytes("new"), bytes("2"));
    database.commit(2);
    assertArrayEquals(bytes("2"), database.get(bytes("new")));
  }

  /** The group that has deleted data may get no further command while the disk is full. */
  @Test
  void aFullDiskFreesTheDeletedSpaceOfAllDatabases() throws IOException {
    RocksDatabase idle = open(0);
    idle.put(bytes("large"), noise(1 << 20));
    idle.commit(1);
    idle.flush();
    idle.delete(bytes("large"));
    idle.commit(2);

    open(1).freeDeletedSpace();

    Await.slowly(30, "the compaction")
        .until(() -> tables(0).stream().allMatch(table -> table.toFile().length() < 1 << 20));
  }

  /** No further write starts a compaction, because a full disk refuses them. */
  @Test
  void eachFullDiskFreesTheSpaceOfOverwrittenValues() throws IOException {
    RocksDatabase database = open(0);
    for (int instance = 2; instance <= 4; instance += 2) {
      database.put(bytes("large"), noise(1 << 20));
      database.commit(instance - 1);
      database.flush();
      // A pass may begin here, so these writes alone must be large enough for another one.
      database.put(bytes("large"), new byte[1 << 20]);
      database.commit(instance);

      database.freeDeletedSpace();

      Await.slowly(30, "the compaction")
          .until(() -> tables(0).stream().allMatch(table -> table.toFile().length() < 1 << 19));
      Await.slowly(30, "the end of the pass").until(() -> tables(0).size() == 1);
    }
  }

  @Test
  void onlyCommittedChangesAreKeptAndTheInstanceIsNoRecord() throws IOException {
    try (RocksDatabase database = open(0)) {
      database.put(bytes("kept"), bytes("1"));
      database.commitInBackground(7);
      database.put(bytes("dropped"), bytes("2"));
      assertThrows(IllegalArgumentException.class, () -> database.put(bytes("a"), bytes("3")));
    }

    RocksDatabase again = open(0);
    assertEquals(7, again.committedInstance());
    assertEquals(List.of("kept=1"), texts(again.page(bytes(""), bytes("z"), 10)));
    assertNull(again.get(bytes("a")));
  }

  @Test
  void aDatabaseThatEndsAfterAnEarlyWriteIsEmpty() throws IOException {
    try (RocksDatabase database = open(0)) {
      database.commit(1);
      database.put(bytes("half"), bytes("1"));
      database.writeEarly();
    }

    RocksDatabase again = open(0);
    assertEquals(0, again.committedInstance());
    assertNull(again.get(bytes("half")));
  }

  @Test
  void afterTheEngineIsClosedCallsFailAndTheFilesStay() throws IOException {
    RocksDatabase database = open(0);
    database.put(bytes("key"), bytes("1"));
    database.commit(1);
    RocksSnapshot snapshot = database.snapshot();
    assertEquals("1", text(snapshot.get(bytes("key"))));

    engine.close();

    assertThrows(UncheckedIOException.class, () -> snapshot.get(bytes("key")));
    assertThrows(UncheckedIOException.class, () -> database.get(bytes("key")));
    snapshot.close();
    IOException refused = assertThrows(IOException.class, () -> open(0));
    assertTrue(refused.getMessage().contains("engine is closed"), refused::getMessage);
    createEngine();
    assertEquals(1, open(0).committedInstance());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowReadsRemoveTheTombstonesInTheirRange(boolean isFlushed) throws Exception {
    RocksDatabase database = open(0);
    database.put(bytes("stays"), bytes("1"));
    for (int i = 0; i < 5 * Tombstones.TOLERATED; i++) {
      database.delete(bytes("session " + i));
    }
    database.commit(1);
    if (isFlushed) {
      database.flush();
    }

    Await.slowly(60, "a single small file")
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          assertEquals(List.of("stays=1"), texts(database.page(bytes("s"), bytes("t"), 10)));
          List<Path> tables = tables(0);
          return tables.size() == 1 && tables.get(0).toFile().length() < 5000;
        });
  }

  @Test
  void theBuffersOfIdleDatabasesDoNotCauseSmallFilesInABusyOne() throws IOException {
    List<RocksDatabase> idle = List.of(open(1), open(2), open(3));
    for (RocksDatabase database : idle) {
      database.put(bytes("key"), noise(MEMORY_BYTES / 7));
      database.commit(1);
    }
    RocksDatabase busy = open(0);

    for (int instance = 1; instance <= 50; instance++) {
      busy.put(bytes("key " + instance), noise(10_000));
      busy.commit(instance);
    }

    assertEquals(List.of(), tables(0));
    assertTrue(busy.handle().present().bufferBytes() > 500_000);
    long held =
        idle.stream().mapToLong(database -> database.handle().present().bufferBytes()).sum();
    assertTrue(held < MEMORY_BYTES / 3, () -> held + " bytes");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "counts the files in /proc")
  void aDatabaseGivesUpOpenFilesWhenOthersAreOpened() throws Exception {
    int keys = 120;
    writeManyTables(keys);
    RocksDatabase first = open(0);
    readAll(first, keys);
    assertTrue(openTables() > 40, () -> openTables() + " files");

    for (int number = 1; number < OPEN_FILES / Budget.MIN_FILES_PER_DATABASE; number++) {
      open(number);
    }
    readAll(first, keys);

    assertTrue(openTables() <= Budget.MIN_FILES_PER_DATABASE, () -> openTables() + " files");
  }

  @Test
  void furtherDatabasesDoNotMakeASmallOneWriteItsOptionsAgain() throws IOException {
    open(0);
    Set<Path> files = Set.copyOf(MoreFiles.listFiles(directory.resolve("0")));
    for (int number = 1; number < OPEN_FILES / Budget.MIN_FILES_PER_DATABASE; number++) {
      open(number);
    }
    assertEquals(files, Set.copyOf(MoreFiles.listFiles(directory.resolve("0"))));
  }

  private void writeManyTables(int keys) throws Exception {
    try (RocksDatabase database = open(0)) {
      for (int i = 0; i < keys; i++) {
        database.put(bytes("key " + i), noise(10_000));
      }
      database.commit(1);
    }
    try (Options options = new Options().setTargetFileSizeBase(1);
        RocksDB db = RocksDB.open(options, directory.resolve("0").toString());
        CompactRangeOptions all =
            new CompactRangeOptions()
                .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
      db.compactRange(db.getDefaultColumnFamily(), null, null, all);
    }
  }

  private static void readAll(RocksDatabase database, int keys) {
    for (int i = 0; i < keys; i++) {
      assertEquals(10_000, database.get(bytes("key " + i)).length);
    }
  }

  private long openTables() {
    try {
      String own = directory.toRealPath().toString();
      long count = 0;
      for (Path descriptor : MoreFiles.listFiles(Path.of("/proc/self/fd"))) {
        String file = descriptor.toFile().getCanonicalPath();
        count += file.startsWith(own) && file.endsWith(".sst") ? 1 : 0;
      }
      return count;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Test
  void changesAreSortedWhateverPrefixesTheirKeysShare() {
    Changes changes = new Changes();
    for (int i = 0; i < 5000; i++) {
      byte[] key = new byte[random.nextInt(24)];
      for (int j = 0; j < key.length; j++) {
        key[j] = (byte) (random.nextInt(8) == 0 ? random.nextInt(3) * 127 : 0);
      }
      changes.put(key, null);
    }
    Changes.Change[] expected =
        changes.between(bytes(""), bytes("\u00ff")).toArray(new Changes.Change[0]);
    List<Changes.Change> shuffled = new ArrayList<>(Arrays.asList(expected));
    Collections.shuffle(shuffled, random);
    Changes.Change[] sorted = shuffled.toArray(new Changes.Change[0]);

    KeySort.sort(sorted);

    assertArrayEquals(expected, sorted);
  }

  private Path checkpoint(RocksDatabase database, long instance) throws IOException {
    database.put(bytes("key " + instance), noise(100_000));
    database.commit(instance);
    Path target = Files.createDirectory(directory.resolve("checkpoint-" + instance));
    try (Checkpoint.Snapshot snapshot = database.capture()) {
      snapshot.writeTo(target);
    }
    return target;
  }

  private static void damage(Path table) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
      file.seek(50_000);
      file.writeLong(0);
    }
  }

  @Test
  void aCheckpointAndARestoredDatabaseShareTheTables() throws IOException {
    RocksDatabase database = open(0);
    RocksDatabase restored = open(1).restore(checkpoint(database, 1));

    assertTrue(Files.isSameFile(tables(0).get(0), tables(1).get(0)));
    assertArrayEquals(database.get(bytes("key 1")), restored.get(bytes("key 1")));
  }

  @Test
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "needs the number of links")
  void aCheckpointReadsOnlyNewTablesAlsoAfterARestart() throws IOException {
    try (RocksDatabase first = open(0)) {
      checkpoint(first, 1);
    }
    RocksDatabase database = open(0);
    damage(tables(0).get(0));

    assertTrue(RocksDatabase.isCheckpoint(checkpoint(database, 2)));
  }

  @Test
  void aDamagedNewTableGetsIntoNoCheckpoint() throws IOException {
    RocksDatabase database = open(0);
    database.put(bytes("key"), noise(100_000));
    database.commit(1);
    database.flush();
    damage(tables(0).get(0));

    IOException failure = assertThrows(IOException.class, () -> checkpoint(database, 2));

    assertTrue(failure.getMessage().contains("will be rebuilt"), failure::getMessage);
  }

  @Test
  @EnabledOnOs(
      value = {OS.LINUX, OS.MAC},
      disabledReason = "needs the number of links")
  void aCheckpointDeclaresTheChecksumsOfItsTables() throws IOException {
    RocksDatabase database = open(0);
    database.put(bytes("key"), noise(100_000));
    database.commit(1);
    try (Checkpoint.Snapshot snapshot = database.capture()) {
      snapshot.writeTo(Files.createDirectory(directory.resolve("checkpoint")));

      Path table = tables(0).get(0);
      assertEquals(
          MoreFiles.asByteSource(table).hash(Hashing.crc32c()).asInt(),
          snapshot.crc32c("format-3/" + table.getFileName()).orElseThrow());
    }
  }
}
