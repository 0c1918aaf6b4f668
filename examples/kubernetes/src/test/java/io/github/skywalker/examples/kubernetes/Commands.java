package io.github.skywalker.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Runs short commands. */
final class Commands {
  private Commands() {}

  /** Runs a line of words, requires success, and returns the output. */
  static String run(String line) throws IOException, InterruptedException {
    return run(new ProcessBuilder(List.of(line.split(" ", -1))));
  }

  /** Writes the command {@code skywalker} of this build into a directory. */
  static void writeTool(Path directory, String... jvmOptions) throws IOException {
    List<String> words =
        Jvm.of(io.github.skywalker.paxos.tool.Main.class).options(jvmOptions).builder().command();
    writeScript(directory.resolve("skywalker"), "exec '" + String.join("' '", words) + "' \"$@\"");
  }

  static void writeScript(Path file, String text) throws IOException {
    Files.writeString(file, "#!/usr/bin/env bash\n" + text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  static String run(ProcessBuilder command) throws IOException, InterruptedException {
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), command.command() + ": " + output);
    return output;
  }
}
