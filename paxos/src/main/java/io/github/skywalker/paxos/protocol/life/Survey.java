package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;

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
   * @param isInDispute whether the replica knows of different digests. Rule H8.
   * @param generation see {@link Life#generation}
   */
  public record Answer(
      Machines machines,
      long appliedUpTo,
      long chosenUpTo,
      long deletedUpTo,
      long failedAt,
      boolean mayDelete,
      boolean isInDispute,
      long generation) {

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
}
