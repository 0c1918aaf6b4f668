package io.github.skywalker.examples.journey.keyspace;

/** Decides whether a watched key of the selected database has changed. */
public final class Watches {

  private final Keyspace keys;

  public Watches(Keyspace keys) {
    this.keys = keys;
  }

  /**
   * Returns a token for {@link #isUnchanged}. It holds the number of the last proposal, whether the
   * group uses slots, and whether the key exists.
   */
  public long watch(byte[] key) {
    return (keys.state.version << 2) | flags(key);
  }

  /**
   * Returns whether a key has neither changed nor expired since {@link #watch} returned the token.
   * The token may come from any replica.
   */
  public boolean isUnchanged(byte[] key, long token) {
    long watched = token >> 2;
    return version(key) <= watched
        && flags(key) == (token & 3)
        && (keys.databases.selected.swapVersion <= watched || isMissingSince(key, watched));
  }

  /** Like {@link Keyspace#update}, but the change of an existing stream aborts no transaction. */
  public void updateUnnoticed(byte[] key, StreamValue stream) {
    if (!stream.hasKey) {
      keys.update(key, stream);
      return;
    }
    KeyEntry entry = keys.cache.findOrAdd(key);
    long version = entry.version;
    keys.changed(entry, stream);
    entry.version = version;
  }

  /** Checks all databases that were swapped since a version, because the key was in one of them. */
  private boolean isMissingSince(byte[] key, long watched) {
    int selected = keys.database();
    boolean isMissing = true;
    for (int database = 0; database < Keyspace.DATABASES; database++) {
      keys.select(database);
      if (keys.databases.selected.swapVersion > watched) {
        isMissing &= !keys.exists(key) && version(key) <= watched;
      }
    }
    keys.select(selected);
    return isMissing;
  }

  private long version(byte[] key) {
    KeyEntry entry = keys.cache.find(key);
    return entry == null || entry.type == ValueType.NONE
        ? Math.max(
            keys.removals.versionOf(keys.databases.selected.number, key),
            keys.state.slots == null ? 0 : keys.state.slots.removedAt)
        : entry.version;
  }

  private int flags(byte[] key) {
    return (keys.distribution() == Distribution.SLOTS ? 2 : 0) | (keys.exists(key) ? 1 : 0);
  }
}
