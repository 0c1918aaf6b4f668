package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport.ProblemKind;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Readiness;
import io.github.skywalker.paxos.protocol.life.Readiness.Fault;
import io.github.skywalker.paxos.protocol.life.Readiness.Grace;
import io.github.skywalker.paxos.protocol.life.Readiness.Verdict;
import io.github.skywalker.paxos.protocol.life.Remedy;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.StaticFounding;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that a node cannot serve, the reason for each, and whether other nodes can serve
 * them. It examines only the groups that have changed or have a problem. Thread: any.
 */
public final class HealthCheck {

  /** A problem that several groups can have in common. */
  public record Finding(ProblemKind kind, String reason) {}

  /**
   * A managed group that this node has failed to open.
   *
   * @param isBroken whether the group is broken everywhere
   * @param isOwnFault whether other nodes can do what has failed here, or that is unknown
   */
  public record Unopened(int group, String reason, boolean isBroken, boolean isOwnFault) {}

  /** The part of a managed cluster in the health of a node. The defaults are those without one. */
  public interface Managed {
    /** Returns why the node cannot serve any group yet; null if it can. */
    default @Nullable String obstacle() {
      return null;
    }

    /** Whether the node serves requests only while this replica works. */
    default boolean isRequired(ReadOnlyGroup group) {
      return true;
    }

    /** Whether the cluster has deleted a group. */
    default boolean isDeleted(int group) {
      return false;
    }

    /** Returns whether a node is expected to keep its replicas. */
    default Tenure tenure(int node) {
      return Tenure.LASTING;
    }

    /** Whether this node hears no majority of the catalog vote. */
    default boolean lacksCatalog() {
      return false;
    }

    /** Returns the groups that this node should serve, and has failed to open. */
    default Stream<Unopened> unopened() {
      return Stream.empty();
    }

    /** Whether this node has tried to open all its groups, and some have failed. */
    default boolean cannotOpen() {
      return false;
    }

    default List<Health.Problem> warnings() {
      return List.of();
    }
  }

  /**
   * A problem of one group, or of the node.
   *
   * @param isFit whether the node is fit in spite of it
   * @param isFinal whether waiting cannot help
   */
  private record Case(List<Integer> groups, Finding finding, boolean isFit, boolean isFinal) {
    static Case refusal(List<Integer> groups, String reason, boolean isFit) {
      return new Case(groups, new Finding(ProblemKind.REFUSES, reason), isFit, false);
    }
  }

  private record Assessment(List<Case> cases, boolean isFit, boolean isReady) {}

  /** Stands in on a static node, and on a managed one that is starting. */
  private static final Managed NO_CLUSTER = new Managed() {};

  private static final String BROKEN = "the group is broken on all its running members. ";

  private static final String NO_GROUPS =
      "this witness has no groups yet. It opens them when a full node with groups is connected. If"
          + " the other nodes refuse it, its log has the reason";

  /** The time that the peers get to answer a new node, or to report a failed command too. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Whether a check has found this node fit since its start. */
  private volatile boolean hasBeenFit;

  private volatile OptionalLong firstHeartbeatAt = OptionalLong.empty();

  private final int self;
  private final boolean isManaged;
  private final Map<Integer, ReadOnlyGroup> groups;
  private final WorkList suspects;
  private final FactReader reader;
  private final Symptoms symptoms;
  private final Supplier<List<Health.Problem>> otherWarnings;
  private final NodeLabels labels;
  private final StaticFounding founding;
  private volatile Managed managed = NO_CLUSTER;

  /**
   * The groups whose types this release does not fit, with the reasons. An entry outlasts the
   * replacement of its replica, because the rollout must not continue. Rule U9.
   */
  private final Map<Integer, String> unfit = new ConcurrentSkipListMap<>();

