package io.github.skywalker.api.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field whose number had a narrower type in earlier versions: {@code byte}, {@code short}
 * or {@code int} for an integer, and {@code float} for a {@code double}. The number may be in an
 * {@code Optional} or a {@code List}. A value outside the former range counts as an addition of the
 * version; see {@link Since}. The key of a table can widen only integers.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Widened {
  /** The first version with the wider type. */
  int since();

  /** The former type, such as {@code int.class}. */
  Class<?> from();
}
