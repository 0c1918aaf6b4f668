package io.github.skywalker.machine.rocksdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the native library of RocksDB. Thread: any. */
final class NativeLibrary {
  private static final Logger log = LoggerFactory.getLogger(NativeLibrary.class);

  /** A relocation changes this name together with the class. */
  private static final String ROCKSDB = "org.rocksdb.RocksDB";

  /** Guarded by the class. */
  private static boolean isLoaded;

  private NativeLibrary() {}

  /**
   * Loads the library, unless it is loaded, and checks its version.
   *
   * @param library a directory that keeps the library between starts; null for a temporary file
   */
  static synchronized void load(@Nullable Path library) throws IOException {
    if (isLoaded) {
      return;
    }
    // RocksDB's own use of this variable lets processes overwrite the files of each other.
    String named = Strings.emptyToNull(System.getenv("ROCKSDB_SHAREDLIB_DIR"));
    Path directory = library == null && named != null ? Path.of(named) : library;
    try {
      // The jar has no module name, so some builds put it on the class path.
      Module own = NativeLibrary.class.getModule();
      own.addReads(Class.forName(ROCKSDB, false, NativeLibrary.class.getClassLoader()).getModule());
      if (directory == null || !loadFrom(directory)) {
        RocksDB.loadLibrary();
      }
      RocksVersion.running().requireSupported();
      isLoaded = true;
    } catch (NoSuchMethodError old) {
      throw (IOException) RocksVersion.unsupported("an old version").initCause(old);
    } catch (ClassNotFoundException missing) {
      throw new IOException(
          "org.rocksdb:rocksdbjni is missing. Add it to the class path, or to the module path"
              + " together with --add-modules ALL-MODULE-PATH.",
          missing);
    } catch (LinkageError | RuntimeException failure) {
      Throwable root = Throwables.getRootCause(failure);
      String reason = Objects.requireNonNullElse(root.getMessage(), root.getClass().getName());
      throw new IOException(
          "The native library of RocksDB cannot be loaded: " + reason + ". " + remedy(ROCKSDB),
          failure);
    }
  }

  /** Returns the remedy for a failure to load the library. */
  static String remedy(String nameOfClass) {
    // A relocation would also change a constant with this name.
    if (!nameOfClass.startsWith(String.join(".", "org", "rocksdb", ""))) {
      return "Its classes were relocated to "
          + nameOfClass
          + ", but the native library knows only their own names. Exclude RocksDB's package from"
          + " the relocation.";
    }
    return "It needs the C++ runtime libstdc++, on Alpine from \"apk add libstdc++\". If that is"
        + " installed, name a directory that allows executable files in"
        + " ROCKSDB_SHAREDLIB_DIR, or one with a library for this processor in"
        + " -Djava.library.path.";
  }

  /**
   * Keeps the library in a directory, because a killed process leaves its temporary files behind.
   * Several processes may share the directory. They take turns, and no file changes under its final
   * name, since that would crash a process that has loaded it.
   */
  @SuppressWarnings("try") // The lock is only held.
  private static boolean loadFrom(Path directory) {
    URL packed =
        RocksDB.class.getClassLoader().getResource(Environment.getJniLibraryFileName("rocksdb"));
    try {
      if (packed == null || !(packed.openConnection() instanceof JarURLConnection jar)) {
        return false;
      }
      DataPaths.create(directory);
      Path file = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
      if (!isCopyOf(jar, file)) { // A directory with the right file may be read-only.
        try (FileChannel turn = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
            FileLock held = turn.lock()) {
          copyIfDifferent(jar, file);
        }
      }
      RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
      return true;
    } catch (IOException | UnsatisfiedLinkError | OverlappingFileLockException unusable) {
      log.info(
          "Loading RocksDB from a temporary file instead of {}: {}",
          directory,
          unusable.toString());
      return false;
    }
  }

  private static boolean isCopyOf(JarURLConnection jar, Path file) throws IOException {
    return Files.exists(file)
        && MoreFiles.asByteSource(file).hash(Hashing.crc32()).padToLong()
            == jar.getJarEntry().getCrc();
  }

  private static void copyIfDifferent(JarURLConnection jar, Path file) throws IOException {
    if (!isCopyOf(jar, file)) {
      Path partial = file.resolveSibling("partial");
      try (InputStream in = jar.getInputStream()) {
        Files.copy(in, partial, StandardCopyOption.REPLACE_EXISTING);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(partial);
      }
    }
  }
}
