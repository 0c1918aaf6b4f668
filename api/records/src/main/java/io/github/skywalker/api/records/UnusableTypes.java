package io.github.skywalker.api.records;

import io.github.skywalker.api.records.Shape.Part;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** Finds types that have an encoding, but cannot work in a service. */
final class UnusableTypes {
  private UnusableTypes() {}

  /** Throws {@link Mismatch} if a shape contains such a type. */
  static void refuse(Shape shape) {
    refuse(shape, newSet());
  }

  private static void refuse(Shape shape, Set<Shape> visited) {
    if (!visited.add(shape)) {
      return;
    }
    switch (shape) {
      case Containers.OfElements(boolean isSet, Shape element)
          when isSet && comparesArrays(element, newSet()) ->
          throw new Mismatch(
              "a set never finds an element with an array; use a List, which reads the same bytes");
      case Containers.OfMap(Shape key, Shape _) when comparesArrays(key, newSet()) ->
          throw new Mismatch(
              "a map never finds a key with an array; use a key such as a String or a UUID");
      case RecordShape record when requires(record, record, newSet()) ->
          throw new Mismatch(
              "the record contains itself, and no value may be null; declare an Optional");
      default -> {}
    }
    for (Part part : shape.parts()) {
      try {
        refuse(part.shape(), visited);
      } catch (Mismatch mismatch) {
        throw mismatch.in(part.name());
      }
    }
  }

  /** Returns whether {@code equals} is known to compare an array by its identity. */
  private static boolean comparesArrays(Shape shape, Set<Shape> visited) {
    if (!visited.add(shape)
        || (shape instanceof RecordShape record && !record.code.hasGeneratedEquals())) {
      return false;
    }
    return shape.empty() instanceof byte[]
        || shape.parts().stream().anyMatch(part -> comparesArrays(part.shape(), visited));
  }

  /** Returns whether each value of a record contains a value of another one. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private static boolean requires(RecordShape outer, RecordShape wanted, Set<Shape> visited) {
    return visited.add(outer)
        && outer.parts().stream()
            .anyMatch(part ->
                part.shape() instanceof RecordShape inner
                    && (inner == wanted || requires(inner, wanted, visited)));
  }

  private static Set<Shape> newSet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }
}
