package io.github.skywalker.paxos.group.life;

import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.proto.MachinesTold;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells from a survey whether the logs of the members lead from a state to the present. Rule H13.
 *
 * @param answers those of the other replicas, and of this one
 */
record LogReach(MemberRoles roles, Map<Integer, MachinesTold> answers) {

  /**
   * Returns whether the states of some nodes can never catch up, because the other members have
   * deleted values that they lack. A witness or a silent node may have these values.
   */
  boolean excludes(List<Integer> keepers) {
    if (!roles.witnesses().isEmpty()
        || !answers.keySet().containsAll(roles.full())
        || !answers.keySet().containsAll(keepers)) {
      return false;
    }
    long reached =
        keepers.stream().map(answers::get).mapToLong(MachinesTold::getChosenUpTo).max().orElse(0);
    List<MachinesTold> logs =
        answers.values().stream()
            .sorted(Comparator.comparingLong(MachinesTold::getDeletedUpTo))
            .toList();
    for (MachinesTold each : logs) {
      if (each.getDeletedUpTo() > reached) {
        return true;
      }
      reached = Math.max(reached, each.getChosenUpTo());
    }
    return false;
  }

  /** Returns whether no replica that has the state of the last decision can catch up. */
  boolean excludesNamedState(DisputeState known) {
    Stream<Integer> successors =
        answers.entrySet().stream()
            .filter(each -> each.getValue().getState() != MachinesTold.State.OUTDATED)
            .map(Map.Entry::getKey);
    return excludes(Stream.concat(known.decision().keepers().stream(), successors).toList());
  }
}
