package io.github.skywalker.api.records;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.typed.RefusedException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shape of a record. It is a map of the fields in the order of their names, without those that
 * have their empty value. So a new field changes no bytes until it is used.
 */
final class RecordShape implements Shape {
  /** Stands for a field that is not in the bytes. */
  private static final Object ABSENT = new Object();

  private static final Object[] NO_ARGUMENTS = {};

  private static final String MODULE_OF_TABLES = "io.github.skywalker.machine.tables";

  final RecordCode code;

  private final Class<?> type;
  private final int since;
  private final Constructor<?> constructor;

  /** By the position of the component. */
  private final List<Method> accessors;

  /** By the position of the component. One is null if its package is exported, but not open. */
  private final @Nullable Field[] javaFields;

  /** Filled after the construction, because a field can contain this record again. */
  private final SortedMap<String, Part> fields = new TreeMap<>();

  /** The values of {@link #fields}. */
  private Part[] sorted = {};

  /** The encoded names of {@link #sorted}. */
  private byte[][] names = {};

  /** Like {@link #fields}, but without the annotations that format 8 has ignored. */
  private final SortedMap<String, Part> fieldsOfFormat8 = new TreeMap<>();

  private Part[] sortedInFormat8 = {};
  private byte[][] namesInFormat8 = {};

