package io.github.skywalker.examples.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The packages that the manual promises. Its table is the only list of them. */
final class PromisedApi {

  /** The release with which the tests compare this build. */
  static final String LAST_RELEASE = "0.8.0";

  private static final Pattern ROW =
      Pattern.compile(
          "^\\| `(io\\.github\\.skywalker\\.[a-z.]+)` \\| `skywalker-", Pattern.MULTILINE);

  /** The full names of the packages. Their subpackages are not included. */
  static final List<String> PACKAGES = read();

  private PromisedApi() {}

  /** Whether the type with this binary name is in a promised package. */
  static boolean contains(String type) {
    return PACKAGES.contains(type.substring(0, Math.max(0, type.lastIndexOf('.'))));
  }

  private static List<String> read() {
    try {
      return ROW.matcher(Files.readString(Builds.ROOT.resolve("api/docs/compatibility.md")))
          .results()
          .map(row -> row.group(1))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
