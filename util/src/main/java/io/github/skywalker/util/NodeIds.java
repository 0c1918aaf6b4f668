package io.github.skywalker.util;

import org.jspecify.annotations.Nullable;

/**
 * Boxes the ids of nodes for lookups in maps. The ids in a managed cluster are large, so {@link
 * Integer#valueOf} would allocate an object for each lookup. Thread: any.
 */
public final class NodeIds {
  private static final int BITS = 10;

  /** Needs no lock, because an {@code Integer} is immutable, and any element may be replaced. */
  private static final @Nullable Integer[] RECENT = new Integer[1 << BITS];

  private NodeIds() {}

  /** Returns the id as an object, which is usually the same as in the last call. */
  public static Integer boxed(int node) {
    int slot = (node * 0x9E3779B1) >>> (Integer.SIZE - BITS);
    Integer id = RECENT[slot];
    if (id == null || id != node) {
      id = node;
      RECENT[slot] = id;
    }
    return id;
  }
}
