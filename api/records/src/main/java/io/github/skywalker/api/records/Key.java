package io.github.skywalker.api.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the key of a command or query whose field has another name than {@link Service#withKey}
 * states, as in {@code Transfer(@Key String from, String to)}. On a field that is a record, it
 * selects the key within that record.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Key {}
