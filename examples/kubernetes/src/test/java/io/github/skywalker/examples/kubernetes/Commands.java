package io.github.skywalker.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;

/** Runs short commands. */
final class Commands {
  private Commands() {}

  /** Runs a line of words, requires success, and returns the output. */
  static String run(String line) throws IOException, InterruptedException {
    return run(new ProcessBuilder(List.of(line.split(" ", -1))));
  }

  static String run(ProcessBuilder command) throws IOException, InterruptedException {
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), command.command() + ": " + output);
    return output;
  }
}
