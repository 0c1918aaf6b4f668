package io.github.skywalker.util;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs the scripts in {@code .ci} that build or install something for a test. */
public final class CiScripts {

  private CiScripts() {}

  /** Runs a script, and returns the path that it prints. */
  public static String pathFrom(String name, String... arguments)
      throws IOException, InterruptedException {
    Path script =
        Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .map(directory -> directory.resolve(".ci").resolve(name))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() -> new IOException("The working directory is outside the repository"));
    List<String> command = new ArrayList<>(List.of(script.toString()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BufferedReader output = process.inputReader()) {
      String path = output.readLine();
      if (process.waitFor() != 0 || path == null) {
        throw new IOException("Run this to see why it fails: " + String.join(" ", command));
      }
      return path;
    }
  }
}
