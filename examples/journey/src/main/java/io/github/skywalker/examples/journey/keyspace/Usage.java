package io.github.skywalker.examples.journey.keyspace;

import java.util.List;

/**
 * The amount of data in a group. Expired keys count until they are removed.
 *
 * @param usedBytes the size that counts for {@code maxmemory}, with the scripts
 * @param needsEviction whether that size exceeds the limit, and the policy allows a key to be
 *     evicted
 * @param evictedKeys the number of keys that the group has ever evicted
 * @param databases the databases that have keys, in ascending order
 */
public record Usage(
    long usedBytes,
    boolean needsEviction,
    long evictedKeys,
    List<Count> databases,
    Scripts scripts) {

  /** The number of the stored scripts, and the size with which they count. */
  public record Scripts(long count, long bytes) {
    public static final Scripts NONE = new Scripts(0, 0);
  }

  /** Returns the size of the keys. */
  public long datasetBytes() {
    return usedBytes - scripts.bytes;
  }

  /** The numbers of keys in a database. */
  public record Count(int database, long keys, long expiringKeys) {

    /** Returns the line of INFO. */
    public String describe() {
      return "db" + database + ":keys=" + keys + ",expires=" + expiringKeys + ",avg_ttl=0";
    }
  }
}
