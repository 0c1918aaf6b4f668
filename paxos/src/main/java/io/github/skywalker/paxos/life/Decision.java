package io.github.skywalker.paxos.life;

import java.util.Comparator;
import java.util.List;

/**
 * The statement of an operator that the state of one replica is right. Rule H9.
 *
 * @param round one more than that of the previous decision in the group
 * @param node the named replica
 * @param instance the last instance that was known to be chosen. The decision does not apply to a
 *     dispute that begins later.
 * @param keepers the replicas that keep their states, and from which the others fetch theirs
 * @param passed the instances at which replicas were waiting, and which the named one has executed
 */
public record Decision(
    int round, int node, long instance, List<Integer> keepers, List<Long> passed) {
  public static final Decision NONE = new Decision(0, 0, 0, List.of(), List.of());

  /** The greatest decision counts, also if two operators have decided at once. */
  static final Comparator<Decision> ORDER =
      Comparator.comparingInt(Decision::round)
          .thenComparingLong(Decision::instance)
          .thenComparingInt(Decision::node);
}
