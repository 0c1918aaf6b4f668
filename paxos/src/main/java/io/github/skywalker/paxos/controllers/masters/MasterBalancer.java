package io.github.skywalker.paxos.controllers.masters;

import com.google.common.collect.Sets;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the masters of the groups evenly over the nodes. There is no coordinator: each node hands
 * over groups that it leads itself, if it leads more than its share. {@link MasterShares} computes
 * the share, and {@link Candidates} chooses the members that get one. The shares of managed groups
 * cover the whole cluster: see {@link ManagedMasters}.
 *
 * <p>Hand-overs begin when the same nodes have been available for some time, and only a few groups
 * move at once. The groups are examined only after a change of a master, a membership or the
 * available nodes, so a balanced node does no work.
 *
 * <p>A node that reaches fewer members than another one, or is slow, hands its groups over at once:
 * Rule N3.
 *
 * <p>Thread: heartbeat loop, unless a method says otherwise.
 */
public final class MasterBalancer {

  private static final Logger log = LoggerFactory.getLogger(MasterBalancer.class);

  /** For how many lease times the same nodes must have been available. */
  private static final int STEADY_LEASES = 2;

  /** The most groups that move at once. */
  private static final int MAX_MOVING = 128;

  /** The most groups that leave a node with a cut link at once. */
  private static final int MAX_LEAVING = 1024;

  /**
   * The number of concurrent hand-overs is one, plus one for every {@code GROUPS_FOR_ONE} groups
   * that have to move.
   */
  private static final int GROUPS_FOR_ONE = 8;

  /**
   * A hand-over that has begun.
   *
   * @param before the ballot of the last master entry before the hand-over
   */
  private record Move(
      ReadOnlyGroup group, Ballot before, CompletableFuture<ProposeResult> answer, long deadline) {}

  private final int self;
  private final Labels labels;
  private final int priority;
  private final Clock clock;
  private final Heartbeats heartbeats;
  private final long steadyNanos;

  /**
   * The pause after other nodes have changed masters. A node that closes hands its groups over, and
   * its heartbeat tells the others within this time that they must not hand any back.
   */
  private final long quietNanos;

  private final Map<Integer, ReadOnlyGroup> groups;
  private final ManagedMasters managed;
  private final StaticMasters unmanaged = new StaticMasters();
  private final Tally<ManagedMasters.Entry> managedTally;
  private final Tally<StaticMasters.Entry> unmanagedTally;

  /** The preferences and the nodes by which the tallies were last updated. */
  private MasterPreferences tallied = MasterPreferences.NONE;

  private Candidates sharing = new Candidates(Map.of(), Distances.NONE);

  private final LinkWatch linkWatch;
  private final HandOvers handOvers;
  private final BiPredicate<Integer, Integer> cannotExecute;

  /** The number of changes of masters and memberships since the last heartbeat. */
  private final AtomicInteger changes = new AtomicInteger();

  /** Whether this node may lead groups. */
  private boolean isFit = true;

  private boolean isDraining;

  /** Whether the groups have to be examined again. */
  private boolean isDue = true;

  /**
   * The priorities of the other nodes that are available, by node id. The map is replaced, not
   * changed.
   */
  private volatile Map<Integer, Integer> others = Map.of();

  /** The state of the links at the last heartbeat. */
  private volatile Links links = Links.WHOLE;

  /** The round trips at the last heartbeat, if they can make a member distant. */
  private volatile Distances distances = Distances.NONE;

  private volatile MasterPreferences preferences = MasterPreferences.NONE;

  /** The last reports on the managed groups of the available nodes, including this one. */
  private SortedMap<Integer, MasterReport> reports = new TreeMap<>();

  private long reportsChangedAt;

  /** Whether this node may lead groups that another member can serve better. */
  private boolean mayHaveToLeave;

  /** No group is handed over before this time. */
  private long pausedUntil;

  private final List<Move> moving = new ArrayList<>();
  private int openGroups;

  /** Whether a user has asked to balance the masters of all groups now. */
  private volatile boolean isRequested;

  /** Whether the last request is repeated when all nodes have caught up, and can get masters. */
  private boolean repeatsRequest;

  /** Whether groups without automatic balancing are being balanced, at a user's request. */
  private boolean movesOthers;

  /**
   * The groups that an operator has moved here, with the ballot of that mastership. Thread: any.
   */
  private final Map<Integer, Ballot> kept = new ConcurrentHashMap<>();

  /** The id of the group that was handed over last; -1 at first. */
  private int lastMoved = -1;

  /** The number of groups that were handed over since the masters were last balanced. */
  private int moved;

