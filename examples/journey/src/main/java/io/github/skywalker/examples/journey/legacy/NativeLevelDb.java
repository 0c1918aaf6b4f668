package io.github.skywalker.examples.journey.legacy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Locale;
import org.fusesource.leveldbjni.JniDBFactory;
import org.fusesource.leveldbjni.internal.NativeDB;
import org.iq80.leveldb.DBFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the native engine of LevelDB. By itself, leveldbjni extracts the native library from its
 * jar into a new temporary file at each start, which stays there if the process is killed. This
 * class keeps a single copy in a directory of the application.
 */
final class NativeLevelDb {

  /** The system property that names a directory with the library. */
  private static final String PATH = "library.leveldbjni.path";

  private static final Logger log = LoggerFactory.getLogger(NativeLevelDb.class);

  private static boolean loaded;

  private NativeLevelDb() {}

  /**
   * Loads the library, unless this process has loaded it already. If the directory cannot be used,
   * for example because it is mounted with {@code noexec}, leveldbjni extracts a temporary copy.
   *
   * @param directory the directory for the copy. It is created if necessary. No other process may
   *     use it at the same time.
   * @throws LinkageError if there is no library for this computer
   */
  static synchronized DBFactory load(Path directory) {
    if (!isSupported(System.getProperty("os.arch", ""))) {
      throw new UnsatisfiedLinkError("There is no native LevelDB library for this processor");
    }
    if (!loaded && System.getProperty(PATH) == null && extract(directory.toAbsolutePath())) {
      System.setProperty(PATH, directory.toAbsolutePath().toString());
      try {
        loaded = JniDBFactory.factory != null; // The first use of the class loads the library.
      } finally {
        System.clearProperty(PATH);
      }
    }
    return JniDBFactory.factory;
  }

  /** Whether the jar contains libraries for a processor, in the notation of the JDK. */
  static boolean isSupported(String processor) {
    return processor.toLowerCase(Locale.ROOT).matches("amd64|x86.*|i\\d86");
  }

  /** Makes sure that the directory contains an intact copy which this process can load. */
  @SuppressWarnings("restricted") // The manifest of the jar allows native access.
  private static boolean extract(Path directory) {
    String resource = NativeDB.LIBRARY.getPlatformSpecifcResourcePath();
    Path file = directory.resolve(resource.substring(resource.lastIndexOf('/') + 1));
    try (InputStream in = NativeDB.class.getClassLoader().getResourceAsStream(resource)) {
      if (in == null) {
        return false;
      }
      byte[] library = in.readAllBytes();
      if (!Files.exists(file) || !Arrays.equals(library, Files.readAllBytes(file))) {
        Files.createDirectories(directory);
        replace(file, library);
      }
      System.load(file.toString());
      return true;
    } catch (IOException | UnsatisfiedLinkError unusable) {
      log.info(
          "The native LevelDB library cannot be kept in {}. A temporary copy is used. Reason: {}",
          directory,
          unusable.getMessage());
      return false;
    }
  }

  /** Replaces the file in one step. It may be in use by a process that is about to end. */
  private static void replace(Path file, byte[] content) throws IOException {
    Path written = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.write(written, content);
      Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(written);
    }
  }
}
