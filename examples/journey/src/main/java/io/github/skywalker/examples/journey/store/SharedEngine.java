package io.github.skywalker.examples.journey.store;

import io.github.skywalker.machine.rocksdb.RocksEngine;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The engine of all databases of the process, whose memory follows from the heap. Thread: any. */
final class SharedEngine {
  private static @Nullable RocksEngine engine;

  private SharedEngine() {}

  /**
   * Returns the engine. The first call loads the native library.
   *
   * @param library a directory that keeps the library between starts; null for a temporary file
   */
  static synchronized RocksEngine get(@Nullable Path library) throws IOException {
    if (engine == null) {
      RocksEngine.Builder builder = RocksEngine.builder().memoryBytes(MemoryBudget.NATIVE_BYTES);
      engine = (library == null ? builder : builder.libraryDirectory(library)).build();
    }
    return engine;
  }
}
