package io.github.skywalker.examples.journey.server.tracking;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for one connection. Too many of them are replaced by the single message
 * that invalidates all keys, so a slow client needs little memory and stays correct. Thread: any.
 */
public final class Invalidations {
  private static final int MAX_BYTES = 1 << 20;

  /** The memory of a waiting key besides its name. */
  private static final int KEY_BYTES = 96;

  /** Messages that are taken together, and their size. */
  public record Batch(Reply messages, int bytes) {}

  private final Runnable onMessage;

  /** Each key with its prefix, or with null if it was read. Guarded by {@code this}. */
  private Map<Bytes, @Nullable String> keys = new LinkedHashMap<>();

  private boolean hasAllKeys;
  private long brokenRedirect;

  /** Positive if any message waits. Changes are guarded by {@code this}. */
  private volatile int bytes;

  Invalidations(Runnable onMessage) {
    this.onMessage = onMessage;
  }

  int bytes() {
    return bytes;
  }

  public boolean isEmpty() {
    return bytes == 0;
  }

  synchronized void add(byte[] key, @Nullable String prefix) {
    if (hasAllKeys || keys.containsKey(new Bytes(key))) {
      return;
    }
    if (bytes + KEY_BYTES + key.length > MAX_BYTES) {
      addAll();
    } else {
      keys.put(new Bytes(key), prefix);
      resize(bytes + KEY_BYTES + key.length);
    }
  }

  synchronized void addAll() {
    keys = new LinkedHashMap<>();
    hasAllKeys = true;
    resize(KEY_BYTES);
  }

  synchronized void addBrokenRedirect(long id) {
    brokenRedirect = id;
    resize(Math.max(bytes, KEY_BYTES));
  }

  private void resize(int newBytes) {
    boolean wasEmpty = isEmpty();
    bytes = newBytes;
    if (wasEmpty) {
      onMessage.run();
    }
  }

  /** Removes the waiting messages. In RESP2, only a subscriber can receive them. */
  public synchronized Batch take(boolean resp3, boolean isSubscribed) {
    Map<Bytes, @Nullable String> taken = keys;
    boolean takesAllKeys = hasAllKeys;
    long broken = brokenRedirect;
    Batch batch =
        new Batch(
            to -> {
              if (resp3 || isSubscribed) {
                write(takesAllKeys, taken, resp3, to);
              }
              if (resp3 && broken != 0) {
                to.push(2);
                to.bulk("tracking-redir-broken");
                to.number(broken);
              }
            },
            bytes);
    keys = new LinkedHashMap<>();
    hasAllKeys = false;
    brokenRedirect = 0;
    bytes = 0;
    return batch;
  }

  /** Writes one message for each key that was read, and one for each prefix. */
  private static void write(
      boolean allKeys, Map<Bytes, @Nullable String> keys, boolean resp3, ReplyWriter to) {
    if (allKeys) {
      begin(resp3, to);
      to.nothing();
    }
    Map<String, Set<Bytes>> byPrefix = new TreeMap<>();
    keys.forEach((key, prefix) -> {
      if (prefix == null) {
        write(Set.of(key), resp3, to);
      } else {
        byPrefix.computeIfAbsent(prefix, each -> new TreeSet<>()).add(key);
      }
    });
    byPrefix.values().forEach(names -> write(names, resp3, to));
  }

  private static void write(Set<Bytes> names, boolean resp3, ReplyWriter to) {
    begin(resp3, to);
    to.array(names.size());
    names.forEach(name -> to.bulk(name.array()));
  }

  private static void begin(boolean resp3, ReplyWriter to) {
    to.push(resp3 ? 2 : 3);
    if (!resp3) {
      to.bulk("message");
    }
    to.bulk(resp3 ? "invalidate" : "__redis__:invalidate");
  }
}
