package io.github.skywalker.paxos.managed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MasterListener;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipListener;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.paxos.controllers.health.SizeCheck;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogMachine;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.NodeCard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the controllers of a managed node: after each change of the catalog, and twice in each
 * heartbeat period.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class ManagementLoop {
  private static final int CATALOG_CHECKPOINT_INSTANCES = 2_000;

  /** Fits into the smallest segments, and holds the largest plan. */
  private static final int CATALOG_COMMAND_BYTES = 128 << 10;

  /** A check visits all moving groups, so a long one is followed by a longer pause. */
  private static final int PAUSE_FACTOR = 9;

  /** The steps of a start, after the node has joined its cluster. */
  private enum Phase {
    REPLAYING,
    CATCHING_UP,
    OPENING,
    /** The node has registered, and has opened its replicas once. */
    STARTED
  }

  private final long periodNanos;
  private final Network network;
  private final SizeCheck size = new SizeCheck();
  private final ManagedNode parts;
  private final ClusterView view;
  private final MasterListener masterListener =
      (MasterListener & LibraryCallback) (id, master) -> checkSoon();
  private final MembershipListener membershipListener =
      (MembershipListener & LibraryCallback) this::membershipChanged;

  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  /** The row of each node as the network was last told. */
  private final Map<Integer, CatalogNode> told = new HashMap<>();

  /** The instance up to which the catalog must be replayed; -1 before it is open. */
  private long replayUpTo = -1;

  private boolean isStopped;

  /** The delay of the check after a change. */
  private volatile long pauseNanos;

  private volatile Phase phase = Phase.REPLAYING;

  ManagementLoop(Network network, ManagedNode parts) {
    this.periodNanos = parts.view.resources().options().heartbeatPeriod().toNanos() / 2;
    this.pauseNanos = periodNanos / 10;
    this.network = network;
    this.parts = parts;
    this.view = parts.view;
  }

  /**
   * Begins to look for the cluster, or opens the replicas of a node that has joined it before.
   * Thread: any.
   */
  void start() {
    view.loop().execute(this::begin);
  }

  private void begin() {
    parts.joining.start();
    checkPeriodically();
  }

  /** Begins no further steps. The future completes when that is so. Thread: any. */
  CompletableFuture<Void> stop() {
    return CompletableFuture.runAsync(
        () -> {
          isStopped = true;
          parts.joining.stop();
          parts.tasks.stop();
          parts.loading.stop();
          parts.surveys.stop();
          parts.splits.stop();
          parts.votes.stop();
          parts.newGroups.stop();
        },
        view.loop());
  }

  void joined(NodeCard card) {
    parts.machine.found(card.getFoundersList());
    Stream.concat(Stream.of(card.getNode().getMember()), card.getNodesList().stream())
        .forEach(node -> network.know(Members.read(node), AddressSource.PEERS));
    check();
  }

  /** Adds the listeners of this layer to the options of a group. Thread: any. */
  void listen(GroupOptions.Builder group) {
    group.onMaster(masterListener).onMembership(membershipListener);
  }

  private void membershipChanged(int group, Membership membership) {
    if (!membership.contains(view.self())) {
      parts.routers.left(group);
    }
    checkSoon();
  }

  /** Thread: any. */
  void checkSoon() {
    if (isCheckDue.compareAndSet(false, true)) {
      // The pause collects the changes of many groups.
      view.after(pauseNanos, this::checkAfterChange);
    }
  }

  private void checkAfterChange() {
    isCheckDue.set(false);
    long began = view.now();
    check();
    pauseNanos = Math.clamp(PAUSE_FACTOR * (view.now() - began), periodNanos / 10, periodNanos);
  }

  private void checkPeriodically() {
    if (!isStopped) {
      view.after(periodNanos, this::checkPeriodically);
      parts.loading.expire(() -> String.valueOf(whyNotStarted()));
      check();
    }
  }

  private void check() {
    parts.newGroups.check(view.now(), parts.replicas::awaitsOpening);
    CatalogGroup row = view.catalog().group(Catalog.GROUP);
    Group catalog = view.local(Catalog.GROUP);
    if (isStopped || row == null) {
      return;
    }
    ByteString replacement = parts.cluster.replacement();
    if (replacement != null) {
      parts.tasks.run(Catalog.GROUP, "Replacing the catalog", () -> replaceCatalog(replacement));
      return;
    }
    if (catalog == null) {
      parts.tasks.run(
          Catalog.GROUP,
          "Opening the catalog",
          () -> parts.replicas.open(row, this::configureCatalog));
      return;
    }
    replayUpTo = replayUpTo < 0 ? catalog.view().chosenUpTo() : replayUpTo;
    if (catalog.applier().appliedUpTo() >= replayUpTo) {
      long now = view.now();
      parts.loading.loaded();
      parts.routers.checkCopy(row);
      connect();
      parts.preferences.check(parts.machine.changes(), catalog.view().newestKnown(), now);
      boolean isRegistered = parts.registration.check(parts.drain.departure(), now);
      if (phase == Phase.REPLAYING) {
        catchUp(catalog);
      }
      if (phase != Phase.CATCHING_UP
          && parts.replicas.check(now)
          && isRegistered
          && !hasLostOwnGroup()) {
        phase = Phase.STARTED;
        size.check(() -> view.catalog().nodes().count());
      }
      if (parts.registration.isSettled()) {
        parts.arrival.check(now);
      }
      parts.couriers.check();
      parts.splits.check();
      parts.feedRequests.watches.checkAdditions();
      parts.planner.check(parts.outages.check(now), now);
    }
  }

  /** Whether the starting node holds a group whose creation its damaged log has lost. Rule X1. */
  private boolean hasLostOwnGroup() {
    return phase != Phase.STARTED
        && view.resources().storage().log().damageOf(Catalog.GROUP) != null
        && !parts.groups.present().tailSet(view.catalog().nextGroup()).isEmpty();
  }

  private void configureCatalog(GroupOptions.Builder group) {
    group
        .machine(parts.machine)
        .maxProposalBytes(CATALOG_COMMAND_BYTES)
        .checkpointInstances(CATALOG_CHECKPOINT_INSTANCES)
        .keptInstances(CATALOG_CHECKPOINT_INSTANCES)
        .balanceMaster(false);
  }

  private CompletableFuture<Void> replaceCatalog(ByteString image) {
    List<Member> founders =
        Objects.requireNonNull(parts.cluster.card()).getFoundersList().stream()
            .map(node -> Members.read(node.getMember()))
            .toList();
    return parts
        .groups
        .replaceCatalog(Membership.founding(founders), CatalogMachine.FILE, image.toByteArray())
        .thenCompose(
            _ -> Completions.run(view.resources().loops().background(), parts.cluster::replaced));
  }

  /** Connects to all nodes of the catalog. */
  private void connect() {
    for (CatalogNode node : view.catalog().allNodes()) {
      int id = node.getMember().getNode();
      if (id == view.self() || node.equals(told.put(id, node))) {
        continue;
      }
      if (node.getState() != CatalogNode.State.REMOVED) {
        network.know(Members.read(node.getMember()), AddressSource.SEEDS);
      } else if (view.isUp(id)) {
        told.remove(id); // It registers again, or is forgotten when it is down.
      } else {
        network.forget(id);
        view.resources().loops().ofHeartbeats().execute(() -> view.peers().removed(id));
      }
    }
  }

  /**
   * Lets a node that has replicas learn of deletions and recoveries before it opens them. It waits
   * for a limited time, since groups must serve without the catalog. Rule G10.
   */
  private void catchUp(Group catalog) {
    if (parts.groups.present().stream()
        .noneMatch(id -> id != Catalog.GROUP && view.catalog().isManaged(id))) {
      phase = Phase.OPENING;
      return;
    }
    phase = Phase.CATCHING_UP;
    var _ =
        catalog
            .reads()
            .libraryBarrier(Duration.ofNanos(2 * view.leaseNanos()))
            .whenCompleteAsync(
                (applied, failure) -> {
                  phase = Phase.OPENING;
                  check();
                },
                view.loop());
  }

  /** Returns why the node has not started; null if it has. Thread: any. */
  @Nullable String whyNotStarted() {
    String unjoined = parts.joining.obstacle();
    return unjoined != null || phase == Phase.STARTED
        ? unjoined
        : "this node has not registered in the catalog and opened its groups yet";
  }

  /** Whether the node has registered, and has opened its replicas once. Thread: any. */
  boolean hasStarted() {
    return phase == Phase.STARTED;
  }
}
