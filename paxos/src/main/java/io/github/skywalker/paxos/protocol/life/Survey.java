package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The answers of the other running replicas to the question how far their machines have come.
 *
 * @param answers by node id
 */
public record Survey(SortedMap<Integer, Answer> answers) {

  /** The state of the machines of a replica. */
  public enum Machines {
    RUNNING,
    /** They run and serve nothing, because no majority has their digest. */
    OUTVOTED,
    /** One has thrown an exception. */
    FAILED,
    /** Their state is being replaced, so their instance means nothing. */
    OUTDATED,
    /** Likewise, because a decision has named another state. */
    OVERRULED,
    ENDED
  }

  /**
   * The answer of one replica.
   *
   * @param deletedUpTo the last instance that its log no longer holds
   * @param failedAt the instance at which a machine has failed; 0 if none has
   * @param mayDelete whether the replica is about to delete its state. Rule H5.
   * @param generation see {@link Life#generation}
   */
  public record Answer(
      Machines machines,
      long appliedUpTo,
      long chosenUpTo,
      long deletedUpTo,
      long failedAt,
      boolean mayDelete,
      DisputeState dispute,
      long generation) {

    boolean isInDispute() {
      return dispute.isOpen();
    }

    boolean serves() {
      return machines == Machines.RUNNING;
    }

    boolean isOutdated() {
      return machines == Machines.OUTDATED || machines == Machines.OVERRULED;
    }

    /** Returns whether the replica has executed an instance. */
    public boolean hasExecuted(long instance) {
      return !isOutdated() && appliedUpTo >= instance;
    }

    /** Returns whether the machines execute values, also if they serve no request. */
    boolean runs() {
      return machines == Machines.RUNNING || machines == Machines.OUTVOTED;
    }

    /** Returns whether the replica has an intact state that contains an instance. */
    boolean holds(long instance) {
      return machines == Machines.RUNNING && appliedUpTo >= instance;
    }

    /** Returns whether the replica waits after an instance, and may offer its last checkpoint. */
    boolean waitsAfter(long instance) {
      return machines == Machines.FAILED && appliedUpTo >= instance;
    }
  }

  /** Returns the nodes whose answers match, in ascending order. */
  List<Integer> nodes(Predicate<Answer> matches) {
    return answers.entrySet().stream()
        .filter(each -> matches.test(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether any replica has executed an instance. */
  public boolean hasExecuted(long instance) {
    return !nodes(answer -> answer.hasExecuted(instance)).isEmpty();
  }

  /**
   * Returns whether a majority of the full members has failed at or before the instance of this
   * node.
   */
  public boolean hasMajorityFailed(long instance, int self, Collection<Integer> fullMembers) {
    return 2 * failures(instance, self, fullMembers) > fullMembers.size();
  }

  /** Returns the number of full members that have failed at or before the instance of this node. */
  long failures(long instance, int self, Collection<Integer> fullMembers) {
    List<Integer> failed = nodes(answer -> answer.failedAt != 0 && answer.failedAt <= instance);
    return fullMembers.stream().filter(node -> node == self || failed.contains(node)).count();
  }

  /** Counts the members that have answered, with this node. */
  long heard(int self, Collection<Integer> members) {
    return members.stream().filter(node -> node == self || answers.containsKey(node)).count();
  }

  /**
   * Returns whether a replica may delete its state, because all others keep that of an instance.
   */
  boolean allKeep(Copy own, long instance, Collection<Integer> others) {
    List<Copy> remaining = others.stream().map(this::copyOn).toList();
    return new Remainder(List.of(own), remaining, instance)
        .obstacle(Remainder.Step.MAKE_ROOM)
        .isEmpty();
  }

  private Copy copyOn(int node) {
    Answer answer = answers.get(node);
    return answer == null
        ? new Copy(node, false, StateCondition.UNKNOWN)
        : Copy.of(node, true, answer);
  }

  /**
   * Returns the last instance at which a node has waited; 0 if no wait is stored. A replica forgets
   * its own wait at a restart, so only the others can protect its state. Rule K7.
   */
  private long storedWaitOf(int node, Waiters own) {
    return Stream.concat(
            Stream.of(own), answers.values().stream().map(its -> its.dispute.waiters()))
        .flatMap(waiters -> waiters.all().stream())
        .filter(each -> each.node() == node)
        .mapToLong(Waiters.Waiter::instance)
        .max()
        .orElse(0);
  }

  /** Returns how a step must count a replica, which may not show its wait now. */
  public Copy counted(Copy told, boolean isLeaving, Waiters own) {
    long instance = storedWaitOf(told.node(), own);
    if (instance > 0 && isLeaving && told.condition() == StateCondition.UNKNOWN) {
      return new Copy(told.node(), told.votes(), StateCondition.WAITING_IN_DISPUTE);
    }
    return told.isIntact() && told.upTo() < instance
        ? new Copy(told.node(), told.votes(), StateCondition.WAITING, told.upTo(), instance)
        : told;
  }

  /** Returns the replicas that lag, and whose next instance is in none of the answering logs. */
  public List<Integer> stranded() {
    return nodes(its ->
        !nodes(each -> each.chosenUpTo > its.chosenUpTo).isEmpty() && !hasLogAfter(its.chosenUpTo));
  }

  private boolean hasLogAfter(long instance) {
    return !nodes(each -> each.deletedUpTo <= instance && each.chosenUpTo > instance).isEmpty();
  }

  /**
   * Returns whether another replica may keep the log that a node needs, because it has waited.
   *
   * @param from the first instance that the node has asked for
   * @param members the full members. Unless most have answered, the others may keep the log.
   */
  public boolean mayKeepLogFor(int node, long from, int self, List<Integer> members, Waiters own) {
    Answer its = answers.get(node);
    long held = Math.max(from - 1, its == null ? 0 : its.chosenUpTo);
    long heard = heard(self, members) + (its == null && members.contains(node) ? 1 : 0);
    return storedWaitOf(node, own) > 0
        && (!Majority.isReached(heard, members.size()) || hasLogAfter(held));
  }
}
