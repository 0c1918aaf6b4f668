package io.github.skywalker.storage.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** An error of the system proves nothing about the content or the existence of a file. */
@EnabledOnOs(OS.LINUX)
class FileDiskTest {
  @TempDir Path directory;

  @Test
  void aFailedReadIsNoDamage() throws IOException {
    try (Disk.DiskFile unreadable = new OpenFile(directory)) {
      IOException failed =
          assertThrows(IOException.class, () -> unreadable.read(ByteBuffer.allocate(1), 0));
      assertFalse(failed instanceof DamagedException);
      assertTrue(failed.getMessage().contains(directory.toString()), failed::getMessage);
    }
  }

  @Test
  void aFileThatCannotBeLookedUpIsNotMissing() throws IOException {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));
    assertThrows(FileSystemException.class, () -> new FileDisk().exists(loop.resolve("file")));
  }

  @Test
  void nothingExistsBelowARegularFile() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    assertFalse(new FileDisk().exists(file.resolve("a/b")));
  }
}
