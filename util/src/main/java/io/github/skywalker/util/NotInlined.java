package io.github.skywalker.util;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that the JIT compiler must compile once, and not again as a part of each caller.
 * This shortens the time until a new JVM has its full speed. Use it at the borders between stages,
 * for methods whose own work is much longer than a call. Keep it only where {@code
 * -XX:+LogCompilation} shows that it prevents a copy: "hot method too big".
 *
 * <p>HotSpot inlines no method with more than 325 bytes of code. So the build appends unreachable
 * code to each marked method; see {@code .mvn/NotInlined.groovy}.
 */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface NotInlined {}
