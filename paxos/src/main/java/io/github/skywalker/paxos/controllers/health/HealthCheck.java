package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.paxos.group.ProposalCheck;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.CheckpointTrials;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.NodeStorage;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that a node cannot serve, the reason for each, and whether other nodes can serve
 * them. It examines only the groups that have changed or have a problem. Thread: any.
 */
public final class HealthCheck {

  /** The kinds of problems. */
  public enum Kind {
    /** The replica waits at a command, or needs a restart of the node. */
    STUCK,

    /** The replica replaces its state, and needs no operator. */
    REBUILDS,
    /** The group has no master, or this node is not connected to it. */
    NO_MASTER,
    /** The group has a master, but this node refuses proposals, for example on a full disk. */
    REFUSES,
    /** The machines of this node lag behind the group. */
    LAGS,
    /** Another node holds a different chosen value, and the members have not settled that. */
    DISAGREES
  }

  /** A problem that several groups can have in common. */
  public record Finding(Kind kind, String reason) {}

  /**
   * A managed group that this node has failed to open.
   *
   * @param isBroken whether the group is broken everywhere
   * @param isOwnFault whether other nodes can do what has failed here, or that is unknown
   */
  public record Unopened(int group, String reason, boolean isBroken, boolean isOwnFault) {
    private Finding finding() {
      return new Finding(Kind.REFUSES, "this node cannot open the group: " + reason);
    }
  }

  /** The part of a managed cluster in the health of a node. Thread: any. */
  public interface Managed {
    /** Returns why the node cannot serve any group yet; null if it can. */
    @Nullable String obstacle();

    /** Whether the node serves requests even if this replica does not work. */
    boolean isOptional(ReadOnlyGroup group);

    /** Returns the groups that this node should serve, and has failed to open. */
    Stream<Unopened> unopened();

    /** Whether this node has tried to open all its groups, and some have failed. */
    boolean cannotOpen();

    List<Health.Problem> warnings();
  }

  private static final String BROKEN =
      "the group is broken on all its running members. The status of the members has the cause";

  private static final String NO_GROUPS =
      "this witness has no groups yet. It opens them when a full node with groups is connected, and"
          + " the cluster has finalized format 4. If the other nodes refuse it, its log has the"
          + " reason";

  private static final String NOT_CAUGHT_UP = "this node has not caught up yet";

  /** The time that the peers get to report that a command has failed for them too. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Whether a check has found this node fit since its start. */
  private volatile boolean hasBeenFit;

  private final int self;
  private final boolean isManaged;
  private final Map<Integer, ReadOnlyGroup> groups;
  private final WorkList suspects;
  private final Grants grants;
  private final PeerGroups peers;
  private final PeerReplicas peerReplicas;
  private final ReplicaCheck replicas;
  private final Supplier<List<Health.Problem>> otherWarnings;
  private final Network network;
  private final Clock clock;
  private final NodeStorage storage;
  private final NodeLabels labels;
  private final CheckpointTrials trials;
  private volatile @Nullable Managed managed;

  /**
   * Creates the check of a node.
   *
   * @param groups a view of the groups that are open on the node
   * @param facts the state of the node and its peers, on which the health of each group depends
   * @param otherWarnings returns the warnings that are not about replicas
   */
  public HealthCheck(
      NodeResources resources,
      Map<Integer, ReadOnlyGroup> groups,
      Supplier<?> facts,
      Grants grants,
      PeerGroups peers,
      ReplicaCheck replicas,
      Supplier<List<Health.Problem>> otherWarnings,
      Network network) {
    this.self = resources.nodeId();
    this.isManaged = resources.options().managed().isPresent();
    this.groups = groups;
    this.grants = grants;
    this.peers = peers;
    this.peerReplicas = new PeerReplicas(self, peers, grants, resources.clock());
    this.replicas = replicas;
    this.otherWarnings = otherWarnings;
    this.network = network;
    this.clock = resources.clock();
    this.storage = resources.storage();
    this.labels = resources.labels();
    this.trials = resources.trials();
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
    return group != null
        && (group.life().isStopped()
            || group.status().hangs()
            || group.mayAwaitVersions()
            || isBehind(group)
            || examine(group, clock.nanos()) != null);
  }

