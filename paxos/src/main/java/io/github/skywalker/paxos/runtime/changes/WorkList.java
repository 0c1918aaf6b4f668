package io.github.skywalker.paxos.runtime.changes;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups in which one controller has work. A group enters after a change, and stays until its
 * work is done, so the controller sees its deadlines. An audit looks at one other group in each
 * round.
 *
 * <p>Thread: any. The condition runs under the lock of the list.
 */
public final class WorkList {

  /** Progress passes through several threads, and is published by the last one. */
  private static final long PROGRESS_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger log = LoggerFactory.getLogger(WorkList.class);

  private final Subscription subscription;
  private final IntPredicate hasWork;

  /** Whether the controller has a share of a group, so that it must learn of the deletion. */
  private final IntPredicate remembers;

  private final ChangedGroups.Observer observer;
  private final LongSupplier clock;

  private final ChangedIds changed = new ChangedIds();
  private final SortedSet<Integer> listed = new TreeSet<>();

  /** The most groups that enter in one round for their progress, or for a fact of the node. */
  private final int slice;

  /** The groups that wait for a later slice, in the order of their changes. */
  private final Set<Integer> backlog = new LinkedHashSet<>();

  /** The findings of the audit that no publication has followed, with their deadlines. */
  private final Map<Integer, Long> unexplained = new HashMap<>();

  /** The facts of the node in the last round; null before the first one. */
  private @Nullable Object facts;

  /** The position in the {@link ProgressLog}. */
  private long progressRead;

  /** The group of the last audit; -1 before the first one of a pass. */
  private int audited = -1;

  WorkList(
      Subscription subscription,
      IntPredicate hasWork,
      IntPredicate remembers,
      int slice,
      ChangedGroups.Observer observer,
      LongSupplier clock) {
    this.slice = slice;
    this.subscription = subscription;
    this.hasWork = hasWork;
    this.remembers = remembers;
    this.observer = observer;
    this.clock = clock;
  }

  /** Notes that a group may have work now. */
  public void changed(int group) {
    changed.add(group);
  }

  boolean followsPeers() {
    return subscription.interest() != Subscription.Interest.OWN;
  }

  /** Notes an event that can cause work in any group. */
  public void allChanged() {
    subscription.all().get().forEach(changed::add);
  }

  /** See {@link ChangedGroups#forget}. */
  synchronized void forget(IntPredicate isGone) {
    changed.removeIf(group -> isGone.test(group) && !remembers.test(group));
  }

  /** Begins a round, and returns the groups with work. */
  public SortedSet<Integer> nextRound() {
    return nextRound(hasWork);
  }

  /** Begins a round in which a group stays on the list if its visit returns true. */
  synchronized SortedSet<Integer> nextRound(IntPredicate visit) {
    takeChanges();
    audit();
    listed.removeIf(group -> !visit(group, visit));
    return new TreeSet<>(listed);
  }

  /**
   * Begins a round that ends at the first result.
   *
   * @param search is called for the groups with work, in the order of their ids
   */
  public synchronized <T> Optional<T> findFirst(IntFunction<Optional<T>> search) {
    takeChanges();
    audit();
    for (Iterator<Integer> each = listed.iterator(); each.hasNext(); ) {
      int group = each.next();
      if (!visit(group, hasWork)) {
        each.remove();
        continue;
      }
      Optional<T> found = search.apply(group);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private boolean visit(int group, IntPredicate visit) {
    observer.visited(subscription.name(), group);
    return visit.test(group);
  }

  private void takeChanges() {
    Object present = subscription.facts().get();
    if (!Objects.equals(present, facts)) {
      (facts == null ? listed : backlog).addAll(subscription.all().get());
      facts = present;
      unexplained.clear();
    }
    if (subscription.followsProgress()) {
      progressRead = subscription.changes().progress.readAfter(progressRead, this::takeLater);
    }
    Iterator<Integer> waiting = backlog.iterator();
    for (int left = slice; left > 0 && waiting.hasNext(); left--) {
      listed.add(waiting.next());
      waiting.remove();
    }
    for (int group : changed.take()) {
      take(group);
    }
  }

  private void take(Integer group) {
    listed.add(group);
    unexplained.remove(group);
  }

  private void takeLater(Integer group) {
    backlog.add(group);
    unexplained.remove(group);
  }

  /** Returns whether changed groups wait for a later round. */
  synchronized boolean hasBacklog() {
    return !backlog.isEmpty();
  }

  private void audit() {
    long now = clock.getAsLong();
    Integer next = subscription.all().get().higher(audited);
    audited = next == null ? -1 : next;
    if (next != null
        && !listed.contains(next)
        && !backlog.contains(next)
        && !(subscription.followsProgress() && subscription.changes().unchecked.test(next))
        && hasWork.test(next)
        && !changed.contains(next)) {
      listed.add(next);
      unexplained.putIfAbsent(
          next, subscription.followsProgress() ? now + PROGRESS_DELAY_NANOS : now);
    }
    for (var each = unexplained.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<Integer, Long> finding = each.next();
      if (now - finding.getValue() >= 0) {
        // No warning, because another thread may be between a change and its publication.
        log.debug(
            "The audit has found work for the {} in group {}.",
            subscription.name(),
            finding.getKey());
        observer.missed(subscription.name(), finding.getKey());
        each.remove();
      }
    }
  }

  /**
   * The groups that have changed since the last round of a list. Some lists have no round for days,
   * and then hold all groups, so the ids are in an array. Repeated ones are dropped when it is
   * full. Thread: any.
   */
  private static final class ChangedIds {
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
}
