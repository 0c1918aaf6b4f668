package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupReply;
import org.jspecify.annotations.Nullable;

/**
 * The node that first got some proposals which a session now repeats. That node may only be slow,
 * or no longer be the master, and then it still sends all outputs. Other nodes keep only the newest
 * ones. Rule E15.
 *
 * <p>Thread: the loop of the router.
 */
final class AbandonedAttempt<T> {
  /** Null if there is no such node, or it is given up. */
  private @Nullable T node;

  /** The last sequence number that the node has got. */
  private long upTo;

  /** The last sequence number for whose output the session has returned to the node. */
  private long returnedFor;

  /** Notes the end of an attempt with unanswered proposals, unless they were repetitions. */
  void add(@Nullable T at, long first, long last) {
    if (first > upTo) {
      node = at;
      upTo = last;
    }
  }

  /** Gives a node up whose connection or replica has ended. */
  void left(T gone) {
    if (gone.equals(node)) {
      node = null;
    }
  }

  /** Begins a new session. */
  void clear() {
    node = null;
    upTo = 0;
    returnedFor = 0;
  }

  /**
   * Returns the node that may have the output which a reply lacks; null if the reply is final. The
   * node gets one further attempt for each proposal, and is given up if that brings no reply.
   */
  @Nullable T nodeWithOutput(T from, SessionReply reply, boolean isPresent) {
    boolean lacksOutput =
        reply.kind() == GroupReply.Kind.FORGOTTEN || reply.kind() == GroupReply.Kind.OUTPUT_LOST;
    if (!lacksOutput || reply.sequence() > upTo || from.equals(node)) {
      return null;
    }
    if (isPresent) {
      node = returnedFor == reply.sequence() ? null : node;
      returnedFor = reply.sequence();
    }
    return node;
  }
}