  private boolean isBehind(ReadOnlyGroup group) {
    GroupView view = group.view();
    long applied = group.appliedUpTo();
    for (Member member : view.membership().members()) {
      HostedReplica hosted = peers.find(member.nodeId(), group.id());
      if (hosted != null && hosted.chosenUpTo() > applied) {
        return true;
      }
    }
    return view.newestKnown() > applied;
  }

  /** Returns the groups that may have a problem. All others are healthy. */
  private List<ReadOnlyGroup> suspects() {
    return suspects.nextRound().stream().map(groups::get).filter(Objects::nonNull).toList();
  }

  /** Returns the problems of all groups. */
  public Health health() {
    List<Health.Problem> problems = new ArrayList<>();
    Map<Finding, SortedSet<Integer>> found = new LinkedHashMap<>();
    List<ReadOnlyGroup> examined = new ArrayList<>();
    boolean isFit = collect(found, examined);
    found.forEach((finding, ids) -> problems.add(new Health.Problem(ids, finding.reason())));
    SortedSet<Integer> waiting = new TreeSet<>();
    examined.stream()
        .filter(each -> each.life().isWaiting())
        .forEach(each -> waiting.add(each.id()));
    SortedSet<Integer> broken = brokenGroups(examined);
    boolean isReady = managed == null ? problems.isEmpty() : isFit;
    return new Health(named(problems), warnings(broken), broken, waiting, isFit, isReady);
  }

  /** See {@link Health#brokenGroups}. */
  SortedSet<Integer> brokenGroups() {
    return brokenGroups(suspects());
  }

  private SortedSet<Integer> brokenGroups(List<ReadOnlyGroup> examined) {
    SortedSet<Integer> broken = new TreeSet<>();
    for (ReadOnlyGroup group : examined) {
      if ((group.life().isStopped() || group.status().hangs()) && isBroken(group)) {
        broken.add(group.id());
      }
    }
    unopened().filter(Unopened::isBroken).forEach(each -> broken.add(each.group()));
    return broken;
  }

  /** Whether this node has been ready since its start. */
  public boolean hasBeenFit() {
    return hasBeenFit;
  }

  /** Whether this node still opens its groups after its start, or working machines lag. Rule N5. */
  public boolean isCatchingUp() {
    long now = clock.nanos();
    Managed layer = managed;
    IntFunction<Optional<ReadOnlyGroup>> lagging =
        id ->
            Optional.ofNullable(groups.get(id))
                .filter(group -> layer == null || !layer.isOptional(group))
                .filter(group -> !group.life().isStopped() && !group.status().hangs())
                .filter(group -> lags(group, group.view(), now));
    return (!hasBeenFit && ofNode() != null) || suspects.findFirst(lagging).isPresent();
  }

  /** Returns the number of groups that refuse all requests on this node. */
  int stoppedGroups() {
    return (int) suspects().stream().filter(group -> group.life().isStopped()).count();
  }

  /** See {@link Managed#cannotOpen}. */
  public boolean cannotOpen() {
    Managed layer = managed;
    return layer != null && layer.cannotOpen();
  }

  private Stream<Unopened> unopened() {
    Managed layer = managed;
    return layer == null ? Stream.empty() : layer.unopened();
  }

  /** Whether a group that has halted or hangs on this node is broken everywhere. */
  private boolean isBroken(ReadOnlyGroup group) {
    PeerReplicas.Count others = others(group);
    return group.status().roles().isFull(self)
        ? (group.life().isWaiting() || group.status().hangs() ? others : others.withAllMembers())
            .shareFault()
        : (others.working() == 0 && others.blockGroup());
  }

  private PeerReplicas.Count others(ReadOnlyGroup group) {
    return peerReplicas.count(group.id(), group.status().roles());
  }

