package io.github.skywalker.paxos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.LogLines;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The cleanup of a directory, and the messages about files that cannot be deleted. */
final class TargetDirectoryTest {

  @TempDir Path directory;

  /** Fills and closes a directory whose lock file cannot be deleted. */
  private void fill(Path path, boolean complete) throws IOException {
    try (TargetDirectory target = TargetDirectory.open(path)) {
      Files.writeString(path.resolve("state"), "content");
      Path lock = path.resolve(NodeDirectory.LOCK);
      Files.delete(lock);
      Files.createDirectory(lock);
      Files.createFile(lock.resolve("file"));
      if (complete) {
        target.complete();
      }
    }
  }

  @Test
  void aFailureLeavesALinkAndItsVolumeAsTheyWere() throws IOException {
    Path volume = directory.resolve("volume");
    Path found = Files.createDirectories(volume.resolve("lost+found")).resolve("12");
    Files.createFile(found);
    Path link = Platform.symbolicLink(directory.resolve("link"), volume);
    try (TargetDirectory target = TargetDirectory.open(link.resolve("."))) {
      Files.createDirectories(target.path().resolve("groups/0"));
    }
    assertTrue(Files.isSymbolicLink(link));
    try (Stream<Path> left = Files.walk(volume)) {
      assertEquals(List.of(volume, volume.resolve("lost+found"), found), left.toList());
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces an open file")
  void aCompleteDirectoryIsNotReportedAsFailedIfItsLockFileRemains() throws IOException {
    Path path = directory.resolve("backup");
    try (LogLines lines = new LogLines(TargetDirectory.class)) {
      fill(path, true);
      assertEquals(1, lines.count("WARN", path + " is complete", "lock file"));
      assertEquals(1, lines.texts().size());
    }
    assertTrue(Files.exists(path.resolve("state")));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces an open file")
  void anIncompleteDirectoryIsToBeDeletedIfItsLockFileRemains() throws IOException {
    Path path = directory.resolve("backup");
    try (LogLines lines = new LogLines(TargetDirectory.class)) {
      fill(path, false);
      assertEquals(1, lines.count("WARN", path.toString(), "Delete the directory"));
      assertEquals(1, lines.texts().size());
    }
    assertFalse(Files.exists(path.resolve("state")));
  }
}
