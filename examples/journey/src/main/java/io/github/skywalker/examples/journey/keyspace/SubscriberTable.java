package io.github.skywalker.examples.journey.keyspace;

import com.google.common.primitives.Ints;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of subscribers on the servers that have a {@link ServerSession}. Each group has all
 * of them, because a script in any group can publish on any channel. The table is on disk, with one
 * record for each server and topic. Not thread-safe.
 */
public final class SubscriberTable implements SubscriberCounts {
  private static final int CACHE_BYTES = 1 << 20;

  /** The memory of a cached channel besides its name. */
  private static final int CHANNEL_BYTES = 128;

  /** The content of {@link #channels}. It differs between replicas, and changes no result. */
  private enum Cached {
    NOT_LOADED,
    /** All channels that have subscribers, so that PUBLISH needs no disk. */
    ALL,
    /** The channels of recent commands, because all of them would not fit. */
    SOME
  }

  /** The bytes of a record's key before the name: the type, the server and the kind. */
  private static final int HEADER_BYTES = 2 + Integer.BYTES;

  private final Keyspace keys;
  private final SortedMap<Integer, ServerSession> sessions;

  /** The sums over all servers for some channels. */
  private final Map<Topic, Long> channels = new HashMap<>();

  private Cached cached = Cached.NOT_LOADED;
  private long cachedBytes;

  /** The sums over all servers for all patterns; null until a command needs them. */
  private @Nullable SortedMap<Bytes, Long> patterns;

  SubscriberTable(Keyspace keys) {
    this.keys = keys;
    this.sessions = ServerSession.allIn(keys.state.notes);
  }

  public boolean hasSessions() {
    return !sessions.isEmpty();
  }

  public @Nullable ServerSession session(int server) {
    return sessions.get(server);
  }

  public void putSession(int server, ServerSession session) {
    sessions.put(server, session);
    keys.note(ServerSession.noteName(server), session.noteText());
  }

  /** Removes the session of a server, and its subscribers. */
  public void removeSession(int server) {
    clear(server);
    sessions.remove(server);
    keys.removeNote(ServerSession.noteName(server));
  }

  /** Removes the subscribers of a server. */
  public void clear(int server) {
    keys.records.deleteRange(key(server, 0, Bytes.EMPTY), key(server, 0xff, Bytes.EMPTY));
    resetCache(Cached.NOT_LOADED);
    patterns = null;
  }

  /** Sets the number of subscribers of a topic on a server that has a session. */
  public void set(int server, Topic topic, int count) {
    if (topic.kind() != SubscriptionKind.PATTERN) {
      if (cached == Cached.ALL || channels.containsKey(topic)) {
        cache(topic, channels.getOrDefault(topic, 0L) + count - stored(server, topic));
      }
    } else if (patterns != null) {
      long added = (long) count - stored(server, topic);
      patterns.compute(
          new Bytes(topic.bytes()),
          (name, before) -> {
            long sum = (before == null ? 0 : before) + added;
            return sum == 0 ? null : sum;
          });
    }
    byte[] key = key(server, topic.kind().code(), topic.bytes());
    if (count == 0) {
      keys.records.delete(key);
    } else {
      keys.records.put(key, Ints.toByteArray(count));
    }
  }

  @Override
  public long subscribers(Topic topic) {
    if (sessions.isEmpty() || topic.name().length() > DataLimits.KEY_BYTES) {
      return 0;
    }
    keys.countWork(sessions.size() * (1L + topic.name().length() / Keyspace.BYTES_PER_STEP));
    if (cached == Cached.NOT_LOADED) {
      loadChannels();
    }
    Long known = channels.get(topic);
    if (known != null || cached == Cached.ALL) {
      return known == null ? 0 : known;
    }
    long sum = 0;
    for (int server : sessions.keySet()) {
      sum += stored(server, topic);
    }
    cache(topic, sum);
    return sum;
  }

  private void loadChannels() {
    resetCache(Cached.ALL);
    try {
      keys.records.visit(
          Layout.start(Layout.SUBSCRIBERS), Layout.end(Layout.SUBSCRIBERS), this::load);
    } catch (RuntimeException interrupted) {
      resetCache(Cached.NOT_LOADED); // For example, a read must not wait for the disk.
      throw interrupted;
    }
  }

  /** Adds a record to the cache. Returns whether all records have fit. */
  private boolean load(Row row) {
    Topic topic = Topic.of(SubscriptionKind.ofCode(row.key()[HEADER_BYTES - 1]), nameOf(row));
    if (topic.kind() != SubscriptionKind.PATTERN) {
      cache(topic, channels.getOrDefault(topic, 0L) + Ints.fromByteArray(row.value()));
    }
    return cached == Cached.ALL;
  }

  private void cache(Topic topic, long sum) {
    int bytes = CHANNEL_BYTES + topic.name().length();
    if (sum == 0 && cached == Cached.ALL) {
      cachedBytes -= channels.remove(topic) == null ? 0 : bytes;
    } else {
      cachedBytes += channels.put(topic, sum) == null ? bytes : 0;
    }
    if (cachedBytes > CACHE_BYTES) {
      resetCache(Cached.SOME);
    }
  }

  private void resetCache(Cached content) {
    channels.clear();
    cachedBytes = 0;
    cached = content;
  }

  @Override
  public void forEachName(SubscriptionKind kind, Consumer<byte[]> action) {
    forEach(kind, row -> action.accept(nameOf(row)));
  }

  @Override
  public int patternCount() {
    return patterns().size();
  }

  /** Returns all patterns with their numbers of subscribers. The caller must not change the map. */
  public SortedMap<Bytes, Long> patterns() {
    if (patterns == null) {
      SortedMap<Bytes, Long> sums = new TreeMap<>();
      forEach(
          SubscriptionKind.PATTERN,
          row ->
              sums.merge(
                  new Bytes(nameOf(row)), (long) Ints.fromByteArray(row.value()), Long::sum));
      patterns = sums;
    }
    return patterns;
  }

  private int stored(int server, Topic topic) {
    byte[] count = keys.records.get(key(server, topic.kind().code(), topic.bytes()));
    return count == null ? 0 : Ints.fromByteArray(count);
  }

  private void forEach(SubscriptionKind kind, Consumer<Row> action) {
    for (int server : sessions.keySet()) {
      keys.records.forEach(
          key(server, kind.code(), Bytes.EMPTY), key(server, kind.code() + 1, Bytes.EMPTY), action);
    }
  }

  private static byte[] key(int server, int kind, byte[] name) {
    return ByteBuffer.allocate(HEADER_BYTES + name.length)
        .put(Layout.SUBSCRIBERS)
        .putInt(server)
        .put((byte) kind)
        .put(name)
        .array();
  }

  private static byte[] nameOf(Row row) {
    return Arrays.copyOfRange(row.key(), HEADER_BYTES, row.key().length);
  }
}
