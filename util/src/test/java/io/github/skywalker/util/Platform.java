package io.github.skywalker.util;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Skips a test that needs a feature which this computer lacks. */
public final class Platform {

  private Platform() {}

  /** Needs an address such as 127.0.0.2. By default, macOS has only 127.0.0.1. */
  public static void assumeLoopbackAddress(String address) throws IOException {
    try {
      new ServerSocket(0, 1, InetAddress.getByName(address)).close();
    } catch (BindException missing) {
      abort("This computer does not have the address " + address);
    }
  }

  /** Creates a symbolic link. On Windows, this needs a privilege that most users lack. */
  public static Path symbolicLink(Path link, Path target) throws IOException {
    if (!OperatingSystem.IS_WINDOWS) {
      return Files.createSymbolicLink(link, target);
    }
    try {
      Files.createSymbolicLink(link, target);
    } catch (FileSystemException refused) {
      abort("This user cannot create symbolic links: " + refused.getMessage());
    }
    assumeTrue(Files.isSymbolicLink(link), "Wine reports success without creating the link");
    return link;
  }

  /** Resolves a name that is not ASCII. The JVM can use such a name only in a suitable locale. */
  public static Path resolveUnicode(Path directory, String name) {
    try {
      return directory.resolve(name);
    } catch (InvalidPathException unmappable) {
      return abort("The locale does not allow this file name; set LC_ALL=C.UTF-8");
    }
  }
}
