package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateFilesTest {
  private static final String MODE = "unix:mode";

  @TempDir Path directory;

  private static Path withMode(Path path, String octal) throws IOException {
    return Files.setAttribute(path, MODE, Integer.parseInt(octal, 8));
  }

  private static String modeOf(Path path) throws IOException {
    return Integer.toOctalString((int) Files.getAttribute(path, MODE) % (1 << 12));
  }

  @Test
  void aFileSystemWithoutModesStillWorks() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      Path file = zip.getPath("/a/b/file");
      PrivateFiles.createDirectories(file.getParent());
      Files.createFile(file, PrivateFiles.forFile(file));
      PrivateFiles.restrict(file.getParent());
      assertTrue(Files.exists(file));
    }
  }

  /** The process lacks the right of root to change the modes of other users' files. */
  @Test
  void onAMountPointOfAnotherUserTheEntriesBecomePrivate() throws Exception {
    Path setpriv = Path.of("/usr/bin/setpriv");
    assumeTrue(
        Files.isExecutable(setpriv) && System.getProperty("user.name").equals("root"),
        "This test needs root and setpriv");
    Path volume = Files.createDirectory(directory.resolve("volume"));
    Path elsewhere = withMode(Files.createDirectory(directory.resolve("elsewhere")), "755");
    Path log = withMode(Files.createDirectory(volume.resolve("log")), "2775");
    Path meta = withMode(Files.createFile(volume.resolve("node.meta")), "664");
    Files.createSymbolicLink(volume.resolve("link"), elsewhere);
    Files.setAttribute(withMode(volume, "2775"), "unix:uid", 12345);

    Process process =
        new ProcessBuilder(
                setpriv.toString(),
                "--bounding-set=-fowner",
                "--inh-caps=-fowner",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Restrict.class.getName(),
                volume.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assumeTrue(!output.startsWith("setpriv:"), output);
    assertEquals(0, process.waitFor(), output);
    assertEquals("2775", modeOf(volume));
    assertEquals("2700", modeOf(log));
    assertEquals("600", modeOf(meta));
    assertEquals("755", modeOf(elsewhere));
  }

  static final class Restrict {
    private Restrict() {}

    public static void main(String[] arguments) throws IOException {
      PrivateFiles.restrict(Path.of(arguments[0]));
    }
  }
}
