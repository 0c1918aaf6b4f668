package io.github.skywalker.util;

import com.google.common.collect.Interners;
import com.google.common.collect.MapMaker;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Lets thousands of groups share equal immutable objects. An object is forgotten when nothing else
 * refers to it. The returned functions are thread-safe.
 */
public final class Sharing {
  private Sharing() {}

  /** Returns a function that replaces equal objects by one of them. */
  public static <T> UnaryOperator<T> ofEqual() {
    return Interners.<T>newWeakInterner()::intern;
  }

  /** Returns a function that creates one object for equal keys. A key must not refer to it. */
  public static <K, V> Function<K, V> byKey(Function<K, V> create) {
    Map<K, V> created = new MapMaker().weakValues().makeMap();
    return key -> created.computeIfAbsent(key, create);
  }
}
