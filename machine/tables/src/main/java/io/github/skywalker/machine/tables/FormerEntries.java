package io.github.skywalker.machine.tables;

import com.google.common.primitives.Bytes;
import io.github.skywalker.machine.tables.undo.Restore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store as it was before a restore began to change it, for queries. The steps of the restore
 * write through {@link Saving}, which keeps the former value of each entry, also of indexes.
 * Thread: apply loop.
 */
record FormerEntries(Store stored) implements Store {
  private static final int PAGE_BYTES = 1 << 20;

  /** Returns the store itself, unless a restore has changed only a part of its rows. */
  static Store forReaders(Store stored) {
    RestoreLock lock = RestoreLock.of(stored);
    return lock != null && lock.phase() == Restore.Phase.APPLYING
        ? new FormerEntries(stored)
        : stored;
  }

  /** Encodes a value that may be absent. */
  static byte[] wrap(byte @Nullable [] value) {
    return value == null ? new byte[] {0} : Bytes.concat(new byte[] {1}, value);
  }

  static byte @Nullable [] unwrap(byte[] wrapped) {
    return wrapped[0] == 0 ? null : Arrays.copyOfRange(wrapped, 1, wrapped.length);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] saved = stored.get(Layout.saved(key));
    return saved == null ? stored.get(key) : unwrap(saved);
  }

  @Override
  public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
    Entries present = new Entries(stored, from, to, isDescending, limit);
    Entries saved = new Entries(stored, Layout.saved(from), Layout.saved(to), isDescending, limit);
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    while (entries.size() < limit && bytes < PAGE_BYTES && (present.hasNext() || saved.hasNext())) {
      byte[] key = saved.hasNext() ? Layout.withoutKind(saved.peek().key()) : null;
      int order =
          key == null || !present.hasNext()
              ? (key == null ? -1 : 1)
              : Arrays.compareUnsigned(present.peek().key(), key) * (isDescending ? -1 : 1);
      Entry next = order <= 0 ? present.next() : null;
      if (key != null && order >= 0) {
        byte[] value = unwrap(saved.next().value());
        next = value == null ? null : new Entry(key, value);
      }
      if (next != null) {
        entries.add(next);
        bytes += next.size();
      }
    }
    return new Page(entries, !present.hasNext() && !saved.hasNext());
  }

  @Override
  public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
    throw new UnsupportedOperationException("Only queries read the former entries");
  }

  @Override
  public long entries() {
    return stored.entries();
  }

  @Override
  public void addToDigest(Digest changes) {
    throw new UnsupportedOperationException("Only queries read the former entries");
  }

  /** A store that saves the value of an entry before its first change. */
  static final class Saving implements Store {
    private final Store stored;

    /** The size of the values that it has saved. */
    long bytes;

    Saving(Store stored) {
      this.stored = stored;
    }

    void save(byte[] key) {
      byte[] place = Layout.saved(key);
      if (stored.get(place) == null) {
        byte[] former = wrap(stored.get(key));
        bytes += Transaction.ENTRY_BYTES + place.length + former.length;
        var _ = stored.replace(place, former);
      }
    }

    @Override
    public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
      if (Layout.isInDigest(key)) {
        save(key);
      }
      return stored.replace(key, value);
    }

    @Override
    public void setUnread(byte[] key, byte @Nullable [] value) {
      if (Layout.isInDigest(key)) {
        var _ = replace(key, value);
      } else {
        stored.setUnread(key, value);
      }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      return stored.get(key);
    }

    @Override
    public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
      return stored.page(from, to, isDescending, limit);
    }

    @Override
    public long entries() {
      return stored.entries();
    }

    @Override
    public void addToDigest(Digest changes) {
      stored.addToDigest(changes);
    }
  }
}
