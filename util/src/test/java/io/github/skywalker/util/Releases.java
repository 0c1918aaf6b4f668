package io.github.skywalker.util;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The programs of released versions, and the test data that they have written. */
public final class Releases {

  /** The version of the last release. */
  public static final String LAST_VERSION = "0.8.0";

  /** The commit of the last release, as in {@code .ci/released-build}. */
  public static final String LAST_COMMIT = "fec7c894a";

  /** The newest format that the last release knows. */
  public static final int LAST_FORMAT = 8;

  /** The commit of version 0.3.0, the last one without versions of machines and without feeds. */
  public static final String COMMIT_OF_0_3_0 = "29fa508a";

  /** The newest format of each release. */
  private static final Map<String, Integer> FORMATS =
      Map.of(
          "0.1.0",
          1,
          "0.2.0",
          2,
          "0.3.0",
          3,
          "0.4.0",
          4,
          "0.5.0",
          5,
          "0.6.0",
          6,
          "0.7.0",
          7,
          LAST_VERSION,
          LAST_FORMAT);

  private Releases() {}

  /**
   * Returns the archives in a directory of the module's test resources, one for each version. With
   * {@code -DlastRelease}, returns only those of the last release.
   */
  public static Stream<Path> archives(String directory) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources", directory))) {
      return files
          .filter(each -> !Boolean.getBoolean("lastRelease") || formatOf(each) == LAST_FORMAT)
          .sorted()
          .toList()
          .stream();
    }
  }

  /**
   * Returns the newest format of the release that has written the archive VERSION[-VARIANT].zip.
   */
  public static int formatOf(Path archive) {
    String version = archive.getFileName().toString().replaceFirst("(-.*)?\\.zip$", "");
    return Objects.requireNonNull(FORMATS.get(version), "Add the format of " + version);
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
   * Returns the path of a jar of a release, by default of the last one. Builds it if necessary,
   * which takes minutes.
   *
   * @param arguments the arguments of {@code .ci/released-build}
   */
  public static String jar(String... arguments) throws IOException, InterruptedException {
    return CiScripts.pathFrom("released-build", arguments);
  }
}
