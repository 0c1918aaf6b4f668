package io.github.skywalker.api.records;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the values of one declared type. Its methods throw {@link Mismatch}. It is
 * immutable when {@link Shapes} has returned it.
 */
interface Shape {
  /**
   * A field, a constant, a permitted type, or the elements of a collection.
   *
   * @param name the stored name
   * @param since the version that has added it
   * @param until the version that has {@linkplain Removed removed} it; 0 if none has
   * @param position its index in the Java source
   */
  record Part(String name, int since, int until, int position, Shape shape) {
    Part(String name, int since, int position, Shape shape) {
      this(name, since, 0, position, shape);
    }

    boolean isRemovedIn(int version) {
      return until != 0 && until <= version;
    }
  }

  /** Writes a value, and notes the versions that it {@linkplain CborWriter#uses uses}. */
  void write(Object value, CborWriter out);

  /**
   * May accept bytes that {@link #write} never writes, but must then call {@link CborReader#doubt}.
   * {@link RecordCodec} rejects those.
   */
  @Nullable Object read(CborReader in);

  /** The word for this shape in messages. */
  String kind();

  /** The words for this shape in the {@link Description} of a version. */
  default String kindIn(long version) {
    return kind();
  }

  /** The version that has changed {@link #kindIn}; 0 if none has. */
  default int changedIn() {
    return 0;
  }

  /** The empty value, which all records share; null if the type has none. */
  default @Nullable Object empty() {
    return null;
  }

  /** Whether a field with this value is left out. */
  default boolean isEmpty(@Nullable Object value) {
    return false;
  }

  /** The version that has added the type. */
  default int since() {
    return 0;
  }

  default List<Part> parts() {
    return List.of();
  }
}
