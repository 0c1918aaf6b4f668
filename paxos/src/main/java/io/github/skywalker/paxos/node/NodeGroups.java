package io.github.skywalker.paxos.node;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.machine.UnappliedBudget;
import io.github.skywalker.machine.feed.BacklogBudget;
import io.github.skywalker.paxos.controllers.disk.LogWatch;
import io.github.skywalker.paxos.controllers.disk.VolumeKeeper;
import io.github.skywalker.paxos.controllers.disk.WitnessLog;
import io.github.skywalker.paxos.controllers.health.ReplicaCheck;
import io.github.skywalker.paxos.controllers.masters.ClockWatch;
import io.github.skywalker.paxos.controllers.masters.FirstMasters;
import io.github.skywalker.paxos.controllers.masters.MasterBalancer;
import io.github.skywalker.paxos.controllers.masters.TieBreaker;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.HeartbeatState;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.checkpoint.CheckpointTransport;
import io.github.skywalker.paxos.group.checkpoint.FetchProgress;
import io.github.skywalker.paxos.group.log.CatchUpServer;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.proposals.ResultCounter;
import io.github.skywalker.paxos.group.services.Announcer;
import io.github.skywalker.paxos.group.services.ChosenVotes;
import io.github.skywalker.paxos.group.services.GroupChanges;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.services.PeerEvents;
import io.github.skywalker.paxos.group.services.ReadExchange;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.ElectionLimit;
import io.github.skywalker.paxos.protocol.core.LagBudget;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The third stage of a node: its groups, and the tasks that run for all of them with each
 * heartbeat.
 *
 * <p>Thread: any.
 */
public final class NodeGroups {

  /**
   * The approximate memory that all groups together use for their last chosen values, from which
   * nodes that lag a little can learn (Rule Q5). These values survive many garbage collections, so
   * the bound is low.
   */
  private static final long MAX_TAIL_BYTES = 16L << 20;

  public final NodeServices services;
  public final GroupRegistry registry;
  public final NodeMonitors monitors;
  public final MasterBalancer balancer;
  private final NodeResources resources;
  private final NodePeers peers;
  private final OpenGroups open;
  private final WitnessLog witnessLog;
  private final WitnessGroups witnessGroups;
  private final FirstMasters firstMasters;
  private final ClockWatch clockWatch;
  private final HeartbeatLoop heartbeatLoop;
  final GroupHandlers handlers;
  private final ImmutableFileCheck fileCheck;
  private final VolumeKeeper space;

  /**
   * Opens the groups of the options, and adds them to an empty map. They take part when their
   * members have answered.
   */
  public NodeGroups(
      NodeResources resources, NodePeers peers, OpenGroups open, StepObserver stepObserver)
      throws IOException {
    NodeOptions options = resources.options();
    Clock clock = resources.clock();
    Map<Integer, ReadOnlyGroup> readOnly = open.readOnly();
    this.resources = resources;
    this.peers = peers;
    this.open = open;
    this.witnessLog = new WitnessLog(resources, peers.facts, readOnly);

    this.firstMasters =
        new FirstMasters(resources.nodeId(), clock, peers.grants, peers.heartbeats, peers.facts);
    this.services =
        new NodeServices(
            resources,
            peerServices(),
            limits(),
            new Changes(),
            new ResultCounter(options.observer()),
            stepObserver,
            peers.catalog);
    this.space = new VolumeKeeper(services, open, this::announceFullDisk);
    this.monitors =
        new NodeMonitors(services, peers, readOnly, witnessLog, space, this::clockWarnings);
    this.registry = new GroupRegistry(services, peers, open, monitors.replicas, this::report);
    this.witnessGroups = new WitnessGroups(resources, peers.hosted, registry);
    this.balancer =
        new MasterBalancer(
            resources,
            peers.heartbeats,
            monitors.links,
            peers.hosted::cannotExecute,
            peers.hosted::contacts,
            readOnly,
            this::handOver);
    this.clockWatch =
        new ClockWatch(options.self(), peers.clocks, clock, balancer::setFit, options.observer());
    this.fileCheck = new ImmutableFileCheck(resources, open.values());
    FetchProgress fetched =
        options.managed().isPresent()
            ? services.peers().checkpoints().progress()
            : new FetchProgress();
    TieBreaker tieBreaker =
        new TieBreaker(
            resources,
            peers.heartbeats,
            monitors.links,
            readOnly.values(),
            group -> ReplicaCheck.workingMembers(group, peers.facts.of(group)));
    this.heartbeatLoop =
        new HeartbeatLoop(
            resources,
            peers,
            open,
            this::afterBeat,
            monitors.health::cannotOpen,
            fetched,
            tieBreaker,
            services.peers().events());
    this.handlers =
        new GroupHandlers(
            resources, peers, open, heartbeatLoop, witnessLog, services.peers().events());
    resources.changes().setUnchecked(this::hasUncheckedProgress);
    start();
  }

  private List<Health.Problem> clockWarnings() {
    return clockWatch.warnings();
  }

  private boolean hasUncheckedProgress(int id) {
    Group group = open.get(id);
    return group != null && group.heartbeats().hasNews();
  }

