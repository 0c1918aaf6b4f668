package io.github.skywalker.storage.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests paths with symbolic links. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows resolves .. before it follows links")
@Tag("real-time")
class DirectoriesTest {

  private Path root;

  @BeforeEach
  void linkToAVolume(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    Files.createDirectories(root.resolve("volume/a"));
    Platform.symbolicLink(root.resolve("link"), Path.of("volume/a"));
  }

  @ParameterizedTest
  @CsvSource({
    "link/, link",
    "./link/./new, link/new",
    "link/../new, volume/new",
    "link/new/../../b, volume/b",
    "new/../link, link"
  })
  void aPathLeadsToTheSamePlaceAsInTheOperatingSystem(String given, String expected)
      throws IOException {
    assertEquals(root.resolve(expected), Directories.resolve(root.resolve(given), "marker"));
  }

  @Test
  void dataThatAnEarlierVersionHasPutBesideTheLinkIsStillUsed() throws IOException {
    Path given = root.resolve("link/../data");
    Files.createFile(Files.createDirectory(root.resolve("data")).resolve("marker"));
    assertEquals(root.resolve("data"), Directories.resolve(given, "marker"));

    Files.createFile(Files.createDirectory(given).resolve("marker"));
    var refused = assertThrows(IOException.class, () -> Directories.resolve(given, "marker"));
    assertTrue(refused.getMessage().contains("both have data"), refused.getMessage());
  }

  @Test
  void aLinkIsADirectoryAsLongAsItsTargetExists() throws IOException {
    Path link = root.resolve("link");
    new FileDisk().createDirectories(link);

    Files.delete(root.resolve("volume/a"));
    var refused =
        assertThrows(IOException.class, () -> new FileDisk().createDirectories(link.resolve("b")));
    assertTrue(
        refused.getMessage().startsWith(link + " is a symbolic link to volume/a"),
        refused.getMessage());
  }
}
