package io.github.skywalker.paxos.admin.data;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The loads of the busiest subjects among any number. It is the algorithm Space-Saving of Metwally,
 * Agrawal and El Abbadi, which here evicts half of the subjects at once. A subject with more than
 * 1/512 of the weight is never missing. Its figures lack only the requests before its last
 * eviction. Not thread-safe.
 */
final class Busiest {
  static final int MAX_SUBJECTS = 1024;

  /**
   * A group, a key, or a type of requests. The order keeps a hash table fast if a caller chooses
   * keys with equal hashes.
   *
   * @param service the name of the shards, or of the single group
   * @param detail the group of a key, or the kind of a type
   */
  record Subject(String service, String name, String detail) implements Comparable<Subject> {
    @Override
    public int compareTo(Subject other) {
      int order = name.compareTo(other.name);
      order = order != 0 ? order : detail.compareTo(other.detail);
      return order != 0 ? order : service.compareTo(other.service);
    }
  }

  final Map<Subject, Load> loads = new HashMap<>();

  /** The highest weight of an evicted subject. */
  private long evicted;

  /** Returns the load of a subject, to which the caller adds. */
  Load of(Subject subject) {
    Load load = loads.get(subject);
    if (load == null) {
      if (loads.size() == MAX_SUBJECTS) {
        evictHalf();
      }
      load = new Load();
      load.inherited = evicted;
      loads.put(subject, load);
    }
    return load;
  }

  private void evictHalf() {
    long[] weights = loads.values().stream().mapToLong(Load::weight).toArray();
    Arrays.sort(weights);
    evicted = weights[weights.length / 2];
    loads.values().removeIf(load -> load.weight() <= evicted);
  }
}
