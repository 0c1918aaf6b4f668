package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Sets and checks the modes of files. Only {@link #modeOf} needs a system that has them. */
public final class Modes {
  private Modes() {}

  public static boolean exist() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  }

  public static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  public static void openToAll(Path path) throws IOException {
    if (exist()) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  public static void assertPrivate(Path path) throws IOException {
    if (exist()) {
      assertTrue(modeOf(path).endsWith("------"), path + " has " + modeOf(path));
    }
  }
}
