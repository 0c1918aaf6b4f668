package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.HeldInstances;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The replica of one group on one host, with the promise and the votes that the host has on disk.
 * This object lives across restarts of the node. It checks that promises never fall and that votes
 * are never lost.
 */
public final class ObservedReplica {

  private final int group;
  private final Host host;
  private final int nodeId;
  private final Judge judge;
  private final ValueDisagreement disagreement = new ValueDisagreement();
  private final Map<Long, Ballot> votes = new HashMap<>();
  private final IdentityHashMap<Ready, Long> forcesAtStep = new IdentityHashMap<>();
  private Ballot durable = Ballot.ZERO;
  private Ballot lastPromise = Ballot.ZERO;
  private SimProcess process;
  private Replica replica;
  private long appliedUpTo;
  private long cleanedUpTo;

  /** The highest hint on disk. */
  private long storedUpTo;

  /** The highest instance that the node has ever executed from a value. */
  private long decidedUpTo;

  private boolean damaged;
  private boolean removed;
  private boolean isRemovedInCopy;
  private boolean dropped;

  /** The replicas of a managed group that the node has dropped. */
  private final Set<Replica> formerReplicas = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Whether the log may mark a managed group as dropped, so that the next replica begins empty. */
  private boolean mayHaveLeft;

  /**
   * Whether the log of the present process has stalled, so that its machines did not wait for it.
   */
  private boolean hasStalled;

  ObservedReplica(int group, Host host, Judge judge) {
    this.group = group;
    this.host = host;
    this.nodeId = host.nodeId();
    this.judge = judge;
  }

  int group() {
    return group;
  }

  Host host() {
    return host;
  }

  int nodeId() {
    return nodeId;
  }

  /** The values that other nodes have reported for instances that this node knows. */
  ValueDisagreement disagreement() {
    return disagreement;
  }

  /** The replica in the running process; null if there is none. */
  public Replica replica() {
    return process != null && process.isAlive() && !removed && !hasDropped(replica)
        ? replica
        : null;
  }

  SimProcess process() {
    return process;
  }

  public long appliedUpTo() {
    return process != null && process.isAlive() ? appliedUpTo : 0;
  }

  void applied(long instance) {
    if (instance != appliedUpTo + 1) {
      judge.fail(
          "execution without gap or repetition",
          "group %d, node %d has applied %d, and then %d",
          group,
          host.id(),
          appliedUpTo,
          instance);
    }
    appliedUpTo = instance;
    // The machine of the catalog never stores its own state.
    if (host.swarm().durableMachines
        && !host.isWitness()
        && group != Catalog.GROUP
        && isUnsynced(instance)) {
      judge.fail(
          "each applied value is in the log",
          "group %d, node %d has applied %d to a machine with its own state before its record is"
              + " synced",
          group,
          host.id(),
          instance);
    }
  }

  /** The replica gets new machines, which begin before the first instance. */
  void renewed() {
    appliedUpTo = 0;
  }

  private boolean isUnsynced(long instance) {
    return !damaged
        && !hasStalled
        && forcesAtStep.keySet().stream()
            .flatMap(ready -> ready.writes.stream())
            .anyMatch(write ->
                (write instanceof Write.Accepted vote && vote.instance() == instance)
                    || (write instanceof Write.Chosen learned && learned.instance() == instance));
  }

  /**
   * The node has restarted and has found its log damaged. It may have lost votes, so it only
   * learns.
   */
  void damaged(SimProcess by) {
    process = by;
    replica = null;
    damaged = true;
    appliedUpTo = 0;
    forcesAtStep.clear();
  }

  /** The data directory was copied, so that it can be put back later. */
  public void copied() {
    isRemovedInCopy = removed;
  }

  /**
   * The data directory was put back to the last copy. The promises, the votes and a removal that
   * were written since then are no longer expected.
   */
  public void putBack() {
    removed = isRemovedInCopy;
    votes.clear();
    durable = Ballot.ZERO;
    lastPromise = Ballot.ZERO;
    cleanedUpTo = 0;
    storedUpTo = 0;
    damaged = false;
  }

  /** The log was deleted up to an instance. */
  void cleaned(long upTo) {
    cleanedUpTo = Math.max(cleanedUpTo, upTo);
  }

  long storedUpTo() {
    return storedUpTo;
  }

  void decided(long instance) {
    decidedUpTo = Math.max(decidedUpTo, instance);
  }

  long decidedUpTo() {
    return decidedUpTo;
  }

  long cleanedUpTo() {
    return cleanedUpTo;
  }

  /** The removal of the group from the node is complete, and on disk. */
  public void removed() {
    removed = true;
  }

  boolean isRemoved() {
    return removed;
  }

  /**
   * The node drops a managed group. If the group returns, the promise and the votes are expected
   * again. Rule D9.
   *
   * @param isDeleted false if the node is no member, so that its votes above the chosen values do
   *     not count
   */
  void drops(Replica leaving, boolean isDeleted) {
    formerReplicas.add(leaving);
    mayLeave();
    if (!isDeleted) {
      votes.keySet().removeIf(instance -> instance > leaving.chosenUpTo());
    }
  }

  boolean hasDropped(Replica former) {
    return !formerReplicas.isEmpty() && formerReplicas.contains(former);
  }

  /** The node may delete its log of a managed group from now on. */
  public void mayLeave() {
    mayHaveLeft = true;
  }

  /** The node opens a replica. Returns whether it may have dropped the group before. */
  boolean opens() {
    if (mayHaveLeft) {
      cleanedUpTo = 0;
    }
    return mayHaveLeft;
  }

  /** Whether the removal of the group is on disk. It may not be reported as complete yet. */
  boolean isDropped() {
    return dropped;
  }

