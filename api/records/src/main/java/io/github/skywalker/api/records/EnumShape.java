package io.github.skywalker.api.records;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The shape of an enum. Its bytes are the stored name of the constant. */
final class EnumShape implements Shape {
  private final Class<?> type;
  private final int since;
  private final Object[] constants;
  private final List<Part> byOrdinal = new ArrayList<>();
  private final SortedMap<String, Part> byName = new TreeMap<>();

  @SuppressWarnings("EnumOrdinal") // Only an index in this JVM.
  EnumShape(Class<?> type) {
    this.type = type;
    this.since = Shapes.sinceOf(type);
    this.constants = type.getEnumConstants();
    for (Object each : constants) {
      Enum<?> constant = (Enum<?>) each;
      Field field = fieldOf(constant);
      String name = Shapes.nameOf(field, constant.name());
      Part part = new Part(name, Shapes.sinceOf(field), constant.ordinal(), Scalars.VOID);
      byOrdinal.add(part);
      Shapes.addOnce(byName, part);
    }
  }

  private static Field fieldOf(Enum<?> constant) {
    try {
      return constant.getDeclaringClass().getDeclaredField(constant.name());
    } catch (NoSuchFieldException renamed) {
      throw new Mismatch("a tool has renamed the constant " + constant.name(), renamed);
    }
  }

  @Override
  @SuppressWarnings("EnumOrdinal") // Only an index in this JVM.
  public void write(Object value, CborWriter out) {
    Part constant = byOrdinal.get(((Enum<?>) Shapes.cast(type, value)).ordinal());
    out.uses(Math.max(since, constant.since()));
    out.text(constant.name());
  }

  @Override
  public Object read(CborReader in) {
    return constant(in.text());
  }

  /** Returns the constant with a stored name. */
  Object constant(String name) {
    Part constant = byName.get(name);
    if (constant == null) {
      throw Shapes.unknown("constant", name);
    }
    return constants[constant.position()];
  }

  @Override
  public String kind() {
    return "enum";
  }

  @Override
  public int since() {
    return since;
  }

  @Override
  public List<Part> parts() {
    return List.copyOf(byName.values());
  }
}