  private NodeServices.Peers peerServices() {
    List<RunLoop> loops = resources.loops().ofGroups();
    return new NodeServices.Peers(
        peers.network,
        peers.grants,
        peers.clocks,
        peers.shortages,
        peers.heartbeats.roundTrips(),
        new CatchUpServer(
            resources.storage().log(),
            peers.sending,
            peers.network,
            resources.clock(),
            resources.labels()),
        new CheckpointTransport(
            resources.options(), resources.world(), resources.loops(), peers.network),
        peers.comparison,
        peers.facts,
        firstMasters,
        witnessLog,
        new PeerEvents(resources.loops().ofHeartbeats(), loops, resources.clock()),
        loops.stream().map(loop -> new Announcer(peers.network, loop, resources.clock())).toList(),
        loops.stream().map(loop -> new ReadExchange(peers.network, loop)).toList());
  }

  private NodeServices.Limits limits() {
    NodeOptions options = resources.options();
    boolean isManaged = options.managed().isPresent();
    WorkList senders =
        resources.changes().subscribe("backlogs").withProgress().list(this::mayHaveBacklog);
    return new NodeServices.Limits(
        new RequestBounds(
            "proposals on this node",
            options.maxPendingProposals(),
            options.maxPendingBytes(),
            isManaged),
        new RequestBounds("read barriers on this node", options.maxPendingReads(), 0, isManaged),
        resources.storage().results(),
        new UnappliedBudget(options.maxUnappliedBytes()),
        new LagBudget(resources.world().lagBytes()),
        new ChosenVotes(),
        new BacklogBudget(
            options.maxBacklogBytes(),
            () ->
                senders.nextRound().stream()
                    .map(open::get)
                    .filter(group -> group != null && canSend(group))
                    .map(group -> group.applier().feed().sent())
                    .iterator(),
            resources.loops().ofHeartbeats(),
            full -> peers.shortages.setFullTargets(resources.nodeId(), full)),
        new ElectionLimit(options.maxContendingGroups()),
        () -> MAX_TAIL_BYTES / Math.max(1, Math.max(options.groups().size(), open.size())));
  }

  private boolean mayHaveBacklog(int id) {
    Group group = open.get(id);
    return group != null
        && (group.applier().appliedUpTo() < group.view().chosenUpTo()
            || group.applier().isLoading()
            || !group.applier().feed().unanswered().isEmpty());
  }

  /** The backlog of a group that can neither add nor deliver messages fills no target. Rule O9. */
  private boolean canSend(Group group) {
    return !group.life().view().isStopped()
        && peers.facts.reachesMajority(group.view().membership());
  }

  private void start() throws IOException {
    new LogWatch(resources, open.values(), space, witnessLog).start();
    // Rule D7. A group that is being opened notices the failure at its first write.
    var _ =
        resources
            .written()
            .failure()
            .thenAccept(why -> open.values().forEach(group -> group.groupLoop().logFailed(why)));
    peers.exclusion.whenExcluded(() -> {
      heartbeatLoop.stop();
      resources.founding().abandon();
      peers.close();
    });
    registry.openAll(
        witnessGroups.isActive() ? witnessGroups.stored() : resources.options().groups(),
        () -> {
          handlers.open();
          heartbeatLoop.start();
        });
    peers.storedLease.shortenLater(peers.grants, resources.loops().background());
  }

  private CompletableFuture<ProposeResult> handOver(int group, int successor) {
    Group found = open.get(group);
    return found == null
        ? CompletableFuture.completedFuture(
            ProposalCheck.notOpen(resources.nodeId(), group, false, resources.labels()))
        : found.transferMaster(successor);
  }

  public CompletableFuture<Set<Integer>> informedPeers() {
    return heartbeatLoop.informedPeers();
  }

  /** A master marks values at once, so the other nodes need the cause for their results. */
  private void announceFullDisk() {
    heartbeatLoop.beatNow();
  }

  private void report(Group group, HeartbeatState.News news) {
    heartbeatLoop.report(group, news);
  }

  private void afterBeat() {
    space.afterBeat();
    fileCheck.afterBeat();
    services.limits().backlogs().check();
    monitors.check();
    if (!registry.isClosed()) {
      clockWatch.check();
      balancer.beat();
      firstMasters.beat(monitors.links);
      witnessGroups.check();
    }
  }

  /**
   * Hands over the groups that this node leads, and then stops all groups. They answer all pending
   * requests, and release their remaining ballots.
   *
   * @param endCalls ends the calls of operators that change groups
   * @param late completes when the steps must not wait for code of the application any more
   */
  CompletableFuture<Void> close(
      Supplier<CompletableFuture<Void>> endCalls, CompletableFuture<Void> late) {
    monitors.ready.close();
    fileCheck.close();
    resources.loops().work().end();
    return unlessLate(endCalls.get(), late)
        .thenCompose(nothing -> unlessLate(resources.loops().opened(), late)) // No group follows.
        .thenCompose(nothing -> unlessLate(balancer.close(resources.loops().ofHeartbeats()), late))
        .thenRun(heartbeatLoop::stopInOrder)
        .thenRun(space::close)
        .thenCompose(nothing -> unlessLate(stopAll(), late))
        .thenCompose(nothing -> resources.loops().stepped()); // If stopAll() has not ended in time.
  }

  static CompletableFuture<Void> unlessLate(
      CompletableFuture<Void> step, CompletableFuture<Void> late) {
    return CompletableFuture.anyOf(step, late).thenApply(nothing -> null);
  }

  private CompletableFuture<Void> stopAll() {
    return Completions.allOf(open.values().stream().map(group -> group.shutdown().stop()));
  }

  /** Passes changes in the groups to the network and the balancer. */
  private final class Changes implements GroupChanges {
    @Override
    public void membersChanged(Membership membership) {
      membership.members().forEach(peers.network::know);

      balancer.changed();
    }

    @Override
    public void masterChanged() {
      balancer.changed();
    }
  }
}
