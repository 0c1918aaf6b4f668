package io.github.skywalker.paxos.group.feed;

import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.Member;
import org.jspecify.annotations.Nullable;

/** Finds the replicas for the watches at a node. Thread: any. */
public interface WatchedGroups {
  /**
   * The place of a watch.
   *
   * @param replica null if this node cannot serve the watch
   * @param isGone whether the group no longer exists
   * @param better a node that serves it better; null if none is known
   * @param refusal the reason why the subscriber may not follow the group; null if it may
   * @param isSplit whether the children of the group continue its feed
   */
  record Place(
      @Nullable Group replica,
      boolean isGone,
      @Nullable Member better,
      @Nullable String refusal,
      boolean isSplit) {

    /** The place of a watch at a shard that its children have replaced. */
    public static final Place SPLIT = new Place(null, true, null, null, true);

    /** Creates the place of a watch that is allowed, at a group that is not split. */
    public Place(@Nullable Group replica, boolean isGone, @Nullable Member better) {
      this(replica, isGone, better, null, false);
    }

    /** Returns the place of a watch that the policy refuses. */
    public static Place refused(String why) {
      return new Place(null, false, null, why, false);
    }

    /** Returns the place of a static group, which is null if it is not open. */
    public static Place ofStatic(@Nullable Group group) {
      return new Place(
          group == null || group.life().view().isRebuilding() || group.life().view().isOutvoted()
              ? null
              : group,
          group == null,
          null);
    }
  }

  /** Finds the group of a watch. */
  Place find(FeedPoll.Watch watch, Requester from);

  /**
   * Returns the running full replica of a group that follows this node, in an order that ends where
   * it begins; null if there is none.
   */
  default @Nullable Member nextReplica(int group) {
    return null;
  }

  /** Returns whether a subscriber can get further groups by a change of the policy. */
  default boolean hasChangingRights(Requester from) {
    return false;
  }

  /**
   * Returns a number that grows with each new managed group; -1 if this node would not learn of
   * one.
   */
  default long additions() {
    return -1;
  }
}
