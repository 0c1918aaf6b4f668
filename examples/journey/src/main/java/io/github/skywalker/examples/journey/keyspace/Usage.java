package io.github.skywalker.examples.journey.keyspace;

import java.util.List;

/**
 * The amount of data in a group. Expired keys count until they are removed.
 *
 * @param usedBytes the size that counts for {@code maxmemory}
 * @param needsEviction whether that size exceeds the limit, and the policy allows a key to be
 *     evicted
 * @param evictedKeys the number of keys that the group has ever evicted
 * @param databases the databases that have keys, in ascending order
 */
public record Usage(
    long usedBytes, boolean needsEviction, long evictedKeys, List<Count> databases) {

  /** The numbers of keys in a database. */
  public record Count(int database, long keys, long expiringKeys) {

    /** Returns the line of INFO. */
    public String describe() {
      return "db" + database + ":keys=" + keys + ",expires=" + expiringKeys + ",avg_ttl=0";
    }
  }
}
