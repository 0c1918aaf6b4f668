package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.primitives.Longs;
import io.github.skywalker.machine.space.CompactionPlan;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.LogLines;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Tests the reaction to each status with which RocksDB refuses a call. */
@Tag("extended")
@Tag("real-time")
class RocksFilesTest {

  /** With this number of files in level 0, RocksDB delays writes until it has compacted them. */
  private static final int DELAYING_FILES = 20;

  /** With this number, it stops them. */
  private static final int STOPPING_FILES = 36;

  /** More space than a flush needs, and less than the compaction of {@link #writeLevel0}. */
  private static final long LITTLE_SPACE = 70 << 20;

  @TempDir Path directory;

  private final Random random = new Random(1);

  private Budget budget;

  @BeforeEach
  void createBudget() throws IOException {
    NativeLibrary.load(null);
    budget = new Budget(256 << 20, 2, 32, false);
  }

  @AfterEach
  void closeBudget() {
    budget.close();
  }

  private static void await(String name, Callable<Boolean> condition) {
    Await.slowly(60, name).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  private Path database() {
    return directory.resolve("0");
  }

  private RocksFiles open() throws IOException {
    return new DatabaseFiles(database(), budget).open();
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private Changes change(int length) {
    Changes changes = new Changes();
    changes.put(bytes("key"), noise(length));
    return changes;
  }

  @Test
  void aPeriodicTaskContinuesAfterFailuresAndLogsTheFirst() {
    AtomicInteger runs = new AtomicInteger();
    try (LogLines log = new LogLines(Budget.class)) {
      budget.repeat(
          "count",
          1,
          () -> {
            throw new IllegalStateException("run " + runs.incrementAndGet());
          });

      await("further runs", () -> runs.get() > 3);

      assertEquals(1, log.count("ERROR", "cannot count"));
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
  void thePathMayHaveACharacterOutsideTheBasicPlane() throws Exception {
    Path data = Platform.resolveUnicode(directory, "𠮷");
    DatabaseFiles files = new DatabaseFiles(data.resolve("0"), budget);
    RocksFiles db = files.open();
    try {
      db.writer.write(change(10), 7);
      Path links = files.newLinks();
      db.link(links);
      db.verify(links);
      assertTrue(Files.exists(links.resolve("CURRENT")));
    } finally {
      db.close();
    }

    RocksFiles again = files.open();
    try {
      assertEquals(7, again.reader.storedInstance());
    } finally {
      again.close();
    }
    assertEquals(List.of(data), MoreFiles.listFiles(directory));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
  void theLinkForSuchAPathIsDeletedWithoutItsTarget() throws Exception {
    Path real = Files.createDirectories(Platform.resolveUnicode(directory, "𠮷").resolve("0"));
    Path alias;
    try (NativePath path = NativePath.of(real)) {
      alias = Path.of(path.toString());
      assertTrue(Files.isSameFile(real, alias));
    }
    assertTrue(Files.notExists(alias.getParent().getParent()));
    assertTrue(Files.isDirectory(real));
  }

  /** RocksDB stops writes while two buffers wait for their flush. */
  @Test
  void aFlushCanBeStartedWhileWritesAreStopped() throws Exception {
    RocksFiles db = open();
    try {
      for (int instance = 2; instance <= 6; instance += 2) {
        db.writer.write(change(4 << 20), instance - 1);
        db.writer.startFlush();
        db.writer.write(change(1), instance);
        db.writer.startFlush();
        db.writer.startFlush();
      }
    } finally {
      db.close();
    }
    assertEquals(6, storedInstance());
  }

  @Test
  void aDatabaseThatIsInUseIsNotReplaced() throws Exception {
    RocksFiles db = open();
    try {
      db.writer.write(change(1), 1);
      IOException refused = assertThrows(IOException.class, () -> open().close());
      assertTrue(refused.getMessage().contains("stop the program"), refused::getMessage);
    } finally {
      db.close();
    }
    assertEquals(1, storedInstance());
  }

  /** The path is a part of RocksDB's messages. */
  @ParameterizedTest
  @CsvSource({
    "IO error, .sst, flip",
    "IO error, .sst, cut",
    "IO error, MANIFEST-, flip",
    "a: b, .sst, delete",
    "a: b, MANIFEST-, delete",
    "a: b, CURRENT, delete"
  })
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows allows no colon in a name")
  void damageIsFoundWhateverTheMessageSays(String parent, String name, String fault)
      throws Exception {
    directory = Files.createDirectory(directory.resolve(parent));
    try (Options options = budget.options();
        RocksDB db = RocksDB.open(options, database().toString())) {
      db.put(bytes("a"), Longs.toByteArray(1));
      db.compactRange();
    }
    assertEquals(1, storedInstance());
    Path file =
        MoreFiles.listFiles(database()).stream()
            .filter(each -> each.getFileName().toString().contains(name))
            .findFirst()
            .orElseThrow();
    byte[] content = Files.readAllBytes(file);
    content[name.equals(".sst") ? content.length - 1 : 10] ^= 1;
    switch (fault) {
      case "flip" -> Files.write(file, content);
      case "cut" -> Files.write(file, Arrays.copyOf(content, content.length / 2));
      default -> Files.delete(file);
    }
    assertEquals(0, storedInstance());
  }

  /** RocksDB itself opens only a few files at its start. */
  @Test
  void aDatabaseWithManyFilesIsRebuiltIfOneIsMissing() throws Exception {
    try (Options options = budget.options().setTargetFileSizeBase(1);
        RocksDB db = RocksDB.open(options, database().toString());
        CompactRangeOptions all =
            new CompactRangeOptions()
                .setBottommostLevelCompaction(
                    CompactRangeOptions.BottommostLevelCompaction.kForce)) {
      db.put(bytes("a"), Longs.toByteArray(1));
      for (int i = 10; i < 150; i++) {
        db.put(bytes("key" + i), noise(10_000));
      }
      db.compactRange(db.getDefaultColumnFamily(), null, null, all);
    }
    List<Path> tables =
        MoreFiles.listFiles(database()).stream()
            .filter(file -> file.toString().endsWith(".sst"))
            .sorted()
            .toList();
    assertTrue(tables.size() >= 70, tables::toString);
    assertEquals(1, storedInstance());
    Files.delete(tables.get(tables.size() / 2));
    assertEquals(0, storedInstance());
  }

  @Test
  void aCheckpointDoesNotWaitForACompactionThatLacksSpace() throws Exception {
    withoutSpaceForACompaction(
        DELAYING_FILES,
        db -> {
          db.writer.write(change(1), 2); // RocksDB delays a write by the size of the previous one.
          Path links = directory.resolve("links");
          start(() -> db.link(links)).get(60, SECONDS);
          RocksFiles captured = new DatabaseFiles(links, budget).open();
          try {
            assertEquals(2, captured.reader.storedInstance());
          } finally {
            captured.close();
          }
        });
  }

  @Test
  void withoutSpaceForACompactionAWriteWaitsUntilTheStop() throws Exception {
    withoutSpaceForACompaction(
        STOPPING_FILES,
        db -> {
          db.writer.startFlush();
          Future<?> write = start(() -> db.writer.write(change(1), 2));
          await("a write that waits", () -> write.isDone() || isWaiting());
          assertFalse(write.isDone());
          db.writer.beginStop();
          assertFails(write);
        });
  }

  @Test
  void aCompactionThatDoesNotFitRunsInSteps() throws Exception {
    try (SmallMount disk = SmallMount.at(directory, 256)) {
      writeLevel0(STOPPING_FILES);
      disk.fill(40 << 20);
      RocksFiles db = open();
      try {
        List<Path> first =
            MoreFiles.listFiles(database()).stream()
                .filter(file -> TableFiles.isTable(file.toString()))
                .toList();
        await("the compaction of level 0", () -> first.stream().filter(Files::exists).count() < 4);
        start(() -> db.writer.write(change(1), 2)).get(60, SECONDS);
        for (int i = 0; i < STOPPING_FILES; i++) {
          assertEquals(
              (80 << 20) / STOPPING_FILES, db.reader.get(bytes("key" + i), null, true).length);
        }
      } finally {
        db.close();
      }
    }
  }

  private interface Scenario {
    void run(RocksFiles db) throws Exception;
  }

  /** Runs a scenario, and checks that the database can then be closed without a loss. */
  private void withoutSpaceForACompaction(int files, Scenario scenario) throws Exception {
    try (SmallMount disk = SmallMount.at(directory, 256)) {
      writeLevel0(files);
      Path filler = disk.fill(LITTLE_SPACE);
      RocksFiles db =
          new RocksFiles(database(), budget, RocksVersion.running()); // The timer ignores it.

      try {
        db.adaptToSpace(CompactionPlan.Permit.UNLIMITED, LITTLE_SPACE);
        awaitFailedCompaction();
        scenario.run(db);
        long instance = db.reader.storedInstance();
        start(db::close).get(60, SECONDS);
        assertEquals(instance, storedInstance());
      } finally {
        Files.delete(filler);
        db.close();
      }
    }
  }

  @Test
  void aDurableFlushWaitsWhileTheDiskIsFull() throws Exception {
    try (SmallMount disk = SmallMount.at(directory, 160)) {
      RocksFiles db = open();
      try {
        db.writer.write(change(1 << 20), 1);
        Path filler = disk.fill(100 << 10);
        Future<?> flush = start(db.writer::flush);
        await("a flush that waits", () -> flush.isDone() || isWaiting());
        for (int i = 0; i < 200; i++) {
          db.writer
              .startFlush(); // If RocksDB queued these, each would delay its recovery by a second.
        }
        Files.delete(filler);
        flush.get(60, SECONDS);
        TableFiles.share(database(), Files.createDirectory(directory.resolve("killed")));
      } finally {
        db.close();
      }
      try (RocksEngine engine = RocksEngine.builder().build()) {
        assertEquals(1, engine.open(directory.resolve("killed")).committedInstance());
      }
    }
  }

  private long storedInstance() throws IOException {
    RocksFiles db = open();
    try {
      return db.reader.storedInstance();
    } finally {
      db.close();
    }
  }

  /** Writes 80 MiB to files whose keys overlap, so that one compaction needs all of them. */
  private void writeLevel0(int files) throws IOException, RocksDBException {
    try (Options options = budget.options().setDisableAutoCompactions(true);
        RocksDB db = RocksDB.open(options, database().toString());
        WriteOptions writes = new WriteOptions().setDisableWAL(true);
        FlushOptions flush = new FlushOptions()) {
      byte[] value = noise((80 << 20) / files);
      for (int i = 0; i < files; i++) {
        db.put(writes, bytes("a"), Longs.toByteArray(1));
        db.put(writes, bytes("key" + i), value);
        db.flush(flush);
      }
    }
  }

  private void awaitFailedCompaction() throws Exception {
    await(
        "a failed compaction and the deletion of its output",
        () ->
            Files.readString(database().resolve("LOG")).contains("Compaction too large")
                && directory.toFile().getUsableSpace() > LITTLE_SPACE - (1 << 20));
  }

  private interface Call {
    void run() throws IOException;
  }

  private static Future<?> start(Call call) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          call.run();
          return true;
        });
    new Thread(task).start();
    return task;
  }

  private static void assertFails(Future<?> call) {
    Throwable failure =
        assertThrows(ExecutionException.class, () -> call.get(60, SECONDS)).getCause();
    assertTrue(failure.getMessage().contains("disk is full"), failure::toString);
  }

  /** Returns whether a thread waits to repeat a call of {@link RocksWriter}. */
  private static boolean isWaiting() {
    return Thread.getAllStackTraces().values().stream()
        .anyMatch(stack -> Arrays.toString(stack).matches(".*parkNanos[^,]*, [^,]*RocksWriter.*"));
  }
}
