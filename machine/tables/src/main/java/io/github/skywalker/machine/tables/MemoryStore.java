package io.github.skywalker.machine.tables;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The entries of a machine on the heap. Thread: apply loop. */
final class MemoryStore implements Store, Calls.Steps, Checkpoint {

  /** The value of a key before a change, and the change before that one. */
  private record Undo(byte[] key, byte @Nullable [] value, @Nullable Undo earlier) {}

  /** The heap for an entry besides its bytes: two arrays, and their places in a half-full node. */
  private static final int ENTRY_BYTES = 64;

  private static final byte[] END = {(byte) 0xFF};

  private final StoredRows storedRows;

  private EntryTree tree = new EntryTree();
  private Digest digest = new Digest();

  /** The heap of all entries. Thread: any for reading. */
  private final AtomicLong heapBytes = new AtomicLong();

  /** The last change of the running call; null if there is none. */
  private @Nullable Undo undo;

  MemoryStore(StoredRows storedRows) {
    this.storedRows = storedRows;
  }

  /** Runs a call, and undoes its changes if it throws. */
  <T> T atomically(Function<Store, T> call) {
    try {
      return call.apply(this);
    } catch (RuntimeException failure) {
      for (Undo change = undo; change != null; change = change.earlier()) {
        var _ = put(change.key(), change.value());
      }
      throw failure;
    } finally {
      undo = null;
    }
  }

  @Override
  public void change(Consumer<Store> step) {
    var _ =
        atomically(store -> {
          step.accept(store);
          return true;
        });
  }

  @Override
  public <T> T read(Function<Store, T> reader) {
    return reader.apply(this);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return tree.get(key);
  }

  @Override
  public Page page(byte[] from, byte[] to, boolean isDescending, int limit) {
    List<Entry> entries = tree.page(from, to, isDescending, limit);
    return new Page(entries, entries.size() < limit);
  }

  @Override
  @NotInlined
  public byte @Nullable [] replace(byte[] key, byte @Nullable [] value) {
    byte[] former = put(key, value);
    undo = new Undo(key, former, undo);
    return former;
  }

  @Override
  public long entries() {
    return digest.entries();
  }

  @Override
  public void addToDigest(Digest changes) {
    digest.add(changes);
  }

  private byte @Nullable [] put(byte[] key, byte @Nullable [] value) {
    byte[] former = tree.replace(key, value);
    heapBytes.setOpaque(heapBytes.getPlain() + heapOf(key, value) - heapOf(key, former));
    return former;
  }

  private static long heapOf(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) ENTRY_BYTES + key.length + value.length;
  }

  long heapBytes() {
    return heapBytes.get();
  }

  byte[] digest() {
    return digest.toBytes();
  }

  @Override
  public Snapshot capture() {
    EntryTree captured = tree.copy();
    byte[] itsDigest = digest();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        EntryFile.write(captured, itsDigest, directory);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The library writes and loads this state.
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    tree = new EntryTree(); // The heap need not hold both states.
    heapBytes.set(0);
    digest = EntryFile.read(directory, entry -> put(entry.key(), entry.value()));
  }

  @Override
  public long heapBytesOf(Path directory, long fileBytes) throws IOException {
    LongAdder bytes = new LongAdder();
    var _ = EntryFile.read(directory, entry -> bytes.add(heapOf(entry.key(), entry.value())));
    return bytes.sum();
  }

  @Override
  public OptionalLong verify(Path directory) throws IOException {
    long rows = 0;
    for (Entries all = new Entries(this, new byte[0], END, false, 1); all.hasNext(); ) {
      rows += storedRows.check(all.next()) ? 1 : 0;
    }
    return OptionalLong.of(rows);
  }
}