  /**
   * Creates the balancer of a node.
   *
   * @param heartbeats knows the other nodes and their priorities
   * @param cannotExecute whether a peer has reported that it lacks a group, or that its machines
   *     have stopped
   * @param peerContacts returns a value that changes if that can change in all groups of a peer
   * @param groups a view of the groups that are open on the node
   */
  public MasterBalancer(
      NodeResources resources,
      Heartbeats heartbeats,
      LinkWatch linkWatch,
      BiPredicate<Integer, Integer> cannotExecute,
      Supplier<?> peerContacts,
      Map<Integer, ReadOnlyGroup> groups,
      HandOvers handOvers) {
    long leaseNanos = heartbeats.leaseNanos();
    this.self = resources.nodeId();
    this.labels = resources.labels();
    this.priority = resources.options().masterPriority();
    this.clock = resources.clock();
    this.handOvers = handOvers;
    this.heartbeats = heartbeats;
    this.linkWatch = linkWatch;
    this.cannotExecute = cannotExecute;
    this.steadyNanos = STEADY_LEASES * leaseNanos;
    this.quietNanos = leaseNanos / 2;
    this.groups = groups;
    this.managed = new ManagedMasters(self);
    this.managedTally =
        resources
            .changes()
            .subscribe("managed masters")
            .withProgress()
            .dependingOn(() ->
                List.of(
                    sharingPriorities(), distances, links, tallied.isCurrent(), peerContacts.get()))
            .tallyInSlices(this::managedEntry, managed);
    this.unmanagedTally =
        resources
            .changes()
            .subscribe("static masters")
            .withProgress()
            .dependingOn(() -> links)
            .tallyInSlices(this::staticEntry, unmanaged);
    this.pausedUntil = clock.nanos() + steadyNanos;
  }

  /** Called when a group has another master or another membership. Thread: any. */
  public void changed() {
    changes.incrementAndGet();
  }

  /** Called when the catalog of a managed node has other preferences. Thread: any. */
  public void prefer(MasterPreferences present) {
    preferences = present;
    changed();
  }

  /**
   * Begins to balance the masters at the next heartbeat, without waiting. This includes the groups
   * without automatic balancing. Thread: any.
   */
  public void balanceNow() {
    List<Integer> released = List.copyOf(kept.keySet());
    released.forEach(kept::remove);
    released.forEach(this::examine);
    isRequested = true;
  }

  /**
   * Evens out the masters with other groups than this one, which an operator has moved here.
   * Thread: any.
   *
   * @return the reason why the group will move again; empty if it stays
   */
  public String keep(int id) {
    ReadOnlyGroup group = groups.get(id);
    if (group == null || !group.isBalanced()) {
      return "";
    }
    kept.keySet().removeIf(former -> !isKept(groups.get(former)));
    kept.put(id, group.view().masterBallot());
    examine(id);
    Map<Integer, Integer> priorities = new TreeMap<>(others);
    priorities.put(self, priority);
    return candidates(priorities).apply(group).contains(self)
        ? ""
        : "the group will move again, because it prefers another member: by its zone, by the master"
            + " priority, or by the round trips";
  }

  private void examine(int id) {
    managedTally.changed(id);
    unmanagedTally.changed(id);
    changed();
  }

  /** Returns whether evening out must leave a group here. That ends with its mastership. */
  private boolean isKept(@Nullable ReadOnlyGroup group) {
    return group != null
        && !kept.isEmpty()
        && group.view().masterBallot().equals(kept.get(group.id()));
  }

  /** Hands over a few groups, if this node leads too many. Called after each heartbeat. */
  public void beat() {
    long now = clock.nanos();
    Map<Integer, Integer> available = heartbeats.successors(now);
    if (!available.equals(others) || !linkWatch.links().equals(links)) {
      others = available;
      links = linkWatch.links();
      mayHaveToLeave = true;
      pauseFrom(now);
    }
    Distances measured = linkWatch.distances().ifRelevant();
    isDue |= !measured.equals(distances);
    distances = measured;
    if (openGroups != groups.size()) {
      openGroups = groups.size();
      changed();
    }
    int began = moving.size();
    moving.removeIf(move -> hasEnded(move, now));
    int seen = changes.getAndSet(0);
    isDue |= seen > 0;
    mayHaveToLeave |= seen > 0;
    if (mayHaveToLeave) {
      mayHaveToLeave = (links.isSelfSlow() || !links.avoided().isEmpty()) && leave(now);
    }
    if (seen > began - moving.size() && pausedUntil - now < quietNanos) {
      pausedUntil = now + quietNanos; // Other nodes hand over, or elect masters.
    }
    if (isRequested || (repeatsRequest && links.catchingUp().isEmpty())) {
      isRequested = false;
      repeatsRequest = !links.catchingUp().isEmpty();
      movesOthers = true;
      isDue = true;
      pausedUntil = now;
    }
    isDue |= others.keySet().stream().anyMatch(this::hasNewReport);
    isDue |= managedTally.isBehind() || unmanagedTally.isBehind();
    if (isDue) {
      reportManaged(now);
      if (moving.isEmpty() && now - pausedUntil >= 0) {
        isDue = false;
        handOver(now);
      }
    }
  }

