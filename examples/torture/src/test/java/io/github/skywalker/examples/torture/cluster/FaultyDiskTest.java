package io.github.skywalker.examples.torture.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.examples.service.process.SystemCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the library that simulates a disk. */
@Tag("real-time")
class FaultyDiskTest {

  @TempDir Path directory;

  /** After a data race, ThreadSanitizer ends the program with an error. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void threadsMayReadAndWriteAtTheSameTime() throws IOException {
    assumeTrue(hasThreadSanitizer(), "gcc with ThreadSanitizer is not installed");
    String program = compile(copy("disk.c"), copy("disk-race.c"));
    SystemCommand.run(
        "env", "TORTURE_DISK_ROOT=" + directory, program, directory.resolve("file").toString());
  }

  private boolean hasThreadSanitizer() throws IOException {
    Path main = Files.writeString(directory.resolve("main.c"), "int main(void) { return 0; }");
    Path empty = Files.createFile(directory.resolve("empty.c"));
    try {
      SystemCommand.run(compile(main, empty));
      return true;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  private Path copy(String resource) throws IOException {
    Path file = directory.resolve(resource);
    try (InputStream in = FaultyDisk.class.getResourceAsStream("/" + resource)) {
      Files.copy(in, file);
    }
    return file;
  }

  private String compile(Path one, Path other) throws IOException {
    String program = directory.resolve("program").toString();
    SystemCommand.run(
        "gcc",
        "-g",
        "-O1",
        "-fsanitize=thread",
        one.toString(),
        other.toString(),
        "-o",
        program,
        "-ldl",
        "-lpthread");
    return program;
  }
}
