package io.github.skywalker.api.records;

import io.github.skywalker.api.records.CborWriter.Element;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The shapes of optionals and collections. A decoded collection is unmodifiable, and iterates in
 * the order of the bytes, which is the same in each JVM.
 */
final class Containers {
  private Containers() {}

  /** Null, or the content. */
  record OfOptional(Shape content) implements Shape {
    @Override
    public void write(Object value, CborWriter out) {
      Optional<?> optional = Shapes.cast(Optional.class, value);
      if (optional.isEmpty()) {
        out.nothing();
      } else {
        out.write(content, optional.get());
      }
    }

    @Override
    public Object read(CborReader in) {
      if (in.peek() != Items.Kind.NULL) {
        return Optional.ofNullable(content.read(in));
      }
      in.nothing();
      return empty();
    }

    @Override
    public String kind() {
      return "Optional";
    }

    @Override
    public Object empty() {
      return Optional.empty();
    }

    @Override
    public boolean isEmpty(@Nullable Object value) {
      return value instanceof Optional<?> optional && optional.isEmpty();
    }

    @Override
    public List<Part> parts() {
      return List.of(new Part("value", 0, 0, content));
    }
  }

  /** A list or a set. It is an array, which is sorted for a set. */
  record OfElements(boolean isSet, Shape element) implements Shape {
    @Override
    public void write(Object value, CborWriter out) {
      Collection<?> collection = Shapes.cast(Collection.class, value);
      int size = collection.size();
      out.beginArray(size);
      List<Element> unsorted = new ArrayList<>(isSet ? size : 0);
      int written = 0;
      for (Object each : collection) {
        int start = out.size();
        out.write(element, each);
        written++;
        if (isSet && size > 1) {
          unsorted.add(new Element(out.itemOf(each, start), start, out.size()));
        }
      }
      checkUnchanged(size, written);
      out.sort(unsorted);
      out.end();
    }

    @Override
    public Object read(CborReader in) {
      @Nullable Object[] elements = new Object[in.beginArray()];
      for (int i = 0; i < elements.length; i++) {
        elements[i] = element.read(in);
      }
      in.end();
      if (elements.length == 0) {
        return empty();
      } else if (isSet) {
        doubtUnlessAscending(elements, in);
      }
      return isSet
          ? Collections.unmodifiableSet(
              new DecodedMap(element, in.form, elements, elements).keySet())
          : Collections.unmodifiableList(Arrays.asList(elements));
    }

    @Override
    public String kind() {
      return isSet ? "Set" : "List";
    }

    @Override
    public Object empty() {
      return isSet ? Collections.emptySet() : Collections.emptyList();
    }

    @Override
    public boolean isEmpty(@Nullable Object value) {
      return value instanceof Collection<?> collection && collection.isEmpty();
    }

    @Override
    public List<Part> parts() {
      return List.of(new Part("element", 0, 0, element));
    }
  }

  /** An array of pairs, sorted by their keys. So a key can have any type. */
  record OfMap(Shape key, Shape content) implements Shape {
    @Override
    public void write(Object value, CborWriter out) {
      Map<?, ?> map = Shapes.cast(Map.class, value);
      int size = map.size();
      out.beginArray(size);
      List<Element> pairs = new ArrayList<>(size);
      map.forEach((itsKey, itsValue) -> pairs.add(writePair(itsKey, itsValue, out)));
      checkUnchanged(size, pairs.size());
      out.sort(pairs);
      out.end();
    }

    private Element writePair(@Nullable Object itsKey, @Nullable Object itsValue, CborWriter out) {
      int start = out.size();
      out.beginArray(2);
      int startOfKey = out.size();
      out.write(key, itsKey);
      Object item = out.itemOf(itsKey, startOfKey);
      out.write(content, itsValue);
      out.end();
      return new Element(item, start, out.size());
    }

    @Override
    public Object read(CborReader in) {
      int size = in.beginArray();
      @Nullable Object[] keys = new Object[size];
      @Nullable Object[] values = new Object[size];
      for (int i = 0; i < size; i++) {
        in.beginTuple(2);
        keys[i] = key.read(in);
        values[i] = content.read(in);
        in.end();
      }
      in.end();
      doubtUnlessAscending(keys, in);
      return size == 0
          ? empty()
          : Collections.unmodifiableMap(new DecodedMap(key, in.form, keys, values));
    }

    @Override
    public String kind() {
      return "Map";
    }

    @Override
    public Object empty() {
      return Collections.emptyMap();
    }

    @Override
    public boolean isEmpty(@Nullable Object value) {
      return value instanceof Map<?, ?> map && map.isEmpty();
    }

    @Override
    public List<Part> parts() {
      return List.of(new Part("key", 0, 0, key), new Part("value", 0, 1, content));
    }
  }

  /** Only a writer knows the order of keys that are not their own {@link Items}. */
  private static void doubtUnlessAscending(@Nullable Object[] keys, CborReader in) {
    for (int i = 1; i < keys.length; i++) {
      boolean ascends =
          (keys[i - 1] instanceof String a && keys[i] instanceof String b && a.compareTo(b) < 0)
              || (keys[i - 1] instanceof Long c && keys[i] instanceof Long d && c < d);
      if (!ascends) {
        in.doubt();
        return;
      }
    }
  }

  private static void checkUnchanged(int size, int written) {
    if (written != size) {
      throw new Mismatch("the collection has changed while it was encoded; pass a copy");
    }
  }
}
