package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Primitives;
import com.google.common.primitives.Shorts;
import com.google.common.primitives.SignedBytes;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Removed;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.records.StoredAs;
import io.github.skywalker.api.records.Widened;
import io.github.skywalker.api.typed.RefusedException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a key, or of one of its fields. All releases must encode alike.
 *
 * @param path names the field in messages
 * @param type the class of the values; the box of a primitive type
 * @param parts the components of a record; empty for another type
 */
record KeyField(String path, Class<?> type, Coding coding, List<KeyField> parts) {
  // The tags. Those of integers are within 8 of KeyWriter.ZERO.
  static final int BYTES = 0x01;
  static final int TEXT = 0x02;
  private static final int FLOATING = 0x21;
  private static final int BOOLEAN = 0x26;
  static final int ID = 0x30;
  private static final int INSTANT = 0x31;
  private static final int DURATION = 0x32;
  private static final int DATE = 0x33;
  private static final int TIME = 0x34;
  private static final int DATE_TIME = 0x35;

  record Coding(
      BiConsumer<Object, KeyWriter> writer,
      Function<KeyReader, Object> reader,
      BiPredicate<@Nullable Object, @Nullable Object> areSame) {
    Coding(BiConsumer<Object, KeyWriter> writer, Function<KeyReader, Object> reader) {
      this(writer, reader, Objects::deepEquals);
    }
  }

  private static final Map<Class<?>, Coding> SIMPLE = simpleCodings();

  /**
   * The machines of all groups share the encodings of records. An entry for a class of the JDK
   * would keep this library from being unloaded.
   */
  private static final ClassValue<KeyField> BY_TYPE =
      new ClassValue<>() {
        @Override
        protected KeyField computeValue(Class<?> type) {
          return of(type.getSimpleName(), type, List.of());
        }
      };

  /**
   * Returns the encoding of a type.
   *
   * @throws IllegalArgumentException if it cannot be part of a key
   */
  static KeyField of(Class<?> type) {
    return type.isRecord()
        ? BY_TYPE.get(type)
        : of(type.getSimpleName(), Primitives.wrap(type), List.of());
  }

  private static KeyField of(String path, Class<?> type, List<Class<?>> enclosing) {
    if (type.isRecord() && !enclosing.contains(type)) {
      return ofRecord(path, type, Stream.concat(enclosing.stream(), Stream.of(type)).toList());
    }
    Coding coding = type.isEnum() ? ofEnum(type) : SIMPLE.get(type);
    checkArgument(
        coding != null,
        "The key %s cannot have the type %s. Use String, byte[], boolean, an integer, float,"
            + " double, UUID, Instant, Duration, LocalDate, LocalTime, LocalDateTime, an enum, or a"
            + " record of these",
        path,
        type.getName());
    return new KeyField(path, type, coding, List.of());
  }

