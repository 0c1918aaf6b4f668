package io.github.skywalker.paxos.managed.moves;

import com.google.common.collect.Maps;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogMachine;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.moves.MoveCheck.Reason;
import io.github.skywalker.paxos.managed.placement.MoveLimits;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.changes.Breaks;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogPlan;
import io.github.skywalker.proto.ReplicaFailure;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and cancels moves, while this node leads the catalog. Thread: management loop. */
public final class Planner {
  /** The most moves in one command. */
  private static final int MAX_MOVES = 1_000;

  /** The longer pause if only sizes have changed, which they do all the time in a busy cluster. */
  private static final int REPORT_PAUSE_LEASES = 2;

  private static final int FORMAT_THAT_IGNORES_PAUSES = 9;

  private static final Logger log = LoggerFactory.getLogger(Planner.class);

  private final ClusterView view;
  private final CatalogMachine machine;
  private final Outages outages;
  private final TypeVersions versions;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final FailedReplicas failed;
  private final MoveTimeouts timeouts;
  private final Pins pins;
  private final HeldMoves held;
  private final Breaks breaks;
  private final MoveLimits limits;
  private final long pauseNanos;

  /** The input of the last plan that had nothing to do. */
  private List<Placement.Site> settledSites = List.of();

  private long settledChanges = -1;
  private long settledEdits;
  private long settledReports;

  /** The groups from this id on were created after the last check. */
  private int firstNewGroup;

  private long checkedAt;
  private long plannedAt;

  /** Whether the last plan has depended on replicas that do not vote, or on versions. */
  private boolean isIncomplete;

  /** The groups in which the present plan has found a replica that does not vote. */
  private final Set<Integer> lackingVotes = new TreeSet<>();

  /** The reasons for which the present plan cancels moves. */
  private final Set<Reason> cancellations = EnumSet.noneOf(Reason.class);

  public Planner(
      ClusterView view,
      CatalogMachine machine,
      Outages outages,
      TypeVersions versions,
      Tasks tasks,
      CatalogAccess catalog) {
    this.view = view;
    this.breaks = new Breaks(view::now);
    this.machine = machine;
    this.outages = outages;
    this.versions = versions;
    this.tasks = tasks;
    this.catalog = catalog;
    this.failed = new FailedReplicas(view);
    ManagedOptions managed = view.options();
    this.timeouts = new MoveTimeouts(managed.moveTimeout(), view.labels());
    this.pins = new Pins(managed.pinTime());
    this.held = new HeldMoves(view);
    this.limits = new MoveLimits(managed.maxMovesPerNode(), managed.maxTinyMovesPerNode());
    this.pauseNanos = view.resources().options().heartbeatPeriod().toNanos() / 2;
  }

  public void check(List<Placement.Site> sites, long now) {
    Group own = view.local(Catalog.GROUP);
    if (own == null || !own.status().leads()) {
      failed.clear();
      timeouts.clear();
      pins.clear();
      held.clear();
      settledSites = List.of();
      return;
    }
    timeouts.noteProgress(view.catalog(), view::positionOfTarget, now);
    long changes = machine.changes();
    long edits = machine.edits();
    boolean hasNewSizes = machine.reports() != settledReports || !sites.equals(settledSites);
    boolean hasOnlyCreations =
        !failed.check(now)
            && !isIncomplete
            && !held.haveChanged()
            && edits == settledEdits
            && withoutFigures(sites).equals(withoutFigures(settledSites))
            && (!hasNewSizes || now - plannedAt < REPORT_PAUSE_LEASES * view.leaseNanos())
            && !pins.isDue(now)
            && !timeouts.isDue(now);
    if ((hasOnlyCreations && changes == settledChanges && machine.isSealed())
        || tasks.isBusy(Tasks.PLAN)
        || (isIncomplete && !breaks.isOver())
        || (settledChanges >= 0 && now - checkedAt < pauseNanos)) {
      return;
    }
    checkedAt = now;
    settledChanges = changes;
    settledEdits = edits;
    CatalogState state = view.catalog();
    Collection<CatalogGroup> created = state.groupsFrom(firstNewGroup);
    firstNewGroup = state.nextGroup();
    CatalogPlan plan = CatalogPlan.getDefaultInstance();
    if (!hasOnlyCreations || !needNoMoves(created, sites)) {
      plannedAt = now;
      settledReports = machine.reports();
      plan = plan(sites, now);
      breaks.after(now);
      settledSites = plan.getSerializedSize() == 0 ? sites : List.of();
    }
    if (plan.getSerializedSize() > 0 || !machine.isSealed()) {
      submit(plan);
    }
  }

