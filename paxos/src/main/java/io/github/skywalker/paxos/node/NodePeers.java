package io.github.skywalker.paxos.node;

import com.google.common.collect.Collections2;
import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.controllers.health.FactReader;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.controllers.time.SteadyClock;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.digest.DigestWork;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.group.services.CatalogFacts;
import io.github.skywalker.paxos.managed.JoinedCluster;
import io.github.skywalker.paxos.node.peers.FormatUpgrade;
import io.github.skywalker.paxos.node.peers.OpenCalls;
import io.github.skywalker.paxos.node.peers.OwnExclusion;
import io.github.skywalker.paxos.node.peers.PeerAdmission;
import io.github.skywalker.paxos.node.peers.PeerDirectory;
import io.github.skywalker.paxos.node.peers.StartCheck;
import io.github.skywalker.paxos.node.peers.StoredLease;
import io.github.skywalker.paxos.protocol.heartbeats.FullDisks;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.LeaseTime;
import io.github.skywalker.paxos.protocol.heartbeats.Shortages;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.NodeStorage;
import io.github.skywalker.paxos.runtime.PacedQueue;
import io.github.skywalker.paxos.runtime.StaticFounding;
import io.github.skywalker.paxos.runtime.codec.HeartbeatCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Envelope.MessageCase;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The second stage of a node: its network, the admission of other nodes, and its knowledge of them.
 * This stage works before the groups are open, so that peers can exclude the node before it votes.
 *
 * <p>Thread: any.
 */
public final class NodePeers {

  /** The time for which the request to found static groups waits for the other founders. */
  private static final long FOUNDERS_NANOS = 10_000_000_000L;

  private final NodeResources resources;
  public final MessageRouter router;
  public final Network network;
  public final PeerAdmission admission;
  final OwnExclusion exclusion;
  public final JoinedCluster cluster;
  final StartCheck startCheck;
  public final FormatUpgrade formatUpgrade;
  public final PeerDirectory directory;
  final StoredLease storedLease;
  final AtomicReference<CatalogFacts> catalog = new AtomicReference<>(CatalogFacts.NONE);
  public final Grants grants;
  final SteadyClock steadyClock;
  public final WallClocks clocks;
  final Shortages shortages;
  final FullDisks fullDisks;
  final Heartbeats heartbeats;
  final PacedQueue sending;
  final OutrunCopies outrunCopies;
  final StateComparison comparison;

  public final OpenCalls calls = new OpenCalls();

  /** Tells which nodes are up, and what their replicas do. */
  public final FactReader facts;

  /** The groups that the peers have reported in their heartbeats. */
  public final PeerGroups hosted;

  /**
   * Opens the network.
   *
   * @param open a view of the groups that will be open on the node
   */
  public NodePeers(NodeResources resources, OpenGroups open) throws IOException {
    this.resources = resources;
    Collection<Group> groups = open.values();
    NodeOptions options = resources.options();
    NodeStorage storage = resources.storage();
    Loops loops = resources.loops();
    Clock clock = resources.clock();
    long lease = options.lease().toNanos();
    long learnPeriod = options.learnPeriod().toNanos();
    this.hosted = new PeerGroups(lease, options.witness(), resources.changes());
    this.startCheck = new StartCheck(loops.ofHeartbeats(), clock);
    this.exclusion = new OwnExclusion(resources, groups);
    this.outrunCopies = new OutrunCopies(clock, resources.labels());
    this.steadyClock = new SteadyClock(clock);
    this.clocks = new WallClocks(steadyClock, options.maxClockDriftPpm());
    this.storedLease = new StoredLease(options, storage, clock);
    this.grants = storedLease.grants();
    if (options.witness()) {
      grants.addWitness(resources.nodeId());
    }
    this.facts =
        new FactReader(
            resources.nodeId(), open.readOnly(), hosted, grants, clock, grants::isWitness);
    this.shortages = new Shortages(facts::isUp, storage.directory()::finalizedFormat);
    this.fullDisks = shortages.disks();
    this.cluster = new JoinedCluster(storage.directory(), options);
    this.admission = new PeerAdmission(resources, exclusion, grants, cluster);
    this.router = new MessageRouter(resources.observer());
    for (GroupOptions group : options.groups()) { // Before a peer learns the format.
      var _ = storage.chooseFormat(group, resources.nodeId());
    }
    this.network =
        resources.address().open(storage.directory().dataId(), storage.boot(), admission, router);
    try {
      this.directory =
          new PeerDirectory(
              options.self(),
              network,
              options.heartbeatPeriod().toNanos(),
              learnPeriod,
              resources.changes(),
              open.readOnly(),
              resources.labels());
      this.formatUpgrade =
          new FormatUpgrade(
              resources,
              admission,
              network,
              calls,
              directory,
              Collections2.transform(groups, Group::readOnly),
              node -> catalog.get().hasLostState(node, true) || catalog.get().isRemoved(node));
      this.sending =
          new PacedQueue(loops.slowTasks(), clock, loops.work(), options.catchUpBytesPerSecond());
      this.comparison =
          new StateComparison(
              resources.nodeId(),
              network,
              new DigestWork(
                  loops::ofDigests,
                  clock,
                  loops.work(),
                  () -> loops.work().await(BackgroundJob.DIGEST, loops)),
              loops.background(),
              clock,
              lease,
              options.observer(),
              resources.labels(),
              this::answersDigestRequests);
      LeaseTime counted =
          new LeaseTime(options.maxClockDriftPpm(), Clock.MIN_DETECTED_SUSPENSION_NANOS);
      this.heartbeats =
          new Heartbeats(
              storage.boot(),
              lease,
              counted,
              learnPeriod,
              resources.world().seed(),
              grants,
              clocks);
      heartbeats.setMasterPriority(options.masterPriority());
      admission.storeLater();
      addHandlers();
    } catch (RuntimeException | Error failed) {
      network.close();
      throw failed;
    }
  }

