package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.records.ShardKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hides the entries that a shard has got in a split and that belong to another one, and deletes
 * them in steps. Thread: apply loop, unless {@link Splitting} says otherwise.
 */
final class Inheritance implements Job {

  /**
   * It affects the state, so all releases must agree on it. A step shares its time with commands.
   */
  private static final int STEP_VISITS = 256;

  /** After so many own entries in a row, a step jumps to the end of their key. */
  private static final int VISITS_BEFORE_JUMP = 16;

  private static final byte[] END = {(byte) 0xFF};

  /**
   * The value of {@link Layout#INHERITANCE}.
   *
   * @param count the number of shards for which the steps were made
   * @param cursor the lower keys belong to this shard
   */
  private record Progress(int count, long deleted, byte[] cursor) {

    /** A further split begins anew. */
    static Progress of(Store stored, int count) {
      byte[] value = stored.get(Layout.INHERITANCE);
      ByteBuffer in = value == null ? null : ByteBuffer.wrap(value);
      return value == null || in == null || in.getInt() != count
          ? new Progress(count, 0, new byte[0])
          : new Progress(
              count, in.getLong(), Arrays.copyOfRange(value, in.position(), value.length));
    }

    byte[] toBytes() {
      return ByteBuffer.allocate(Integer.BYTES + Long.BYTES + cursor.length)
          .putInt(count)
          .putLong(deleted)
          .put(cursor)
          .array();
    }
  }

  private final Declarations declared;

  /** Null unless the state comes from a split. */
  private @Nullable Shard shard;

  private int firstCount;

  /** Only saves work: without foreign entries, hiding them has no effect. */
  private boolean mayHaveForeign;

  Inheritance(Declarations declared) {
    this.declared = declared;
  }

  /** Returns the part for the node. */
  Splitting splitting(Jobs jobs, LongSupplier heapBytes) {
    return new Splitting() {
      @Override
      public Optional<String> obstacle(int version) {
        ShardKey key = declared.service().key().orElse(null);
        if (key == null) {
          return Optional.of("its service declares no key. Add Service.withKey in a new version");
        } else if (version < key.since()) {
          return Optional.of(
              "its key is declared from version "
                  + key.since()
                  + " on, and it has version "
                  + version);
        }
        // Rows from before that version may lack the key.
        return jobs.describe(declared.conversion())
            .filter(_ -> key.since() > 0)
            .map(work -> "wait for this work: " + work);
      }

      @Override
      public long heapBytes() {
        return heapBytes.getAsLong();
      }

      @Override
      public void onSplit(Shard own, int first) {
        shard = own;
        firstCount = first;
        mayHaveForeign = true;
      }
    };
  }

  boolean isForeign(byte[] key) {
    return mayHaveForeign
        && shard != null
        && Layout.isState(key)
        && !shard.inherits(StoredKeys.keyOf(key), firstCount);
  }

  /** Returns a store without the foreign entries. */
  Store hideIn(Store stored) {
    return mayHaveForeign ? new OwnEntries(stored) : stored;
  }

  private final class OwnEntries implements Store {
    private final Store all;

    OwnEntries(Store all) {
      this.all = all;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      return isForeign(key) ? null : all.get(key);
    }

    @Override
    public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
      byte[] start = from;
      byte[] end = to;
      while (Layout.isBefore(start, end)) {
        Page page = all.page(start, end, isDescending, limit);
        List<Entry> own = page.entries().stream().filter(entry -> !isForeign(entry.key())).toList();
        if (!own.isEmpty() || page.isLast()) {
          return new Page(own, page.isLast());
        }
        byte[] prefix = StoredKeys.prefixOf(page.entries().getLast().key());
        start = isDescending ? start : Layout.endOfPrefix(prefix);
        end = isDescending ? prefix : end;
      }
      return new Page(List.of(), true);
    }

    @Override
    public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
      return value == null && isForeign(key) ? null : all.replace(key, value);
    }

    @Override
    public void setUnread(byte[] key, byte @Nullable [] value) {
      all.setUnread(key, value);
    }

    @Override
    public long entries() {
      return all.entries();
    }

    @Override
    public void addToDigest(Digest changes) {
      all.addToDigest(changes);
    }
  }

  @Override
  public boolean isPending(Store stored, int version) {
    mayHaveForeign =
        shard != null && !Arrays.equals(Progress.of(stored, shard.count()).cursor, END);
    return mayHaveForeign;
  }

  @Override
  public Optional<String> describe(Store stored, int version) {
    return shard != null && isPending(stored, version)
        ? Optional.of(
            "deleting the rows of other shards after a split: "
                + Progress.of(stored, shard.count()).deleted
                + " are done")
        : Optional.empty();
  }

  /** Nobody waits for this work, and all new shards of a node do it at the same time. */
  @Override
  public long pauseMillis() {
    return 100;
  }

  @Override
  public void step(Transaction hiding) {
    Store all = hiding.stored instanceof OwnEntries own ? own.all : hiding.stored;
    Transaction transaction = new Transaction(all, hiding.version, hiding.cause());
    Progress before = Progress.of(all, requireNonNull(shard).count());
    Entries rest = new Entries(all, before.cursor, END, false, STEP_VISITS / 4);
    byte[] cursor = before.cursor;
    long deleted = before.deleted;
    long bytes = 0;
    int ownInRow = 0;
    for (int visits = 0;
        visits < STEP_VISITS && bytes < STEP_BYTES && !Arrays.equals(cursor, END); ) {
      Entry entry = rest.hasNext() ? rest.next() : null;
      if (entry == null) {
        cursor = END;
      } else if (!Layout.isState(
          entry.key())) { // These do not count, because the stores differ in them.
        rest = new Entries(all, new byte[] {(byte) (entry.key()[0] + 1)}, END, false, 1);
      } else {
        visits++;
        bytes += entry.key().length + entry.value().length;
        cursor = Layout.after(entry.key());
        if (isForeign(entry.key())) {
          var _ = Forms.set(transaction, entry.key(), null);
          deleted++;
          ownInRow = 0;
        } else if (++ownInRow == VISITS_BEFORE_JUMP) {
          ownInRow = 0;
          cursor = Layout.endOfPrefix(StoredKeys.prefixOf(entry.key()));
          rest = new Entries(all, cursor, END, false, VISITS_BEFORE_JUMP);
        }
      }
    }
    var _ = all.replace(Layout.INHERITANCE, new Progress(before.count, deleted, cursor).toBytes());
    transaction.finish();
  }
}
