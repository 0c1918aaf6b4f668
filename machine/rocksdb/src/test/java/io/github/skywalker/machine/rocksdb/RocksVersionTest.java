package io.github.skywalker.machine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other versions of RocksDB, and the loading of its library. */
final class RocksVersionTest {
  private static final RocksVersion LATER = new RocksVersion(RocksVersion.OLDEST.major() + 1, 0);

  /** The distance of the format's number from the end of a table. */
  private static final int FORMAT_FROM_END = 12;

  @TempDir Path directory;
  private RocksEngine engine;
  private Path files;

  @BeforeEach
  void write() throws IOException {
    engine = RocksEngine.builder().build();
    files = directory.resolve("database");
    try (RocksDatabase database = engine.open(files)) {
      database.put(new byte[] {1}, new byte[1]);
      database.commit(7);
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private static void setFormatOfTables(Path directory, int format) throws IOException {
    for (Path file : MoreFiles.listFiles(directory)) {
      if (TableFiles.isTable(file.toString())) {
        byte[] table = Files.readAllBytes(file);
        table[table.length - FORMAT_FROM_END] = (byte) format;
        Files.delete(file); // Other names of the file keep their content.
        Files.write(file, table);
      }
    }
  }

  private long committedInstance() throws IOException {
    try (RocksDatabase database = engine.open(files)) {
      return database.committedInstance();
    }
  }

  @Test
  void anUnreadableDatabaseOfALaterVersionIsKept() throws IOException {
    LATER.recordIn(files);
    assertEquals(7, committedInstance()); // RocksDB now names its own version in its options.
    setFormatOfTables(files, 99);

    IOException refused = assertThrows(IOException.class, () -> engine.open(files));

    assertTrue(refused.getMessage().contains("with rocksdbjni " + LATER), refused.getMessage());
    setFormatOfTables(files, RocksVersion.TABLE_FORMAT);
    assertEquals(7, committedInstance());
  }

  @Test
  void theSameFilesOfThisVersionAreDamaged() throws IOException {
    setFormatOfTables(files, 99);

    assertEquals(0, committedInstance());
  }

  @Test
  void aCheckpointNamesTheVersionOfItsWriter() throws Exception {
    LATER.recordIn(files);
    Path checkpoint = Files.createDirectory(directory.resolve("checkpoint"));
    try (RocksDatabase database = engine.open(files);
        Checkpoint.Snapshot snapshot = database.capture()) {
      snapshot.writeTo(checkpoint);
    }
    setFormatOfTables(FileSnapshot.filesIn(checkpoint), 99);

    try (RocksDatabase other = engine.open(directory.resolve("other"))) {
      IOException refused = assertThrows(IOException.class, () -> other.restore(checkpoint));
      assertTrue(refused.getMessage().contains("with rocksdbjni " + LATER), refused.getMessage());
    }
  }

  @Test
  void onlyLaterVersionsWithTheSameMajorNumberAreSupported() throws IOException {
    RocksVersion oldest = RocksVersion.OLDEST;
    oldest.requireSupported();
    new RocksVersion(oldest.major(), oldest.minor() + 20).requireSupported();

    for (RocksVersion other :
        List.of(
            new RocksVersion(9, 99), new RocksVersion(oldest.major(), oldest.minor() - 1), LATER)) {
      String why = assertThrows(IOException.class, other::requireSupported).getMessage();
      assertTrue(why.contains("the version " + other) && why.contains("declare rocksdbjni"), why);
    }
  }

  @Test
  void aFailureToLoadTheLibraryNamesARelocationAndAMissingRuntime() {
    String own = "org.rocksdb.RocksDB";

    assertTrue(NativeLibrary.remedy("shaded." + own).contains("from the relocation"));
    assertTrue(NativeLibrary.remedy(own).contains("apk add libstdc++"));
    assertFalse(NativeLibrary.remedy(own).contains("relocat"));
  }

  @Test
  @Tag("extended")
  void processesThatStartTogetherShareADirectoryForTheLibrary() throws Exception {
    for (int round = 0; round < 4; round++) {
      Path library = directory.resolve("library-" + round);
      List<Process> processes = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        Path own = directory.resolve(round + "-" + i);
        processes.add(
            Jvm.of(RocksVersionTest.class, library, own)
                .options("-Djava.io.tmpdir=" + directory.resolve("missing"))
                .start(directory.resolve(own.getFileName() + ".log")));
      }
      for (Process process : processes) {
        assertEquals(0, process.waitFor());
      }
    }
  }

  /** Opens a database. The arguments are the directories of the library and of the database. */
  public static void main(String[] words) throws IOException {
    try (RocksEngine own = RocksEngine.builder().libraryDirectory(Path.of(words[0])).build()) {
      own.open(Path.of(words[1])).close();
    }
  }
}
