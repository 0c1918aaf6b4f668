package io.github.skywalker.paxos.group.survey;

import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.proto.MachinesTold;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The waits at a command that this replica and the answers of a survey have stored. A replica
 * forgets its own wait at a restart, so only the others can protect its state. Rule K7.
 *
 * @param answers by node id
 */
public record SurveyedWaits(DisputeState own, Map<Integer, MachinesTold> answers) {

  /** Returns how a step must count a replica, which may not show its wait now. */
  public Copy counted(Copy told, boolean isLeaving) {
    int node = told.node();
    long instance = instanceOf(node);
    if (instance > 0 && isLeaving && told.condition() == StateCondition.UNKNOWN) {
      return new Copy(node, told.votes(), StateCondition.WAITING_IN_DISPUTE);
    }
    return told.isIntact() && told.upTo() < instance
        ? new Copy(node, told.votes(), StateCondition.WAITING, told.upTo(), instance)
        : told;
  }

  /**
   * Returns whether another replica may keep the log that a node needs, because it has waited.
   *
   * @param from the first instance that the node has asked for
   * @param members the full members. Unless most have answered, the others may keep the log.
   */
  boolean mayKeepLogFor(int node, long from, int self, Collection<Integer> members) {
    if (instanceOf(node) == 0) {
      return false;
    }
    MachinesTold its = answers.get(node);
    long held = Math.max(from - 1, its == null ? 0 : its.getChosenUpTo());
    long heard =
        members.stream()
            .filter(each -> each == node || each == self || answers.containsKey(each))
            .count();
    return !Majority.isReached(heard, members.size())
        || answers.values().stream()
            .anyMatch(each -> each.getDeletedUpTo() <= held && each.getChosenUpTo() > held);
  }

  /** Returns the last instance at which a node has waited; 0 if no wait is stored. */
  private long instanceOf(int node) {
    Stream<DisputeState> told =
        answers.values().stream().map(each -> DisputeCodec.read(each.getDispute()));
    return Stream.concat(Stream.of(own), told)
        .flatMap(dispute -> dispute.waiters().all().stream())
        .filter(each -> each.node() == node)
        .mapToLong(Waiters.Waiter::instance)
        .max()
        .orElse(0);
  }
}