  private boolean hasNewReport(int node) {
    MasterReport last = reports.get(node);
    return last != null && !last.equals(heartbeats.mastersOf(node));
  }

  /** Returns null unless this node leads the group, and balances it across the cluster. */
  private ManagedMasters.@Nullable Entry managedEntry(int id) {
    ReadOnlyGroup group = groups.get(id);
    if (group == null || !group.view().leads() || !group.isBalanced() || !tallied.covers(id)) {
      return null;
    }
    MasterPreferences.OfGroup wanted = tallied.of(id);
    List<Integer> candidates =
        tallied.isCurrent() && sharing.isAvailable(self) && !links.divides(group.view())
            ? sharing.of(Members.idsOf(group.membership()), wanted.preferred())
            : List.of(self);
    List<Integer> rivals =
        isKept(group) && candidates.contains(self)
            ? List.of()
            : candidates.stream().filter(node -> node != self).toList();
    return new ManagedMasters.Entry(
        group,
        candidates.contains(self),
        rivals,
        rivals.stream().filter(node -> node != wanted.leaving() && canLead(node, group)).toList());
  }

  /**
   * Returns null unless the group is balanced among the groups with the same members. While a link
   * is cut, members see different nodes and would compute different shares, so the groups concerned
   * are left out.
   */
  private StaticMasters.@Nullable Entry staticEntry(int id) {
    ReadOnlyGroup group = groups.get(id);
    return group != null
            && !tallied.covers(id)
            && group.isBalanced()
            && !links.divides(group.view())
        ? StaticMasters.Entry.of(group, isKept(group))
        : null;
  }

  @SuppressWarnings("ReferenceEquality") // The sets are views, and their rows are published.
  private void updateTallies(Map<Integer, Integer> priorities) {
    MasterPreferences before = tallied;
    tallied = preferences;
    sharing = new Candidates(priorities, distances);
    if (tallied.managed() != before.managed()) {
      groups.keySet().forEach(managedTally::changed);
      groups.keySet().forEach(unmanagedTally::changed);
    }
    Sets.symmetricDifference(before.groups().entrySet(), tallied.groups().entrySet())
        .forEach(each -> managedTally.changed(each.getKey()));
    managedTally.update();
    unmanagedTally.update();
  }

  /** Examines the groups that have changed, and renews the reports. */
  private void reportManaged(long now) {
    Map<Integer, Integer> priorities = sharingPriorities();
    updateTallies(priorities);
    heartbeats.setMasters(managed.report());
    SortedMap<Integer, MasterReport> present = new TreeMap<>();
    for (int node : priorities.keySet()) {
      present.put(node, node == self ? managed.report() : heartbeats.mastersOf(node));
    }
    reportsChangedAt = present.equals(reports) ? reportsChangedAt : now;
    reports = present;
  }

  /**
   * Sets whether this node may lead groups. If not, it hands over all of them, also those that are
   * not balanced, and the other nodes hand none over to it.
   */
  public void setFit(boolean fit) {
    isFit = fit && !isDraining;
    heartbeats.setMasterPriority(isFit ? priority : Heartbeats.CLOSING);
    changed();
  }

  /** Gives up all groups for good, because the node drains itself. Rule G25. */
  public void drain() {
    isDraining = true;
    setFit(false);
  }

  /** Hands over no group for some time, and then examines all groups again. */
  private void pauseFrom(long now) {
    pausedUntil = now + steadyNanos;
    isDue = true;
  }

  private boolean hasEnded(Move move, long now) {
    ProposeResult answer = move.answer.getNow(null);
    boolean isRefused = answer != null && answer.status() != Status.OK;
    if (isRefused || now - move.deadline >= 0) {
      log.debug("Group {} was not handed over: {}", labels.ofGroup(move.group.id()), answer);
      pauseFrom(now);
      return true;
    }
    return answer != null && !move.group.view().masterBallot().equals(move.before);
  }

  /** Hands over the groups that other members can serve better. Returns whether there are any. */
  private boolean leave(long now) {
    SuccessorPlan plan =
        SuccessorPlan.leaving(
            groups.values().stream().filter(group -> group.options().useMaster()).toList(),
            others,
            candidates(others),
            links,
            this::canLead,
            view -> links.handicap(self, links.isSelfSlow(), view));
    // Hand-overs add to the load that may have made the node slow.
    int begun = begin(plan, links.avoided().isEmpty() ? MAX_MOVING : MAX_LEAVING, now);
    if (begun > 0) {
      log.info(
          "Node {} hands over {} groups, because {}.",
          labels.ofNode(self),
          begun,
          links.isSelfSlow() ? "it is slow" : "other nodes reach more of their members");
    }
    return !plan.successors().isEmpty() || !plan.isComplete();
  }