  boolean isDamaged() {
    return damaged;
  }

  void restored(long instance) {
    if (instance <= appliedUpTo) {
      judge.fail(
          "execution without gap or repetition",
          "group %d, node %d has applied %d, and then loads a checkpoint at %d",
          group,
          host.id(),
          appliedUpTo,
          instance);
    }
    appliedUpTo = instance;
  }

  /** The node has restarted, and has made a replica from its log. */
  void recovered(SimProcess by, Replica newReplica) {
    process = by;
    replica = newReplica;
    if (removed) {
      judge.fail(
          "a removed group stays removed",
          "group %d is open again on node %d, which has removed it",
          group,
          host.id());
    }
    forcesAtStep.clear();
    checkPromiseAndVotes(newReplica);
    storedUpTo = Math.max(storedUpTo, newReplica.chosenUpTo());
    appliedUpTo = 0;
    disagreement.begin();
    hasStalled = false;
  }

  /**
   * The node has learned the lost values again and may vote. Its promise and its votes must be
   * complete.
   */
  void repaired(Replica newReplica) {
    replica = newReplica;
    checkPromiseAndVotes(newReplica);
  }

  private void checkPromiseAndVotes(Replica newReplica) {
    damaged = false;
    if (durable.above(newReplica.promised())) {
      judge.fail(
          "a durable promise never falls",
          "group %d, node %d had promised %s on disk, and comes back with %s",
          group,
          host.id(),
          durable,
          newReplica.promised());
    }
    checkEpoch(newReplica.promised(), newReplica);
    checkVotes(HeldInstances.votes(newReplica), newReplica.chosenUpTo());
    lastPromise = newReplica.promised();
    durable = newReplica.promised();
  }

  /**
   * Checks that each vote for an instance that is not known to be chosen was found again. Its
   * ballot may be higher than before.
   */
  private void checkVotes(SortedMap<Long, Ballot> found, long chosenUpTo) {
    votes.forEach((instance, ballot) -> {
      Ballot held = found.getOrDefault(instance, Ballot.ZERO);
      if (instance > chosenUpTo && ballot.above(held)) {
        judge.fail(
            "each vote is on disk before it is sent",
            "group %d, node %d voted in %s at %d, and comes back with %s",
            group,
            host.id(),
            ballot,
            instance,
            held);
      }
    });
    votes.putAll(found);
  }

  /** The replica has taken a step. Its writes are not on disk yet. */
  void stepped(Ready ready) {
    hasStalled |= replica.stall() != null;
    if (lastPromise.above(replica.promised())) {
      judge.fail(
          "a durable promise never falls",
          "group %d, node %d had promised %s, and now %s",
          group,
          host.id(),
          lastPromise,
          replica.promised());
    }
    lastPromise = replica.promised();
    if (!ready.writes.isEmpty()) {
      forcesAtStep.put(ready, host.storage().forces());
    }
  }

  /** The node takes the writes of a step as synced. */
  void synced(Ready ready) {
    Long forces = forcesAtStep.remove(ready);
    if (forces != null && forces >= host.storage().forces()) {
      judge.fail(
          "each vote is on disk before it is sent",
          "group %d, node %d takes %s for durable, but nothing was synced since",
          group,
          host.id(),
          ready.writes);
    }
    ready.writes.forEach(this::take);
  }

  private void take(Write write) {
    storedUpTo = Math.max(storedUpTo, write.hint());
    if (write instanceof Write.Promised promised) {
      if (durable.above(promised.ballot())) {
        judge.fail(
            "a durable promise never falls",
            "group %d, node %d writes promise %s over %s",
            group,
            host.id(),
            promised.ballot(),
            durable);
      }
      durable = promised.ballot();
      dropped |= promised.dropped();
      mayHaveLeft &= promised.dropped() || hasDropped(replica);
    } else if (write instanceof Write.Covered covered) {
      cleaned(covered.instance());
    } else if (write instanceof Write.Accepted vote) {
      Ballot before = votes.put(vote.instance(), vote.ballot());
      if (before != null && before.above(vote.ballot())) {
        judge.fail(
            "an accepted ballot never falls",
            "group %d, node %d accepts %s at %d, and had accepted %s",
            group,
            host.id(),
            vote.ballot(),
            vote.instance(),
            before);
      }
    }
  }

  /** The node sends a message that binds it to a ballot. */
  void bound(Ballot ballot, Object by) {
    checkEpoch(ballot, replica);
    if (ballot.above(durable)) {
      judge.fail(
          "each vote is on disk before it is sent",
          "group %d, node %d sends %s, but has %s on disk",
          group,
          host.id(),
          by,
          durable);
    }
  }

  /** Checks that the node has executed the membership change that made the epoch of a ballot. */
  private void checkEpoch(Ballot ballot, Replica at) {
    long epoch = at.state().membership().version();
    if (ballot.epoch() > epoch) {
      judge.fail(
          "no vote in an epoch that was not executed",
          "group %d, node %d is bound to %s, and has executed epoch %d",
          group,
          host.id(),
          ballot,
          epoch);
    }
  }

  /** The node sends a vote. */
  void voted(Ballot ballot, long instance) {
    bound(ballot, "a vote in " + ballot);
    Ballot held = votes.get(instance);
    boolean holds = held != null && !ballot.above(held);
    if (!holds && instance > replica.chosenUpTo()) {
      judge.fail(
          "each vote is on disk before it is sent",
          "group %d, node %d votes at %d in %s, but has only the vote in %s on disk",
          group,
          host.id(),
          instance,
          ballot,
          held);
    }
  }

  /** The promised ballot on disk. */
  public Ballot durable() {
    return durable;
  }

  /** The votes on disk, by instance. */
  public Map<Long, Ballot> votes() {
    return votes;
  }
}