  RecordShape(Class<?> type) {
    this.type = type;
    this.code = RecordCode.of(type);
    this.since = Shapes.sinceOf(type);
    RecordComponent[] components = type.getRecordComponents();
    this.accessors = Stream.of(components).map(each -> open(each.getAccessor())).toList();
    this.javaFields = new Field[components.length];
    for (int i = 0; i < components.length; i++) {
      Field field = Shapes.fieldOf(components[i]);
      javaFields[i] = field != null && field.trySetAccessible() ? field : null;
    }
    openToTables();
    try {
      this.constructor =
          open(
              type.getDeclaredConstructor(
                  Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new)));
    } catch (NoSuchMethodException removed) {
      throw new Mismatch(type.getName() + " has no canonical constructor", removed);
    }
  }

  private <T extends AccessibleObject> T open(T member) {
    if (!member.trySetAccessible()) {
      throw new Mismatch(
          String.format(
              "%s is not accessible; add \"opens %s;\" to its module-info.java",
              type.getName(), type.getPackageName()));
    }
    return member;
  }

  /** Tables encode their keys themselves. An application opens its package to this module only. */
  private void openToTables() {
    Module own = RecordShape.class.getModule();
    Module its = type.getModule();
    if (own.getLayer() != null && its.isOpen(type.getPackageName(), own)) {
      own.getLayer()
          .findModule(MODULE_OF_TABLES)
          .ifPresent(tables -> its.addOpens(type.getPackageName(), tables));
    }
  }

  void add(Part field, Part inFormat8) {
    Shapes.addOnce(fields, field);
    if (fieldsOfFormat8.containsKey(field.name())
        || fieldsOfFormat8.putIfAbsent(inFormat8.name(), inFormat8) != null
        || fields.getOrDefault(inFormat8.name(), field).position() != field.position()) {
      throw new Mismatch(
          "@StoredAs gives one field the name that another one has in the source, and version 0.8.0"
              + " has ignored it with this compiler. If that version has stored the record, remove"
              + " the annotation. Otherwise rename the other field in the source");
    }
    sorted = fields.values().toArray(Part[]::new);
    sortedInFormat8 = fieldsOfFormat8.values().toArray(Part[]::new);
    names = encodeNames(sorted);
    namesInFormat8 = encodeNames(sortedInFormat8);
  }

  private static byte[][] encodeNames(Part[] parts) {
    return Stream.of(parts).map(part -> CborWriter.encode(part.name())).toArray(byte[][]::new);
  }

  @Override
  public void write(Object value, CborWriter out) {
    Object record = Shapes.cast(type, value);
    boolean isFormat8 = out.form == CborWriter.Form.FORMAT_8;
    Part[] parts = isFormat8 ? sortedInFormat8 : sorted;
    byte[][] theirNames = isFormat8 ? namesInFormat8 : names;
    out.limits.count(parts);
    out.mayChange |= !code.onlyKeepsFields();
    @Nullable Object[] values = new Object[parts.length];
    int written = 0;
    for (int i = 0; i < parts.length; i++) {
      values[i] =
          parts[i].isRemovedIn(out.rowVersion) ? ABSENT : valueOf(parts[i], record, out.form);
      written += values[i] == ABSENT ? 0 : 1;
    }
    out.uses(since);
    out.beginFields(written);
    for (int i = 0; i < parts.length; i++) {
      if (values[i] != ABSENT) {
        write(parts[i], theirNames[i], values[i], out);
      }
    }
    out.end();
  }

  private @Nullable Object valueOf(Part field, Object record, CborWriter.Form form) {
    try {
      Field direct = form == CborWriter.Form.FIELDS ? javaFields[field.position()] : null;
      Object value =
          direct != null
              ? direct.get(record)
              : accessors.get(field.position()).invoke(record, NO_ARGUMENTS);
      return field.shape().isEmpty(value) ? ABSENT : value;
    } catch (ReflectiveOperationException failure) {
      throw thrownBy("its accessor", failure).in(field.name());
    }
  }

  Part partOf(String name) {
    return requireNonNull(fields.get(name));
  }

  RecordComponent componentOf(Part field) {
    return type.getRecordComponents()[field.position()];
  }

  /** Returns the value of a field, also if it is empty. */
  @Nullable Object get(Part field, Object record) {
    try {
      return accessors.get(field.position()).invoke(record, NO_ARGUMENTS);
    } catch (ReflectiveOperationException failure) {
      throw thrownBy("its accessor", failure).in(field.name());
    }
  }

  private static void write(Part field, byte[] name, @Nullable Object value, CborWriter out) {
    try {
      out.uses(field.since());
      out.append(name);
      out.write(field.shape(), value);
    } catch (Mismatch mismatch) {
      throw mismatch.in(field.name());
    }
  }

  @Override
  public Object read(CborReader in) {
    in.limits.count(sorted);
    @Nullable Object[] values = new Object[sorted.length];
    Arrays.fill(values, ABSENT);
    int arraysBefore = in.arrays();
    int left = in.beginFields();
    for (int i = 0; i < sorted.length && left > 0; i++) {
      if (in.skip(names[i])) { // The usual case needs no string and no search.
        values[sorted[i].position()] = read(sorted[i], in);
        left--;
      }
    }
    for (; left > 0; left--) {
      in.doubt();
      String name = in.text();
      Part field = fields.get(name);
      if (field == null) {
        field = fieldsOfFormat8.get(name);
        in.form = field == null ? in.form : CborWriter.Form.FORMAT_8;
      }
      if (field != null) {
        values[field.position()] = read(field, in);
      } else if (in.dropsUnknownFields) {
        var _ = Items.read(in);
        in.hasDropped = true;
      } else {
        throw Shapes.unknown("field", name);
      }
    }
    in.end();
    for (Part field : sorted) {
      if (field.isRemovedIn(in.rowVersion)) {
        in.hasDropped |= values[field.position()] != ABSENT;
        values[field.position()] = field.shape().empty();
      } else if (values[field.position()] == ABSENT) {
        values[field.position()] = emptyValueOf(field);
      } else if (field.shape().isEmpty(values[field.position()])) {
        in.doubt();
      }
    }
    Object record;
    try {
      record = constructor.newInstance(values);
    } catch (ReflectiveOperationException failure) {
      throw thrownBy("its constructor", failure);
    }
    if (!code.onlyKeepsFields()
        && (in.isInDoubt() || in.arrays() > arraysBefore || !returns(record, values))) {
      in.doubt();
    }
    return record;
  }

  /** Returns whether the accessors return the arguments. Of those, only arrays can be changed. */
  @SuppressWarnings("ReferenceEquality") // Equal objects of an application can have other bytes.
  private boolean returns(Object record, @Nullable Object[] arguments) {
    try {
      for (int i = 0; i < arguments.length; i++) {
        Method accessor = accessors.get(i);
        Object value = accessor.invoke(record, NO_ARGUMENTS);
        if (accessor.getReturnType().isPrimitive()
            ? !value.equals(arguments[i])
            : value != arguments[i]) {
          return false;
        }
      }
      return true;
    } catch (ReflectiveOperationException reportedByTheWriter) {
      return false;
    }
  }

  private static @Nullable Object read(Part field, CborReader in) {
    try {
      return field.shape().read(in);
    } catch (Mismatch mismatch) {
      throw mismatch.in(field.name());
    }
  }

  private static Object emptyValueOf(Part field) {
    Object empty = field.shape().empty();
    if (empty == null) {
      throw new Mismatch("the field is missing; declare a new field of this type as an Optional")
          .in(field.name());
    }
    return empty;
  }

  /** An error, such as a lack of memory, says nothing about the value, and passes unchanged. */
  private static Mismatch thrownBy(String member, ReflectiveOperationException failure) {
    Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
    if (cause instanceof Error error) {
      throw error;
    }
    if (cause instanceof RefusedException refusal) {
      throw refusal;
    }
    return new Mismatch(member + " has thrown " + cause, cause);
  }

  @Override
  public String kind() {
    return "record";
  }

  @Override
  public int since() {
    return since;
  }

  @Override
  public List<Part> parts() {
    return List.copyOf(fields.values());
  }
}
