package io.github.skywalker.testkit;

import io.github.skywalker.api.records.Service;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Compares the types of a service with those of its last release. It needs {@code
 * skywalker-records}.
 *
 * <pre>{@code
 * StoredTypes.check(SERVICE, Path.of("src/test/resources/released-types.txt"));
 * }</pre>
 */
public final class StoredTypes {
  /** With this system property set to {@code true}, a check that passes also writes its file. */
  public static final String STORE = "skywalker.storeTypes";

  private StoredTypes() {}

  /**
   * Fails if data or programs of the last release would not work with a service.
   *
   * @param released the description of the last release. Write it with {@link #STORE} at each
   *     release, and keep it with the sources.
   * @throws AssertionError with each forbidden change and its remedy, or if the file is missing,
   *     cut off or edited
   * @throws UncheckedIOException if the file cannot be read or written
   */
  @SuppressWarnings("exports") // A transitive module would be required of all users of the kit.
  public static void check(Service service, Path released) {
    check(service, released.toAbsolutePath(), Boolean.getBoolean(STORE));
  }

  static void check(Service service, Path released, boolean stores) {
    try {
      if (Files.exists(released)) {
        compare(service, released);
      } else if (!stores) {
        throw new AssertionError(
            String.format(
                "%s does not exist. Run this test in your last release with -D%s=true, and keep the"
                    + " file with your sources.",
                released, STORE));
      }
      if (stores) {
        Files.createDirectories(released.resolveSibling(""));
        Files.writeString(released, service.describe());
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot use the description of types " + released, failure);
    }
  }

  private static void compare(Service service, Path released) throws IOException {
    List<String> changes;
    try {
      changes = service.forbiddenChangesSince(Files.readString(released));
    } catch (IllegalArgumentException invalid) {
      throw new AssertionError(
          String.format(
              "%s: %s. Get the file back from your version control. Or delete it, and run this test"
                  + " with the types of your last release and -D%s=true.",
              released, invalid.getMessage(), STORE),
          invalid);
    }
    if (!changes.isEmpty()) {
      throw new AssertionError(
          "These changes are forbidden after the release in "
              + released
              + ":\n- "
              + String.join("\n- ", changes));
    }
  }
}
