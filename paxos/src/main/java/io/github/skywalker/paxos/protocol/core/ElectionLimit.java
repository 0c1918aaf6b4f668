package io.github.skywalker.paxos.protocol.core;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many groups of one node contend at the same time. When the master of thousands of
 * groups dies, all of them need a new one at once. Without a limit, their messages would wait so
 * long that each group would give up before it was answered, and begin again.
 *
 * <p>The groups beyond the limit wait in a queue. As soon as a group has finished, the first one in
 * the queue takes its place. Groups in which a request waits come first.
 *
 * <p>Thread: any.
 */
public final class ElectionLimit {

  /** A group that may have to wait. */
  interface Candidate {

    /**
     * The group may contend now, and has to call {@link ElectionLimit#leave} later. Called on the
     * thread of another group.
     */
    void turnBegins();
  }

  private final int most;

  /** The number of groups that contend, or that have their turn and have not begun yet. */
  private int present;

  /** The groups that wait, in the order of their requests. */
  private final Set<Candidate> queue = new LinkedHashSet<>();

  /** Those that go before the others, and are no longer in {@link #queue}. */
  private final Set<Candidate> urgent = new LinkedHashSet<>();

  /**
   * Makes a limit.
   *
   * @param most the number of groups that may contend at the same time
   */
  public ElectionLimit(int most) {
    this.most = most;
  }

  /**
   * Counts one more group, if the limit allows it; {@link #leave} must follow. Otherwise the group
   * waits in the queue, until it has its turn or calls {@link #giveUp}.
   *
   * @return whether the group may contend now
   */
  synchronized boolean enter(Candidate group) {
    if (present < most) {
      present++;
      return true;
    }
    queue.add(group);
    return false;
  }

  /**
   * A group in the queue does not want to contend any more.
   *
   * @return false if its turn has come in the meantime, and has to call {@link #leave}
   */
  synchronized boolean giveUp(Candidate group) {
    return queue.remove(group) || urgent.remove(group);
  }

  /** A request waits for a group in the queue. */
  synchronized void hurry(Candidate group) {
    if (queue.remove(group)) {
      urgent.add(group);
    }
  }

  /** A group has finished. Its place passes to the first one in the queue. */
  void leave() {
    Candidate next;
    synchronized (this) {
      var waiting = (urgent.isEmpty() ? queue : urgent).iterator();
      if (!waiting.hasNext()) {
        present--;
        return;
      }
      next = waiting.next();
      waiting.remove();
    }
    next.turnBegins();
  }
}
