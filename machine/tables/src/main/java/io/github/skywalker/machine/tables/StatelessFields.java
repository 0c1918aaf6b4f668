package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.primitives.Primitives;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.Codecs;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Checks that the fields of a {@link TableMachine} cannot hold state. No checkpoint would contain
 * that state, and no refusal would undo its changes. Thread: any.
 */
final class StatelessFields {
  private static final List<Class<?>> WITHOUT_STATE =
      List.of(
          Table.class,
          Timers.class,
          Index.class,
          Messages.class,
          Range.class,
          Service.class,
          RecordCodec.class,
          Codecs.class,
          String.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          Pattern.class,
          Logger.class);

  private StatelessFields() {}

  /** Throws {@link IllegalStateException} unless each field is known to hold no state. */
  static void require(Class<?> machine) {
    for (Class<?> type = machine; type != TableMachine.class; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        checkState(
            isAllowed(field),
            "The field %s of %s is not final, or its type %s can hold state, which would be lost at"
                + " a restart. Keep the state in a table. If the field is no state, declare it as"
                + " transient",
            field.getName(),
            machine.getName(),
            field.getType().getSimpleName());
      }
    }
  }

  private static boolean isAllowed(Field field) {
    int modifiers = field.getModifiers();
    return field.isSynthetic()
        || Modifier.isStatic(modifiers)
        || Modifier.isTransient(modifiers)
        || field.getType() == Table.class
        || field.getType() == Timers.class
        || field.getType() == Messages.class
        || (Modifier.isFinal(modifiers) && isStateless(field.getGenericType(), new HashSet<>()));
  }

  private static boolean isStateless(Type type, Set<Class<?>> visited) {
    if (type instanceof ParameterizedType generic) {
      return isStateless(
          generic.getRawType() == Optional.class
              ? generic.getActualTypeArguments()[0]
              : generic.getRawType(),
          visited);
    }
    if (!(type instanceof Class<?> plain)) {
      return false;
    }
    if (plain.isRecord()) {
      return !visited.add(plain)
          || Stream.of(plain.getRecordComponents())
              .allMatch(component -> isStateless(component.getGenericType(), visited));
    }
    return Primitives.unwrap(plain).isPrimitive()
        || plain.isEnum()
        || WITHOUT_STATE.contains(plain)
        || isTimeValue(plain);
  }

  private static boolean isTimeValue(Class<?> type) {
    return type == ZoneId.class
        || (type.getPackageName().equals(ZoneId.class.getPackageName())
            && !type.isArray()
            && Modifier.isFinal(type.getModifiers()));
  }
}
