package io.github.skywalker.paxos.group.services;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.UnappliedBudget;
import io.github.skywalker.machine.feed.BacklogBudget;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.checkpoint.CheckpointTransport;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.group.log.CatchUpServer;
import io.github.skywalker.paxos.group.proposals.ResultCounter;
import io.github.skywalker.paxos.protocol.core.ElectionLimit;
import io.github.skywalker.paxos.protocol.core.LagBudget;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.RoundTrips;
import io.github.skywalker.paxos.protocol.heartbeats.Shortages;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RequestBounds;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The parts of a node that all its groups use.
 *
 * @param changes receives the changes in groups that concern the whole node
 * @param results counts the results of proposals
 * @param stepObserver watches each step in tests
 * @param catalog set once by a managed node, because its catalog is one of these groups
 */
public record NodeServices(
    NodeResources resources,
    Peers peers,
    Limits limits,
    GroupChanges changes,
    ResultCounter results,
    StepObserver stepObserver,
    AtomicReference<CatalogFacts> catalog) {

  /** Returns the services for a group whose requests other groups must not crowd out. */
  public NodeServices withOwnQuotas(GroupOptions group) {
    Limits own =
        new Limits(
            new RequestBounds(
                "proposals on this node", group.maxPendingProposals(), group.maxPendingBytes()),
            new RequestBounds("read barriers on this node", group.maxPendingReads(), 0),
            SpillStore.onHeap(),
            new UnappliedBudget(group.maxUnappliedBytes()),
            limits.lagBudget,
            limits.chosenVotes,
            limits.backlogs,
            limits.elections,
            limits.tailShare);
    return new NodeServices(resources, peers, own, changes, results, stepObserver, catalog);
  }

  public CatalogFacts facts() {
    return Objects.requireNonNull(catalog.get());
  }

  public Labels labels() {
    return resources.labels();
  }

  /** The newest format that all nodes of the cluster read. */
  public int finalizedFormat() {
    return resources.storage().directory().finalizedFormat();
  }

  /** Returns whether one of some members can send its state to this node. Rule H2. */
  public boolean canFetchState(Membership members) {
    return !peers.grants.rolesOf(members).fullExcept(resources.nodeId()).isEmpty();
  }

  /**
   * The exchange with other nodes.
   *
   * @param catchUp sends chosen values to nodes that lack them
   * @param checkpoints sends checkpoints to other nodes, and fetches theirs
   * @param comparison compares the states of machines with those of other nodes
   * @param announcers one for each group loop
   * @param exchanges one for each group loop
   */
  public record Peers(
      Network network,
      Grants grants,
      WallClocks clocks,
      Shortages shortages,
      RoundTrips roundTrips,
      CatchUpServer catchUp,
      CheckpointTransport checkpoints,
      StateComparison comparison,
      PeerFacts facts,
      FounderTurns founders,
      WitnessRetention witnessLog,
      PeerEvents events,
      List<Announcer> announcers,
      List<ReadExchange> exchanges) {}

  /**
   * The bounds of all groups together.
   *
   * @param results holds events, outputs and answers until their receivers take them
   * @param unapplied bounds the chosen values that wait for the machines
   * @param lagBudget bounds the votes of the groups in which the node lags
   * @param chosenVotes bounds the votes that the next start loads
   * @param backlogs bounds the unanswered messages
   * @param tailShare returns how many bytes of chosen values each group may keep in memory for
   *     nodes that lag
   */
  public record Limits(
      RequestBounds proposals,
      RequestBounds reads,
      SpillStore results,
      UnappliedBudget unapplied,
      LagBudget lagBudget,
      ChosenVotes chosenVotes,
      BacklogBudget backlogs,
      ElectionLimit elections,
      LongSupplier tailShare) {}
}
