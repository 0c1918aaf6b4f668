package io.github.skywalker.api.records;

import io.github.skywalker.api.records.Shape.Part;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the shapes of declared types. Its methods throw {@link Mismatch}. Thread: one. */
final class Shapes {
  /** Ends a record such as {@code Nest<T>(Nest<List<T>> inner)}, which has endless types. */
  private static final int MAX_TYPE_SIZE = 32;

  private static final Pattern NAME =
      Pattern.compile("\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*");

  private final Map<ResolvedType, Shape> known = new HashMap<>();

  Shape of(ResolvedType type) {
    Class<?> raw = type.raw();
    Shape found = known.getOrDefault(type, Scalars.of(raw));
    if (found != null) {
      return found;
    } else if (type.size() > MAX_TYPE_SIZE) {
      throw new Mismatch("the arguments of " + raw.getName() + " grow without end");
    } else if (raw == Optional.class) {
      return optional(type);
    } else if (raw == List.class || raw == Set.class) {
      return new Containers.OfElements(raw == Set.class, argument(type, 0));
    } else if (raw == Map.class) {
      return new Containers.OfMap(argument(type, 0), argument(type, 1));
    } else if (raw.isEnum()) {
      return new EnumShape(raw);
    } else if (raw.isRecord()) {
      return record(type);
    } else if (isSealedInterface(raw)) {
      ChoiceShape choice = new ChoiceShape();
      known.put(type, choice);
      membersOf(type).forEach((member, since) -> add(choice, member, since));
      return choice;
    }
    throw new Mismatch(
        raw == Object.class
            ? "the type is Object, or a type argument is missing; name it, for example with TypeOf"
            : raw.getTypeName()
                + " is not supported; use a record, a sealed interface, an enum, List, Set, Map,"
                + " Optional, or a value type that RecordCodec lists");
  }

  private static boolean isSealedInterface(Class<?> type) {
    return type.isInterface() && type.isSealed();
  }

