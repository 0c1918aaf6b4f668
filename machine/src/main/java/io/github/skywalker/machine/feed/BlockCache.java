package io.github.skywalker.machine.feed;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.github.skywalker.proto.EventBlock;
import java.util.Map;
import java.util.WeakHashMap;

/** The blocks of events that were written or read last, for all groups of a node. Thread: any. */
public final class BlockCache {
  private static final long MAX_BYTES = 16 << 20;

  /** The approximate memory of an event in addition to its bytes. */
  private static final int EVENT_OVERHEAD_BYTES = 160;

  /** With one segment, the cache drops the least recently used block of all. */
  final Cache<Object, EventBlock> blocks =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(MAX_BYTES)
          .weigher(BlockCache::weight)
          .build();

  /** The blocks that could not be written. They are not in this cache, and have their own bound. */
  final UnwrittenEvents unwritten = new UnwrittenEvents();

  private static int weight(Object key, EventBlock block) {
    return block.getSerializedSize() + EVENT_OVERHEAD_BYTES * block.getEventsCount();
  }

  /**
   * The sizes of the events that wait in memory because the disk refuses them, for all groups of a
   * node. Thread: any.
   */
  static final class UnwrittenEvents {
    private static final long MAX_BYTES = 64 << 20;

    /** A log counts for as long as it takes memory, also after its group has ended. */
    private final Map<EventLog, Long> byLog = new WeakHashMap<>();

    /** Notes the size that a log holds now. Returns whether all logs together keep the bound. */
    synchronized boolean hold(EventLog log, long bytes) {
      byLog.put(log, bytes);
      return byLog.values().stream().mapToLong(Long::longValue).sum() <= MAX_BYTES;
    }

    /** Notes that a log holds no such events any more. */
    synchronized void release(EventLog log) {
      byLog.remove(log);
    }
  }
}
