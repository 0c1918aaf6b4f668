package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The bytes that this process has read and written, as Linux counts them for each thread. The
 * background threads of RocksDB flush and compact; all other threads count as the library.
 *
 * @param libraryRead includes reads from the page cache
 */
record DiskTraffic(long libraryRead, long libraryWritten, long rocksWritten) {
  private static final Path PROCESS = Path.of("/proc/self");
  private static final Duration QUIET = Duration.ofMillis(200);

  /** Finds the threads of RocksDB, which live from the first database to the end of the process. */
  static List<Path> rocksThreads() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> threads = Files.list(PROCESS.resolve("task"))) {
      for (Path thread : threads.toList()) {
        try {
          if (Files.readString(thread.resolve("comm")).startsWith("rocksdb:")) {
            found.add(thread);
          }
        } catch (IOException failure) {
          if (Files.exists(thread)) { // Otherwise the thread has ended since the listing.
            throw failure;
          }
        }
      }
    }
    if (found.isEmpty()) {
      throw new IOException(
          "No thread in " + PROCESS + " has a name of RocksDB; use Linux with glibc.");
    }
    return found;
  }

  /** Returns the totals since the start of the process. */
  static DiskTraffic read(List<Path> rocksThreads) throws IOException {
    long read = 0;
    long written = 0;
    for (Path thread : rocksThreads) {
      read += counter(thread, "rchar");
      written += counter(thread, "write_bytes");
    }
    return new DiskTraffic(
        counter(PROCESS, "rchar") - read, counter(PROCESS, "write_bytes") - written, written);
  }

  /** Like {@link #read}, when RocksDB has stopped writing. */
  static DiskTraffic readWhenQuiet(List<Path> rocksThreads) throws IOException {
    DiskTraffic before;
    DiskTraffic now = read(rocksThreads);
    do {
      before = now;
      Waiting.sleep(QUIET);
      now = read(rocksThreads);
    } while (now.rocksWritten != before.rocksWritten || isAnyBusy(rocksThreads));
    return now;
  }

  /** A thread that waits for a sync or a processor writes nothing, but it is not sleeping. */
  private static boolean isAnyBusy(List<Path> threads) throws IOException {
    for (Path thread : threads) {
      if (!field(thread.resolve("status"), "State").startsWith("S")) {
        return true;
      }
    }
    return false;
  }

  private static long counter(Path owner, String name) throws IOException {
    return Long.parseLong(field(owner.resolve("io"), name));
  }

  private static String field(Path file, String name) throws IOException {
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(name + ":")) {
        return line.substring(name.length() + 1).strip();
      }
    }
    throw new IOException(file + " lacks the field " + name);
  }

  DiskTraffic minus(DiskTraffic earlier) {
    return new DiskTraffic(
        libraryRead - earlier.libraryRead,
        libraryWritten - earlier.libraryWritten,
        rocksWritten - earlier.rocksWritten);
  }
}
