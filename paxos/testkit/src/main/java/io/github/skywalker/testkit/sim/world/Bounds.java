package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.protocol.core.HeldInstances;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.simulation.SimulatedNode;
import io.github.skywalker.proto.Envelope;

/**
 * Checks the limits on the proposals, reads and bytes that wait in one process of a node, after
 * each step of a group and each call of a client. It also counts the operations of clients itself,
 * and compares the counts with those of the node.
 */
public final class Bounds {

  private static final String INVARIANT = "queues and memory within their limits";

  /** The byte counts are checked once in this many steps, because the check visits each value. */
  private static final int STEPS_FOR_ONE_SUM = 64;

  /** A witness does not know the options of its groups, and has the default limits. */
  private static final int WITNESS_WINDOW = 32;

  private final SimProcess process;
  private final Swarm swarm;
  private final Judge judge;
  private final int[] proposals;
  private final long[] proposalBytes;
  private final int[] reads;
  private int steps;

  /** The group whose step is being carried out, or -1. */
  private int steppedGroup = -1;

  /** The size of the values that the group held before this step. */
  private long heldBytes;

  /** Whether this step has installed a checkpoint. */
  private boolean installed;

  Bounds(SimProcess process, Swarm swarm, Judge judge) {
    this.process = process;
    this.swarm = swarm;
    this.judge = judge;
    this.proposals = new int[swarm.allGroups()];
    this.proposalBytes = new long[swarm.allGroups()];
    this.reads = new int[swarm.allGroups()];
  }

  /* Operations of clients */

  public void proposing(int group, int bytes) {
    proposals[group]++;
    proposalBytes[group] += bytes;
  }

  public void proposalAnswered(int group, int bytes) {
    proposals[group]--;
    proposalBytes[group] -= bytes;
  }

  public void reading(int group) {
    reads[group]++;
  }

  public void readAnswered(int group) {
    reads[group]--;
  }

  /** Checks the limits after a client's call has returned. */
  void called(SimulatedNode node, int group) {
    checkLimit(proposals[group], swarm.maxPending, group, "proposals wait for their answers");
    checkLimit(
        proposalBytes[group],
        swarm.maxPendingBytes,
        group,
        "bytes of proposals wait for their answers");
    checkLimit(reads[group], swarm.maxReads, group, "reads wait for their answers");
    SimulatedNode.Waiting waiting = node.waiting(group);
    if (waiting == null) {
      return;
    }
    checkLimit(waiting.reads(), swarm.maxReads, group, "reads wait for their answers or machines");
    int ofNode = waiting.proposals() - proposals[group];
    boolean areEqual =
        (ofNode == 0 || (ofNode == 1 && mayRaise(group)))
            && waiting.proposalBytes() == proposalBytes[group]
            && waiting.reads() >= reads[group];
    if (!areEqual) {
      judge.fail(
          INVARIANT,
          "group %d, node %d counts %s; %d proposals of %d bytes and %d reads wait",
          group,
          process.host().id(),
          waiting,
          proposals[group],
          proposalBytes[group],
          reads[group]);
    }
  }

  /** Whether the node may itself propose a raise, which counts as a proposal without bytes. */
  private boolean mayRaise(int group) {
    return process.api().control().versions(group).stream()
        .anyMatch(machine -> machine.nodeVersions().get(process.host().nodeId()) > 0);
  }

  /* Values that a node holds */

  /**
   * Checks the instances that a replica holds, after a step whose effects are not carried out yet.
   *
   * @param installs whether the step has installed a checkpoint, which may add to the values that
   *     wait
   */
  void stepped(SimulatedNode node, int group, Replica replica, Ready ready, boolean installs) {
    if (ready.writes.isEmpty() && ready.outcomes.isEmpty()) {
      return; // The step adds nothing that is limited.
    }
    SimulatedNode.Waiting waiting = node.waiting(group);
    steppedGroup = group;
    heldBytes = waiting == null ? 0 : waiting.heldBytes();
    installed = installs;
    int window = process.host().isWitness() ? WITNESS_WINDOW : swarm.window;
    String breach = HeldInstances.breach(replica, window);
    if (breach == null && ++steps % STEPS_FOR_ONE_SUM == 0) {
      breach = HeldInstances.miscount(replica);
    }
    if (breach != null) {
      judge.fail(INVARIANT, "group %d, node %d: %s", group, process.host().id(), breach);
    }
  }

  /** Checks the bytes of held values after an event and the effects of its step. */
  void eventOver(SimulatedNode node) {
    if (steppedGroup < 0) {
      return;
    }
    int group = steppedGroup;
    steppedGroup = -1;
    SimulatedNode.Waiting waiting = node.waiting(group);
    if (waiting != null) {
      checkHeld(group, waiting.heldBytes());
    }
  }

  /**
   * A single step may exceed the limit. Later steps must not add values until there is room again.
   */
  private void checkHeld(int group, long held) {
    if (heldBytes > swarm.maxUnapplied && !installed && !process.host().isWitness()) {
      checkLimit(held, heldBytes, group, "bytes of values are held for machines that lag");
    }
  }

  /** Checks the bytes that wait for the log when a group handles a message of a peer. */
  void heard(SimulatedNode node, Envelope message) {
    boolean isOfRepair =
        message.hasMachinesAsked() || message.hasMachinesTold() || message.hasCheckpointOffer();
    boolean storesState =
        swarm.durableMachines && message.getGroup() != Catalog.GROUP && !process.host().isWitness();
    // Surveys and offers precede a deletion, so they may exceed the bound. Rule Q3.
    boolean mayFreeSpace = isOfRepair && storesState && node.lacksSpace();
    if (node.unwrittenBytes() > swarm.maxIncoming && !mayFreeSpace) {
      checkLimit(
          node.unwrittenBytes(),
          swarm.maxIncoming,
          message.getGroup(),
          "bytes wait for the log at " + message.getMessageCase());
    }
  }

  private void checkLimit(long value, long limit, int group, String what) {
    if (value > limit) {
      judge.fail(
          INVARIANT,
          "group %d, node %d: %d %s; at most %d",
          group,
          process.host().id(),
          value,
          what,
          limit);
    }
  }
}
