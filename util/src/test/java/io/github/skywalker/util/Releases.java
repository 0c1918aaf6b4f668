package io.github.skywalker.util;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The programs of released versions, and the test data that they have written. */
public final class Releases {

  private Releases() {}

  /** Returns the archives in a directory of the module's test resources, one for each version. */
  public static Stream<Path> archives(String directory) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources", directory))) {
      return files.sorted().toList().stream();
    }
  }

  /** Unpacks an archive into an existing directory. */
  public static void unpack(Path archive, Path directory) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip, path);
        }
      }
    }
  }

  /**
   * Returns the path of a jar of the last release. Builds it if necessary, which takes minutes. The
   * working directory must be that of an example.
   *
   * @param arguments the arguments of {@code .ci/released-build}
   */
  public static String jar(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("../../.ci/released-build"));
    command.addAll(List.of(arguments));
    Process build =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BufferedReader output = build.inputReader()) {
      String jar = output.readLine();
      if (build.waitFor() != 0 || jar == null) {
        throw new IOException("The last release cannot be built; see the output of the build");
      }
      return jar;
    }
  }
}
