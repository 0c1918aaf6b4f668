package io.github.skywalker.examples.journey.server.tracking;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The tracking clients of this server. The caller reports the reads and the changes of a key in the
 * order of their executions: a static group does that while its database is locked, and a managed
 * group through its events. Thread: any.
 */
public final class Tracking {
  private final Map<Long, Tracker> connected = new ConcurrentHashMap<>();
  private final Set<Tracker> enabled = ConcurrentHashMap.newKeySet();
  private final List<Tracker> broadcasting = new CopyOnWriteArrayList<>();
  private final TrackedKeys keys;

  /** Creates a tracking whose table of keys takes at most the given memory. */
  public Tracking(long maxBytes) {
    keys = new TrackedKeys(maxBytes, (key, readers) -> invalidate(key, readers, null));
  }

  /**
   * Registers a connection, so that it can track keys, or receive the messages of another one.
   *
   * @param onMessage called on any thread when {@link Invalidations#take} has a result
   */
  public Tracker connect(long id, Runnable onMessage) {
    Tracker tracker = new Tracker(this, id, new Invalidations(onMessage));
    connected.put(id, tracker);
    return tracker;
  }

  void disconnect(long id) {
    connected.remove(id);
  }

  @Nullable Tracker find(long id) {
    return connected.get(id);
  }

  synchronized void enable(Tracker tracker, boolean broadcasts) {
    if (enabled.add(tracker) && broadcasts) {
      broadcasting.add(tracker);
    }
  }

  synchronized void disable(Tracker tracker) {
    broadcasting.remove(tracker);
    if (enabled.remove(tracker) && enabled.isEmpty()) {
      keys.clear();
    }
  }

  void read(byte[] key, long client) {
    keys.add(key, client);
  }

  /**
   * Called when a key is changed or removed.
   *
   * @param writer the client of this server whose command does that, or null
   */
  public void changed(byte[] key, @Nullable Tracker writer) {
    if (enabled.isEmpty()) {
      return;
    }
    invalidate(key, keys.remove(key), writer);
    for (Tracker tracker : broadcasting) {
      tracker.anyKeyChanged(key, writer);
    }
  }

  private void invalidate(byte[] key, long[] readers, @Nullable Tracker writer) {
    for (long id : readers) {
      Tracker reader = connected.get(id);
      if (reader != null) {
        reader.readKeyChanged(key, writer);
      }
    }
  }

  /** Tells all clients to empty their caches. */
  public void invalidateAll() {
    keys.clear(); // First, so that the message follows each read that the table forgets.
    enabled.forEach(Tracker::allKeysChanged);
  }

  public int clientCount() {
    return enabled.size();
  }

  /** Returns the lines for the section "Stats" of INFO. */
  public List<String> describe() {
    return List.of(
        "tracking_total_keys:" + keys.size(),
        "tracking_total_items:" + keys.reads(),
        "tracking_total_prefixes:" + broadcasting.stream().mapToLong(Tracker::prefixCount).sum());
  }
}
