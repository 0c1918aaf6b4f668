package io.github.skywalker.paxos.runtime.changes;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The groups that have changed since the last round of a list. Some lists have no round for days,
 * and then hold all groups, so the ids are in an array. Repeated ones are dropped when it is full.
 * Thread: any.
 */
final class ChangedIds {
  private static final int[] NONE = {};

  private int[] ids = NONE;
  private int count;

  synchronized void add(int group) {
    if (count == ids.length) {
      dropRepeated();
      ids = Arrays.copyOf(ids, count + count / 2 + 8);
    }
    ids[count++] = group;
  }

  private void dropRepeated() {
    Arrays.sort(ids, 0, count);
    int kept = 0;
    for (int at = 0; at < count; at++) {
      if (kept == 0 || ids[at] != ids[kept - 1]) {
        ids[kept++] = ids[at];
      }
    }
    count = kept;
  }

  synchronized boolean contains(int group) {
    return Arrays.stream(ids, 0, count).anyMatch(id -> id == group);
  }

  /** Removes all ids, and returns them. */
  synchronized int[] take() {
    dropRepeated();
    int[] all = count == 0 ? NONE : Arrays.copyOf(ids, count);
    ids = NONE;
    count = 0;
    return all;
  }

  /** Removes some ids. The condition runs without the lock. */
  void removeIf(IntPredicate isGone) {
    Arrays.stream(take()).filter(isGone.negate()).forEach(this::add);
  }
}
