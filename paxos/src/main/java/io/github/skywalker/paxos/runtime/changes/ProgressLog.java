package io.github.skywalker.paxos.runtime.changes;

import io.github.skywalker.util.IntMap;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The groups in the order of their last progress. Each list reads from its own position, so a list
 * that nobody reads costs nothing. Thread: any.
 */
final class ProgressLog {

  private static final class Entry {
    final int group;
    long number;
    @Nullable Entry earlier;
    @Nullable Entry later;

    Entry(int group) {
      this.group = group;
    }
  }

  /** The groups since the last read. A step of a replica thus takes no lock of this object. */
  private final Set<Integer> recent = ConcurrentHashMap.newKeySet();

  /* Guarded by this. */
  private final IntMap<Entry> entries = new IntMap<>();
  private @Nullable Entry newest;
  private long lastNumber;

  void add(int group) {
    recent.add(group);
  }

  /** Forgets a group of which all lists have been told otherwise. */
  synchronized void remove(int group) {
    Entry entry = entries.remove(group);
    if (entry != null) {
      unlink(entry);
    }
  }

  synchronized void removeIf(IntPredicate isGone) {
    recent.removeIf(isGone::test);
    entries.values().stream().mapToInt(entry -> entry.group).filter(isGone).forEach(this::remove);
  }

  /** Passes on the groups with progress after a position. Returns the next position. */
  synchronized long readAfter(long position, Consumer<Integer> reader) {
    if (!recent.isEmpty()) {
      for (Iterator<Integer> each = recent.iterator(); each.hasNext(); ) {
        Integer group = each.next();
        each.remove();
        moveToEnd(entries.computeIfAbsent(group, Entry::new));
      }
    }
    for (Entry each = newest; each != null && each.number > position; each = each.earlier) {
      reader.accept(each.group);
    }
    return lastNumber;
  }

  private void moveToEnd(Entry entry) {
    unlink(entry);
    entry.number = ++lastNumber;
    entry.earlier = newest;
    if (newest != null) {
      newest.later = entry;
    }
    newest = entry;
  }

  private void unlink(Entry entry) {
    if (entry.earlier != null) {
      entry.earlier.later = entry.later;
    }
    if (entry.later != null) {
      entry.later.earlier = entry.earlier;
    }
    if (entry.equals(newest)) {
      newest = entry.earlier;
    }
    entry.earlier = null;
    entry.later = null;
  }
}
