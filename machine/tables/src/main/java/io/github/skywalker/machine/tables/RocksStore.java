package io.github.skywalker.machine.tables;

import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state that a {@code RocksMachine} passes to one call. Thread: apply loop. */
final class RocksStore implements Store {
  private static final int REMEMBERED_READS = 4;

  /** The present value of a key; null if it has none. */
  private static final class Known {
    final byte[] key;
    byte @Nullable [] value;

    Known(byte[] key, byte @Nullable [] value) {
      this.key = key;
      this.value = value;
    }
  }

  private final KeyValueReader state;

  /** The digest needs the former value of each change, which the call has usually just read. */
  private final @Nullable Known[] recent = new Known[REMEMBERED_READS];

  private int oldest;

  /** Creates the store of a call. Only a {@link KeyValueStore} can be changed. */
  RocksStore(KeyValueReader state) {
    this.state = state;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return read(key).value;
  }

  @NotInlined
  private Known read(byte[] key) {
    for (Known known : recent) {
      if (known != null && Arrays.equals(known.key, key)) {
        return known;
      }
    }
    Known known = new Known(key, state.get(key));
    recent[oldest] = known;
    oldest = (oldest + 1) % REMEMBERED_READS;
    return known;
  }

  @Override
  @NotInlined
  public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
    try {
      List<RocksMachine.Row> rows =
          isDescending ? state.descendingRange(from, to, limit) : state.range(from, to, limit);
      List<Entry> entries = new ArrayList<>(rows.size());
      rows.forEach(row -> entries.add(new Entry(row.key(), row.value())));
      return new Page(entries, entries.size() < limit);
    } catch (RefusedException tooLarge) {
      if (limit == 1) { // No transaction can have written such an entry.
        throw new IllegalStateException("A stored row exceeds 16 MiB", tooLarge);
      }
      return page(from, to, isDescending, Math.max(1, limit / 4));
    }
  }

  @Override
  @NotInlined
  public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
    Known known = read(key);
    byte[] former = known.value;
    if (value != null) {
      ((KeyValueStore) state).put(key, value);
    } else if (former != null) {
      ((KeyValueStore) state).delete(key);
    }
    known.value = value;
    return former;
  }

  @Override
  public void setUnread(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      ((KeyValueStore) state).delete(key);
    } else {
      ((KeyValueStore) state).put(key, value);
    }
  }

  @Override
  public long entries() {
    return Digest.of(state.get(Layout.DIGEST)).entries();
  }

  @Override
  public void addToDigest(Digest changes) {
    Digest digest = Digest.of(state.get(Layout.DIGEST));
    digest.add(changes);
    ((KeyValueStore) state).put(Layout.DIGEST, digest.toBytes());
  }
}
