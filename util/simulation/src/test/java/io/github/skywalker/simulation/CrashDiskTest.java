package io.github.skywalker.simulation;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the simulated disk itself. */
class CrashDiskTest {

  private static final Path FILE = Path.of("/a").toAbsolutePath();

  @Test
  void syncedFilesInASyncedDirectorySurviveEachCrash() throws IOException {
    for (int seed = 0; seed < 50; seed++) {
      CrashDisk disk = new CrashDisk(seed);
      Disk.DiskFile file = disk.open(FILE);
      file.write(bytes("hello"), 0);
      file.force();
      disk.syncDirectory(FILE.getParent());
      disk.crash();
      assertEquals("hello", content(disk, FILE));
    }
  }

  @Test
  void aCrashKeepsSomePiecesOfAWriteAndLosesOthers() throws IOException {
    Set<String> outcomes = new HashSet<>();
    for (int seed = 0; seed < 200; seed++) {
      CrashDisk disk = new CrashDisk(seed);
      Disk.DiskFile file = disk.open(FILE);
      file.write(ByteBuffer.allocate(3 * CrashDisk.SECTOR_BYTES), 0);
      file.force();
      disk.syncDirectory(FILE.getParent());
      byte[] ones = new byte[3 * CrashDisk.SECTOR_BYTES];
      Arrays.fill(ones, (byte) 1);
      file.write(ByteBuffer.wrap(ones), 0);
      disk.crash();
      String after = content(disk, FILE);
      outcomes.add("" + (int) after.charAt(0) + (int) after.charAt(512) + (int) after.charAt(1024));
    }
    assertEquals(8, outcomes.size());
  }

  @Test
  void aNameThatWasNotSyncedMayBeLost() throws IOException {
    Set<Boolean> outcomes = new HashSet<>();
    for (int seed = 0; seed < 50; seed++) {
      CrashDisk disk = new CrashDisk(seed);
      disk.open(FILE).force();
      disk.crash();
      outcomes.add(disk.exists(FILE));
    }
    assertEquals(Set.of(true, false), outcomes);
  }

  @Test
  void aRenameIsAtomic() throws IOException {
    for (int seed = 0; seed < 50; seed++) {
      CrashDisk disk = new CrashDisk(seed);
      Path aside = Path.of("/aside").toAbsolutePath();
      for (Path path : new Path[] {FILE, aside}) {
        Disk.DiskFile file = disk.open(path);
        file.write(bytes(path.toString()), 0);
        file.force();
      }
      disk.syncDirectory(FILE.getParent());
      disk.rename(aside, FILE);
      disk.crash();
      assertEquals((disk.exists(aside) ? FILE : aside).toString(), content(disk, FILE));
    }
  }

  @Test
  void theSameSeedLeavesTheSameBytes() throws IOException {
    byte[][] results = new byte[2][];
    for (int run = 0; run < 2; run++) {
      CrashDisk disk = new CrashDisk(7);
      Disk.DiskFile file = disk.open(FILE);
      disk.syncDirectory(FILE.getParent());
      for (int i = 0; i < 40; i++) {
        file.write(bytes("x".repeat(700)), i * 700L);
      }
      disk.crash();
      results[run] = content(disk, FILE).getBytes(US_ASCII);
    }
    assertArrayEquals(results[0], results[1]);
  }

  @Test
  void aFailedForceLosesPagesAndTheNextOneSucceeds() throws IOException {
    boolean lost = false;
    for (int seed = 0; seed < 20; seed++) {
      CrashDisk disk = new CrashDisk(seed);
      Disk.DiskFile file = disk.open(FILE);
      disk.syncDirectory(FILE.getParent());
      file.write(bytes("hello"), 0);
      disk.setFaults((operation, path) ->
          operation == CrashDisk.Operation.FORCE ? new IOException("broken") : null);
      assertThrows(IOException.class, file::force);
      disk.setFaults((operation, path) -> null);
      file.force();
      assertEquals("hello", content(disk, FILE));
      disk.crash();
      lost |= !content(disk, FILE).equals("hello");
    }
    assertTrue(lost);
  }

  @Test
  void aKilledProcessLosesItsOpenFilesAndLocksButNoWrittenBytes() throws IOException {
    CrashDisk disk = new CrashDisk(1);
    Disk.DiskFile file = disk.open(FILE);
    disk.lock(Path.of("/lock").toAbsolutePath());
    assertThrows(IOException.class, () -> disk.lock(Path.of("/lock").toAbsolutePath()));
    file.write(bytes("hello"), 0);
    disk.kill();
    assertThrows(IOException.class, file::force);
    assertEquals("hello", content(disk, FILE));
    disk.lock(Path.of("/lock").toAbsolutePath()).close();
    assertTrue(disk.hasUnsyncedWrites());
    assertFalse(disk.durableCopy(2).exists(FILE));
  }

  @Test
  void aCopyHasTheCurrentContentAndIsIndependent() throws IOException {
    CrashDisk disk = new CrashDisk(1);
    disk.open(FILE).write(bytes("hello"), 0);
    CrashDisk copy = disk.copy(2);
    disk.open(FILE).write(bytes("later"), 0);
    copy.crash();
    assertEquals("hello", content(copy, FILE), "the content of the copy is synced");
    copy.open(FILE).write(bytes("other"), 0);
    assertEquals("later", content(disk, FILE));
  }

  @Test
  void aFullDiskRefusesToGrowFilesButOverwritesThem() throws IOException {
    CrashDisk disk = new CrashDisk(1);
    disk.setCapacity(100);
    Disk.DiskFile file = disk.open(FILE);
    file.write(ByteBuffer.allocate(90), 0);
    assertEquals(10, disk.usableBytes(FILE.getParent()));
    assertThrows(IOException.class, () -> file.write(ByteBuffer.allocate(11), 90));
    assertEquals(90, file.size());
    file.write(bytes("hello"), 0);
    assertEquals("hello", content(disk, FILE).substring(0, 5));
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(US_ASCII));
  }

  private static String content(CrashDisk disk, Path path) throws IOException {
    Disk.DiskFile file = disk.open(path);
    ByteBuffer into = ByteBuffer.allocate((int) file.size());
    file.read(into, 0);
    return new String(into.array(), US_ASCII);
  }

  @Test
  void deletionsInAFormerDirectoryDoNotAffectANewOneAtItsPath() throws IOException {
    Path directory = Path.of("/directory").toAbsolutePath();
    Path file = directory.resolve("final/file");
    for (int seed = 0; seed < 20; seed++) {
      CrashDisk reused = new CrashDisk(seed);
      for (int life = 0; life < 2; life++) {
        if (life > 0) {
          reused.delete(file);
          reused.delete(directory.resolve("final"));
          reused.delete(directory);
          reused.syncDirectory(Path.of("/").toAbsolutePath());
        }
        DurableFiles.createDirectories(reused, directory.resolve("staged"));
        DurableFiles.write(reused, directory.resolve("staged/file"), new byte[] {(byte) life});
        reused.rename(directory.resolve("staged"), directory.resolve("final"));
        reused.syncDirectory(directory);
      }
      reused.crash();

      assertArrayEquals(new byte[] {1}, reused.contentOf(file));
    }
  }
}
