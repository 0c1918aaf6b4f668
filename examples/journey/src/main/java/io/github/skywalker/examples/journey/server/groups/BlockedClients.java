package io.github.skywalker.examples.journey.server.groups;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The blocking commands that wait on this server, in the order of their arrival. When a key is
 * created, the first command that waits for the key tries again. When that command ends, the next
 * one tries. Thread: any.
 */
public final class BlockedClients {

  /** Changes of the map, and all use of its sets, are guarded by {@code this}. */
  private final Map<ByteBuffer, Set<BlockedCommand>> byKey = new ConcurrentHashMap<>();

  private int count;

  synchronized void add(BlockedCommand command) {
    count++;
    for (ByteBuffer key : command.keys()) {
      byKey.computeIfAbsent(key, each -> new LinkedHashSet<>()).add(command);
    }
  }

  synchronized void remove(BlockedCommand command) {
    count--;
    for (ByteBuffer key : command.keys()) {
      Set<BlockedCommand> waiting = Objects.requireNonNull(byKey.get(key));
      boolean wasFirst = waiting.iterator().next().equals(command);
      waiting.remove(command);
      if (waiting.isEmpty()) {
        byKey.remove(key);
      } else if (wasFirst) {
        wakeFirst(key);
      }
    }
  }

  /** Called when a list or a sorted set has been created. */
  public void keyReady(byte[] key) {
    if (!byKey.isEmpty()) {
      wakeFirst(ByteBuffer.wrap(key));
    }
  }

  /** Called when any key may have changed. */
  public void allKeysReady() {
    byKey.keySet().forEach(this::wakeFirst);
  }

  private synchronized void wakeFirst(ByteBuffer key) {
    Set<BlockedCommand> waiting = byKey.get(key);
    if (waiting != null) {
      waiting.iterator().next().wake();
    }
  }

  public synchronized int count() {
    return count;
  }
}
