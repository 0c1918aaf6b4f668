package io.github.skywalker.paxos.protocol.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits how many groups of one node contend at the same time. When the master of thousands of
 * groups dies, all of them need a new one at once. Without a limit, their messages would wait so
 * long that each group would give up before it was answered, and begin again.
 *
 * <p>The groups beyond the limit wait in a queue. As soon as a group has finished, the first one in
 * the queue takes its place. Groups in which a request waits come first.
 *
 * <p>A limit that suits fast nodes can be too high for slow ones, whose ballots would then fail for
 * ever. So each failed ballot lowers the limit, and each finished attempt raises it again. It falls
 * while more than a quarter of the attempts end in a failed ballot. A group without a majority
 * begins no ballot, so it does not lower the limit.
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

  /** Failed ballots do not lower the limit below this number. */
  private static final int LEAST = 8;

  private static final int PLACES_OF_A_FAILURE = 4;

  private final int most;

  /** The present limit. */
  private int allowed;

  /** The number of groups that contend, or that have their turn and have not begun yet. */
  private int present;

  /** The groups that wait, in the order of their requests. */
  private final Set<Candidate> queue = new LinkedHashSet<>();

  /** Those that go before the others, and are no longer in {@link #queue}. */
  private final Set<Candidate> urgent = new LinkedHashSet<>();

  /**
   * Makes a limit.
   *
   * @param most the highest number of groups that may contend at the same time
   */
  public ElectionLimit(int most) {
    this.most = most;
    this.allowed = most;
  }

  /**
   * Counts one more group, if the limit allows it; {@link #leave} must follow. Otherwise the group
   * waits in the queue, until it has its turn or calls {@link #giveUp}.
   *
   * @return whether the group may contend now
   */
  synchronized boolean enter(Candidate group) {
    if (present < allowed) {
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

  /** A ballot has failed, before or after it was prepared. */
  synchronized void failed() {
    allowed = Math.max(Math.min(most, LEAST), allowed - PLACES_OF_A_FAILURE);
  }

  /** A group has finished. The free places pass to the first ones in the queue. */
  void leave() {
    List<Candidate> next = new ArrayList<>();
    synchronized (this) {
      present--;
      allowed = allowed < most ? allowed + 1 : most;
      for (; present < allowed && !(urgent.isEmpty() && queue.isEmpty()); present++) {
        var waiting = (urgent.isEmpty() ? queue : urgent).iterator();
        next.add(waiting.next());
        waiting.remove();
      }
    }
    next.forEach(Candidate::turnBegins);
  }
}