  /** Returns the coding of a kind in a description. A constant is the text of its name. */
  static Coding codingOf(String kind) {
    String name = kind.equals("enum") ? "String" : kind;
    return SIMPLE.entrySet().stream()
        .filter(each -> Primitives.unwrap(each.getKey()).getSimpleName().equals(name))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("No key has the type " + kind))
        .getValue();
  }

  void write(@Nullable Object value, KeyWriter out) {
    if (value == null) {
      throw new RefusedException("The key " + path + " must not be null");
    }
    coding.writer().accept(value, out);
  }

  Object read(KeyReader in) {
    return coding.reader().apply(in);
  }

  /** Returns the fields that are no records, in the order of the bytes. */
  List<KeyField> leaves() {
    return type.isRecord()
        ? parts.stream().flatMap(part -> part.leaves().stream()).toList()
        : List.of(this);
  }

  /** Reads up to so many of the {@link #leaves}, and returns how many of them it lacks. */
  int skip(KeyReader in, int count) {
    if (count > 0 && !type.isRecord()) {
      var _ = read(in);
      return count - 1;
    }
    int left = count;
    for (int i = 0; i < parts.size() && left > 0; i++) {
      left = parts.get(i).skip(in, left);
    }
    return left;
  }

  /** Returns whether a record in this field has a constructor or an accessor of its own. */
  boolean mayChange() {
    return type.isRecord()
        && (!RecordCodec.onlyKeepsFields(type.asSubclass(Record.class))
            || parts.stream().anyMatch(KeyField::mayChange));
  }

  /** Returns whether a value can stand for this field in a prefix. */
  boolean accepts(@Nullable Object value) {
    return value == null
        || type.isInstance(value)
        || (isInteger(type) && isInteger(value.getClass()));
  }

  static boolean isInteger(Class<?> type) {
    return type == Long.class || type == Integer.class || type == Short.class || type == Byte.class;
  }

  private static KeyField ofRecord(String path, Class<?> type, List<Class<?>> enclosing) {
    List<KeyField> parts = new ArrayList<>();
    List<Method> accessors = new ArrayList<>();
    for (RecordComponent part : type.getRecordComponents()) {
      KeyField field = of(path + "." + part.getName(), Primitives.wrap(part.getType()), enclosing);
      checkArgument(
          annotationOf(part, Removed.class) == null,
          "The key %s cannot be removed; convert the keys with a TableHistory",
          field.path);
      Widened widened = annotationOf(part, Widened.class);
      parts.add(widened == null ? field : field.widenedFrom(widened));
      accessors.add(accessible(part.getAccessor(), type));
    }
    Constructor<?> constructor = accessible(constructorOf(type, accessors), type);
    List<Function<Object, @Nullable Object>> fields =
        accessors.stream().map(KeyField::fieldOf).toList();
    Coding coding =
        new Coding(
            (key, out) -> {
              for (int i = 0; i < parts.size(); i++) {
                parts.get(i).write(valueOf(accessors.get(i), key), out);
              }
            },
            in -> {
              Object[] values = new Object[parts.size()];
              for (int i = 0; i < values.length; i++) {
                values[i] = parts.get(i).read(in);
              }
              try {
                return constructor.newInstance(values);
              } catch (ReflectiveOperationException failure) {
                throw new IllegalArgumentException("its constructor has thrown", failure);
              }
            },
            (one, other) -> {
              boolean areSame = one != null && other != null;
              for (int i = 0; areSame && i < parts.size(); i++) {
                Function<Object, @Nullable Object> field = fields.get(i);
                areSame =
                    parts
                        .get(i)
                        .coding
                        .areSame
                        .test(field.apply(requireNonNull(one)), field.apply(requireNonNull(other)));
              }
              return areSame;
            });
    return new KeyField(path, type, coding, List.copyOf(parts));
  }

  /** Kotlin 1.9 puts an annotation on the field, and not the component. */
  private static <A extends Annotation> @Nullable A annotationOf(
      RecordComponent part, Class<A> kind) {
    return Stream.<AnnotatedElement>concat(
            Stream.of(part),
            Stream.of(part.getDeclaringRecord().getDeclaredFields())
                .filter(field -> field.getName().equals(part.getName())))
        .flatMap(place -> Stream.ofNullable(place.getAnnotation(kind)))
        .findFirst()
        .orElse(null);
  }

  /** A lookup with the double 0.1 would miss the key of the float 0.1. */
  private KeyField widenedFrom(Widened widened) {
    checkArgument(
        isInteger(type),
        "The key %s is no integer, and cannot be widened; convert the keys with a TableHistory",
        path);
    Class<?> narrow = Primitives.wrap(widened.from());
    int bits = narrow == Byte.class ? Byte.SIZE : narrow == Short.class ? Short.SIZE : Integer.SIZE;
    BiConsumer<Object, KeyWriter> writer =
        (value, out) -> {
          long upper = ((Number) value).longValue() >> (bits - 1);
          out.version = Math.max(out.version, upper == 0 || upper == -1 ? 0 : widened.since());
          write(value, out);
        };
    return new KeyField(path, type, new Coding(writer, coding.reader()), parts);
  }

  /** Reads the field behind an accessor. A package that is exported, but not open, hides it. */
  private static Function<Object, @Nullable Object> fieldOf(Method accessor) {
    for (Field field : accessor.getDeclaringClass().getDeclaredFields()) {
      if (field.getName().equals(accessor.getName()) && field.trySetAccessible()) {
        return key -> {
          try {
            return field.get(key);
          } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
          }
        };
      }
    }
    return key -> valueOf(accessor, key);
  }

  private static Constructor<?> constructorOf(Class<?> record, List<Method> accessors) {
    try {
      return record.getDeclaredConstructor(
          accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException removed) {
      throw new IllegalArgumentException(record + " lacks its canonical constructor", removed);
    }
  }

  private static <T extends AccessibleObject> T accessible(T member, Class<?> record) {
    if (!record.getModule().isOpen(record.getPackageName(), KeyField.class.getModule())) {
      var _ = RecordCodec.of(record); // Passes the application's "opens" on to this module.
    }
    checkArgument(
        member.trySetAccessible(),
        "The key %s is not accessible; add \"opens %s;\" to its module",
        record.getName(),
        record.getPackageName());
    return member;
  }

  private static @Nullable Object valueOf(Method accessor, Object key) {
    try {
      return accessor.invoke(key);
    } catch (ReflectiveOperationException failure) {
      throw new IllegalStateException(accessor + " has thrown", failure);
    }
  }

  /** Stores the name, so that a later release can add and reorder constants. */
  private static Coding ofEnum(Class<?> type) {
    record Stored(String name, int since) {}
    Map<Object, Stored> stored = new HashMap<>();
    Map<String, Object> constants = new HashMap<>();
    for (Object constant : type.getEnumConstants()) {
      Field field = fieldOf((Enum<?>) constant);
      StoredAs renamed = field.getAnnotation(StoredAs.class);
      Since since = field.getAnnotation(Since.class);
      String name = renamed == null ? field.getName() : renamed.value();
      stored.put(constant, new Stored(name, since == null ? 0 : since.value()));
      constants.put(name, constant);
    }
    return new Coding(
        (constant, out) -> {
          Stored found = requireNonNull(stored.get(constant));
          out.version = Math.max(out.version, found.since());
          writeText(found.name(), out);
        },
        in -> {
          String name = readText(in);
          Object constant = constants.get(name);
          checkArgument(constant != null, "%s lacks the constant %s", type.getName(), name);
          return constant;
        });
  }

  private static Field fieldOf(Enum<?> constant) {
    try {
      return constant.getDeclaringClass().getField(constant.name());
    } catch (NoSuchFieldException renamed) {
      throw new IllegalArgumentException("The field of " + constant + " is missing", renamed);
    }
  }

  private static Map<Class<?>, Coding> simpleCodings() {
    Map<Class<?>, Coding> all = new HashMap<>();
    BiConsumer<Object, KeyWriter> integer = (n, out) -> out.putInteger(((Number) n).longValue());
    all.put(Long.class, new Coding(integer, KeyReader::integer));
    all.put(Integer.class, new Coding(integer, in -> Math.toIntExact(in.integer())));
    all.put(Short.class, new Coding(integer, in -> Shorts.checkedCast(in.integer())));
    all.put(Byte.class, new Coding(integer, in -> SignedBytes.checkedCast(in.integer())));
    all.put(String.class, new Coding((s, out) -> writeText((String) s, out), KeyField::readText));
    add(all, byte[].class, BYTES, KeyField::writeBytes, KeyReader::escapedBytes);
    add(all, Boolean.class, BOOLEAN, (b, out) -> out.put(b ? 1 : 0), in -> in.next() != 0);
    add(all, Double.class, FLOATING, KeyField::writeDouble, KeyField::readDouble);
    add(all, Float.class, FLOATING, (f, out) -> writeDouble(f, out), in -> (float) readDouble(in));
    add(
        all,
        UUID.class,
        ID,
        (id, out) -> {
          out.putFixed(id.getMostSignificantBits(), Long.BYTES);
          out.putFixed(id.getLeastSignificantBits(), Long.BYTES);
        },
        in -> new UUID(in.fixed(Long.BYTES), in.fixed(Long.BYTES)));
    addTimes(all);
    return Map.copyOf(all);
  }

  private static void addTimes(Map<Class<?>, Coding> all) {
    add(
        all,
        Instant.class,
        INSTANT,
        (time, out) -> writePair(time.getEpochSecond(), time.getNano(), out),
        in -> Instant.ofEpochSecond(in.integer(), in.integer()));
    add(
        all,
        Duration.class,
        DURATION,
        (time, out) -> writePair(time.getSeconds(), time.getNano(), out),
        in -> Duration.ofSeconds(in.integer(), in.integer()));
    add(
        all,
        LocalDate.class,
        DATE,
        (date, out) -> out.putInteger(date.toEpochDay()),
        in -> LocalDate.ofEpochDay(in.integer()));
    add(
        all,
        LocalTime.class,
        TIME,
        (time, out) -> out.putInteger(time.toNanoOfDay()),
        in -> LocalTime.ofNanoOfDay(in.integer()));
    add(
        all,
        LocalDateTime.class,
        DATE_TIME,
        (time, out) ->
            writePair(time.toLocalDate().toEpochDay(), time.toLocalTime().toNanoOfDay(), out),
        in -> LocalDate.ofEpochDay(in.integer()).atTime(LocalTime.ofNanoOfDay(in.integer())));
  }

  private static <T> void add(
      Map<Class<?>, Coding> all,
      Class<T> type,
      int tag,
      BiConsumer<T, KeyWriter> writer,
      Function<KeyReader, T> reader) {
    all.put(
        type,
        new Coding(
            (value, out) -> {
              out.put(tag);
              writer.accept(type.cast(value), out);
            },
            in -> {
              in.expect(tag);
              return reader.apply(in);
            }));
  }

  private static void writePair(long first, long second, KeyWriter out) {
    out.putInteger(first);
    out.putInteger(second);
  }

  private static void writeText(String text, KeyWriter out) {
    out.put(TEXT);
    out.putText(text);
    out.put(0);
  }

  private static String readText(KeyReader in) {
    in.expect(TEXT);
    return in.text();
  }

  private static void writeBytes(byte[] bytes, KeyWriter out) {
    for (byte each : bytes) {
      out.putEscaped(each);
    }
    out.put(0);
  }

  /** Inverts the sign, and all other bits of a negative number. */
  private static void writeDouble(double value, KeyWriter out) {
    long bits = Double.doubleToLongBits(value);
    out.putFixed(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE, Long.BYTES);
  }

  private static double readDouble(KeyReader in) {
    long bits = in.fixed(Long.BYTES);
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }
}
