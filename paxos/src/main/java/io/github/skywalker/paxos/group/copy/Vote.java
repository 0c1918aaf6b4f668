package io.github.skywalker.paxos.group.copy;

import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import java.util.List;

/**
 * The value of one instance in the log of a surviving node.
 *
 * @param isKnownChosen whether another record of that log shows that the instance is chosen
 */
public record Vote(LogRecordCodec.Held held, boolean isKnownChosen) {

  /** Returns the value that is known to be chosen, else that of the highest ballot. Rule P9. */
  public static Value decide(List<Vote> votes) {
    Vote best = votes.get(0);
    for (Vote vote : votes) {
      if (vote.isKnownChosen || vote.held.chosen()) {
        return vote.held.value();
      }
      best = vote.held.ballot().above(best.held.ballot()) ? vote : best;
    }
    return best.held.value();
  }
}
