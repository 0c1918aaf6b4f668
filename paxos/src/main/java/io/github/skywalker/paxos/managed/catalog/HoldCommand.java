package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Status;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.MessageHold;
import java.util.Map;

/**
 * Executes the command with which releases up to 0.8.0 pause messages. The state keeps the holds,
 * because they decide the results of later commands. They pause nothing. Deterministic. Thread:
 * apply loop.
 */
final class HoldCommand {
  static final int MAX_HOLDS = 16;

  private HoldCommand() {}

  /** Begins, renews or ends a hold. */
  static CatalogResult execute(CatalogState state, MessageHold asked) {
    Map<Long, MessageHold> holds = state.messageHolds();
    long renewal =
        holds.getOrDefault(asked.getHolder(), MessageHold.getDefaultInstance()).getRenewal();
    if (asked.getMillis() > 0) {
      if (renewal == 0 && holds.size() >= MAX_HOLDS) {
        return CatalogCommands.refusal(
            Status.UNAVAILABLE,
            MAX_HOLDS + " backups hold the messages already. Wait until one has ended");
      }
      holds.put(asked.getHolder(), asked.toBuilder().setRenewal(renewal + 1).build());
    } else if (asked.getRenewal() == 0 || asked.getRenewal() == renewal) {
      holds.remove(asked.getHolder());
    }
    return CatalogResult.getDefaultInstance();
  }
}
