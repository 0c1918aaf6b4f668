package io.github.skywalker.api;

import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * Lets thousands of groups share one immutable value for equal keys. It remembers a fixed number of
 * recent values. Thread: any.
 */
final class SharedValues<K, V> {
  private static final int SLOTS = 1024;

  private final AtomicReferenceArray<Map.Entry<K, V>> recent = new AtomicReferenceArray<>(SLOTS);
  private final Function<K, V> create;

  SharedValues(Function<K, V> create) {
    this.create = create;
  }

  V of(K key) {
    int slot = Math.floorMod(key.hashCode(), SLOTS);
    Map.Entry<K, V> known = recent.get(slot);
    if (known == null || !known.getKey().equals(key)) {
      known = Map.entry(key, create.apply(key));
      recent.set(slot, known);
    }
    return known.getValue();
  }
}
