package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.api.typed.RefusedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of a {@link TableMachine} from a stream of rows, for {@code GroupImport}. The
 * tables and timers are those of any object of the machine, which stays empty.
 *
 * <pre>{@code
 * Counters counters = new Counters();
 * try (TableStateBuilder state = TableStateBuilder.inMemory(directory)) {
 *   state.put(counters.totals, "visits", 1200L);
 *   state.finish();
 * }
 * }</pre>
 *
 * <p>The rows may come in any order, and the last value of a key counts. The builders of this class
 * keep them on the heap, as the machine does. For a larger state, use {@link
 * RocksTableMachine#stateBuilder}. Not thread-safe.
 */
public final class TableStateBuilder implements Closeable {
  /** Stores the rows and the timers of all groups. */
  interface Sink extends Closeable {
    /** Sets an entry. The key of its shard is null for a single group. */
    void put(byte @Nullable [] shardKey, byte[] key, byte[] value) throws IOException;

    /** Writes the states, with a description of their types unless that is null. */
    void finish(byte @Nullable [] types) throws IOException;
  }

  private final Sink sink;

  /** The machine of the rows; null until the first one. */
  private @Nullable Calls machine;

  TableStateBuilder(Sink sink) {
    this.sink = sink;
  }

  /**
   * Begins the state of a single group.
   *
   * @param directory an empty directory, or a new one
   */
  public static TableStateBuilder inMemory(Path directory) throws IOException {
    return new TableStateBuilder(new MemoryStates(directory, 0));
  }

  /** Begins the states of all {@link io.github.skywalker.api.Shards} with a name. */
  public static TableStateBuilder inMemory(Path directory, int shards) throws IOException {
    checkArgument(
        shards >= 1 && shards <= Shard.MAX_COUNT,
        "The number of shards must be 1 to %s; got %s",
        Shard.MAX_COUNT,
        shards);
    return new TableStateBuilder(new MemoryStates(directory, shards));
  }

  /** Calls {@link #shardOf(byte[])} with the UTF-8 bytes of a key. */
  public Rows shardOf(String key) {
    return shardOf(key.getBytes(UTF_8));
  }

  /**
   * Returns the rows of a shard. The call is cheap.
   *
   * @param key the key that the service passes to {@link io.github.skywalker.api.Shards#of}
   */
  public Rows shardOf(byte[] key) {
    return new Rows(key.clone());
  }

  /** Calls {@link Rows#put} for the single group. */
  public <K, V> void put(Table<K, V> table, K key, V value) throws IOException {
    new Rows(null).put(table, key, value);
  }

  /** Calls {@link Rows#set} for the single group. */
  public <K> void set(Timers<K> timers, K key, Instant time) throws IOException {
    new Rows(null).set(timers, key, time);
  }

  /** Writes the state. Without this call, {@link #close} leaves the directory empty. */
  public void finish() throws IOException {
    sink.finish(machine == null ? null : machine.service().describe().getBytes(UTF_8));
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }

  /**
   * The rows of one group. The methods throw {@link RefusedException} for a key or a value that a
   * command could not store, and {@link IllegalStateException} if the builder writes a single group
   * and the call names a shard, or the reverse.
   */
  public final class Rows {
    private final byte @Nullable [] shardKey;

    private Rows(byte @Nullable [] shardKey) {
      this.shardKey = shardKey;
    }

    /** Sets the value of a key. */
    public <K, V> void put(Table<K, V> table, K key, V value) throws IOException {
      byte[] stored = table.keys.encodeToStore(key, Integer.MAX_VALUE);
      byte[] bytes = table.encodeAny(value);
      if ((long) Transaction.ENTRY_BYTES + stored.length + bytes.length > Transaction.MAX_BYTES) {
        throw new RefusedException(
            "A row of \"" + Layout.nameOf(stored) + "\" exceeds 15 MiB; divide it");
      }
      store(table.calls, stored, bytes);
    }

    /** Sets the timer of a key. If its time has passed, it fires when the group begins. */
    public <K> void set(Timers<K> timers, K key, Instant time) throws IOException {
      long millis = Timers.millisOf(time, Instant.EPOCH);
      store(
          timers.calls,
          timers.keys.encodeToStore(key, Integer.MAX_VALUE),
          Longs.toByteArray(millis));
    }

    private void store(Calls owner, byte[] stored, byte[] value) throws IOException {
      if (shardKey != null) {
        owner.service().key().ifPresent(key -> requireKey(key.type(), shardKey, stored));
      }
      machine = owner;
      sink.put(shardKey, stored, value);
    }

    /** No call would find the row in another shard. */
    private static void requireKey(ShardKey.Type type, byte[] given, byte[] stored) {
      byte[] own = StoredKeys.keyOf(stored);
      if (!Arrays.equals(given, own)) {
        throw new RefusedException(
            String.format(
                "%san entry of \"%s\" has the key %s; pass that to shardOf, and not %s",
                RefusedException.WRONG_KEY,
                Layout.nameOf(stored),
                KeyScope.quote(type, own),
                KeyScope.quote(type, given)));
      }
    }
  }
}