  private void addHandlers() {
    router.handle(this::receivedHeartbeat, MessageCase.HEARTBEAT);
    router.handle(
        (node, boot, grant) -> admission.liveness().heard(node, grant.getGrant().getSentNanos()),
        MessageCase.GRANT);
    router.handle(formatUpgrade::received, MessageCase.UPGRADE, MessageCase.UPGRADE_ANSWER);
    router.listen(this::connected, admission::disconnected);
  }

  private void receivedHeartbeat(int node, int boot, Envelope message) {
    Heartbeat beat = message.getHeartbeat();
    StaticFounding founding = resources.founding();
    // A waiting node sends only probes, without links. A witness never waits. Rule S9.
    if (!founding.isAllowed()
        && beat.hasLinks()
        && founding.otherFounders().contains(node)
        && !grants.isWitness(node)) {
      resources.loops().ofHeartbeats().execute(founding::allow);
    }
    admission.reported(node, beat);
    clocks.heardJump(node, beat.getClockJumpMillis());
    fullDisks.set(node, HeartbeatCodec.readSpace(beat), HeartbeatCodec.readContents(beat));
    shortages.setFullTargets(node, HeartbeatCodec.readFullTargets(beat));
  }

  private void connected(Member peer) {
    int node = peer.nodeId();
    admission
        .liveness()
        .connected(node, message -> network.send(node, Network.Lane.PROMPT, message));
    startCheck.answered(node);
    comparison.connected();
  }

  /** The requests came with format 9. They store nothing, so they need no finalized upgrade. */
  private boolean answersDigestRequests(int node) {
    StartRecord start = admission.startOf(node);
    return start != null && start.getNewestFormat() >= 9;
  }

  /**
   * Founds the static groups that wait for it. Each other founder must answer first, because one
   * that knows an earlier directory of this node excludes it. Rule S9.
   */
  public CompletableFuture<Void> foundStaticGroups() {
    StaticFounding founding = resources.founding();
    if (founding.isAllowed()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> founded = calls.begin();
    Set<Integer> others = founding.otherFounders();
    startCheck.whenAnswered(
        others,
        FOUNDERS_NANOS,
        () -> {
          Set<Integer> silent = startCheck.silentAmong(others);
          if (silent.isEmpty() && exclusion.reason() == null) {
            founding.allow();
          }
          if (founding.isAllowed()) {
            founded.complete(null);
          } else {
            String why =
                "the founders " + resources.labels().ofNodes(silent) + " have not answered";
            founded.completeExceptionally(new NodeException(Status.UNAVAILABLE, why));
          }
        });
    return founded.exceptionallyCompose(failed ->
        Completions.failed(
            Status.UNAVAILABLE,
            "No cluster was founded: "
                + Objects.requireNonNullElse(exclusion.reason(), failed.getMessage())));
  }

  /** Closes all connections, and fails the calls that wait for peers. Can be called again. */
  public void close() {
    network.close();
    calls.close();
  }
}
