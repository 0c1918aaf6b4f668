package io.github.skywalker.api.records;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Java type without variables. An argument that is not known is {@code Object}. */
record ResolvedType(Class<?> raw, List<ResolvedType> arguments) {
  private static final ResolvedType UNKNOWN = new ResolvedType(Object.class, List.of());

  static ResolvedType of(Type type) {
    return of(type, Map.of());
  }

  private static ResolvedType of(Type type, Map<Type, ResolvedType> variables) {
    return switch (type) {
      case Class<?> plain -> bind(plain, Map.of());
      case ParameterizedType generic ->
          new ResolvedType(
              (Class<?>) generic.getRawType(),
              Stream.of(generic.getActualTypeArguments())
                  .map(each -> of(each, variables))
                  .toList());
      case WildcardType wildcard -> of(wildcard.getUpperBounds()[0], variables);
      case TypeVariable<?> _ -> variables.getOrDefault(type, UNKNOWN);
      default -> new ResolvedType(Object[].class, List.of());
    };
  }

  private static ResolvedType bind(Class<?> raw, Map<Type, ResolvedType> variables) {
    return new ResolvedType(
        raw, Stream.of(raw.getTypeParameters()).map(each -> of(each, variables)).toList());
  }

  /** Resolves a type that occurs in the declaration of this one. */
  ResolvedType resolve(Type member) {
    Map<Type, ResolvedType> variables = new HashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      variables.put(raw.getTypeParameters()[i], arguments.get(i));
    }
    return of(member, variables);
  }

  /** Returns this type as one of its interfaces; null if it does not implement that. */
  @Nullable ResolvedType as(Class<?> wanted) {
    if (raw == wanted) {
      return this;
    }
    for (Type each : raw.getGenericInterfaces()) {
      ResolvedType found = resolve(each).as(wanted);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Returns a class that implements this interface, with the arguments that follow from it. */
  ResolvedType permitted(Class<?> subclass) {
    Map<Type, ResolvedType> variables = new HashMap<>();
    for (Type each : subclass.getGenericInterfaces()) {
      match(each, variables);
    }
    return bind(subclass, variables);
  }

  private void match(Type pattern, Map<Type, ResolvedType> variables) {
    if (pattern instanceof TypeVariable<?>) {
      variables.put(pattern, this);
    } else if (pattern instanceof ParameterizedType generic && generic.getRawType().equals(raw)) {
      for (int i = 0; i < arguments.size(); i++) {
        arguments.get(i).match(generic.getActualTypeArguments()[i], variables);
      }
    }
  }

  /** The number of classes in the name of this type. */
  int size() {
    return 1 + arguments.stream().mapToInt(ResolvedType::size).sum();
  }

  @Override
  public String toString() {
    return arguments.isEmpty()
        ? raw.getSimpleName()
        : arguments.stream()
            .map(ResolvedType::toString)
            .collect(Collectors.joining(", ", raw.getSimpleName() + "<", ">"));
  }
}