  /**
   * Whether some groups cause no move, neither their own nor one for balance, once all their
   * members vote. False if only a plan for the whole cluster can tell.
   */
  private boolean needNoMoves(Collection<CatalogGroup> groups, List<Placement.Site> sites) {
    return groups.isEmpty()
        || (sites.stream().allMatch(Placement.Site::takesReplicas)
            && haveEvenLoads(sites, true)
            && haveEvenLoads(sites, false)
            && groups.stream().allMatch(group -> needsNoMove(group, sites)));
  }

  private boolean needsNoMove(CatalogGroup group, List<Placement.Site> sites) {
    return group.getId() != Catalog.GROUP
        && !group.hasMove()
        && !group.hasSize()
        && group.getFailedCount() == 0
        && Placement.plan(sites, List.of(group), any -> true, (node, id) -> true, timeouts, limits)
            .started()
            .isEmpty();
  }

  private boolean haveEvenLoads(List<Placement.Site> sites, boolean ofWitnesses) {
    CatalogState state = view.catalog();
    CatalogGroup own = Objects.requireNonNull(state.group(Catalog.GROUP));
    List<Integer> loads =
        sites.stream()
            .filter(site -> site.isWitness() == ofWitnesses)
            .map(site -> state.replicasOn(site.id()) - (CatalogState.holds(own, site.id()) ? 1 : 0))
            .toList();
    return loads.isEmpty() || Collections.max(loads) - Collections.min(loads) < 2;
  }

  private void submit(CatalogPlan plan) {
    for (ReplicaFailure replica : plan.getReplicasList()) {
      if (replica.getHasFailed()) {
        log.warn(
            "Group {} has not worked on node {} for ManagedOptions.replaceAfter, and avoids that"
                + " node from now on.",
            view.labels().ofGroup(replica.getGroup()),
            view.labels().ofNode(replica.getNode()));
      }
    }
    if (plan.getStartedCount() + plan.getCancelledCount() + plan.getRemovedNodesCount() > 0) {
      var removed = plan.getRemovedNodesList();
      log.info(
          "The catalog has a new plan. Moves to start: {}; to cancel: {}{}; nodes to remove: {}.",
          plan.getStartedCount(),
          plan.getCancelledCount(),
          cancellations.stream()
              .map(reason -> " (" + reason.text + ")")
              .collect(Collectors.joining()),
          removed.isEmpty() ? "none" : view.labels().ofNodes(removed));
    }
    tasks.run(
        Tasks.PLAN,
        "Planning moves",
        () -> catalog.submit(CatalogCommand.newBuilder().setPlan(plan)));
  }

  /** Returns why groups keep members that should leave, by group id. Thread: any. */
  public Map<Integer, String> warnings() {
    return held.warnings();
  }

  private static List<Placement.Site> withoutFigures(List<Placement.Site> sites) {
    return sites.stream().map(Placement.Site::withoutFigures).toList();
  }

