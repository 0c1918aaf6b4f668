package io.github.skywalker.examples.journey.store;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import java.util.concurrent.Semaphore;

/** Divides the memory of a server, by the size of its heap. All its groups share each amount. */
public final class MemoryBudget {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** The part of the heap that is kept free for the largest command. */
  private static final long COMMAND_BYTES = 192 << 20;

  /** The caches of keys and pages, in the heap. */
  static final long CACHE_BYTES = Math.max(HEAP_BYTES / 16, (HEAP_BYTES - COMMAND_BYTES) / 4);

  /** The block cache and the write buffers of RocksDB, outside of the heap. */
  static final long NATIVE_BYTES = Longs.constrainToRange(HEAP_BYTES / 8, 32 << 20, 1 << 30);

  /** The offer of this server for the {@link ScriptMemory}. */
  public static final long SCRIPT_BYTES = ScriptMemory.offer(HEAP_BYTES);

  /** One permit for each large command that may run at the same time. */
  static final Semaphore LARGE_COMMANDS =
      new Semaphore((int) Math.max(1, HEAP_BYTES / (3 * COMMAND_BYTES)), true);

  private MemoryBudget() {}

  /** Returns a fraction of the heap for a queue of the library, within two bounds. */
  public static long share(int divisor, long least, long most) {
    return Longs.constrainToRange(HEAP_BYTES / divisor, least, most);
  }
}