  /**
   * Whether a peer has a group, votes in it, and lags neither by many instances nor by large ones.
   */
  private boolean canLead(int node, ReadOnlyGroup group) {
    GroupView view = group.view();
    Long knows = view.peers().get(node);
    return knows != null
        && view.chosenUpTo() - knows <= Replica.NEAR_INSTANCES
        && !view.notVoting().contains(node)
        && !links.catchingUp().contains(node)
        && !cannotExecute.test(node, group.id());
  }

  /** Returns the function that finds the candidates of a group among some nodes. */
  private Function<ReadOnlyGroup, List<Integer>> candidates(Map<Integer, Integer> priorities) {
    Candidates candidates = new Candidates(priorities, distances);
    MasterPreferences wanted = preferences;
    return group ->
        candidates.of(Members.idsOf(group.membership()), wanted.of(group.id()).preferred());
  }

  private Map<Integer, Integer> sharingPriorities() {
    Map<Integer, Integer> priorities = new TreeMap<>(others);
    priorities.put(self, priority);
    priorities.keySet().removeAll(links.slow());
    return priorities;
  }

  /** Plans to hand over all groups, if any other member can lead them. Thread: any. */
  private SuccessorPlan giveAll() {
    return SuccessorPlan.leaving(
        List.copyOf(groups.values()),
        others,
        candidates(others),
        links,
        this::canLead,
        view -> Long.MAX_VALUE);
  }

  /** Plans equal shares. */
  private SuccessorPlan share(long now) {
    if (movesOthers) {
      return withoutAutomaticBalance().plan(self, sharing, this::canLead, lastMoved);
    }
    boolean areSteady = now - reportsChangedAt >= heartbeats.leaseNanos();
    return unmanaged
        .plan(self, sharing, this::canLead, lastMoved)
        .and(managed.plan(reports, areSteady, lastMoved));
  }

  private StaticMasters withoutAutomaticBalance() {
    StaticMasters masters = new StaticMasters();
    groups.values().stream()
        .filter(group ->
            group.options().useMaster() && !group.isBalanced() && !links.divides(group.view()))
        .map(group -> StaticMasters.Entry.of(group, false))
        .filter(Objects::nonNull)
        .forEach(entry -> masters.count(entry.group().id(), entry, 1));
    return masters;
  }

  /** Begins hand-overs until a number of groups moves. Returns how many have begun. */
  private int begin(SuccessorPlan plan, int most, long now) {
    int before = moving.size();
    Set<ReadOnlyGroup> begun = moving.stream().map(Move::group).collect(Collectors.toSet());
    for (Map.Entry<ReadOnlyGroup, Integer> next : plan.successors().entrySet()) {
      if (moving.size() >= most) {
        break;
      }
      ReadOnlyGroup group = next.getKey();
      if (begun.contains(group)) {
        continue;
      }
      Ballot last = group.view().masterBallot();
      CompletableFuture<ProposeResult> answer = handOvers.begin(group.id(), next.getValue());
      moving.add(new Move(group, last, answer, now + group.options().proposeTimeout().toNanos()));
      lastMoved = group.id();
    }
    return moving.size() - before;
  }

  private void handOver(long now) {
    SuccessorPlan plan = isFit ? share(now) : giveAll();
    moved += begin(plan, Math.min(MAX_MOVING, 1 + plan.successors().size() / GROUPS_FOR_ONE), now);
    if (!moving.isEmpty()) {
      isDue = true;
    } else if (movesOthers) {
      movesOthers = false;
      isDue = true; // Examines the groups with automatic balancing next.
    } else if (!plan.isComplete()) {
      pauseFrom(now); // The members that lag may catch up.
    } else if (moved > 0) {
      log.info("Groups handed over to other nodes, to balance the masters: {}.", moved);
      moved = 0;
    }
  }

  /**
   * Called when the node closes. Hands over all groups that it leads, such that the other nodes get
   * equal shares. The next heartbeat tells them to hand no group back. Thread: any.
   *
   * @return completes after a limited time in any case, since the other nodes may be down, too
   */
  public CompletableFuture<Void> close(RunLoop loop) {
    heartbeats.setMasterPriority(Heartbeats.CLOSING);
    return new ClosingHandOver(
            loop,
            clock,
            groups.values(),
            giveAll().successors(),
            () -> heartbeats.successors(clock.nanos()).keySet(),
            handOvers)
        .begin();
  }
}
