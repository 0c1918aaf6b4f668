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
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.Remedy;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.Takeover;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a new node unready until the groups that lack a member have got one. Otherwise a rollout
 * would stop a further member of them. An ephemeral node also waits for its {@link Trials}, and
 * until it could take over from a node that closes. Last, its first report must be acknowledged.
 * Rules J9, J13, J17.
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
  private final Trials trials;

  /** Sends the report at its first call, and returns the peers that have acknowledged it. */
  private final Supplier<CompletableFuture<Set<Integer>>> informedPeers;

  private final boolean isEphemeral;
  private final long settlingNanos;

  /** The groups that lacked a member at the last pass. Each check looks only at the first ones. */
  private final Deque<Integer> lacking = new ArrayDeque<>();

  /** Since when each broken group has looked broken while this node has heard the catalog. */
  private Map<Integer, Long> brokenSince = new TreeMap<>();

  private volatile Phase phase = Phase.CATCHING_UP;
  private volatile String reason = "this node is new, and reads the catalog";
  private boolean isAcknowledged;
  private long waitingSince;

  /** Unlike {@link #waitingSince}, an outage of the catalog does not change this time. */
  private long caughtUpAt;

  Arrival(
      JoinedCluster cluster,
      ClusterView view,
      Tasks tasks,
      CatalogAccess catalog,
      LocalReplicas replicas,
      Supplier<CompletableFuture<Set<Integer>>> informedPeers) {
    this.informedPeers = informedPeers;
    this.cluster = cluster;
    this.view = view;
    this.tasks = tasks;
    this.catalog = catalog;
    this.isEphemeral = view.options().ephemeral();
    this.settlingNanos = SETTLING_LEASES * view.leaseNanos();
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
          () -> Completions.run(view.resources().loops().background(), cluster::tookOver));
    }
  }

  private void await(long now) {
    if (!view.hasCatalog()) { // This node may be cut off.
      waitingSince = now;
      brokenSince.clear();
    }
    boolean hasMachines = isEphemeral && !view.isWitness(view.self());
    String ofTrials = hasMachines ? trials.check(now - waitingSince >= settlingNanos, now) : null;
    if (ofTrials != null) { // A group may recover while nobody looks at it.
      brokenSince.clear();
    }
    String obstacle = ofTrials != null ? ofTrials : findAwaitedGroup(now);
    if (obstacle != null) {
      reason = obstacle;
    } else if (isAcknowledged) {
      phase = Phase.COMPLETE;
    } else {
      reason = UNREPORTED;
      boolean awaitsMembers = now - caughtUpAt < settlingNanos;
      tasks.poll(
          Tasks.ARRIVAL,
          "Reporting the replicas of this node",
          () -> informedPeers.get().thenApply(peers -> suffice(peers, awaitsMembers)),
          () -> isAcknowledged = true);
    }
  }

  /**
   * Whether the master of the catalog is informed, and on request its possible successors. Until
   * then, they would shrink the groups of a closing node instead of moving them here. Thread: any.
   */
  private boolean suffice(Set<Integer> informed, boolean awaitsMembers) {
    CatalogGroup row = view.catalog().group(Catalog.GROUP);
    Predicate<Integer> knows = node -> node == view.self() || informed.contains(node);
    return row != null
        && knows.test(view.leader(row))
        && (!awaitsMembers || view.catalog().fullMembers(row).stream().allMatch(knows));
  }

  private @Nullable String findAwaitedGroup(long now) {
    while (!lacking.isEmpty() && !isAwaited(view.catalog().group(lacking.element()))) {
      lacking.remove();
    }
    Map<Integer, Long> before = brokenSince;
    brokenSince = new TreeMap<>();
    if (lacking.isEmpty()) {
      for (CatalogGroup row : view.catalog().groups()) {
        Takeover takeover = judge(row);
        if (takeover == Takeover.AWAITED) {
          lacking.add(row.getId());
        } else if (takeover == Takeover.LOST) {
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
    GroupFacts facts = row == null ? null : view.facts(row);
    Remedy remedy = facts == null ? Remedy.NONE : Remedy.of(facts, true);
    if (view.catalog().isPaused()) {
      return prefix + " cannot move to it. Moves are paused; run \"skywalker resume-moves\"";
    } else if (facts != null && facts.has(ReplicaFacts::canBeNamed)) {
      return prefix
          + " are in dispute, so the next node that closes could end the only right state."
          + " See \"skywalker dispute\", and decide with \"skywalker resolve-dispute\"";
    } else if (remedy != Remedy.NONE) {
      return prefix + " still lack a member, and have no working state to copy. " + remedy.advice;
    }
    return prefix
        + " still lack a member. \"skywalker moves\" shows the copies, and \"skywalker status\""
        + " their obstacles";
  }

  private boolean isAwaited(@Nullable CatalogGroup row) {
    return row != null && judge(row) == Takeover.AWAITED;
  }

  private Takeover judge(CatalogGroup row) {
    GroupFacts facts = view.facts(row);
    CatalogNode self = view.catalog().node(view.self());
    Takeover takeover = Takeover.NONE;
    if (row.getMembersList().contains(view.self())) {
      if (hasMissedItsEntry(row)
          || isAboutToShrink(row, facts)
          || (isEphemeral && Takeover.awaitsDecision(facts, view.self()))) {
        takeover = Takeover.awaiting(facts);
      }
    } else if (self != null && Placement.Site.stays(self)) {
      takeover =
          hasFreePlace(row, facts) && Takeover.awaitsGrowth(facts, self.getWitness(), isEphemeral)
              ? Takeover.awaiting(facts)
              : Takeover.of(facts, self.getWitness(), isEphemeral, view.catalog().isPaused());
    }
    return takeover == Takeover.AWAITED && FailedMembers.isGivenUp(row) ? Takeover.LOST : takeover;
  }

  /** A new member votes only when it has executed the change that adds it. */
  private boolean hasMissedItsEntry(CatalogGroup row) {
    Group own = view.local(row.getId());
    return own != null && own.view().membership().version() < row.getVersion();
  }

  /** After a restart, the catalog may still take running members for nodes that close. */
  private boolean isAboutToShrink(CatalogGroup row, GroupFacts facts) {
    return isEphemeral
        && ((row.hasMove() && row.getMove().getTo() == 0)
            || facts.has(each -> each.isUp() && each.isGone()));
  }

  /** A witness can take only a place that is free for a witness. */
  private boolean hasFreePlace(CatalogGroup row, GroupFacts facts) {
    int members = row.getMembersCount();
    if (!view.isWitness(view.self())) {
      return members < wanted(row) && !isHeldByOtherTarget(row, facts);
    }
    return row.getMove().getTo() == view.self()
        || (members < wanted(row)
            && facts.nodes(ReplicaFacts::isWitness).size() < WitnessBounds.most(members + 1));
  }

  /** That move may never end, and only the rollout removes a faulty target. Rule J15. */
  private boolean isHeldByOtherTarget(CatalogGroup row, GroupFacts facts) {
    int target = row.getMove().getTo();
    return isEphemeral && target != 0 && target != view.self() && facts.on(target).hasStopped();
  }

  /** While moves are paused, a node that can return from a stop does not wait for growth. */
  private long wanted(CatalogGroup row) {
    if (!isEphemeral && view.catalog().isPaused()) {
      return row.getMembersCount();
    } else if (row.getId() != Catalog.GROUP) {
      return row.getReplicas();
    }
    Stream<CatalogNode> staying = view.runningNodes().filter(Placement.Site::stays);
    List<Placement.Site> sites = staying.map(node -> Placement.Site.of(node, true, false)).toList();
    return Math.min(CATALOG_MEMBERS, WitnessBounds.largestGroup(sites));
  }
}
