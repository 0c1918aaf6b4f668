package io.github.skywalker.examples.journey.keyspace;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hash, list, set or sorted set. It is in memory as a whole. Each element has a position and its
 * own record, so that a change writes only the changed elements.
 */
public abstract sealed class Container permits ListValue, MemberTable {

  /** The range of the positions that may have a record. All elements outside of it are new. */
  private long storedFrom;

  private long storedTo;

  /** The changed positions within the stored range. */
  private @Nullable Set<Long> changed;

  private long changedBytes;
  private long bytes;

  /**
   * The last command that has counted this container toward {@link DataLimits#COMMAND_BYTES}. The
   * number is local to this replica.
   */
  long countedBy = -1;

  public abstract ValueType type();

  /** Returns the number of elements. */
  public abstract int size();

  abstract Container copy();

  /** Returns a position above those of all elements. */
  abstract long endPosition();

  abstract long positionAt(int index);

  /** Returns the index of the first element at or after a position. */
  public abstract int indexOfPosition(long position);

  abstract byte[] encode(int index);

  /** Adds a stored element. The positions must ascend. */
  abstract void load(long position, byte[] record);

  /** Returns the estimated size in memory. It depends only on the elements. */
  public final long bytes() {
    return bytes;
  }

  /** Throws the error reply if the container may not grow. */
  public final void requireRoom() {
    DataLimits.check("collection", bytes, DataLimits.CONTAINER_BYTES);
  }

  /**
   * Like {@link #requireRoom()}, and also checks that the key is short enough for {@code added}
   * more elements.
   */
  public final void requireRoom(byte[] key, int added) {
    requireRoom();
    DataLimits.checkElements(key, (long) size() + added);
  }

  final void grow(long difference) {
    bytes += difference;
  }

  /** Notes that a position has a new element of this size, or has lost its element. */
  final void touch(long position, int recordBytes) {
    changedBytes += recordBytes;
    if (position >= storedFrom && position < storedTo) {
      if (changed == null) {
        changed = new HashSet<>();
      }
      changedBytes += changed.add(position) ? 64 : 0;
    }
  }

  /** Returns the estimated size of the changes since the last call. */
  final long takeChangedBytes() {
    long taken = changedBytes;
    changedBytes = 0;
    return taken;
  }

  /** Notes that no element has a record, because the container has a new key. */
  final void markNew() {
    storedFrom = 0;
    storedTo = 0;
    changed = null;
    changedBytes = bytes;
  }

  final void markStored() {
    storedFrom = positionAt(0);
    storedTo = endPosition();
    changed = null;
    changedBytes = 0;
  }

  final void writeChanges(byte[] key, Records records) {
    if (changed != null) {
      for (long position : changed) {
        int index = indexOfPosition(position);
        if (index < size() && positionAt(index) == position) {
          write(key, index, index + 1, records);
        } else {
          records.delete(Layout.element(key, position));
        }
      }
    }
    write(key, 0, indexOfPosition(storedFrom), records);
    write(key, indexOfPosition(storedTo), size(), records);
    markStored();
  }

  private void write(byte[] key, int from, int to, Records records) {
    for (int i = from; i < to; i++) {
      records.put(Layout.element(key, positionAt(i)), encode(i));
    }
  }
}