  private CatalogPlan plan(List<Placement.Site> sites, long now) {
    CatalogState state = view.catalog();
    CatalogPlan.Builder plan = CatalogPlan.newBuilder();
    List<CatalogGroup> groups = List.copyOf(state.groups());
    isIncomplete = false;
    lackingVotes.clear();
    cancellations.clear();
    timeouts.update(state, now);
    versions.update();
    held.update(
        groups,
        sites.stream()
            .filter(Placement.Site::isLeaving)
            .map(Placement.Site::id)
            .collect(Collectors.toSet()));
    pins.update(groups, now).stream().limit(MAX_MOVES).forEach(plan::addUnpinned);
    outages.departures(sites, now).forEach(plan::addDepartures);
    Map<Integer, Placement.Site> siteOf = Maps.uniqueIndex(sites, Placement.Site::id);
    failed.takeChanges().stream().limit(MAX_MOVES).forEach(plan::addReplicas);
    for (CatalogGroup group : groups) {
      isIncomplete |=
          group.hasMove() && versions.areUsed(); // The target has yet to report its versions.
      if (group.hasMove() && plan.getCancelledCount() < MAX_MOVES) {
        whyCancelled(group, siteOf).ifPresent(reason -> cancel(group.getMove(), reason, plan));
      }
    }
    if (!groups.stream().allMatch(this::isPaused)) {
      Predicate<CatalogGroup> mayChange = group -> !isPaused(group) && canChange(group);
      Placement.Plan next =
          Placement.plan(sites, groups, mayChange, new HeardVotes(siteOf), timeouts, limits);
      next.displaced().stream()
          .limit(MAX_MOVES)
          .forEach(move -> cancel(move, Reason.DISPLACED, plan));
      next.started().stream().limit(MAX_MOVES).forEach(plan::addStarted);
      plan.setIgnoresPause(state.isPaused() && plan.getStartedCount() > 0);
    }
    for (Placement.Site site : sites) {
      boolean isGone =
          site.isLeaving()
              && !site.isUp()
              && (site.successor() != 0 || outages.isDownForLong(site.id(), now));
      if (isGone && state.replicasOn(site.id()) == 0) {
        plan.addRemovedNodes(site.id());
      }
      isIncomplete |= site.isLeaving() && !site.isUp(); // Its time may end without another change.
    }
    // No change of the catalog tells when these replicas vote.
    isIncomplete |= !needNoMoves(state.rowsOf(lackingVotes).toList(), sites);
    return plan.build();
  }

  /** The replicas of a closing ephemeral node cannot wait for the end of a pause. Rule G25. */
  private boolean isPaused(CatalogGroup group) {
    return view.catalog().isPaused()
        && (!view.hasFinalized(FORMAT_THAT_IGNORES_PAUSES)
            || group.getMembersList().stream().noneMatch(view::drainsItself));
  }

  private Optional<Reason> whyCancelled(CatalogGroup group, Map<Integer, Placement.Site> sites) {
    CatalogMove move = group.getMove();
    if (isPaused(group)) {
      return Optional.of(Reason.PAUSED);
    } else if (timeouts.isOverdue(move)) {
      return Optional.of(Reason.OVERDUE);
    } else if (versions.isTooOld(move.getTo(), group)) {
      return Optional.of(Reason.TOO_OLD);
    }
    return new MoveCheck(group, view.facts(group), sites)
        .obstacle()
        .or(() -> view.allows(group, move) ? Optional.empty() : Optional.of(Reason.UNSAFE));
  }

  private void cancel(CatalogMove move, Reason reason, CatalogPlan.Builder plan) {
    plan.addCancelled(move);
    cancellations.add(reason);
  }

  private final class HeardVotes implements Placement.Votes {
    private final Map<Integer, Placement.Site> sites;

    HeardVotes(Map<Integer, Placement.Site> sites) {
      this.sites = sites;
    }

    @Override
    public boolean isUnfit(int node, int group) {
      CatalogGroup row = view.catalog().group(group);
      // A plan asks for each pair of a group and a node, and nearly all of them have no replica.
      ReplicaFacts target = view.replica(node, group);
      boolean isUnfit =
          row != null
              && (versions.isTooOld(node, row)
                  || (target.isOpen()
                      && new MoveCheck(row, view.facts(row), sites).avoids(target)));
      isIncomplete |=
          isUnfit; // No change of the catalog tells of a new release, or the end of a wait.
      return isUnfit;
    }

    @Override
    public boolean votes(int node, int group) {
      boolean votes = view.replica(node, group).votes();
      if (!votes && view.isUp(node)) {
        lackingVotes.add(group);
      }
      return votes;
    }

    @Override
    public StateCondition condition(int node, int group) {
      return view.replica(node, group).copy().condition();
    }
  }

  private boolean canChange(CatalogGroup group) {
    boolean hasMajority = view.facts(group).hasMajority();
    if (!hasMajority) {
      lackingVotes.add(group.getId());
    }
    return hasMajority;
  }
}
