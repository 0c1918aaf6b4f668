package io.github.skywalker.examples.journey.keyspace;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/** Creates lists that read each element when it is needed, so that they can exceed the memory. */
public final class Views {
  private Views() {}

  /** Returns an unmodifiable list that gets its elements from a function. */
  public static <T> List<T> of(int size, IntFunction<T> element) {
    return new AbstractList<T>() {
      @Override
      public T get(int index) {
        return element.apply(Objects.checkIndex(index, size));
      }

      @Override
      public int size() {
        return size;
      }
    };
  }
}