  /** Whether the problem of a group leaves this node fit. */
  private boolean isExcused(ReadOnlyGroup group, Finding finding) {
    GroupView view = group.view();
    if (isManaged && view.awaitsState() && hearsMajority(view) && !isBehind(group)) {
      return true; // No member has the state, so only the import can help. Rule G30.
    }
    return switch (finding.kind()) {
      case STUCK -> isBroken(group) || awaitsPeers(group);
      case REBUILDS -> isBroken(group);
      case NO_MASTER -> others(group).blockGroup();
      case LAGS -> group.status().hangs() && isBroken(group);
      case REFUSES, DISAGREES -> false;
    };
  }

  /**
   * Whether a command has just failed, and the peers may not have reported their failures yet.
   * Without this delay, all members would be unfit at once. A node that has never been fit gets no
   * delay, because its release may be the cause.
   */
  private boolean awaitsPeers(ReadOnlyGroup group) {
    LifeView life = group.life();
    return hasBeenFit && life.isWaiting() && clock.nanos() - life.failedAt() < REPORT_NANOS;
  }

  /**
   * Whether the problem is expected in a group that was just opened on a running node. Without this
   * delay, each new group would make all its members unfit until its first election has ended.
   */
  private boolean isStarting(ReadOnlyGroup group, Finding finding) {
    return hasBeenFit
        && finding.kind() != Kind.STUCK
        && finding.kind() != Kind.REBUILDS
        && finding.kind() != Kind.DISAGREES
        && group.isNew()
        && hearsMajority(group.view());
  }

  /** Also true while the members are unknown. */
  private boolean hearsMajority(GroupView view) {
    long now = clock.nanos();
    SortedSet<Member> members = view.membership().members();
    return members.isEmpty()
        || members.stream()
                .filter(each -> each.nodeId() == self || grants.hears(each.nodeId(), now))
                .count()
            >= view.membership().majority();
  }

  /** Whether all groups have halted for good, as after a failure of the log. */
  private boolean hasNodeEnded() {
    return !groups.isEmpty()
        && groups.keySet().stream()
            .map(groups::get)
            .allMatch(group -> group == null || group.life().hasEnded());
  }

  /** See {@link Health#warnings}. */
  List<Health.Problem> warnings() {
    return warnings(brokenGroups());
  }

  private List<Health.Problem> warnings(SortedSet<Integer> broken) {
    List<Health.Problem> all = new ArrayList<>();
    if (!broken.isEmpty()) {
      all.add(new Health.Problem(broken, BROKEN));
    }
    all.addAll(replicas.warnings());
    all.addAll(otherWarnings.get());
    Managed layer = managed;
    if (layer != null) {
      all.addAll(layer.warnings());
      ReadOnlyGroup catalog = groups.get(Catalog.GROUP);
      Finding finding = catalog == null ? null : examine(catalog, clock.nanos());
      if (finding != null) {
        all.add(
            new Health.Problem(
                new TreeSet<>(List.of(Catalog.GROUP)),
                "groups cannot be created or moved, because the catalog is not available: "
                    + finding.reason()));
      }
    }
    return named(all);
  }

  private List<Health.Problem> named(List<Health.Problem> problems) {
    return problems.stream().map(each -> NodeLabels.named(each, labels)).toList();
  }

  /** See {@link io.github.skywalker.api.NodeReport#notes}. */
  List<String> notes() {
    return trials.notes();
  }

  Labels labels() {
    return labels;
  }

  /** Called once by a managed node, before users can ask for its health. */
  public void setManaged(Managed layer) {
    managed = layer;
  }

  private @Nullable Finding ofNode() {
    Managed layer = managed;
    if (layer == null && isManaged) {
      return new Finding(Kind.REFUSES, "this node is starting");
    } else if (layer == null) {
      return grants.isWitness(self) && groups.isEmpty()
          ? new Finding(Kind.REFUSES, NO_GROUPS)
          : null;
    }
    if (hasNodeEnded()) { // The catalog may be the only group, and is optional.
      ReadOnlyGroup catalog = groups.get(Catalog.GROUP);
      return catalog == null ? null : stopped(catalog.life());
    }
    String obstacle = layer.obstacle();
    return obstacle == null ? null : new Finding(Kind.REFUSES, obstacle);
  }

