package io.github.skywalker.paxos;

import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the objects that some roots can reach, with the sizes of a JVM with compressed pointers.
 * Each object counts for the nearest field of this project on its shortest path, so a difference of
 * two results names a leak.
 */
public final class ReachableHeap {
  private static final String PROJECT = "io.github.skywalker.";

  /** Some objects, and their bytes. */
  public record Size(long objects, long bytes) {
    static final Size ZERO = new Size(0, 0);

    Size plus(Size other) {
      return new Size(objects + other.objects, bytes + other.bytes);
    }
  }

  private record Reached(Object object, String owner) {}

  private record Shape(int bytes, List<Field> references) {}

  private final Map<Class<?>, Shape> shapes = new HashMap<>();
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Queue<Reached> waiting = new ArrayDeque<>();
  private final Predicate<Object> isOutside;

  // Only this class of the JDK reads the fields of its collections without options for the JVM.
  private final Object unsafe;
  private final Method offsetOf;
  private final Method objectAt;

  private ReachableHeap(Predicate<Object> isOutside) throws ReflectiveOperationException {
    this.isOutside = isOutside;
    Class<?> type = Class.forName("sun.misc.Unsafe");
    Field instance = type.getDeclaredField("theUnsafe");
    instance.setAccessible(true);
    this.unsafe = instance.get(null);
    this.offsetOf = type.getMethod("objectFieldOffset", Field.class);
    this.objectAt = type.getMethod("getObject", Object.class, long.class);
  }

  /**
   * Returns the sizes by the names of their fields.
   *
   * @param isOutside selects objects that neither count nor lead to others
   */
  public static SortedMap<String, Size> of(Collection<?> roots, Predicate<Object> isOutside)
      throws ReflectiveOperationException {
    ReachableHeap heap = new ReachableHeap(isOutside);
    roots.forEach(root -> heap.reach(root, "root"));
    SortedMap<String, Size> sizes = new TreeMap<>();
    for (Reached next = heap.waiting.poll(); next != null; next = heap.waiting.poll()) {
      sizes.merge(next.owner, new Size(1, (heap.visit(next) + 7) / 8 * 8), Size::plus);
    }
    return sizes;
  }

  private void reach(@Nullable Object object, String owner) {
    if (object != null && !belongsToJvm(object) && !isOutside.test(object) && seen.add(object)) {
      waiting.add(new Reached(object, owner));
    }
  }

  private static boolean belongsToJvm(Object object) {
    return object instanceof Class
        || object instanceof ClassLoader
        || object instanceof Thread
        || object instanceof Reference
        || object instanceof org.slf4j.Logger;
  }

  /** Follows the references of an object, and returns its own size. */
  private long visit(Reached reached) throws ReflectiveOperationException {
    Object object = reached.object;
    Class<?> type = object.getClass();
    if (type.isArray()) {
      if (object instanceof Object[] elements) {
        for (Object element : elements) {
          reach(element, reached.owner);
        }
      }
      return 16 + (long) Array.getLength(object) * bytesOf(type.getComponentType());
    }
    Shape shape = shapes.computeIfAbsent(type, ReachableHeap::shapeOf);
    boolean isOwner = type.getName().startsWith(PROJECT) && !type.isHidden();
    for (Field field : shape.references) {
      reach(
          read(field, object),
          isOwner
              ? field.getDeclaringClass().getSimpleName() + "." + field.getName()
              : reached.owner);
    }
    return shape.bytes;
  }

  /** Returns null for the lambdas and records of the JDK, which nothing can read. */
  private @Nullable Object read(Field field, Object object) throws ReflectiveOperationException {
    if (field.trySetAccessible()) {
      return field.get(object);
    }
    Class<?> type = field.getDeclaringClass();
    return type.isHidden() || type.isRecord()
        ? null
        : objectAt.invoke(unsafe, object, offsetOf.invoke(unsafe, field));
  }

  private static Shape shapeOf(Class<?> type) {
    int bytes = 12;
    List<Field> references = new ArrayList<>();
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          bytes += bytesOf(field.getType());
          if (!field.getType().isPrimitive()) {
            references.add(field);
          }
        }
      }
    }
    return new Shape(bytes, references);
  }

  private static int bytesOf(Class<?> type) {
    return switch (type.getName()) {
      case "boolean", "byte" -> 1;
      case "char", "short" -> 2;
      case "long", "double" -> 8;
      default -> 4;
    };
  }
}