  /**
   * Creates the check of a node.
   *
   * @param facts the state of the node and its peers, on which the health of each group depends
   * @param otherWarnings returns the warnings of the other checks
   */
  public HealthCheck(
      NodeResources resources,
      Supplier<?> facts,
      Symptoms symptoms,
      Supplier<List<Health.Problem>> otherWarnings) {
    this.self = resources.nodeId();
    this.isManaged = resources.options().managed().isPresent();
    this.reader = symptoms.reader();
    this.groups = reader.groups();
    this.symptoms = symptoms;
    this.otherWarnings = otherWarnings;
    this.labels = resources.labels();
    this.founding = resources.founding();
    this.suspects =
        resources
            .changes()
            .subscribe("health")
            .withProgress()
            .dependingOn(facts)
            .list(this::isSuspect);
  }

  /** Whether a group has a problem, or can get one while only time passes. */
  private boolean isSuspect(int id) {
    ReadOnlyGroup group = groups.get(id);
    if (group == null) {
      return false;
    }
    var _ = isUnfit(group);
    GroupFacts facts = factsOf(group);
    return !facts.on(self).machinesRun()
        || group.life().isInDispute()
        || group.mayAwaitVersions()
        || isBehind(group, facts)
        || judge(group, facts).fault() != null;
  }

  private boolean isUnfit(ReadOnlyGroup group) {
    String why = group.whyUnfit();
    if (why != null) {
      unfit.put(group.id(), why);
    }
    return why != null;
  }

  private static boolean isBehind(ReadOnlyGroup group, GroupFacts facts) {
    return Math.max(facts.chosenUpTo(), group.view().newestKnown()) > group.appliedUpTo();
  }

  /** Returns the groups that may have a problem. All others are healthy. */
  private Stream<ReadOnlyGroup> suspects() {
    return suspects.nextRound().stream().map(groups::get).filter(Objects::nonNull);
  }

  private GroupFacts factsOf(ReadOnlyGroup group) {
    return reader.of(group, managed::tenure);
  }

  /** Requests need no catalog, but a rollout must not end its majority. Rule I8. */
  private boolean isRequired(ReadOnlyGroup group) {
    return managed.isRequired(group)
        || (group.id() == Catalog.GROUP && factsOf(group).misses(self));
  }

  private Verdict judge(ReadOnlyGroup group, GroupFacts facts) {
    return Readiness.judge(facts, self, symptoms.of(group, facts, hasBeenFit), grace(group, facts));
  }

  /** A node that has never been fit gets no delay, because its release may be the cause. */
  private Grace grace(ReadOnlyGroup group, GroupFacts facts) {
    LifeView life = group.life();
    if (isManaged && group.view().awaitsState() && !isBehind(group, facts)) {
      return Grace.IMPORT;
    } else if (hasBeenFit
        && (life.isWaiting() || (life.isRebuilding() && life.failedAt() != 0))
        && reader.clock().nanos() - life.failedAt() < REPORT_NANOS) {
      return Grace.FAILED_COMMAND;
    }
    return hasBeenFit && group.isNew() ? Grace.NEW_GROUP : Grace.NONE;
  }

  private Optional<Case> examine(ReadOnlyGroup group) {
    GroupFacts facts = factsOf(group);
    Verdict verdict = judge(group, facts);
    Fault fault = verdict.fault();
    if (isUnfit(group) || fault == null) {
      return Optional.empty();
    }
    // A managed replica tries a command again, and its group may turn out to be broken.
    boolean isFinal =
        fault == Fault.HALTED
            && (managed == NO_CLUSTER
                || (group.life().needsRestart() && facts.has(ReplicaFacts::executes)));
    Finding finding = new Finding(fault.kind, symptoms.describe(fault, group, facts));
    return Optional.of(new Case(List.of(group.id()), finding, verdict.isFit(), isFinal));
  }

