package io.github.skywalker.util;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A hash table with a value for each of many groups. Unlike a {@link java.util.HashMap}, it has no
 * objects for its entries and keys. Not thread-safe.
 */
public final class IntMap<V> {
  private static final int LEAST_SLOTS = 8;

  /* A key is in the first free slot from its home on. A slot is free if its value is null. */
  private int[] keys = new int[LEAST_SLOTS];
  private @Nullable Object[] values = new Object[LEAST_SLOTS];
  private int size;

  public int size() {
    return size;
  }

  /** Returns the value of a key; null if it has none. */
  public @Nullable V get(int key) {
    return valueAt(slotOf(key));
  }

  public boolean containsKey(int key) {
    return get(key) != null;
  }

  /** Sets the value of a key. */
  public void put(int key, V value) {
    int slot = slotOf(key);
    size += values[slot] == null ? 1 : 0;
    keys[slot] = key;
    values[slot] = Objects.requireNonNull(value);
    if (size > keys.length / 4 * 3) {
      resize(2 * keys.length);
    }
  }

  /** Returns the value of a key, and creates it first if there is none. */
  public V computeIfAbsent(int key, IntFunction<V> create) {
    V value = get(key);
    if (value == null) {
      value = create.apply(key);
      put(key, value);
    }
    return value;
  }

  /** Removes a key, and returns its value; null if it had none. */
  public @Nullable V remove(int key) {
    int free = slotOf(key);
    V removed = valueAt(free);
    if (removed == null) {
      return null;
    }
    int mask = keys.length - 1;
    for (int slot = (free + 1) & mask; values[slot] != null; slot = (slot + 1) & mask) {
      // The search for this key would end at the free slot, if that lies on its way.
      if (((slot - homeOf(keys[slot])) & mask) >= ((slot - free) & mask)) {
        keys[free] = keys[slot];
        values[free] = values[slot];
        free = slot;
      }
    }
    values[free] = null;
    if (--size < keys.length / 8 && keys.length > LEAST_SLOTS) {
      resize(keys.length / 2);
    }
    return removed;
  }

  /** Removes all keys. */
  public void clear() {
    keys = new int[LEAST_SLOTS];
    values = new Object[LEAST_SLOTS];
    size = 0;
  }

  /** Returns a copy of the values, in no particular order. */
  @SuppressWarnings("unchecked") // Only put stores values.
  public List<V> values() {
    return Arrays.stream(values).filter(Objects::nonNull).map(value -> (V) value).toList();
  }

  @SuppressWarnings("unchecked") // Only put stores values.
  private @Nullable V valueAt(int slot) {
    return (V) values[slot];
  }

  private int homeOf(int key) {
    return (key * 0x9E3779B1) >>> Integer.numberOfLeadingZeros(keys.length - 1);
  }

  /** Returns the slot that has a key, or else the free one in which it belongs. */
  private int slotOf(int key) {
    int slot = homeOf(key);
    while (values[slot] != null && keys[slot] != key) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }

  private void resize(int slots) {
    int[] oldKeys = keys;
    @Nullable Object[] oldValues = values;
    keys = new int[slots];
    values = new Object[slots];
    for (int old = 0; old < oldKeys.length; old++) {
      if (oldValues[old] != null) {
        int slot = slotOf(oldKeys[old]);
        keys[slot] = oldKeys[old];
        values[slot] = oldValues[old];
      }
    }
  }
}
