package io.github.skywalker.network.requests;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Applies the limits of a group to the proposals that a node has admitted before its replica was
 * open. Only an open replica has options. Rule E16.
 *
 * <p>Thread: the loop of the router.
 *
 * @param refusals counts the refused proposals
 */
record LateLimits(KnownGroups groups, Consumer<ProposeResult> refusals) {

  /** Ends and removes the proposals of a new session from the first one beyond the limits on. */
  void refuseExcess(GroupKey group, ArrayDeque<Proposal> unsent) {
    GroupOptions own = groups.optionsOf(group.id());
    if (own == null) {
      return;
    }
    long bytes = unsent.stream().mapToLong(each -> each.bytes).sum();
    ProposeResult refusal = null;
    // The first proposal passes, so that the group can refuse one that is too large for it.
    while (unsent.size() > own.maxPendingProposals()
        || (bytes > own.maxPendingBytes() && unsent.size() > 1)) {
      refusal = refusal != null ? refusal : refusal(own, unsent.size(), bytes);
      Proposal last = unsent.removeLast();
      bytes -= last.bytes;
      last.end(refusal);
      refusals.accept(refusal);
    }
  }

  private static ProposeResult refusal(GroupOptions own, int count, long bytes) {
    return ProposeResult.of(
        Status.OVERLOADED,
        "too many requests are pending: "
            + count
            + " proposals (limit "
            + own.maxPendingProposals()
            + ") with "
            + bytes
            + " bytes (limit "
            + own.maxPendingBytes()
            + ") have waited for the start of the group on this node. Send fewer at once, or raise"
            + " maxPendingProposals or maxPendingBytes");
  }
}
