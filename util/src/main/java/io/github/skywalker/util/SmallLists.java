package io.github.skywalker.util;

import java.util.ArrayList;
import java.util.List;

/**
 * Changes immutable lists by copying them. A field of each group uses such a list if it is short,
 * and mostly empty: all empty lists are one object, and one object holds up to two elements.
 */
public final class SmallLists {
  private SmallLists() {}

  /** Returns a list with a further element at the end. */
  public static <T> List<T> with(List<T> list, T last) {
    if (list.isEmpty()) {
      return List.of(last);
    }
    List<T> longer = new ArrayList<>(list);
    longer.add(last);
    return List.copyOf(longer);
  }

  /** Returns a list without the first occurrence of an element. */
  public static <T> List<T> without(List<T> list, T element) {
    if (list.size() == 1) {
      return list.contains(element) ? List.of() : list;
    }
    List<T> shorter = new ArrayList<>(list);
    shorter.remove(element);
    return List.copyOf(shorter);
  }

  /**
   * Appends to a list that is being built, and returns the list to continue with. Up to two
   * elements need only one object.
   *
   * @param list an empty list, or the result of the last call, which may be changed
   */
  public static <T> List<T> grown(List<T> list, T element) {
    if (list.size() < 2) {
      return list.isEmpty() ? List.of(element) : List.of(list.get(0), element);
    }
    List<T> longer = list.size() == 2 ? new ArrayList<>(list) : list;
    longer.add(element);
    return longer;
  }
}
