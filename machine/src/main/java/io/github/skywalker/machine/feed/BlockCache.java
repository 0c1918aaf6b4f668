package io.github.skywalker.machine.feed;

import io.github.skywalker.proto.EventBlock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The blocks of events that were written or read last, for all groups of a node. Thread: any. */
public final class BlockCache {
  private static final long MAX_BYTES = 16 << 20;

  /** The approximate memory of an event in addition to its bytes. */
  private static final int EVENT_OVERHEAD_BYTES = 160;

  private final Map<Object, EventBlock> blocks = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  /** The blocks that could not be written. They are not in this cache, and have their own bound. */
  final UnwrittenEvents unwritten = new UnwrittenEvents();

  /** Creates an empty cache. */
  public BlockCache() {}

  synchronized @Nullable EventBlock get(Object key) {
    return blocks.get(key);
  }

  synchronized void put(Object key, EventBlock block) {
    if (blocks.putIfAbsent(key, block) == null) {
      bytes += weight(block);
    }
    for (Iterator<EventBlock> oldest = blocks.values().iterator(); bytes > MAX_BYTES; ) {
      bytes -= weight(oldest.next());
      oldest.remove();
    }
  }

  private static long weight(EventBlock block) {
    return block.getSerializedSize() + (long) EVENT_OVERHEAD_BYTES * block.getEventsCount();
  }

  /**
   * The sizes of the events that wait in memory because the disk refuses them, for all groups of a
   * node. Thread: any.
   */
  static final class UnwrittenEvents {
    private static final long MAX_BYTES = 64 << 20;

    /** A log counts for as long as it takes memory, also after its group has ended. */
    private record Part(WeakReference<EventLog> log, long bytes) {}

    private final List<Part> parts = new ArrayList<>();

    /** Notes the size that a log holds now. Returns whether all logs together keep the bound. */
    synchronized boolean hold(EventLog log, long bytes) {
      release(log);
      parts.add(new Part(new WeakReference<>(log), bytes));
      return parts.stream().mapToLong(Part::bytes).sum() <= MAX_BYTES;
    }

    /** Notes that a log holds no such events any more. */
    synchronized void release(EventLog log) {
      parts.removeIf(part -> part.log.refersTo(log) || part.log.refersTo(null));
    }
  }
}