  private Shape argument(ResolvedType type, int index) {
    return of(type.arguments().get(index));
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private Shape optional(ResolvedType type) {
    Shape content = argument(type, 0);
    if (content == Scalars.VOID || content instanceof Containers.OfOptional) {
      throw new Mismatch(type + " is not supported; put the inner value into a record");
    }
    return new Containers.OfOptional(content);
  }

  private Shape record(ResolvedType type) {
    RecordShape record = new RecordShape(type.raw());
    known.put(type, record);
    RecordComponent[] components = type.raw().getRecordComponents();
    for (int i = 0; i < components.length; i++) {
      RecordComponent each = components[i];
      try {
        String name = nameOf(annotated(each, StoredAs.class), each.getName());
        int since = sinceOf(annotated(each, Since.class));
        int until = untilOf(each, since);
        Shape shape = changed(of(type.resolve(each.getGenericType())), each, since);
        record.add(
            new Part(name, since, until, i, shape),
            new Part(nameOf(each, each.getName()), sinceOf(each), until, i, shape));
      } catch (Mismatch mismatch) {
        throw mismatch.in(each.getName());
      }
    }
    return record;
  }

  private static Shape changed(Shape plain, RecordComponent field, int since) {
    Widened widened = annotated(field, Widened.class).getAnnotation(Widened.class);
    Default given = annotated(field, Default.class).getAnnotation(Default.class);
    Shape shape = widened == null ? plain : ChangedFields.widen(plain, widened);
    return given == null ? shape : ChangedFields.withDefault(shape, given.value(), since);
  }

  private static int untilOf(RecordComponent field, int since) {
    Removed removed = annotated(field, Removed.class).getAnnotation(Removed.class);
    if (removed != null && removed.value() <= since) {
      throw new Mismatch("@Removed needs a version above " + since + "; got " + removed.value());
    }
    return removed == null ? 0 : removed.value();
  }

  static boolean isKey(RecordComponent field) {
    return annotated(field, Key.class).isAnnotationPresent(Key.class);
  }

  /** Returns the place of an annotation. Kotlin 1.9 puts it on the field, and not the component. */
  private static AnnotatedElement annotated(
      RecordComponent component, Class<? extends Annotation> kind) {
    Field field = fieldOf(component);
    if (field == null || !field.isAnnotationPresent(kind)) {
      return component;
    }
    Annotation other = component.getAnnotation(kind);
    if (other != null && !other.equals(field.getAnnotation(kind))) {
      throw new Mismatch(
          "the component and its field have different values of @"
              + kind.getSimpleName()
              + "; keep one");
    }
    return field;
  }

  /** Returns the field of a component; null if a tool has given it another name. */
  static @Nullable Field fieldOf(RecordComponent component) {
    return Stream.of(component.getDeclaringRecord().getDeclaredFields())
        .filter(field -> field.getName().equals(component.getName()))
        .findAny()
        .orElse(null);
  }

  /**
   * Returns the classes below a sealed interface, or else the type itself. Each has the highest
   * version on the way to it.
   */
  static Map<ResolvedType, Integer> membersOf(ResolvedType type) {
    int since = sinceOf(type.raw());
    if (!isSealedInterface(type.raw())) {
      return Map.of(type, since);
    }
    Map<ResolvedType, Integer> members = new LinkedHashMap<>();
    for (Class<?> each : type.raw().getPermittedSubclasses()) {
      membersOf(type.permitted(each))
          .forEach((member, own) -> members.merge(member, Math.max(since, own), Math::min));
    }
    return Collections.unmodifiableMap(members);
  }

  /** Adds a record or an enum to a choice. */
  void add(ChoiceShape choice, ResolvedType member, int since) {
    try {
      if (!member.raw().isRecord() && !member.raw().isEnum()) {
        throw new Mismatch(member.raw().getName() + " must be a record, or a sealed interface");
      }
      choice.add(member.raw(), since, of(member));
    } catch (Mismatch mismatch) {
      throw mismatch.in(member.raw().getSimpleName());
    }
  }

  /** Returns the highest version in a shape and its parts. */
  static int versionOf(Shape shape) {
    return versionOf(shape, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private static int versionOf(Shape shape, Set<Shape> visited) {
    int version = Math.max(shape.since(), shape.changedIn());
    if (visited.add(shape)) {
      for (Part part : shape.parts()) {
        int own = Math.max(part.since(), part.until());
        version = Math.max(version, Math.max(own, versionOf(part.shape(), visited)));
      }
    }
    return version;
  }

  /** Returns the versions that have removed a field of a shape or its parts. */
  static NavigableSet<Integer> removalsOf(Shape shape) {
    Set<Shape> all = Collections.newSetFromMap(new IdentityHashMap<>());
    var _ = versionOf(shape, all);
    NavigableSet<Integer> versions = new TreeSet<>();
    all.forEach(each -> each.parts().forEach(part -> versions.add(part.until())));
    return versions.tailSet(0, false);
  }

  static int sinceOf(AnnotatedElement element) {
    Since since = element.getAnnotation(Since.class);
    if (since != null && since.value() < 0) {
      throw new Mismatch("@Since must not be negative; got " + since.value());
    }
    return since == null ? 0 : since.value();
  }

  static String nameOf(AnnotatedElement element, String inJava) {
    StoredAs stored = element.getAnnotation(StoredAs.class);
    if (stored != null && !NAME.matcher(stored.value()).matches()) {
      throw new Mismatch(
          "@StoredAs needs a Java identifier; got " + Mismatch.quote(stored.value()));
    }
    return stored == null ? inJava : stored.value();
  }

  static void addOnce(Map<String, Part> parts, Part part) {
    if (parts.putIfAbsent(part.name(), part) != null) {
      throw new Mismatch("the name " + part.name() + " occurs twice; change one with @StoredAs");
    }
  }

  static <T> T cast(Class<T> type, Object value) {
    if (!type.isInstance(value)) {
      throw new Mismatch(
          "expected a " + type.getTypeName() + ", and found a " + value.getClass().getTypeName());
    }
    return type.cast(value);
  }

  static Mismatch unknown(String kind, String name) {
    return new Mismatch(
        String.format(
            "this release does not know the %s %s; run a release that has it, or restore a renamed"
                + " name with @StoredAs",
            kind, Mismatch.quote(name)));
  }
}
