package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The blocking commands that wait on this server. Commands that compete for the elements of a key
 * form a queue, in the order of their arrival. When the key changes, the first command of each of
 * its queues tries again. When that command ends, the next one tries. Thread: any.
 */
public final class BlockedClients {
  /**
   * For each key, its queues by {@link BlockedCommand#queue}. Changes of the outer map, and all use
   * of its values, are guarded by {@code this}.
   */
  private final Map<Bytes, Map<Object, Set<BlockedCommand>>> byKey = new ConcurrentHashMap<>();

  private int waiting;

  synchronized void add(BlockedCommand command) {
    command.keys().forEach(key -> add(command, key));
  }

  synchronized void add(BlockedCommand command, Bytes key) {
    byKey
        .computeIfAbsent(key, each -> new LinkedHashMap<>(2))
        .computeIfAbsent(command.queue(), each -> new LinkedHashSet<>(2))
        .add(command);
  }

  /** Returns whether a command is the first in its queue for one of its keys. */
  synchronized boolean isFirst(BlockedCommand command, Bytes key) {
    Map<Object, Set<BlockedCommand>> queues = Objects.requireNonNull(byKey.get(key));
    return Objects.requireNonNull(queues.get(command.queue())).iterator().next().equals(command);
  }

  /** Counts a command whose first attempt has found nothing. */
  synchronized void beginWaiting() {
    waiting++;
  }

  synchronized void remove(BlockedCommand command, boolean hasWaited) {
    waiting -= hasWaited ? 1 : 0;
    command.keys().forEach(key -> remove(command, key));
  }

  synchronized void remove(BlockedCommand command, Bytes key) {
    Map<Object, Set<BlockedCommand>> queues = Objects.requireNonNull(byKey.get(key));
    Set<BlockedCommand> queue = Objects.requireNonNull(queues.get(command.queue()));
    boolean wasFirst = queue.iterator().next().equals(command);
    queue.remove(command);
    if (queue.isEmpty()) {
      queues.remove(command.queue());
    } else if (wasFirst) {
      queue.iterator().next().wake(key);
    }
    if (queues.isEmpty()) {
      byKey.remove(key);
    }
  }

  /** Called when a change of a key, in any database, may end the waiting of a command. */
  public void keyReady(byte[] key) {
    if (!byKey.isEmpty()) {
      wakeFirst(new Bytes(key));
    }
  }

  /** Called when any key may have changed. */
  public void allKeysReady() {
    byKey.keySet().forEach(this::wakeFirst);
  }

  private synchronized void wakeFirst(Bytes key) {
    for (Set<BlockedCommand> queue : byKey.getOrDefault(key, Map.of()).values()) {
      queue.iterator().next().wake(key);
    }
  }

  /** Returns the number of commands that have found nothing, and wait. */
  public synchronized int count() {
    return waiting;
  }

  /** Whether no command is registered, not even one in its first attempt. */
  public boolean isEmpty() {
    return byKey.isEmpty();
  }
}
