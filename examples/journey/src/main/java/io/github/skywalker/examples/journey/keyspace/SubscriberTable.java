package io.github.skywalker.examples.journey.keyspace;

import com.google.common.primitives.Ints;
import io.github.skywalker.machine.rocksdb.Row;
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
  private static final int CACHED_CHANNELS = 256;
  private static final int CACHED_NAME_BYTES = 128;

  /** The bytes of a record's key before the name: the type, the server and the kind. */
  private static final int HEADER_BYTES = 2 + Integer.BYTES;

  private final Keyspace keys;
  private final SortedMap<Integer, ServerSession> sessions;

  /** The sums over all servers for some channels. */
  private final Map<Topic, Long> channels = new HashMap<>();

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
    channels.clear();
    patterns = null;
  }

  /** Sets the number of subscribers of a topic on a server that has a session. */
  public void set(int server, Topic topic, int count) {
    channels.remove(topic);
    if (topic.kind() == SubscriptionKind.PATTERN && patterns != null) {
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
    Long cached = channels.get(topic);
    if (cached != null) {
      return cached;
    }
    long sum = 0;
    for (int server : sessions.keySet()) {
      sum += stored(server, topic);
    }
    if (topic.name().length() <= CACHED_NAME_BYTES) {
      if (channels.size() == CACHED_CHANNELS) {
        channels.clear();
      }
      channels.put(topic, sum);
    }
    return sum;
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
