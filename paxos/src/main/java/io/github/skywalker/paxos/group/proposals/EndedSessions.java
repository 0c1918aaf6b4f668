package io.github.skywalker.paxos.group.proposals;

import java.util.Arrays;

/**
 * The sessions of one group that their clients have ended, until this node has a value to propose.
 * So a client that closes causes no instances of its own. Rule E11.
 *
 * <p>Thread: any.
 */
final class EndedSessions {
  /** This many ends are proposed without waiting for another proposal. */
  static final int MAX_WAITING = 64;

  private static final long[] NONE = new long[0];

  /** Changed only with the lock of this object. */
  private volatile long[] ids = NONE;

  /** Adds a session. Returns the ones that must be proposed now. */
  synchronized long[] add(long session) {
    long[] more = Arrays.copyOf(ids, ids.length + 1);
    more[more.length - 1] = session;
    ids = more;
    return more.length < MAX_WAITING ? NONE : take();
  }

  /** Removes all sessions, and returns them. */
  long[] take() {
    if (ids.length == 0) {
      return NONE;
    }
    synchronized (this) {
      long[] all = ids;
      ids = NONE;
      return all;
    }
  }
}
