package io.github.skywalker.examples.benchmark.store;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** A key-value store. A command sets keys. A query has a key, and for a range also its limit. */
class StoreMachine extends RocksMachine<List<Put>, byte[], byte[]> {
  static final Codecs<List<Put>, byte[], byte[]> CODECS =
      new Codecs<>(new PutsCodec(), new BytesCodec(), new BytesCodec());

  static final byte[] EMPTY = {};

  /** With this system property, the machine drops its puts, and so shows the cost of all else. */
  static final String STORES_NOTHING = "benchmark.storesNothing";

  private final boolean stores = !Boolean.getBoolean(STORES_NOTHING);

  StoreMachine(RocksDatabase database) {
    super(database, CODECS);
  }

  @Override
  protected byte[] apply(List<Put> puts, KeyValueStore state, Execution execution) {
    for (Put put : stores ? puts : List.<Put>of()) {
      state.put(put.key(), put.value());
    }
    return EMPTY;
  }

  @Override
  protected boolean answersFromSnapshot(byte[] query) {
    return query.length > Long.BYTES;
  }

  /** The answer to a range is the number of its rows. */
  @Override
  protected byte[] answer(byte[] query, KeyValueReader state) {
    if (query.length <= Long.BYTES) {
      return Objects.requireNonNullElse(state.get(query), EMPTY);
    }
    int limit = ByteBuffer.wrap(query).getInt(Long.BYTES);
    return Ints.toByteArray(state.range(Arrays.copyOf(query, Long.BYTES), null, limit).size());
  }

  /** Writes each key and each value after its length. */
  private static final class PutsCodec implements Codec<List<Put>> {
    @Override
    public byte[] encode(List<Put> puts) {
      int size = 0;
      for (Put put : puts) {
        size += 2 * Integer.BYTES + put.key().length + put.value().length;
      }
      ByteBuffer out = ByteBuffer.allocate(size);
      for (Put put : puts) {
        out.putInt(put.key().length).put(put.key()).putInt(put.value().length).put(put.value());
      }
      return out.array();
    }

    @Override
    public List<Put> decode(byte[] bytes) throws IOException {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      List<Put> puts = new ArrayList<>();
      while (in.hasRemaining()) {
        puts.add(new Put(field(in), field(in)));
      }
      return puts;
    }

    private static byte[] field(ByteBuffer in) throws IOException {
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new IOException("A length of " + length + " does not fit into the command");
      }
      byte[] field = new byte[length];
      in.get(field);
      return field;
    }
  }

  private static final class BytesCodec implements Codec<byte[]> {
    @Override
    public byte[] encode(byte[] value) {
      return value;
    }

    @Override
    public byte[] decode(byte[] bytes) {
      return bytes;
    }
  }
}