  /** Returns the ids of the groups that have each problem. */
  public Map<Finding, SortedSet<Integer>> findings() {
    Map<Finding, SortedSet<Integer>> found = new LinkedHashMap<>();
    var unused = collect(found, new ArrayList<>());
    return found;
  }

  /**
   * Adds all problems to a map, and the examined groups to a list. Returns whether the node is fit.
   */
  private boolean collect(Map<Finding, SortedSet<Integer>> found, List<ReadOnlyGroup> examined) {
    Finding ofNode = ofNode();
    if (ofNode != null) {
      found.put(ofNode, new TreeSet<>(managed == null ? List.of() : List.of(Catalog.GROUP)));
    }
    boolean isFit = ofNode == null && !hasNodeEnded();
    // Before the open groups, so that a group that is opened meanwhile is in one of the two loops.
    for (Unopened each : unopened().toList()) {
      found.computeIfAbsent(each.finding(), none -> new TreeSet<>()).add(each.group());
      isFit &= !each.isOwnFault();
    }
    examined.addAll(suspects());
    long now = clock.nanos();
    for (ReadOnlyGroup group : examined) {
      Finding finding = find(group, now);
      if (finding != null) {
        found.computeIfAbsent(finding, each -> new TreeSet<>()).add(group.id());
        isFit = isFit && (isExcused(group, finding) || isStarting(group, finding));
      }
    }
    if (isFit) {
      hasBeenFit = true;
    }
    return isFit;
  }

  /**
   * Returns the first problem that keeps the node from being ready; null if there is none. Its kind
   * is {@link Kind#STUCK} only if waiting cannot help.
   */
  @Nullable Finding first() {
    // Read first: the groups that the start of a managed node opens or gives up are then complete.
    Finding ofNode = ofNode();
    Optional<Unopened> unopened = unopened().filter(Unopened::isOwnFault).findFirst();
    boolean isStrict = managed == null || hasNodeEnded();
    Optional<Finding> ofGroup =
        suspects.findFirst(id -> Optional.ofNullable(obstacle(groups.get(id), isStrict)));
    if (ofGroup.isPresent()) {
      return ofGroup.get();
    }
    if (unopened.isEmpty() && ofNode == null) {
      hasBeenFit = true;
    }
    return unopened.map(Unopened::finding).orElse(ofNode);
  }

  private @Nullable Finding obstacle(@Nullable ReadOnlyGroup group, boolean isStrict) {
    Finding finding = group == null ? null : find(group, clock.nanos());
    if (group == null
        || finding == null
        || (!isStrict && (isExcused(group, finding) || isStarting(group, finding)))) {
      return null;
    }
    boolean mayBeBroken =
        !isStrict
            && finding.kind() == Kind.STUCK
            && (!group.life().needsRestart() || others(group).working() == 0);
    return mayBeBroken ? new Finding(Kind.REFUSES, finding.reason()) : finding;
  }

  private @Nullable Finding find(ReadOnlyGroup group, long now) {
    Managed layer = managed;
    return layer != null && layer.isOptional(group) ? null : examine(group, now);
  }

  private static Finding stopped(LifeView life) {
    return life.isRebuilding() && !life.needsRestart()
        ? new Finding(Kind.REBUILDS, "halted on this node, and rebuilding: " + life.reason())
        : new Finding(Kind.STUCK, "halted on this node: " + life.reason());
  }

