package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.placement.FailedMembers;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.managed.replicas.LocalReplicas;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new node unready until the groups that lack a member have got one. Otherwise a rollout
 * would stop a further member of them. An ephemeral node also waits for its {@link Trials}, and
 * until it could take over from a node that closes. The last step is its {@link FirstReport}. Rules
 * J9, J13.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class Arrival {
  /** The time in which a new node hears of all running nodes and their replicas. */
  private static final int SETTLING_LEASES = 2;

  /** The catalog need not have more members for a rollout to continue. */
  private static final int CATALOG_MEMBERS = 3;

  private static final String UNREPORTED =
      "this node is new, and the members of the catalog have not acknowledged its first report yet."
          + " If that lasts, check their links to this node with \"skywalker status\"";

  private enum Phase {
    /** The copy of the catalog may be old. */
    CATCHING_UP,
    WAITING,
    COMPLETE
  }

  private final JoinedCluster cluster;
  private final ClusterView view;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final Executor background;
  private final Trials trials;
  private final FirstReport report;
  private final boolean isEphemeral;
  private final long settlingNanos;

  /** The groups that lacked a member at the last pass. Each check looks only at the first ones. */
  private final Deque<Integer> lacking = new ArrayDeque<>();

  /** Since when each broken group has looked broken while this node has heard the catalog. */
  private Map<Integer, Long> brokenSince = new TreeMap<>();

  private volatile Phase phase = Phase.CATCHING_UP;
  private volatile String reason = "this node is new, and reads the catalog";
  private long waitingSince;

  /** Unlike {@link #waitingSince}, an outage of the catalog does not change this time. */
  private long caughtUpAt;

  Arrival(
      NodeResources resources,
      JoinedCluster cluster,
      ClusterView view,
      Tasks tasks,
      CatalogAccess catalog,
      LocalReplicas replicas,
      FirstReport report) {
    this.report = report;
    this.cluster = cluster;
    this.view = view;
    this.tasks = tasks;
    this.catalog = catalog;
    this.background = resources.loops().background();
    this.isEphemeral = resources.options().managed().orElseThrow().ephemeral();
    this.settlingNanos = SETTLING_LEASES * resources.options().lease().toNanos();
    this.trials = new Trials(view, replicas, tasks, settlingNanos);
  }

  /** An ephemeral node is new at each start, because it has given up its replicas. */
  private boolean isPending() {
    return phase != Phase.COMPLETE && (isEphemeral || cluster.isNew());
  }

  /** Returns why the node is not ready; null if it has taken over. Thread: any. */
  @Nullable String obstacle() {
    return isPending() ? reason : null;
  }

  /** Makes the next step. The catalog must describe this process. */
  void check(long now) {
    if (isPending() && phase == Phase.CATCHING_UP) {
      tasks.poll(
          Tasks.ARRIVAL,
          "Reading the catalog",
          () -> catalog.catchUp().thenApply(applied -> true),
          () -> {
            phase = Phase.WAITING;
            waitingSince = now;
            caughtUpAt = now;
          });
    } else if (isPending()) {
      await(now);
    } else if (cluster.isNew()) {
      tasks.run(
          Tasks.ARRIVAL,
          "Storing that this node has taken over its replicas",
          () -> CompletableFuture.runAsync(cluster::tookOver, background));
    }
  }

  private void await(long now) {
    CatalogGroup ofCatalog = view.catalog().group(Catalog.GROUP);
    if (ofCatalog == null || !view.hasMajority(ofCatalog)) { // This node may be cut off.
      waitingSince = now;
      brokenSince.clear();
    }
    boolean hasMachines = isEphemeral && !view.isWitness(view.self());
    String ofTrials = hasMachines ? trials.check(hasSettled(now), now) : null;
    String obstacle = ofTrials != null ? ofTrials : findAwaitedGroup(now);
    if (obstacle != null) {
      reason = obstacle;
    } else if (report.check(now - caughtUpAt < settlingNanos)) {
      phase = Phase.COMPLETE;
    } else {
      reason = UNREPORTED;
    }
  }

  private boolean hasSettled(long now) {
    return now - waitingSince >= settlingNanos;
  }

  private @Nullable String findAwaitedGroup(long now) {
    while (!lacking.isEmpty() && !isAwaited(view.catalog().group(lacking.element()))) {
      lacking.remove();
    }
    Map<Integer, Long> before = brokenSince;
    brokenSince = new TreeMap<>();
    if (lacking.isEmpty()) {
      for (CatalogGroup row : view.catalog().groups()) {
        if (isAwaited(row)) {
          lacking.add(row.getId());
        } else if (isIncomplete(row)) {
          brokenSince.put(row.getId(), before.getOrDefault(row.getId(), now));
        }
      }
    }
    if (!lacking.isEmpty()) {
      return describe(lacking.element());
    }
    return brokenSince.entrySet().stream()
        .filter(each -> now - each.getValue() < settlingNanos)
        .findFirst()
        .map(each -> describe(each.getKey()))
        .orElse(null);
  }

  private String describe(int group) {
    CatalogGroup row = view.catalog().group(group);
    String prefix = "this node is new, and groups such as " + view.labels().ofGroup(group);
    if (view.catalog().isPaused()) {
      return prefix + " cannot move to it. Moves are paused; run \"skywalker resume-moves\"";
    } else if (row != null && isDisputed(row)) {
      return prefix
          + " are in dispute, so the next node that closes could end the only right state."
          + " See \"skywalker dispute\", and decide with \"skywalker resolve-dispute\"";
    } else if (row != null && hasOnlyFaultyStates(row)) {
      return prefix
          + " lack a member, and have no working state to copy. Start their other members. If the"
          + " state that a decision has named is lost, name another one with \"skywalker"
          + " resolve-dispute\". Otherwise restore or delete these groups";
    }
    return prefix
        + " still lack a member. \"skywalker moves\" shows the copies, and \"skywalker status\""
        + " their obstacles";
  }

  /** Replicas that wait have only their checkpoints and logs, which move. Rules H15, J13. */
  private boolean isDisputed(CatalogGroup row) {
    return view.copies(row).stream()
        .anyMatch(copy -> copy.condition() == StateCondition.IN_DISPUTE);
  }

  private boolean hasOnlyFaultyStates(CatalogGroup row) {
    List<Copy> copies = view.copies(row);
    return copies.stream().anyMatch(Copy::isImpaired)
        && copies.stream().noneMatch(Copy::mayBeRight);
  }

  /** Whether the state of a member would end with its node, if that closed now. */
  private boolean cannotTakeOver(CatalogGroup row) {
    return isEphemeral && (view.catalog().isPaused() || isDisputed(row));
  }

  private boolean isAwaited(@Nullable CatalogGroup row) {
    return row != null && isIncomplete(row) && !isBroken(row);
  }

  private boolean isIncomplete(CatalogGroup row) {
    return row.getMembersList().contains(view.self())
        ? hasMissedItsEntry(row) || isAboutToShrink(row)
        : lacksMember(row) || cannotTakeOver(row);
  }

  /** A new member votes only when it has executed the change that adds it. */
  private boolean hasMissedItsEntry(CatalogGroup row) {
    Group own = view.local(row.getId());
    return own != null && own.view().membership().version() < row.getVersion();
  }

  /** After a restart, the catalog may still take running members for nodes that close. */
  private boolean isAboutToShrink(CatalogGroup row) {
    return isEphemeral
        && ((row.hasMove() && row.getMove().getTo() == 0)
            || row.getMembersList().stream()
                .anyMatch(node -> view.isUp(node) && isGone(node, row)));
  }

  private boolean lacksMember(CatalogGroup row) {
    CatalogNode self = view.catalog().node(view.self());
    if (self == null || !Placement.Site.stays(self)) {
      return false;
    }
    if (self.getWitness()) { // It can take only a place that is free for a witness.
      List<Integer> witnesses = view.rolesOf(row).witnesses();
      int members = row.getMembersCount();
      return row.getMove().getTo() == view.self()
          || witnesses.stream().anyMatch(node -> isGone(node, row))
          || (members < wanted(row) && witnesses.size() < WitnessBounds.most(members + 1));
    }
    return row.getMembersCount() < wanted(row)
        || row.getMembersList().stream().anyMatch(node -> isGone(node, row));
  }

  /** While moves are paused, a node that can return from a stop does not wait for growth. */
  private long wanted(CatalogGroup row) {
    if (!isEphemeral && view.catalog().isPaused()) {
      return row.getMembersCount();
    }
    return row.getId() == Catalog.GROUP
        ? Math.min(
            CATALOG_MEMBERS,
            WitnessBounds.largestGroup(
                view.runningNodes()
                    .filter(Placement.Site::stays)
                    .map(node -> Placement.Site.of(node, true, false))
                    .toList()))
        : row.getReplicas();
  }

  /**
   * A member that is only down may return with its replica, and a drained one keeps running. Rule
   * J15.
   */
  private boolean isGone(int id, CatalogGroup row) {
    CatalogNode node = view.catalog().node(id);
    if (node == null) {
      return true;
    }
    return view.isUp(id)
        ? node.getEphemeral() && !Placement.Site.stays(node)
        : node.getEphemeral() || !Placement.Site.stays(node) || row.getMove().getFrom() == id;
  }

  private boolean mayReturn(int node, CatalogGroup row) {
    return !isGone(node, row) && !view.hasFailed(node, row.getId());
  }

  /**
   * Whether a group can get no member without a recovery, so that it must not keep the node out of
   * service. A group with a majority can be repaired whatever its states are, and the next stop
   * would destroy it. Rule J16.
   */
  private boolean isBroken(CatalogGroup row) {
    List<Copy> copies = view.copies(row);
    long mayVote =
        copies.stream().filter(copy -> copy.votes() || mayReturn(copy.node(), row)).count();

    return 2 * mayVote <= copies.size() || FailedMembers.isGivenUp(row);
  }
}
