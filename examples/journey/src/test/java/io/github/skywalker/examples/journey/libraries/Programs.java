package io.github.skywalker.examples.journey.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the command line tools of Redis, and programs that use client libraries. */
public final class Programs {

  /** The settings of malloc that the launcher script makes for a server. */
  public static final Map<String, String> LAUNCHER_VARIABLES =
      Map.of("MALLOC_ARENA_MAX", "2", "MALLOC_MMAP_THRESHOLD_", "131072");

  private Programs() {}

  /** Starts an interpreter with a program in the resource directory "software". */
  static Process start(Map<String, String> variables, String... command) throws Exception {
    Path directory = Path.of(Programs.class.getResource("/software").toURI());
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    if (command[0].equals("node")) {
      builder.environment().put("NODE_PATH", run("npm root --global"));
    }
    builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    builder.environment().putAll(variables);
    return builder.redirectErrorStream(true).start();
  }

  /**
   * Runs a program to its end, and returns its output.
   *
   * @param line the program and its arguments, with blanks between them
   * @throws IOException if the program fails, or runs for more than a minute
   */
  public static String run(String line) throws IOException, InterruptedException {
    return run(line, Duration.ofMinutes(1));
  }

  /** Like {@link #run(String)}, with another time limit. */
  public static String run(String line, Duration limit) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(line.trim().split(" +")).redirectErrorStream(true).start();
    var _ =
        process
            .onExit()
            .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(late -> process.destroyForcibly());
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(line + " has failed: " + output);
    }
    return output.strip();
  }
}
