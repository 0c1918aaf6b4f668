package io.github.skywalker.paxos.controllers;

import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Passes the changes of groups to the work lists of a node. Thread: any. */
public final class ChangedGroups {
  /** Observes the work lists, for tests. Thread: that of each list. */
  public interface Observer {
    /** Called when a list evaluates its condition for a group, apart from the audit. */
    default void visited(String list, int group) {}

    /** Called when the audit has found work whose change was not published. */
    default void missed(String list, int group) {}
  }

  private final Observer observer;
  private final List<WorkList> lists = new CopyOnWriteArrayList<>();

  public ChangedGroups(Observer observer) {
    this.observer = observer;
  }

  /**
   * Creates the list of a controller.
   *
   * @param all returns a view of the ids that the audit covers
   * @param hasWork has no effects. Each change that can make it true must be published, or be
   *     passed to {@link WorkList#changed}.
   */
  public WorkList newList(String name, Supplier<NavigableSet<Integer>> all, IntPredicate hasWork) {
    WorkList list = new WorkList(name, all, hasWork, observer);
    lists.add(list);
    return list;
  }

  /**
   * Call it after one of these has changed: the row of a group in the catalog; the presence, life,
   * vote, membership or mastership of the local replica; the presence or vote of another replica. A
   * chosen value is no such change.
   */
  public void publish(int group) {
    for (WorkList list : lists) {
      list.changed(group);
    }
  }
}
