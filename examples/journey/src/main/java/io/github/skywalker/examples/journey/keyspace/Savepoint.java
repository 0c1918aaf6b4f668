package io.github.skywalker.examples.journey.keyspace;

import org.jspecify.annotations.Nullable;

/**
 * Undoes a script or transaction that has reached a limit, and holds its messages back until then.
 *
 * <p>Before the first write, the caches pass their changes to the records. To undo, it is then
 * enough to restore the records and some counters, and to drop the changed entries of the caches.
 *
 * <p>The listener learns of changed and ready keys at once, because tracking needs them in order
 * with the reads. After an undo, they only cause needless reads. Not thread-safe.
 */
public final class Savepoint {
  private static final byte[] SHARDED = {1};

  private final Keyspace keys;
  private final UndoableRecords records;
  private final Spool messages;
  private boolean isOpen;
  private long expiredKeys;

  /** Null until the first write. */
  private Databases.@Nullable Saved saved;

  Savepoint(Keyspace keys, UndoableRecords records, Spool messages) {
    this.keys = keys;
    this.records = records;
    this.messages = messages;
  }

  public boolean isOpen() {
    return isOpen;
  }

  /**
   * Opens the savepoint. Returns false if it is open already, or if the version of the machine has
   * none. Otherwise the caller must call {@link #commit} or {@link #undo}.
   */
  public boolean open() {
    if (isOpen || !keys.machineVersion().isAtLeast(MachineVersion.V3)) {
      return false;
    }
    isOpen = true;
    return true;
  }

  /** Must be called before each command that may write. */
  public void beforeWrite() {
    if (isOpen && saved == null) {
      keys.cache.writeBack();
      keys.parts.beginUndoable();
      keys.removals.beginUndoable();
      records.begin(keys.parts.lastId());
      saved = keys.databases.save();
    }
  }

  /** Makes the changes final, and publishes the messages. */
  public void commit() {
    isOpen = false;
    if (saved != null) {
      saved = null;
      records.end();
      keys.parts.commit();
      keys.removals.commit();
    }
    messages.forEach(entry -> publish(entry[0], entry[1], entry[2].length > 0));
    messages.clear();
    for (; expiredKeys > 0; expiredKeys--) {
      keys.listener().expired();
    }
  }

  /** Restores the state at {@link #open}, and drops the messages. */
  public void undo() {
    isOpen = false;
    if (saved != null) {
      keys.databases.restore(saved);
      saved = null;
      keys.cache.forgetChanged();
      keys.parts.undo();
      keys.removals.undo();
      records.undo();
      keys.scripts().reload();
    }
    messages.clear();
    expiredKeys = 0;
  }

  void publish(byte[] channel, byte[] message, boolean sharded) {
    if (isOpen) {
      messages.add(channel, message, sharded ? SHARDED : Bytes.EMPTY);
    } else {
      keys.listener().published(channel, message, sharded, keys.now());
    }
  }

  void countExpiredKey() {
    if (isOpen) {
      expiredKeys++;
    } else {
      keys.listener().expired();
    }
  }
}
