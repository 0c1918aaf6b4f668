package io.github.skywalker.api.records;

import io.github.skywalker.api.records.Shape.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The place of the key in a command or query. Its methods throw {@link Mismatch}.
 *
 * @param names the stored names of the fields, from the request inwards
 * @param since the highest version that has added one of these fields
 */
record KeyPath(List<String> names, ShardKey.Type type, int since) {

  /** Finds the key in a request; null if it has none. */
  static @Nullable KeyPath in(Shape request, String field) {
    return find(request, field, List.of());
  }

  private static @Nullable KeyPath find(Shape shape, String field, List<Shape> enclosing) {
    if (!(shape instanceof RecordShape record) || enclosing.contains(shape)) {
      return null;
    }
    List<Shape> inner = Stream.concat(enclosing.stream(), Stream.of(shape)).toList();
    List<Part> parts = record.parts();
    List<Part> chosen =
        parts.stream().filter(part -> Shapes.isKey(record.componentOf(part))).toList();
    if (chosen.isEmpty()) {
      chosen =
          parts.stream().filter(part -> record.componentOf(part).getName().equals(field)).toList();
    }
    List<KeyPath> found = new ArrayList<>();
    for (Part part : chosen.isEmpty() ? parts : chosen) {
      try {
        KeyPath path =
            chosen.isEmpty() ? find(part.shape(), field, inner) : resolve(part, field, inner);
        if (path != null) {
          found.add(path.within(part));
        }
      } catch (Mismatch mismatch) {
        throw mismatch.in(part.name());
      }
    }
    if (found.size() > 1) {
      throw new Mismatch(
          "both "
              + found.get(0)
              + " and "
              + found.get(1)
              + " could be the key; mark one field with @Key");
    }
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the key within a field that was chosen. A record with one field stands for it. */
  private static KeyPath resolve(Part chosen, String field, List<Shape> enclosing) {
    Shape shape = chosen.shape();
    KeyPath named = find(shape, field, enclosing);
    if (named != null) {
      return named;
    }
    if (shape instanceof RecordShape && shape.parts().size() == 1 && !enclosing.contains(shape)) {
      Part only = shape.parts().getFirst();
      return resolve(only, field, Stream.concat(enclosing.stream(), Stream.of(shape)).toList())
          .within(only);
    }
    ShardKey.Type type =
        switch (shape.kindIn(Integer.MAX_VALUE)) {
          case "String" -> ShardKey.Type.TEXT;
          case "byte[]" -> ShardKey.Type.BYTES;
          case "byte", "short", "int", "long" -> ShardKey.Type.INTEGER;
          case "UUID" -> ShardKey.Type.UUID;
          default ->
              throw new Mismatch(
                  "a key must be a String, byte[], an integer, a UUID, or a record with one such"
                      + " field, and can have no @Default");
        };
    return new KeyPath(List.of(), type, 0);
  }

  private KeyPath within(Part field) {
    return new KeyPath(
        Stream.concat(Stream.of(field.name()), names.stream()).toList(),
        type,
        Math.max(since, field.since()));
  }

  /** Returns the key of a request with this shape. */
  byte[] keyOf(Shape shape, Object request) {
    Object value = request;
    Shape present = shape;
    for (String name : names) {
      RecordShape record = (RecordShape) present;
      Part field = record.partOf(name);
      value = record.get(field, value);
      if (value == null) {
        throw new Mismatch("the key " + this + " is null");
      }
      present = field.shape();
    }
    return type.bytesOf(value);
  }

  /** Returns the key of the request that a reader is about to read. */
  byte[] keyOf(CborReader in) {
    for (String name : names) {
      int left = in.beginFields();
      for (; left > 0 && !in.text().equals(name); left--) {
        var _ = Items.read(in);
      }
      if (left == 0) { // A field with its empty value is left out.
        return switch (type) {
          case TEXT, BYTES -> new byte[0];
          case INTEGER -> type.bytesOf(0);
          case UUID -> throw new Mismatch("the key " + this + " is missing");
        };
      }
    }
    return type.bytesOf(
        switch (type) {
          case TEXT -> in.text();
          case BYTES -> in.bytes();
          case INTEGER -> in.integer();
          case UUID -> Scalars.uuid(in.bytes());
        });
  }

  @Override
  public String toString() {
    return String.join(".", names);
  }
}
