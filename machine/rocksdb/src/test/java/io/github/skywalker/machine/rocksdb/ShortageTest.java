package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process lacks open files or permissions at each step of the use of a database. */
@Tag("extended")
@Tag("real-time")
@EnabledOnOs(OS.LINUX)
class ShortageTest {

  @ParameterizedTest
  @ValueSource(strings = {"descriptors", "permissions", "checkpoints"})
  void aShortageIsNoProofOfDamageAndDeletesNothing(String kind, @TempDir Path directory)
      throws Exception {
    String output =
        new LimitedJvm(directory).of(Program.class, directory, kind).run(directory.resolve("log"));
    assertFalse(output.contains("is deleted"), output);
  }

  record Program(RocksEngine engine, Path directory) {
    private static final int TABLES = 3;

    public static void main(String[] arguments) throws IOException {
      try (RocksEngine engine = RocksEngine.builder().build()) {
        Program program = new Program(engine, Path.of(arguments[0]));
        program.fill();
        switch (arguments[1]) {
          case "descriptors" -> program.lackDescriptors();
          case "permissions" -> program.lackPermissions();
          default -> program.hideCheckpoints();
        }
      }
    }

    private Path files() {
      return directory.resolve("database");
    }

    private void fill() throws IOException {
      try (RocksDatabase database = engine.open(files())) {
        for (int i = 1; i <= TABLES; i++) {
          database.put(bytes("key" + i), bytes("value"));
          database.commit(i);
          database.flush();
        }
      }
      assertTrue(isUsable());
    }

    /** Opens and reads the database, and writes a checkpoint. */
    private boolean isUsable() {
      try (RocksDatabase database = engine.open(files());
          Checkpoint.Snapshot snapshot = database.capture()) {
        assertEquals(TABLES, database.committedInstance());
        assertNotNull(database.get(bytes("key1")));
        snapshot.writeTo(Files.createTempDirectory(directory, "checkpoint"));
        return true;
      } catch (IOException | UncheckedIOException failure) {
        assertFalse(DamagedStateException.isCauseOf(failure), failure::toString);
        return false;
      }
    }

    private void lackDescriptors() throws IOException {
      int free = 0;
      while (!isUsableWith(free)) {
        assertTrue(isUsable());
        free++;
      }
      assertTrue(free > TABLES);
    }

    private boolean isUsableWith(int freeDescriptors) throws IOException {
      Deque<FileInputStream> held = new ArrayDeque<>();
      try {
        while (true) {
          held.push(new FileInputStream("/dev/null"));
        }
      } catch (FileNotFoundException exhausted) {
        for (int i = 0; i < freeDescriptors; i++) {
          held.pop().close();
        }
        return isUsable();
      } finally {
        for (FileInputStream file : held) {
          file.close();
        }
      }
    }

    private void lackPermissions() throws IOException {
      for (String name : new String[] {".sst", "MANIFEST", "CURRENT", "LOCK", RocksVersion.FILE}) {
        deny(
            MoreFiles.listFiles(files()).stream()
                .filter(file -> file.getFileName().toString().contains(name))
                .findFirst()
                .orElseThrow(),
            () -> assertFalse(isUsable(), name));
      }
      deny(files(), () -> assertFalse(isUsable()));
    }

    /** A replica without checkpoints would take its state for lost. */
    private void hideCheckpoints() throws IOException {
      Path group =
          Files.createDirectories(directory.resolve(GroupCheckpoints.relativeDirectory(1)));
      deny(
          group.getParent(),
          () ->
              assertThrows(
                  AccessDeniedException.class,
                  () -> GroupCheckpoints.open(new FileDisk(), directory, 1)));
    }

    private void deny(Path file, Runnable check) throws IOException {
      Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
      Files.setPosixFilePermissions(file, Set.of());
      check.run();
      Files.setPosixFilePermissions(file, before);
      assertTrue(isUsable());
    }
  }
}
