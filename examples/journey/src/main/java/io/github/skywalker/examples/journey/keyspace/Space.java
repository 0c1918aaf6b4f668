package io.github.skywalker.examples.journey.keyspace;

/**
 * The place of one database in the records. SWAPDB exchanges the spaces of two databases, so it
 * moves no keys. Space 0 has the layout of the formats without databases.
 */
final class Space {

  final int number;

  /** The entries, bodies and expiry times of the keys. All spaces share the {@link Parts}. */
  final Records records;

  long keys;
  long expiringKeys;

  /** The sum of {@link KeyEntry#dataBytes}. */
  long bytes;

  /** The number of the last proposal that has given this space to another database. */
  long swapVersion;

  /** The {@link Layout#position} at which {@link Eviction} continues. */
  long evictionCursor;

  /** No key expires before this time. It differs between the replicas. */
  long earliestExpiry;

  Space(int number, Records all) {
    this.number = number;
    this.records = number == 0 ? all : prefixed(number, all);
  }

  /** The numbers of a space that commands change. */
  record Saved(Space space, long keys, long expiringKeys, long bytes, long swapVersion) {}

  Saved save() {
    return new Saved(this, keys, expiringKeys, bytes, swapVersion);
  }

  /** Returns the records of a space other than 0. */
  static PrefixedRecords prefixed(int number, Records all) {
    return new PrefixedRecords(all, new byte[] {Layout.SPACE, (byte) number});
  }
}
