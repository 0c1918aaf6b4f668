package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Second names of immutable files. */
final class CheckpointLinkTest {

  @TempDir Path directory;

  @Test
  void aFileIsLinkedAndNeverReplacesAnotherOne() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "a");
    Checkpoint.link(file, directory.resolve("link"));
    assertTrue(Files.isSameFile(file, directory.resolve("link")));

    Path other = Files.writeString(directory.resolve("other"), "b");
    assertThrows(FileAlreadyExistsException.class, () -> Checkpoint.link(other, file));
    assertEquals("a", Files.readString(file));
  }

  @Test
  void aFileIsCopiedWhereLinksAreImpossible() throws Exception {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("zip"), Map.of("create", "true"))) {
      Checkpoint.link(Files.writeString(zip.getPath("file"), "a"), directory.resolve("copy"));
    }
    assertEquals("a", Files.readString(directory.resolve("copy")));
  }
}
