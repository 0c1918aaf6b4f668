package io.github.skywalker.examples.torture.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Lists and deletes directories with all their content. A missing directory counts as empty. */
public final class FileTrees {

  private FileTrees() {}

  /** Returns the regular files in their sorted order. A node may change them meanwhile. */
  public static List<Path> files(Path directory) {
    List<Path> found = new ArrayList<>();
    File[] entries = directory.toFile().listFiles();
    if (entries != null) {
      for (File entry : entries) {
        found.addAll(entry.isFile() ? List.of(entry.toPath()) : files(entry.toPath()));
      }
    }
    found.sort(Comparator.naturalOrder());
    return found;
  }

  /** Returns the sum of the lengths of the files. */
  static long size(Path directory) {
    return files(directory).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  public static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
