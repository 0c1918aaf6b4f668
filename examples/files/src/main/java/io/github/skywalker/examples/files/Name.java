package io.github.skywalker.examples.files;

import io.github.skywalker.api.typed.RefusedException;
import java.util.stream.Stream;

/**
 * The key of a file or folder. The entries of one folder are neighbours in a table.
 *
 * @param folder a path; empty for the root
 */
public record Name(String tenant, String folder, String last) {
  private static final int MAX_PATH_CHARACTERS = 1_000;

  /** Divides a path such as {@code /docs/plan.txt}, or refuses it. */
  static Name of(String tenant, String path) {
    if (path.length() > MAX_PATH_CHARACTERS
        || !path.startsWith("/")
        || path.chars().anyMatch(Character::isISOControl)
        || Stream.of(path.split("/", -1)).skip(1).anyMatch(part -> part.matches("\\.{0,2}"))) {
      throw RefusedException.of(
          new Problem.Invalid("A path has the form /folder/name, and at most 1,000 characters"));
    }
    int slash = path.lastIndexOf('/');
    return new Name(tenant, path.substring(0, slash), path.substring(slash + 1));
  }

  String path() {
    return folder + "/" + last;
  }
}
