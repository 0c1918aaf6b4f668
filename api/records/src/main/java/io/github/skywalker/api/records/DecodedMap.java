package io.github.skywalker.api.records;

import io.github.skywalker.api.typed.RefusedException;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map in the order of its bytes, which finds a key by a binary search. A hash table would take
 * quadratic time for keys with equal hashes, and a caller can choose such keys. Thread: any.
 */
final class DecodedMap extends AbstractMap<@Nullable Object, @Nullable Object> {
  private final Shape keyShape;
  private final CborWriter.Form form;
  private final @Nullable Object[] keys;
  private final @Nullable Object[] values;

  /** Takes over the arrays. {@link RecordCodec} rejects bytes whose keys do not ascend. */
  DecodedMap(
      Shape keyShape, CborWriter.Form form, @Nullable Object[] keys, @Nullable Object[] values) {
    this.keyShape = keyShape;
    this.form = form;
    this.keys = keys;
    this.values = values;
  }

  /** The map stores no items, because those of nested sets would repeat each other. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private Object itemOf(@Nullable Object key) {
    if (key instanceof String && keyShape == Scalars.TEXT) {
      return key;
    }
    try (CborWriter out = new CborWriter(form)) {
      out.write(keyShape, key);
      return out.itemOf(key, 0);
    }
  }

  /** Returns the index of a key; -1 if the map lacks it. */
  private int find(@Nullable Object key) {
    Object item;
    try {
      item = itemOf(key);
    } catch (Mismatch | RefusedException noKey) { // Each key of this map can be encoded.
      return -1;
    }
    int low = 0;
    int high = keys.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = Items.compare(itemOf(keys[middle]), item);
      if (order == 0) {
        return Objects.equals(key, keys[middle]) ? middle : -1;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key) >= 0;
  }

  @Override
  public @Nullable Object get(@Nullable Object key) {
    int index = find(key);
    return index < 0 ? null : values[index];
  }

  @Override
  public int size() {
    return keys.length;
  }

  @Override
  public void forEach(BiConsumer<? super @Nullable Object, ? super @Nullable Object> action) {
    for (int i = 0; i < keys.length; i++) {
      action.accept(keys[i], values[i]);
    }
  }

  @Override
  public Set<Entry<@Nullable Object, @Nullable Object>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<@Nullable Object, @Nullable Object>> iterator() {
        return new Entries();
      }

      @Override
      public int size() {
        return keys.length;
      }
    };
  }

  private final class Entries implements Iterator<Entry<@Nullable Object, @Nullable Object>> {
    private int next;

    @Override
    public boolean hasNext() {
      return next < keys.length;
    }

    @Override
    public Entry<@Nullable Object, @Nullable Object> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      int index = next++;
      return new SimpleImmutableEntry<@Nullable Object, @Nullable Object>(
          keys[index], values[index]);
    }
  }
}
