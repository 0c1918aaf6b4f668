package io.github.skywalker.examples.journey.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

/** Tests the native LevelDB library in processes that end without cleaning up. */
@Tag("real-time")
class NativeLevelDbTest {

  @TempDir private Path directory;
  private Path library;
  private Path temporary;

  @BeforeEach
  void createDirectories() throws IOException {
    library = directory.resolve("data").resolve("native");
    temporary = Files.createDirectory(directory.resolve("temporary"));
  }

  @Test
  @EnabledOnOs(architectures = {"amd64", "x86_64"})
  @Tag("extended")
  void killedProcessesLeaveOneCopyInTheDataDirectoryAndNoneElsewhere() throws Exception {
    startAndKill();
    Path copy = onlyFileIn(library);
    byte[] content = Files.readAllBytes(copy);
    FileTime written = FileTime.fromMillis(1_000_000_000_000L);
    Files.setLastModifiedTime(copy, written);

    startAndKill();
    assertEquals(copy, onlyFileIn(library));
    assertEquals(written, Files.getLastModifiedTime(copy), "the copy was written again");
    assertEquals(List.of(), filesIn(temporary));

    Files.write(copy, new byte[100]);
    startAndKill();
    assertArrayEquals(content, Files.readAllBytes(onlyFileIn(library)));
    assertEquals(List.of(), filesIn(temporary));
  }

  @Test
  @EnabledOnOs(architectures = {"amd64", "x86_64"})
  void ifTheDirectoryCannotBeUsedATemporaryCopyIsLoaded() throws Exception {
    Files.writeString(directory.resolve("data"), "a file in place of the directory");
    startAndKill();
    assertEquals(1, filesIn(temporary).size());
  }

  @Test
  void onlyProcessorsWithALibraryAreSupported() {
    assertTrue(NativeLevelDb.isSupported("amd64"));
    assertTrue(NativeLevelDb.isSupported("x86_64"));
    assertFalse(NativeLevelDb.isSupported("aarch64"));
  }

  private static Path onlyFileIn(Path of) throws IOException {
    List<Path> files = filesIn(of);
    assertEquals(1, files.size(), files::toString);
    return files.get(0);
  }

  private static List<Path> filesIn(Path of) throws IOException {
    try (Stream<Path> files = Files.list(of)) {
      // The JVM has its own file for monitoring tools.
      return files.filter(file -> !file.getFileName().toString().startsWith("hsperf")).toList();
    }
  }

  private void startAndKill() throws Exception {
    Process process =
        Jvm.of(NativeLevelDbTest.class, library)
            .options("-Xmx64m", "-Djava.io.tmpdir=" + temporary)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), said);
    assertTrue(said.contains("uses JniDBFactory"), said);
  }

  public static void main(String[] arguments) {
    System.out.println(
        "uses " + NativeLevelDb.load(Path.of(arguments[0])).getClass().getSimpleName());
    Runtime.getRuntime().halt(0); // Like a killed process, without the hooks that delete files.
  }
}