  private @Nullable Finding examine(ReadOnlyGroup group, long now) {
    LifeView life = group.life();
    // The same fault can outvote each node in some group, so only the vote of such a replica
    // counts.
    GroupView view = life.isOutvoted() ? group.status().view() : group.view();
    if (life.isOutvoted() && view.leads()) {
      return null; // It is about to hand over.
    } else if (life.isStopped() && !life.isOutvoted()) {
      return stopped(life);
    }
    if (view.disagreement() != null) {
      List<String> missing = missing(group, view, now, true);
      return new Finding(
          Kind.DISAGREES,
          view.membership().contains(self) ? String.join("; ", missing) : view.disagreement());
    }
    if (group.isWitness()) {
      return examineWitness(group, view, now);
    }
    if (!isServed(group, view, now)) {
      return new Finding(Kind.NO_MASTER, reason(group, view, now));
    }
    String cut =
        group.options().useMaster() || reachesProposer(view, now)
            ? null
            : replicas.cutToMember(group, now);
    if (cut != null) { // The members that hear the proposer refuse another one: Rule L13.
      return new Finding(Kind.NO_MASTER, "this node reaches no proposer of the group, and " + cut);
    }
    if (view.haltReason() != null) {
      return new Finding(Kind.REFUSES, "this node refuses proposals: " + view.haltReason());
    }
    if (storage.directory().awaitsFormat() && view.founding().contains(self)) { // Rule S4.
      return new Finding(Kind.REFUSES, "the new cluster is choosing its format");
    }
    if (storage.allowsTime() && group.awaitsTime()) {
      return new Finding(Kind.REFUSES, "this node refuses proposals: " + ProposalCheck.NO_TIME);
    }
    if (group.awaitsVersions()) {
      return new Finding(
          Kind.LAGS, "the new group is about to rise to the versions of its machines");
    }
    return lags(group, view, now) ? new Finding(Kind.LAGS, NOT_CAUGHT_UP) : null;
  }

  /** Whether this node is the proposer of a group without election, or hears the last one. */
  private boolean reachesProposer(GroupView view, long now) {
    Ballot last = view.promised();
    return last.node() == self
        ? !view.prepared().isZero()
        : !view.released() && grants.hears(last.node(), last.boot(), now);
  }

  /** A witness needs no master, because it cannot know whether the group elects one. */
  private @Nullable Finding examineWitness(ReadOnlyGroup group, GroupView view, long now) {
    if (view.haltReason() != null) {
      return new Finding(Kind.REFUSES, "this witness does not vote: " + view.haltReason());
    }
    if (view.membership().members().isEmpty()
        || !group.life().hasStarted()
        || missing(group, view, now, false).size() >= blockingNumber(view)) {
      return new Finding(Kind.NO_MASTER, reason(group, view, now));
    }
    if (view.membership().contains(self) && view.phase() == Phase.LEARNING) {
      return new Finding(Kind.REFUSES, "this witness does not vote: " + view.whyNotVoting());
    }
    if (replicas.workingFullMembers(group, now).isEmpty()) {
      return new Finding(Kind.NO_MASTER, "no full member works, and a witness cannot lead");
    }
    return lags(group, view, now) ? new Finding(Kind.LAGS, NOT_CAUGHT_UP) : null;
  }

  /**
   * Whether the machines lag by many instances, or lack any that were chosen while this node was
   * away, or if a value has not arrived within a lease. A few instances can be many bytes, and so
   * can a checkpoint.
   */
  private boolean lags(ReadOnlyGroup group, GroupView view, long now) {
    long applied = group.appliedUpTo();
    if (view.newestKnown() - applied > Replica.NEAR_INSTANCES || group.isLoadingCheckpoint()) {
      return true;
    }
    for (Member member : view.membership().members()) {
      int node = member.nodeId();
      if (node == self || !grants.hears(node, now) || group.isStranger(node)) {
        continue;
      }
      HostedReplica hosted = peers.find(node, group.id());
      boolean isMissed =
          hosted == null
              ? node == view.masterBallot().node() && !peers.isCurrent(node)
              : hosted.participation() == Participation.VOTES && hosted.catchUpTo() > applied;
      // Later, an overload would make all full nodes unready, each in the groups of the others.
      boolean isLate = (group.isWitness() || !hasBeenFit) && isLate(view, node, hosted, now);
      if ((isMissed || isLate) && !view.leads()) {
        return true;
      }
    }
    return false;
  }

  /** Whether this node could not vote within a lease, as far as a peer shows. */
  private boolean isLate(GroupView view, int node, @Nullable HostedReplica hosted, long now) {
    // Heartbeats that wait behind values on a slow link tell old instances, but get no grant in
    // time. Those of the master may all still wait, and then another peer shows the delay.
    int master = view.masterBallot().node();
    boolean showsDelay = node == master || !grants.hears(master, now);
    return (showsDelay && !grants.holds(node, now))
        || (hosted != null
            && hosted.participation() == Participation.VOTES
            && peers.overdueUpTo(hosted, now) > view.chosenUpTo());
  }

