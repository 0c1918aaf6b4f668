package io.github.skywalker.api.records;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The shape of a sealed interface, or of all commands or queries of a service. It is a map with one
 * field, with the stored name of the record or enum.
 */
final class ChoiceShape implements Shape {
  /** Filled after the construction, because a member can contain this choice again. */
  private final SortedMap<String, Part> byName = new TreeMap<>();

  private final Map<Class<?>, Part> byClass = new HashMap<>();

  /** Adds a member, unless it was reached through another interface before. */
  void add(Class<?> member, int since, Shape shape) {
    if (!byClass.containsKey(member)) {
      String name = Shapes.nameOf(member, member.getSimpleName());
      Part part = new Part(name, since, byClass.size(), shape);
      Shapes.addOnce(byName, part);
      byClass.put(member, part);
    }
  }

  /** A constant with a body has a class of its own. */
  static Class<?> classOf(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }

  /** Returns the member with a stored name; null if there is none. */
  @Nullable Part partNamed(String name) {
    return byName.get(name);
  }

  /** Returns the member of a class. */
  Part partOf(Class<?> type) {
    Part member = byClass.get(type);
    if (member == null) {
      throw new Mismatch(type.getName() + " is not declared; add it to Service.of");
    }
    return member;
  }

  @Override
  public void write(Object value, CborWriter out) {
    Part member = partOf(classOf(value));
    out.uses(member.since());
    try {
      out.beginFields(1);
      out.text(member.name());
      out.write(member.shape(), value);
      out.end();
    } catch (Mismatch mismatch) {
      throw mismatch.in(member.name());
    }
  }

  @Override
  public @Nullable Object read(CborReader in) {
    int names = in.beginFields();
    if (names != 1) {
      throw new Mismatch("expected the name of one type, and found " + names);
    }
    String name = in.text();
    Part member = byName.get(name);
    if (member == null) {
      throw Shapes.unknown("type", name);
    }
    try {
      Object value = member.shape().read(in);
      in.end();
      return value;
    } catch (Mismatch mismatch) {
      throw mismatch.in(member.name());
    }
  }

  @Override
  public String kind() {
    return "sealed";
  }

  @Override
  public List<Part> parts() {
    return List.copyOf(byName.values());
  }
}
