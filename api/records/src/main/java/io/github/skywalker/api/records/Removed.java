package io.github.skywalker.api.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Removes a field from the rows of tables. From that version of the group on, a row is stored
 * without the field, and is read with its empty value, or with null if its type has none. The
 * library also deletes the field from the stored rows. Commands, queries, results and events keep
 * it.
 *
 * <p>The component stays in the record, because the log can have commands of earlier versions.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Removed {
  /** The first version without the field. */
  int value();
}