  private boolean isServed(ReadOnlyGroup group, GroupView view, long now) {
    if (!group.life().hasStarted()) {
      return false;
    }
    if (!group.options().useMaster()) {
      return missing(group, view, now, false).size() < blockingNumber(view);
    }
    // A node on which the group has halted still renews its grants, and so the lease of the master.
    if (!view.notVoting().isEmpty()
        && missing(group, view, now, false).size() >= blockingNumber(view)) {
      return false;
    }
    if (view.leads()) {
      return group.status().leads();
    }
    Ballot master = view.masterBallot();
    boolean isReplaced =
        view.promised().above(master) || (view.released() && view.promised().equals(master));
    return master.node() != self
        && !master.isZero()
        && !isReplaced
        && grants.hears(master.node(), master.boot(), now)
        && !hasGivenUp(group, view);
  }

  /**
   * Whether the master says that it no longer leads. Only members get the release of its ballot.
   */
  private boolean hasGivenUp(ReadOnlyGroup group, GroupView view) {
    HostedReplica master = peers.find(view.masterBallot().node(), group.id());
    return master != null
        && master.hosting() == Hosting.OPEN
        && master.chosenUpTo() >= view.master().map(Master::version).orElse(0L);
  }

  /** Returns the smallest number of missing members that leaves the group without a majority. */
  private static int blockingNumber(GroupView view) {
    return view.membership().members().size() - view.membership().majority() + 1;
  }

  private String reason(ReadOnlyGroup group, GroupView view, long now) {
    if (view.membership().members().isEmpty()) {
      return "this node has not learned the members yet";
    }
    if (!group.life().hasStarted()) {
      return "this node has just started, and waits for the answers of the members";
    }
    List<String> missing = missing(group, view, now, true);
    if (missing.size() >= blockingNumber(view)) {
      return "no majority of the members is available: " + String.join("; ", missing);
    }
    String others = missing.isEmpty() ? "" : " (" + String.join("; ", missing) + ")";
    if (isBehindWitness(group, view, now)) {
      return "no master; this node lacks values that only a witness has reported. If that lasts,"
          + " the witness has deleted them: start another full member, or recover the group"
          + others;
    }
    return grants.waitEnd(now) != Times.NEVER
        ? "no master; after its restart, this node waits for the end of the last lease" + others
        : "no master is elected yet" + others;
  }

  private boolean isBehindWitness(ReadOnlyGroup group, GroupView view, long now) {
    IntPredicate isAhead =
        node -> {
          HostedReplica hosted = peers.find(node, group.id());
          return hosted != null
              && grants.hears(node, now)
              && hosted.chosenUpTo() > view.chosenUpTo();
        };
    return !group.isWitness()
        && group.status().roles().witnesses().stream().anyMatch(isAhead::test)
        && group.status().roles().full().stream().noneMatch(isAhead::test);
  }

  /**
   * Describes the members that cannot vote at present.
   *
   * @param withUnopened whether members count that have not opened the group. A node must become
   *     ready without them, since their programs may open it later.
   */
  private List<String> missing(
      ReadOnlyGroup group, GroupView view, long now, boolean withUnopened) {
    List<String> missing = new ArrayList<>();
    for (Member member : view.membership().members()) {
      int node = member.nodeId();
      if (node == self) {
        if (view.phase() == Phase.LEARNING) {
          missing.add("this node does not vote: " + view.whyNotVoting());
        }
      } else if (!grants.hears(node, now)) {
        Optional<String> failure = network.failure(node);
        missing.add(
            "node "
                + member
                + failure.map(why -> " is unreachable: " + why).orElse(" does not answer"));
      } else {
        String absence = replicas.absence(group, node);
        if (view.notVoting().contains(node) || (withUnopened && absence != null)) {
          missing.add(
              "node "
                  + member
                  + " "
                  + Objects.requireNonNullElse(absence, "does not vote in the group"));
        }
      }
    }
    return missing;
  }
}
