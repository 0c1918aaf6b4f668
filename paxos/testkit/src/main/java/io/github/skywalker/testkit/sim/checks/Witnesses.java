package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/** Checks the witnesses of one static group: they never lead, and keep the needed values. */
final class Witnesses {
  private final Swarm swarm;
  private final ChosenLog chosen;
  private final Map<Integer, ObservedReplica> replicas;
  private final Judge judge;
  private final Figures figures;

  /** Creates the check, with a view of the replicas by node id. */
  Witnesses(
      Swarm swarm,
      ChosenLog chosen,
      Map<Integer, ObservedReplica> replicas,
      Judge judge,
      Figures figures) {
    this.swarm = swarm;
    this.chosen = chosen;
    this.replicas = replicas;
    this.judge = judge;
    this.figures = figures;
  }

  private boolean isWitness(ObservedReplica observed) {
    return swarm.isWitness(observed.host().id());
  }

  void prepared(ObservedReplica observed) {
    if (isWitness(observed)) {
      judge.fail("a witness never leads", "group %d, node %d", observed.group(), observed.nodeId());
    }
  }

  /** A start deletes the log below a checkpoint that was received just before the crash. */
  void recovered(ObservedReplica observed, Replica replica) {
    if (isWitness(observed) && replica.chosenUpTo() > observed.decidedUpTo()) {
      observed.cleaned(replica.chosenUpTo());
    }
  }

  /** Checks that the full members have the deleted values on disk; one, if the log may be full. */
  void cleaned(ObservedReplica observed, long upTo) {
    if (!isWitness(observed)) {
      return;
    }
    figures.count("logs cleaned by witnesses");
    // After a change, the witness may have decided by the former members.
    SortedSet<Integer> members = chosen.members(0);
    if (swarm.has(Fault.CHANGES) || !members.contains(observed.nodeId())) {
      return;
    }
    List<Integer> full = members.stream().filter(node -> !swarm.isWitness(node)).toList();
    List<Integer> lacking = full.stream().filter(node -> lacks(node, upTo)).toList();
    if (!lacking.isEmpty()) {
      figures.count("values deleted by witnesses with full logs");
    }
    if (swarm.mayFillLogs() ? lacking.equals(full) : !lacking.isEmpty()) {
      judge.fail(
          "a witness keeps the values that full members lack",
          "group %d, node %d has deleted its log up to %d, which nodes %s do not have on disk",
          observed.group(),
          observed.nodeId(),
          upTo,
          lacking);
    }
  }

  /** The writes of a node with a damaged or replaced directory are not observed. */
  private boolean lacks(int node, long upTo) {
    ObservedReplica observed = replicas.get(node);
    return observed == null
        || (observed.host().isSound()
            && !observed.host().storage().mayReturnWrongData()
            && observed.storedUpTo() < upTo);
  }

  /**
   * Returns whether a full member among some hosts must be able to lead without the other hosts. It
   * cannot if a witness among them has given up values that it lacks.
   */
  boolean leaveALeader(List<Host> core) {
    if (core.stream().noneMatch(host -> swarm.isWitness(host.id()))) {
      return true;
    }
    SortedSet<Integer> members = chosen.members(chosen.version());
    long needed = 0;
    long held = -1;
    for (ObservedReplica observed : replicas.values()) {
      boolean isInCore = core.contains(observed.host());
      if (isWitness(observed)) {
        needed = Math.max(needed, isInCore ? observed.cleanedUpTo() : 0);
        continue;
      }
      if (isInCore && members.contains(observed.nodeId())) {
        held = Math.max(held, observed.storedUpTo());
      }
      if (swarm.mayFillLogs()) { // A deletion may be on its way.
        needed = Math.max(needed, observed.storedUpTo());
      }
    }
    return held >= needed;
  }
}