  /**
   * The one computation of readiness.
   *
   * @param isComplete false to end at the first group that keeps the node from being ready
   */
  private Assessment assess(boolean isComplete) {
    String unfounded = founding.obstacle();
    if (unfounded != null) { // All other problems follow from this one.
      List<Integer> all = groups.keySet().stream().sorted().toList();
      return new Assessment(List.of(Case.refusal(all, unfounded, false)), false, false);
    }
    // Read first: the groups that the start of a managed node opens or gives up are then complete.
    List<Case> cases = new ArrayList<>(ofNode().stream().toList());
    for (Unopened each : managed.unopened().toList()) {
      String reason = "this node cannot open the group: " + each.reason();
      cases.add(Case.refusal(List.of(each.group()), reason, !each.isOwnFault()));
    }
    Predicate<Case> blocks = each -> managed == NO_CLUSTER || !each.isFit();
    Optional<Case> first = Optional.empty();
    if (isComplete) {
      suspects().filter(this::isRequired).forEach(group -> examine(group).ifPresent(cases::add));
    } else {
      first = suspects.findFirst(id -> required(id).flatMap(this::examine).filter(blocks));
      first.ifPresent(cases::add);
    }
    unfit.keySet().removeIf(managed::isDeleted);
    unfit.forEach((group, why) ->
        cases.add(new Case(List.of(group), new Finding(ProblemKind.HALTED, why), false, true)));
    boolean isFit = first.isEmpty() && cases.stream().allMatch(Case::isFit) && !hasNodeEnded();
    if (isFit) {
      hasBeenFit = true;
    }
    return new Assessment(cases, isFit, isFit && cases.stream().noneMatch(blocks));
  }

  private Optional<ReadOnlyGroup> required(int id) {
    return Optional.ofNullable(groups.get(id)).filter(this::isRequired);
  }

  /**
   * Returns whether the node is ready.
   *
   * @throws NodeException if it cannot become ready
   */
  boolean isReady() {
    Assessment now = assess(false);
    for (Case each : now.cases) {
      if (each.isFinal) {
        throw new NodeException(
            Status.HALTED,
            (unfit.containsValue(each.finding.reason()) ? "In a group, " : "A group has ")
                + each.finding.reason());
      }
    }
    return now.isReady;
  }

  public Health health() {
    Assessment now = assess(true);
    SortedSet<Integer> broken = brokenGroups();
    return new Health(
        findings(now).entrySet().stream()
            .map(each -> Health.Problem.of(each.getValue(), each.getKey().reason()))
            .map(each -> NodeLabels.named(each, labels))
            .toList(),
        warnings(broken),
        broken,
        idsOf(group -> group.life().isWaiting()),
        now.isFit,
        now.isReady);
  }

  /** Returns the ids of the groups that have each problem. */
  public Map<Finding, SortedSet<Integer>> findings() {
    return findings(assess(true));
  }

  private static Map<Finding, SortedSet<Integer>> findings(Assessment now) {
    Map<Finding, SortedSet<Integer>> found = new LinkedHashMap<>();
    for (Case each : now.cases) {
      found.computeIfAbsent(each.finding, none -> new TreeSet<>()).addAll(each.groups);
    }
    return found;
  }

