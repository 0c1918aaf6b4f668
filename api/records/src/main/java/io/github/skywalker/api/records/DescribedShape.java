package io.github.skywalker.api.records;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The shape of a {@link DataType} with parts. It has the bytes of the shape of the Java type. */
record DescribedShape(DataType type) implements Shape {
  private static final Set<String> CONTAINERS = Set.of("Optional", "List", "Set", "Map");

  /** Returns the shape of a type, whose parts may still be missing. */
  static Shape of(DataType type, String path, String kind) {
    Shape shape =
        CONTAINERS.contains(kind) || List.of("record", "sealed", "enum").contains(kind)
            ? new DescribedShape(type)
            : Scalars.ofKind(kind);
    if (shape == null) {
      throw new IllegalArgumentException(
          String.format(
              "The description gives %s the type %s, which only a later release knows",
              Mismatch.quote(path), Mismatch.quote(kind)));
    }
    return shape;
  }

  private Shape container() {
    Shape content = type.content().shape;
    return switch (kind()) {
      case "Optional" -> new Containers.OfOptional(content);
      case "Map" -> new Containers.OfMap(type.parts().getFirst().type().shape, content);
      default -> new Containers.OfElements(kind().equals("Set"), content);
    };
  }

  @Override
  public void write(Object value, CborWriter out) {
    switch (kind()) {
      case "record" -> writeRecord(Shapes.cast(Map.class, value), out);
      case "sealed" -> {
        Map.Entry<?, ?> chosen = Shapes.cast(Map.Entry.class, value);
        out.beginFields(1);
        write(type.require("type", String.valueOf(chosen.getKey())), chosen.getValue(), out);
        out.end();
      }
      case "enum" -> {
        DataType.Part constant = type.require("constant", Shapes.cast(String.class, value));
        out.uses(constant.since());
        out.text(constant.name());
      }
      default -> container().write(value, out);
    }
  }

  private void writeRecord(Map<?, ?> fields, CborWriter out) {
    for (Object name : fields.keySet()) {
      var _ = type.require("field", String.valueOf(name));
    }
    List<DataType.Part> written =
        type.byName.values().stream()
            .filter(field ->
                fields.containsKey(field.name())
                    ? !field.type().shape.isEmpty(fields.get(field.name()))
                    : field.isRequired())
            .toList();
    out.beginFields(written.size());
    written.forEach(field -> write(field, fields.get(field.name()), out));
    out.end();
  }

  private static void write(DataType.Part part, @Nullable Object value, CborWriter out) {
    try {
      out.uses(part.since());
      out.text(part.name());
      out.write(part.type().shape, value);
    } catch (Mismatch mismatch) {
      throw mismatch.in(part.name());
    }
  }

  @Override
  public @Nullable Object read(CborReader in) {
    return switch (kind()) {
      case "record" -> readRecord(in);
      case "sealed" -> {
        int names = in.beginFields();
        if (names != 1) {
          throw new Mismatch("expected the name of one type, and found " + names);
        }
        DataType.Part member = type.require("type", in.text());
        Object value = read(member, in);
        in.end();
        yield new SimpleImmutableEntry<String, @Nullable Object>(member.name(), value);
      }
      case "enum" -> type.require("constant", in.text()).name();
      default -> container().read(in);
    };
  }

  private Map<String, @Nullable Object> readRecord(CborReader in) {
    Map<String, @Nullable Object> found = new LinkedHashMap<>();
    for (int left = in.beginFields(); left > 0; left--) {
      DataType.Part field = type.require("field", in.text());
      found.put(field.name(), read(field, in));
    }
    in.end();
    return whole(type, found, in.limits);
  }

  /** Returns the fields of a record in their order, with the empty values of the missing ones. */
  static Map<String, @Nullable Object> whole(
      DataType record, Map<String, @Nullable Object> found, Limits limits) {
    limits.countEmpty(record.parts().size() - found.size());
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    for (DataType.Part field : record.parts()) {
      if (found.containsKey(field.name())) {
        all.put(field.name(), found.get(field.name()));
      } else if (field.until() == 0) {
        Object empty = field.type().shape.empty();
        if (empty == null) {
          throw new Mismatch("the field is missing").in(field.name());
        }
        all.put(field.name(), empty);
      }
    }
    return Collections.unmodifiableMap(all);
  }

  private static @Nullable Object read(DataType.Part part, CborReader in) {
    try {
      return part.type().shape.read(in);
    } catch (Mismatch mismatch) {
      throw mismatch.in(part.name());
    }
  }

  @Override
  public String kind() {
    return type.kind();
  }

  @Override
  public @Nullable Object empty() {
    return CONTAINERS.contains(kind()) ? container().empty() : null;
  }

  @Override
  public boolean isEmpty(@Nullable Object value) {
    return CONTAINERS.contains(kind()) && container().isEmpty(value);
  }
}
