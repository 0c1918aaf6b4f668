package io.github.skywalker.paxos.controllers;

import java.util.Collections;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups in which one controller has work. A group enters after a change, and stays until its
 * work is done, so the controller sees its deadlines. An audit looks at one other group in each
 * round.
 *
 * <p>Thread: that of the controller, unless a method says otherwise.
 */
public final class WorkList {
  private static final Logger log = LoggerFactory.getLogger(WorkList.class);

  private final String name;
  private final Supplier<NavigableSet<Integer>> all;
  private final IntPredicate hasWork;
  private final ChangedGroups.Observer observer;
  private final NavigableSet<Integer> changed = new ConcurrentSkipListSet<>();
  private final SortedSet<Integer> listed = new TreeSet<>();

  /** The group of the last audit; -1 before the first one of a pass. */
  private int audited = -1;

  WorkList(
      String name,
      Supplier<NavigableSet<Integer>> all,
      IntPredicate hasWork,
      ChangedGroups.Observer observer) {
    this.name = name;
    this.all = all;
    this.hasWork = hasWork;
    this.observer = observer;
  }

  /** Notes that a group may have work now. Thread: any. */
  public void changed(int group) {
    changed.add(group);
  }

  /** Notes an event that can cause work in any group. Thread: any. */
  public void allChanged() {
    changed.addAll(all.get());
  }

  /** Begins a round. Returns the groups with work, as a view that lasts until the next round. */
  public SortedSet<Integer> nextRound() {
    for (Iterator<Integer> each = changed.iterator(); each.hasNext(); ) {
      listed.add(each.next());
      each.remove();
    }
    listed.removeIf(group -> !visit(group));
    audit();
    return Collections.unmodifiableSortedSet(listed);
  }

  private boolean visit(int group) {
    observer.visited(name, group);
    return hasWork.test(group);
  }

  private void audit() {
    Integer next = all.get().higher(audited);
    audited = next == null ? -1 : next;
    if (next != null && !listed.contains(next) && hasWork.test(next) && !changed.contains(next)) {
      // No warning, because another thread may be between a change and its publication.
      log.debug("The audit has found work for the {} in group {}.", name, next);
      observer.missed(name, next);
      listed.add(next);
    }
  }
}
