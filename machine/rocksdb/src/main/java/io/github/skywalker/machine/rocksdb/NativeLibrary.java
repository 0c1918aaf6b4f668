package io.github.skywalker.machine.rocksdb;

import com.google.common.base.Throwables;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the native library of RocksDB. Thread: any. */
final class NativeLibrary {
  private static final Logger log = LoggerFactory.getLogger(NativeLibrary.class);

  /** Guarded by the class. */
  private static boolean isLoaded;

  private NativeLibrary() {}

  /**
   * Loads the library, unless it is loaded.
   *
   * @param library a directory that keeps the library between starts; null for a temporary file
   */
  static synchronized void load(@Nullable Path library) throws IOException {
    if (isLoaded) {
      return;
    }
    try {
      if (library == null || !loadFrom(library)) {
        RocksDB.loadLibrary();
      }
      isLoaded = true;
    } catch (LinkageError | RuntimeException failure) {
      throw new IOException(
          "The native library of RocksDB cannot be loaded: "
              + Throwables.getRootCause(failure).getMessage()
              + ". Name a directory that allows executable files in ROCKSDB_SHAREDLIB_DIR, or one"
              + " with a library for this processor in -Djava.library.path.",
          failure);
    }
  }

  /**
   * Keeps the library in a directory, because a killed process leaves its temporary files behind.
   */
  private static boolean loadFrom(Path directory) {
    URL packed = RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
    try {
      if (packed == null || !(packed.openConnection() instanceof JarURLConnection jar)) {
        return false;
      }
      DataPaths.create(directory);
      Path file = directory.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
      if (!Files.exists(file)
          || MoreFiles.asByteSource(file).hash(Hashing.crc32()).padToLong()
              != jar.getJarEntry().getCrc()) {
        try (InputStream in = jar.getInputStream()) {
          Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
        }
      }
      RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
      return true;
    } catch (IOException | UnsatisfiedLinkError unusable) {
      log.info(
          "Loading RocksDB from a temporary file instead of {}: {}",
          directory,
          unusable.toString());
      return false;
    }
  }
}
