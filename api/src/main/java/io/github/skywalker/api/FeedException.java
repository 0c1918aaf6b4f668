package io.github.skywalker.api;

/**
 * Ends a subscription that cannot continue. Elections, moves and lost connections never end one.
 */
public final class FeedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The cause of the end. */
  public enum Reason {
    /** The next event is no longer kept. Read the state again, and follow from its position. */
    FELL_BEHIND,

    /**
     * The position is not in the history of the group, which was restored, recovered or created
     * again. Discard the data that came from the group, and read its state again. If none of these
     * has happened and no key was {@linkplain FeedListener#onRestored restored}, the machine emits
     * different events on different replicas.
     */
    HISTORY_CHANGED,

    /** The group does not exist, or was deleted. A subscription by id also ends at a recovery. */
    NO_GROUP,

    /**
     * The group has no feed, the node does not allow the subscription, or the query of a mirror has
     * failed.
     */
    REFUSED,

    /** The node or client of the subscriber was closed. */
    CLOSED,

    /**
     * A newer subscription has the name of the consumer, and continues from its last commit. This
     * ends the whole subscription, without {@link FeedListener#onError}.
     */
    REPLACED
  }

  /** See {@link #reason()}. */
  private final Reason reason;

  /** See {@link #group()}. */
  private final String group;

  /** Creates an exception. */
  public FeedException(Reason reason, String group, String message) {
    super(message);
    this.reason = reason;
    this.group = group;
  }

  /** The cause of the end. */
  public Reason reason() {
    return reason;
  }

  /** The group, as in {@link FeedEvent#group}; empty if the cause concerns no single group. */
  public String group() {
    return group;
  }
}