  private SortedSet<Integer> idsOf(Predicate<ReadOnlyGroup> matches) {
    return suspects()
        .filter(matches)
        .map(ReadOnlyGroup::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** See {@link Health#brokenGroups}. */
  SortedSet<Integer> brokenGroups() {
    SortedSet<Integer> broken =
        idsOf(each ->
            (each.life().isStopped() || each.status().hangs()) && factsOf(each).isBroken(self));
    managed.unopened().filter(Unopened::isBroken).forEach(each -> broken.add(each.group()));
    return broken;
  }

  /** Returns the number of groups that refuse all requests on this node. */
  int stoppedGroups() {
    return idsOf(group -> group.life().isStopped()).size();
  }

  /** Whether this node has been ready since its start. */
  public boolean hasBeenFit() {
    return hasBeenFit;
  }

  /**
   * Whether this node still opens its groups after its start, or working machines lag. Rule N11.
   */
  public boolean isCatchingUp() {
    Predicate<ReadOnlyGroup> lags =
        group ->
            !group.life().isStopped()
                && !group.status().hangs()
                && symptoms.lags(group, factsOf(group), hasBeenFit);
    return (!hasBeenFit && ofNode().isPresent())
        || suspects.findFirst(id -> required(id).filter(lags)).isPresent();
  }

  /** See {@link Managed#cannotOpen}. */
  public boolean cannotOpen() {
    return managed.cannotOpen();
  }

  /** Whether all groups have halted for good, as after a failure of the log. */
  private boolean hasNodeEnded() {
    return !groups.isEmpty()
        && groups.keySet().stream()
            .map(groups::get)
            .allMatch(group -> group == null || group.life().hasEnded());
  }

  private Optional<Case> ofNode() {
    if (managed == NO_CLUSTER) {
      boolean isEmptyWitness = reader.isWitness().test(self) && groups.isEmpty();
      String reason = isManaged ? "this node is starting" : isEmptyWitness ? NO_GROUPS : null;
      return Optional.ofNullable(reason).map(why -> Case.refusal(List.of(), why, false));
    } else if (hasNodeEnded()) { // The catalog may be the only group, and is optional.
      return ofCatalog().map(each -> new Case(each.groups, each.finding, false, true));
    }
    return Optional.ofNullable(managed.obstacle())
        .map(why -> Case.refusal(List.of(Catalog.GROUP), why, false));
  }

  private Optional<Case> ofCatalog() {
    return Optional.ofNullable(groups.get(Catalog.GROUP)).flatMap(this::examine);
  }

  /** See {@link Health#warnings}. */
  List<Health.Problem> warnings(SortedSet<Integer> broken) {
    Warnings found = new Warnings();
    SortedSet<Integer> unexplained = new TreeSet<>(broken);
    for (ReadOnlyGroup group : suspects().toList()) { // Names the next step. Rule I9.
      DisputeState dispute = group.life().dispute();
      Remedy remedy =
          Remedy.of(factsOf(group), !managed.lacksCatalog(), dispute.decision().instance());
      String difference = dispute.describeDifference(labels);
      if (difference != null && knowsMembers(group) && remedy != Remedy.NONE) {
        String fault = unexplained.remove(group.id()) ? BROKEN : "";
        found.add(fault + difference + ". " + remedy.advice, group.id());
      } else if (difference != null) {
        found.add(difference, group.id());
      } else if (servesNothing(group, remedy)) {
        String fault = unexplained.remove(group.id()) ? BROKEN : "the group serves nothing. ";
        found.add(fault + remedy.advice, group.id());
      }
    }
    unexplained.forEach(id -> found.add(BROKEN + "The status of the members has the cause", id));
    if (managed != NO_CLUSTER) {
      String prefix = "groups cannot be created or moved, because the catalog is not available: ";
      ofCatalog().ifPresent(each -> found.add(prefix + each.finding.reason(), Catalog.GROUP));
    }
    return Stream.of(found.list(), otherWarnings.get(), managed.warnings())
        .flatMap(List::stream)
        .map(each -> NodeLabels.named(each, labels))
        .toList();
  }

  /** An empty follower knows only the founders. */
  private boolean knowsMembers(ReadOnlyGroup group) {
    return isRequired(group) || group.membership().contains(self);
  }

  private boolean servesNothing(ReadOnlyGroup group, Remedy remedy) {
    boolean isDown = remedy != Remedy.NONE && remedy != Remedy.NAME_STATE;
    return isDown && isRequired(group) && !group.view().awaitsState() && !awaitsPeers(group);
  }

  /** Whether the majority may be missing only because this node has just started. */
  private boolean awaitsPeers(ReadOnlyGroup group) {
    long now = reader.clock().nanos();
    return !hasBeenFit
        && now - firstHeartbeatAt.orElse(now) < REPORT_NANOS
        && !factsOf(group).hasMajority();
  }

  /** Called after each heartbeat. Thread: heartbeat loop. */
  public void heartbeatSent() {
    if (firstHeartbeatAt.isEmpty()) {
      firstHeartbeatAt = OptionalLong.of(reader.clock().nanos());
    }
  }

  /** Called once by a managed node, before users can ask for its health. */
  public void setManaged(Managed layer) {
    managed = layer;
  }
}
