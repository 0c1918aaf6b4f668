package io.github.skywalker.api.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a new field the value that it has in older data, in place of the empty value of its type.
 * Also mark the field with {@link Since}. With its default, it counts as unused, and has no bytes.
 * So the default must not change after a release.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Default {
  /**
   * A text, a number, {@code true} or {@code false}, a UUID, the stored name of a constant, or a
   * time in ISO 8601, such as {@code PT30S}.
   */
  String value();
}
