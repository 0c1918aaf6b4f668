package io.github.skywalker.paxos.runtime.changes;

import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/** Passes the changes of groups to the work lists of a node. Thread: any. */
public final class ChangedGroups {

  /** Observes the work lists, for tests. Thread: that of each list. */
  public interface Observer {
    /** Called when a list or a scan looks at a group, apart from the audit. */
    default void visited(String list, int group) {}

    /** Called when the audit has found work whose change was not published. */
    default void missed(String list, int group) {}
  }

  private final Observer observer;
  private final LongSupplier clock;
  private final List<WorkList> lists = new CopyOnWriteArrayList<>();
  private final List<Consumer<IntPredicate>> forgetters = new CopyOnWriteArrayList<>();
  private final NavigableSet<Integer> open = new ConcurrentSkipListSet<>();

  final ProgressLog progress = new ProgressLog();
  volatile IntPredicate unchecked = group -> false;

  public ChangedGroups(Observer observer, LongSupplier clock) {
    this.observer = observer;
    this.clock = clock;
  }

  /** Creates the changes for code that runs without a node. */
  public static ChangedGroups unobserved() {
    return new ChangedGroups(new Observer() {}, () -> 0);
  }

  /** Begins to describe the list of a controller, which covers the open groups by default. */
  public Subscription subscribe(String name) {
    return new Subscription(this, name, () -> open, Subscription.Interest.PEERS, () -> "");
  }

  WorkList add(Subscription subscription, IntPredicate hasWork, IntPredicate remembers, int slice) {
    WorkList list = new WorkList(subscription, hasWork, remembers, slice, observer, clock);
    lists.add(list);
    return list;
  }

  /** Notes that a group was opened on this node, or has left it. */
  public void setOpen(int group, boolean isOpen) {
    var _ = isOpen ? open.add(group) : open.remove(group);
    publish(group);
  }

  /**
   * Call it after one of these has changed: the row of a group in the catalog; the life, vote,
   * membership or mastership of the local replica. A chosen value is no such change.
   */
  public void publish(int group) {
    progress.remove(group); // Otherwise the log would keep each group that has ever existed.

    for (WorkList list : lists) {
      list.changed(group);
    }
  }

  /**
   * Call it after one of these has changed: the known peers of the local replica; the presence or
   * vote of another replica.
   */
  public void peerChanged(int group) {
    progress.remove(group);
    for (WorkList list : lists) {
      if (list.followsPeers()) {
        list.changed(group);
      }
    }
  }

  /**
   * Call it after any other change of a replica that can concern a controller: another ballot or
   * state here or on a peer, a checkpoint, or progress that crosses a threshold. Only the lists
   * {@linkplain Subscription#withProgress with progress} get it.
   */
  public void progressed(int group) {
    progress.add(group);
  }

  /**
   * Drops the changes of groups that were deleted long ago. Only a list that nobody reads still has
   * them, such as one of the master of the catalog on another node.
   */
  public void forget(IntPredicate isGone) {
    progress.removeIf(isGone);
    lists.forEach(list -> list.forget(isGone));
    forgetters.forEach(each -> each.accept(isGone));
  }

  /**
   * Names the groups whose progress the next heartbeat has yet to compare with the thresholds. The
   * audits leave them out.
   */
  public void setUnchecked(IntPredicate groups) {
    unchecked = groups;
  }

  /** Adds a part of the node that {@link #forget} calls too. It may keep the condition. */
  public void onForget(Consumer<IntPredicate> part) {
    forgetters.add(part);
  }

  /** Reports to the observer that code outside the lists has looked at a group in a scan. */
  public void scanned(int group) {
    observer.visited("scan", group);
  }
}
