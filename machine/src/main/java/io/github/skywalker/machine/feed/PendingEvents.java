package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The events of the value that is being executed. The newest ones are in a list, and the others in
 * blocks, which may wait on the disk. Rule Q12. Thread: apply loop.
 */
final class PendingEvents {
  /** The list becomes a block when it uses this much memory. */
  private static final int BLOCK_BYTES = 256 << 10;

  /** The approximate memory of an event in the list, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 96;

  /** An event, or the restore of a key, which has no value. */
  private record Event(ByteString key, @Nullable ByteString value) {
    int bytes() {
      return key.size() + (value == null ? 0 : value.size());
    }
  }

  /** Encoded events, with the indexes from {@code first} to below {@code end}. */
  private record Block(HeldBytes content, int first, int end) {}

  private final SpillStore store;
  private final ArrayList<Block> blocks = new ArrayList<>(0);
  private final ArrayList<Event> newest = new ArrayList<>(0);
  private int newestBytes;

  PendingEvents(SpillStore store) {
    this.store = store;
  }

  int size() {
    return inBlocks() + newest.size();
  }

  private int inBlocks() {
    return blocks.isEmpty() ? 0 : blocks.get(blocks.size() - 1).end;
  }

  void add(byte[] key, byte @Nullable [] value) {
    Event event =
        new Event(ByteString.copyFrom(key), value == null ? null : ByteString.copyFrom(value));
    newest.add(event);
    newestBytes += event.bytes();
    if (newestBytes + newest.size() * OVERHEAD_BYTES >= BLOCK_BYTES) {
      makeBlock();
    }
  }

  private void makeBlock() {
    ByteBuffer encoded = ByteBuffer.allocate(newestBytes + newest.size() * 2 * Integer.BYTES);
    for (Event event : newest) {
      event.key.copyTo(encoded.putInt(event.key.size()));
      if (event.value == null) {
        encoded.putInt(-1);
      } else {
        event.value.copyTo(encoded.putInt(event.value.size()));
      }
    }
    blocks.add(new Block(store.hold(encoded.array()), inBlocks(), size()));
    newest.clear();
    newestBytes = 0;
  }

  /** Drops the events from an index on. */
  void truncate(int size) {
    List<Event> dropped = newest.subList(Math.max(0, size - inBlocks()), newest.size());
    dropped.forEach(event -> newestBytes -= event.bytes());
    dropped.clear();
    while (inBlocks() > size) {
      Block last = blocks.remove(blocks.size() - 1);
      if (last.first < size) {
        blocks.add(new Block(last.content, last.first, size));
      } else {
        last.content.release();
      }
    }
  }

  /**
   * Passes all keys and values on, in order. Only one block is in memory for that at a time.
   *
   * @param log is written after each block
   */
  void passTo(BiConsumer<ByteString, @Nullable ByteString> receiver, EventLog log)
      throws IOException {
    for (Block block : blocks) {
      ByteBuffer encoded = ByteBuffer.wrap(block.content.read());
      block.content.release();
      for (int i = block.first; i < block.end; i++) {
        ByteString key = ByteString.copyFrom(encoded, encoded.getInt());
        int length = encoded.getInt();
        receiver.accept(key, length < 0 ? null : ByteString.copyFrom(encoded, length));
      }
      log.write();
    }
    for (Event event : newest) {
      receiver.accept(event.key, event.value);
    }
  }

  void clear() {
    truncate(0);
    blocks.trimToSize();
    newest.trimToSize();
  }
}
