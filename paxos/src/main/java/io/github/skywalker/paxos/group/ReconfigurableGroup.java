package io.github.skywalker.paxos.group;

import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.ProposeResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A group whose membership can be changed, together with that of other groups. Thread: any. */
public interface ReconfigurableGroup {

  /** The id of the group. */
  int id();

  /** The membership that was executed last. */
  Membership membership();

  /** For each node that was heard of, the highest instance that it is known to have learned. */
  Map<Integer, Long> peers();

  /** The highest instance up to which this node knows all chosen values. */
  long chosenUpTo();

  /** The pause before an unanswered message is sent again. */
  long retryNanos();

  /** The time for which a change waits for new members to catch up. */
  long patienceNanos();

  /** Returns why the machines of a node are too old for the group; empty if that is not known. */
  default Optional<String> whyTooOld(int node) {
    return Optional.empty();
  }

  /**
   * Proposes changes of the membership.
   *
   * @param expected the version of the membership that the changes are made for
   * @param force whether the change is made although the new members have not caught up
   */
  CompletableFuture<ProposeResult> changeMembership(
      long expected, List<MembershipChange> changes, boolean force);
}
