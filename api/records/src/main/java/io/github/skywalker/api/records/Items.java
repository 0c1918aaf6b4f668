package io.github.skywalker.api.records;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Encoded values without their Java types, by which sets and maps are sorted. An item is {@link
 * Kind#NULL}, a {@code Boolean}, {@code Long}, {@code Double}, {@code String} or {@code byte[]}, a
 * {@code List} of items, or {@link Fields}.
 */
final class Items {
  /** The order of the constants is part of the format. */
  enum Kind {
    NULL(Kind.class, "null"),
    BOOLEAN(Boolean.class, "a boolean"),
    INTEGER(Long.class, "an integer"),
    REAL(Double.class, "a floating-point number"),
    TEXT(String.class, "a text"),
    BYTES(byte[].class, "bytes"),
    ARRAY(List.class, "an array"),
    FIELDS(Fields.class, "a record");

    private final Class<?> type;
    final String words;

    Kind(Class<?> type, String words) {
      this.type = type;
      this.words = words;
    }
  }

  /** A CBOR map with text keys. Both lists have the same length. */
  private record Fields(List<String> names, List<Object> values) {}

  private Items() {}

  static Object read(CborReader in) {
    return switch (in.peek()) {
      case NULL -> {
        in.nothing();
        yield Kind.NULL;
      }
      case BOOLEAN -> in.truth();
      case INTEGER -> in.integer();
      case REAL -> in.real();
      case TEXT -> in.text();
      case BYTES -> in.bytes();
      case ARRAY -> readArray(in);
      case FIELDS -> readFields(in);
    };
  }

  private static List<Object> readArray(CborReader in) {
    List<Object> elements = new ArrayList<>();
    for (int left = in.beginArray(); left > 0; left--) {
      elements.add(read(in));
    }
    in.end();
    return elements;
  }

  private static Fields readFields(CborReader in) {
    Fields fields = new Fields(new ArrayList<>(), new ArrayList<>());
    for (int left = in.beginFields(); left > 0; left--) {
      fields.names.add(in.text());
      fields.values.add(read(in));
    }
    in.end();
    return fields;
  }

  private static Kind kindOf(Object item) {
    return Stream.of(Kind.values())
        .filter(kind -> kind.type.isInstance(item))
        .findAny()
        .orElseThrow();
  }

  /** The order of the elements of sets, and of the keys of maps. It is part of the format. */
  static int compare(Object left, Object right) {
    return switch (left) {
      case String a when right instanceof String b -> a.compareTo(b);
      case Long a when right instanceof Long b -> a.compareTo(b);
      case Boolean a when right instanceof Boolean b -> a.compareTo(b);
      case Double a when right instanceof Double b -> a.compareTo(b);
      case byte[] a when right instanceof byte[] b -> Arrays.compareUnsigned(a, b);
      case Fields a when right instanceof Fields b -> {
        int byNames = compareLists(a.names, b.names);
        yield byNames != 0 ? byNames : compareLists(a.values, b.values);
      }
      case List<?> a when right instanceof List<?> b -> compareLists(a, b);
      default -> kindOf(left).compareTo(kindOf(right));
    };
  }

  private static int compareLists(List<?> left, List<?> right) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      int order = compare(left.get(i), right.get(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(left.size(), right.size());
  }
}
