package io.github.skywalker.examples.benchmark.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The table of YCSB with hand-written bytes, as the measure for {@link UserTable}. The machines
 * never decode a row: a read returns the stored bytes, and an update copies them around one field.
 *
 * <p>A command has the parts of {@link RowBytes#join}: a key and a row, or a key, a name and a
 * value. A query is a key.
 */
final class ByteTable {
  private static final byte[] EMPTY = {};
  private static final byte[] MISSING = {1};

  private static final Codec<byte[]> BYTES =
      new Codec<>() {
        @Override
        public byte[] encode(byte[] value) {
          return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
          return bytes;
        }

        @Override
        public boolean isThreadSafe() {
          return true;
        }
      };

  /** Results have no prefix, so both machines give the same replies. No row begins with 0xFF. */
  private static final Codecs<byte[], byte[], byte[]> CODECS =
      new Codecs<>(BYTES, BYTES, BYTES).withPrefixes(EMPTY, new byte[] {(byte) 0xFF});

  private ByteTable() {}

  /** Returns the new row for the rest of a command; null if it updates a missing row. */
  private static byte @Nullable [] rowAfter(
      ByteBuffer command, Supplier<byte @Nullable []> stored) {
    byte[] rowOrName = RowBytes.next(command);
    if (!command.hasRemaining()) {
      return rowOrName;
    }
    byte[] row = stored.get();
    return row == null ? null : RowBytes.with(row, rowOrName, RowBytes.next(command));
  }

  /** Keeps the rows in a hash table. Unlike a table, it has no order, no undo and no digest. */
  static final class InMemory implements QueryMachine, StreamCheckpoint {
    private final Map<String, byte[]> rows = new HashMap<>();

    @Override
    public byte[] execute(Execution execution) {
      ByteBuffer command = execution.value().duplicate();
      String key = new String(RowBytes.next(command), UTF_8);
      byte[] row = rowAfter(command, () -> rows.get(key));
      if (row == null) {
        return MISSING;
      }
      rows.put(key, row);
      return EMPTY;
    }

    @Override
    public byte[] query(byte[] key) {
      return rows.getOrDefault(new String(key, UTF_8), EMPTY);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      Map<String, byte[]> copy = new HashMap<>(rows);
      return out -> {
        out.writeInt(copy.size());
        for (Map.Entry<String, byte[]> row : copy.entrySet()) {
          out.writeUTF(row.getKey());
          out.writeInt(row.getValue().length);
          out.write(row.getValue());
        }
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // The measurement includes no trials.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      rows.clear();
      for (int left = in.readInt(); left > 0; left--) {
        rows.put(in.readUTF(), in.readNBytes(in.readInt()));
      }
    }
  }

  /** Keeps the rows in RocksDB. */
  static final class OnDisk extends RocksMachine<byte[], byte[], byte[]> {
    OnDisk(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected byte[] apply(byte[] bytes, KeyValueStore state, Execution execution) {
      ByteBuffer command = ByteBuffer.wrap(bytes);
      byte[] key = RowBytes.next(command);
      byte[] row = rowAfter(command, () -> state.get(key));
      if (row == null) {
        return MISSING;
      }
      state.put(key, row);
      return EMPTY;
    }

    @Override
    protected byte[] answer(byte[] key, KeyValueReader state) {
      return Objects.requireNonNullElse(state.get(key), EMPTY);
    }
  }

  /** The caller of these machines. Like a service, it executes each command at most once. */
  record Caller(Shards shards) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      byte[] bytes = key.getBytes(UTF_8);
      return call(bytes, RowBytes.join(bytes, RowBytes.encode(fields)));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      byte[] bytes = key.getBytes(UTF_8);
      return call(bytes, RowBytes.join(bytes, field.getBytes(UTF_8), value));
    }

    private CompletableFuture<?> call(byte[] key, byte[] command) {
      return shards
          .of(key)
          .call(command, ProposeOptions.DEFAULT)
          .thenAccept(result -> {
            if (result.outputBytes().length > 0) {
              throw new RefusedException("The row is missing");
            }
          });
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      byte[] bytes = key.getBytes(UTF_8);
      return shards.of(bytes).query(bytes).thenApply(RowBytes::decode);
    }
  }
}
