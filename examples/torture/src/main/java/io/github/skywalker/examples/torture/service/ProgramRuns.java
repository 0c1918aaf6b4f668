package io.github.skywalker.examples.torture.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.service.process.JavaProcess;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Exit;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Runs the commands of a program beside the cluster, with a log for each command.
 *
 * @param launch the class path and the main class, from {@link ServerJar}
 * @param isRefusal accepts the exit codes that a fault excuses
 */
public record ProgramRuns(
    String program,
    List<String> launch,
    IntPredicate isRefusal,
    RunSettings settings,
    Results results) {
  private static final int LIMIT_MINUTES = 10;

  public JavaProcess start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(Cluster.java(settings));
    Path temporary = Files.createDirectories(settings.directory().resolve(program + ".tmp"));
    command.add("-Djava.io.tmpdir=" + temporary);
    command.addAll(launch);
    command.addAll(List.of(arguments));
    return JavaProcess.startWithLog(command, Map.of(), Redirect.to(log(arguments[0]).toFile()));
  }

  private Path log(String command) {
    return settings.directory().resolve(program + "-" + command + ".log");
  }

  public Exit exit(JavaProcess ended, String command) throws IOException {
    return Exit.of(ended.exitValue(), Files.readAllLines(log(command), ISO_8859_1));
  }

  /**
   * Runs a command. It may fail with a message; a crash is reported as an error.
   *
   * @throws IOException if it has failed
   */
  public void runToEnd(String... arguments) throws IOException, InterruptedException {
    String name = program + " " + arguments[0];
    JavaProcess process = start(arguments);
    try {
      if (!process.exitsWithin(Duration.ofMinutes(LIMIT_MINUTES))) {
        results.wrong(name + " has not ended within " + LIMIT_MINUTES + " minutes");
        throw new IOException(name + " does not end");
      }
    } finally {
      process.kill();
    }
    if (process.exitValue() != 0) {
      Exit exit = exit(process, arguments[0]);
      if (exit.judge(true, isRefusal) == Exit.Verdict.UNEXPECTED) {
        results.wrong(name + " has exited unexpectedly, with " + exit);
      }
      throw new IOException(name + " has exited with " + exit);
    }
  }
}
