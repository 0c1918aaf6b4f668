package io.github.skywalker.paxos.group.versions;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.StateMachines;
import io.github.skywalker.machine.VersionRaise;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.services.CatalogFacts;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.services.PeerFacts;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NoMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the versions that a group has reached with those of the machines on its nodes. It
 * decides whether the versions can rise, and explains why they cannot. Rules U3, U5 to U10.
 *
 * <p>Thread: any.
 */
public final class GroupVersions implements ProposalCheck.VersionCheck {
  /** The first format in which a group stores descriptions of types. */
  public static final int FORMAT_WITH_TYPES = 9;

  private final int self;
  private final GroupOptions options;
  private final MachineVersions supported;
  private final GroupTypes types;

  /** Null until the state must be checked. */
  private volatile @Nullable StateCheck check;

  /** Whether commands precede the description that the group will get. Thread: heartbeat loop. */
  private boolean owesCheckpoint;

  /** The first version of the feed, by the id of its machine. */
  private final Map<Integer, Integer> feedVersions;

  private final ReplicaStatus status;
  private final NodeServices services;
  private final PeerFacts peers;
  private final NewMachines newMachines;

  /** Until then, other members may still be opening the group. */
  private final long openedBy;

  /** Asks the machines of this node for their versions. */
  public GroupVersions(
      GroupContext context, NodeServices services, ReplicaStatus status, NewMachines newMachines) {
    this.self = context.node();
    this.options = context.options();
    this.status = status;
    this.services = services;
    this.peers = services.peers().facts();
    this.newMachines = newMachines;
    this.openedBy = context.clock().nanos() + 2 * services.resources().options().lease().toNanos();
    this.supported = StateMachines.versionsOf(options.machines());
    this.types = GroupTypes.of(options.machines());
    Map<Integer, Integer> since = new TreeMap<>();
    for (StateMachine machine : options.machines()) {
      machine.feedOptions().ifPresent(feed -> since.put(machine.machineId(), feed.sinceVersion()));
    }
    this.feedVersions = since.isEmpty() ? Map.of() : since;
  }

  /** Returns the version of each machine on this node, also if it is 0, by machine id. */
  public Map<Integer, Integer> supported() {
    return machineIds().boxed().collect(Collectors.toMap(id -> id, supported::get));
  }

  /**
   * Returns the id of the machine whose version a caller asks for.
   *
   * @param wanted 0 for the only machine
   * @throws IllegalArgumentException if the group has no such machine
   */
  public int machineOf(int wanted) {
    List<Integer> ids = machineIds().boxed().toList();
    if (wanted == 0 ? ids.size() != 1 : !ids.contains(wanted)) {
      throw new IllegalArgumentException(
          String.format(
              "group %s has the machines %s; ask for the version of one of them",
              services.labels().ofGroup(options.id()), ids));
    }
    return wanted == 0 ? ids.get(0) : wanted;
  }

  /** Returns the versions for the heartbeat. */
  public VersionReport report() {
    MachineVersions reached = status.view().versions();
    StateCheck begun = check;
    boolean isUnchecked = needsCheck() && (begun == null || !begun.hasPassed());
    return supported.isNone() && reached.isNone() && types.fingerprint() == 0
        ? VersionReport.NONE
        : new VersionReport(supported, reached, types.fingerprint(), isUnchecked);
  }

  /** Returns whether a machine of this node has a higher version than the group. */
  public boolean canRise() {
    return !supported.isNone() && !status.view().versions().covers(supported);
  }

  /** Returns whether the group can store a description of its types, and has none. */
  public boolean lacksDescription() {
    return types.fingerprint() != 0
        && storesTypes()
        && types.areMissingIn(status.view().versions());
  }

  /** Returns whether all nodes of the cluster can execute an entry with descriptions. */
  public boolean storesTypes() {
    return services.finalizedFormat() >= FORMAT_WITH_TYPES;
  }

  /* The check of the state. */

  /** In format 8, a node of 0.8.0 may still replace this one, so no description is stored. */
  private boolean needsCheck() {
    return types.fingerprint() != 0 && (canRise() || types.areMissingIn(status.view().versions()));
  }

  private boolean awaitsCheck() {
    return check == null && types.fingerprint() != 0 && (canRise() || lacksDescription());
  }

  /** Returns whether {@link #advanceTypes} has work, now or later. Thread: heartbeat loop. */
  public boolean areTypesPending() {
    return lacksDescription() || awaitsCheck() || owesCheckpoint;
  }

  /**
   * Begins the check of the state if it is due. Takes a checkpoint after a late description, so
   * that the next start meets the description before any command. Thread: heartbeat loop.
   */
  public void advanceTypes(ReplicaParts parts) {
    if (awaitsCheck() && !isNew()) {
      StateCheck begun = new StateCheck(parts);
      check = begun;
      begun.start();
    }
    CheckpointScheduler checkpoints = parts.checkpoints();
    if (lacksDescription()) {
      owesCheckpoint = !newMachines.areAllUnused();
    } else if (owesCheckpoint) {
      owesCheckpoint = false;
      if (checkpoints != null && checkpoints.isPossible()) {
        var _ = checkpoints.takeIfPossible(); // The scheduler reports a failure.
      }
    }
  }

  /**
   * Returns the rows that a release with a higher version has read; empty unless it still reads.
   */
  public OptionalLong checkedRows() {
    StateCheck begun = check;
    return types.fingerprint() == 0 || !canRise() || isNew() || (begun != null && begun.hasPassed())
        ? OptionalLong.empty()
        : OptionalLong.of(begun == null ? 0 : begun.rows());
  }

  /** Returns why this release cannot use the state; null if that is not known. */
  public @Nullable String stateConflict() {
    StateCheck begun = check;
    String conflict = begun == null ? null : begun.conflict();
    return conflict == null ? null : "this release cannot use the stored state: " + conflict;
  }

  /* The nodes. */

  /** Returns whether a machine of this node has a lower version than the group. Rule U4. */
  public boolean isTooOld() {
    MachineVersions reached = status.view().versions();
    return !NoMachine.isIn(options)
        && machineIds().anyMatch(machine -> supported.get(machine) < reached.get(machine));
  }

  private IntStream machineIds() {
    return options.machines().stream().mapToInt(StateMachine::machineId);
  }

  /**
   * Returns the report of a peer's present process, which may have another release than the last.
   */
  private @Nullable ReplicaFacts find(int node) {
    ReplicaFacts peer = peers.find(node, options.id());
    boolean counts = node != self && peer.isUp() && peer.progress().isCurrent();
    return counts && peer.isReported() && !peer.isWitness() ? peer : null;
  }

  private ReportedVersions nodes(GroupView view) {
    ReportedVersions nodes =
        new ReportedVersions(new TreeMap<>(), new TreeSet<>(), new TreeMap<>(), new TreeSet<>());
    nodes
        .absent()
        .addAll(MemberRoles.of(view.membership(), services.peers().grants()::isWitness).full());
    nodes.add(self, report());
    if (view.participation() == Participation.VOTES) {
      nodes.absent().remove(self);
    }
    for (int node : peers.nodes()) {
      ReplicaFacts reported = find(node);
      if (reported == null || (reported.hasFailed() && !view.membership().contains(node))) {
        continue;
      }
      nodes.add(node, reported.versions());
      if (reported.votes()) {
        nodes.absent().remove(node);
      }
    }
    return nodes;
  }

  /* Raising. */

  /** Returns the raise to the versions that all nodes have; null if none is possible now. */
  public @Nullable VersionRaise possibleRaise() {
    GroupView view = status.view();
    if (isNew()) {
      return firstRaise(view);
    }
    boolean rises = options.autoRaiseVersions() && allMembersAreAhead(view);
    if (!rises && !lacksDescription()) {
      return null;
    }
    ReportedVersions nodes = nodes(view);
    if (!nodes.absent().isEmpty() || typeObstacle(nodes) != null) {
      return null;
    }
    MachineVersions next =
        described(rises ? view.versions().max(nodes.lowest()) : view.versions(), nodes);
    return next.equals(view.versions())
        ? null
        : new VersionRaise(view.membership().version(), next);
  }

  /** Adds the descriptions of this node, if all nodes would write the same ones. Rule U9. */
  private MachineVersions described(MachineVersions versions, ReportedVersions nodes) {
    return nodes.haveEqualTypes() && storesTypes() ? types.describe(versions) : versions;
  }

  /** Returns the nodes that can write the descriptions of a new group. Rule U9. */
  private List<Integer> firstDescribers(ReportedVersions nodes) {
    return storesTypes() ? nodes.withFirstTypes() : List.of();
  }

  /** Returns whether this node describes a new group, whose master may run another release. */
  public boolean describesDuringRollout() {
    if (!isNew()) {
      return false;
    }
    ReportedVersions nodes = nodes(status.view());
    List<Integer> describers = firstDescribers(nodes);
    return describers.indexOf(self) == 0 && describers.size() < nodes.types().size();
  }

  /** Returns why the types of the nodes prevent a raise; null if they do not. */
  private @Nullable String typeObstacle(ReportedVersions nodes) {
    // Nodes of 0.8.0 report no types.
    Set<Integer> others =
        Maps.filterValues(nodes.types(), theirs -> theirs != 0 && theirs != types.fingerprint())
            .keySet();
    if (types.fingerprint() != 0 && !others.isEmpty()) {
      return "the nodes "
          + services.labels().ofNodes(others)
          + " have a release with other types than node "
          + services.labels().ofNode(self);
    }
    return nodes.unchecked().isEmpty()
        ? null
        : "the nodes "
            + services.labels().ofNodes(nodes.unchecked())
            + " have not read the stored rows with their types yet, or have failed to; see their"
            + " health";
  }

  /**
   * Returns whether this is a managed group without versions, descriptions and commands, whose
   * machines have versions or types.
   */
  public boolean isNew() {
    return (!supported.isNone() || lacksDescription())
        && newMachines.areAllUnused()
        && status.view().versions().isEmpty()
        && services.facts().knowsVersions(options.id());
  }

  private @Nullable VersionRaise firstRaise(GroupView view) {
    ReportedVersions nodes = nodes(view);
    List<Integer> describers = firstDescribers(nodes);
    if (!describers.isEmpty() && !describers.contains(self)) {
      return null;
    }
    MachineVersions first =
        describers.isEmpty() ? firstVersions(nodes) : types.describe(firstVersions(nodes));
    return first.isEmpty() || nodes.absent().stream().anyMatch(node -> isComing(node, nodes))
        ? null
        : new VersionRaise(view.membership().version(), first);
  }

  /** A member that has not reported counts with its last versions for the type. Rule U7. */
  private MachineVersions firstVersions(ReportedVersions nodes) {
    CatalogFacts facts = services.facts();
    MachineVersions first = nodes.lowest();
    for (int node : nodes.absent()) {
      boolean isSilent = !nodes.supported().containsKey(node) && !isComing(node, nodes);
      MachineVersions last = isSilent ? facts.lastVersions(node, options.id()) : null;
      first = last == null ? first : first.min(last);
    }
    return options.autoRaiseVersions() ? first : first.min(facts.reachedInType(options.id()));
  }

  /** Returns whether a member is about to open the group, and to report its versions. */
  private boolean isComing(int node, ReportedVersions nodes) {
    boolean isJustOpened = services.resources().clock().nanos() - openedBy < 0;
    return isJustOpened && peers.isUp(node) && !nodes.supported().containsKey(node);
  }

  /** A quick test: during a rollout, each heartbeat asks it for thousands of groups. */
  private boolean allMembersAreAhead(GroupView view) {
    for (Member member : view.membership().members()) {
      if (member.nodeId() != self && !services.peers().grants().isWitness(member.nodeId())) {
        ReplicaFacts reported = find(member.nodeId());
        if (reported == null || view.versions().covers(reported.versions().supported())) {
          return false;
        }
      }
    }
    return !view.membership().members().isEmpty();
  }

  /**
   * Returns the raise to the highest versions that any node has; null if the group has reached
   * them.
   *
   * @throws NodeException if the raise is not possible now
   */
  public @Nullable VersionRaise fullRaise() {
    GroupView view = status.view();
    ReportedVersions nodes = nodes(view);
    MachineVersions highest = nodes.highest();
    if (view.versions().covers(highest)) {
      return null;
    }
    String obstacle = obstacle(view, nodes, highest);
    if (obstacle != null) {
      throw new NodeException(
          Status.UNAVAILABLE, "the group cannot rise to " + highest + ": " + obstacle);
    }
    return new VersionRaise(view.membership().version(), described(highest, nodes));
  }

  /** Returns the versions that the group reaches soon, without an operator. */
  private MachineVersions expected(GroupView view) {
    if (isNew()) {
      return firstVersions(nodes(view));
    } else if (!options.autoRaiseVersions()) {
      return view.versions();
    }
    ReportedVersions nodes = nodes(view);
    boolean areAllComing = nodes.absent().stream().allMatch(node -> isComing(node, nodes));
    return areAllComing ? view.versions().max(nodes.lowest()) : view.versions();
  }

  /** Returns whether the group is about to get its first versions or descriptions. */
  public boolean awaitsFirstRaise() {
    if (supported.isNone() && !lacksDescription()) {
      return false;
    }
    GroupView view = status.view();
    return view.versions().isEmpty()
        && (!expected(view).isNone() || expectsDescription(nodes(view)));
  }

  private boolean expectsDescription(ReportedVersions nodes) {
    return isNew()
        ? !firstDescribers(nodes).isEmpty()
        : lacksDescription()
            && nodes.haveEqualTypes()
            && nodes.absent().stream().allMatch(node -> isComing(node, nodes));
  }

  /* Explanations. */

  /** Returns why not even an operator can raise the group to some versions; null if one can. */
  private @Nullable String obstacle(
      GroupView view, ReportedVersions nodes, MachineVersions wanted) {
    List<String> reasons = new ArrayList<>();
    Set<Integer> older =
        Maps.filterValues(nodes.supported(), theirs -> !theirs.covers(wanted)).keySet();
    Set<Integer> absent = Sets.difference(nodes.absent(), older);
    if (!older.isEmpty()) {
      reasons.add("the nodes " + services.labels().ofNodes(older) + " lack that version");
    }
    if (!absent.isEmpty()) {
      reasons.add(
          "the nodes "
              + services.labels().ofNodes(absent)
              + " are down, or do not vote in the group");
    }
    if (view.membership().members().isEmpty()) {
      reasons.add("this node does not know the members yet");
    }
    return reasons.isEmpty() ? typeObstacle(nodes) : String.join("; ", reasons);
  }

  /** Returns why the group does not rise to some versions by itself; null if it does. */
  private @Nullable String whyNotRising(
      GroupView view, ReportedVersions nodes, MachineVersions wanted) {
    String obstacle = obstacle(view, nodes, wanted);
    if (obstacle != null || options.autoRaiseVersions()) {
      return obstacle;
    }
    MachineVersions highest = nodes.highest();
    String refusal = obstacle(view, nodes, highest);
    return refusal == null
        ? "all nodes have that version, so run \"skywalker raise-versions\" or call"
            + " control().raiseVersions"
        : "all nodes have that version, but \"skywalker raise-versions\" raises the group only to "
            + highest
            + ": "
            + refusal;
  }

  /** Returns why the group lacks a description of its types; null if it is about to have one. */
  private @Nullable String whyNotDescribed(GroupView view, ReportedVersions nodes) {
    String obstacle = lacksDescription() ? obstacle(view, nodes, view.versions()) : null;
    return obstacle == null ? null : "the group has no description of its types: " + obstacle;
  }

  /**
   * Returns why the first command of a group must wait, so that it runs in the first version, and
   * can emit; otherwise null.
   */
  @Override
  public @Nullable String firstRefusal(int machine) {
    if (isNew() && awaitsFirstRaise()) {
      return "the new group "
          + services.labels().ofGroup(options.id())
          + " is about to rise to its first version, so try again";
    }
    int since = feedVersions.getOrDefault(machine, 0);
    return since > 0 && expected(status.view()).get(machine) >= since
        ? refusal(machine, since)
        : null;
  }

  /** Returns why a proposal that requires a version is refused; null if it is admitted. */
  @Override
  public @Nullable String refusal(int machine, int required) {
    GroupView view = status.view();
    int reached = view.versions().get(machine);
    if (reached >= required) {
      return null;
    }
    MachineVersions wanted = MachineVersions.of(Map.of(machine, required));
    return String.format(
        "the proposal requires %s, and group %s has version %s: %s",
        wanted,
        services.labels().ofGroup(options.id()),
        reached,
        Objects.requireNonNullElse(
            whyNotRising(view, nodes(view), wanted), "it is about to rise, so try again"));
  }

  /**
   * Returns why a proposal that requires a version is refused, if no other member would admit it
   * soon; otherwise null. Only the leader knows that its versions are not outdated.
   */
  public @Nullable String lastingRefusal(ProposeOptions how) {
    GroupView view = status.view();
    int machine = ProposalCheck.machineOf(options, how, services.labels());
    return view.leads()
            && view.versions().get(machine) < how.requiredVersion()
            && expected(view).get(machine) < how.requiredVersion()
        ? refusal(machine, how.requiredVersion())
        : null;
  }

  /** Returns why a node must not become a member; empty if it may. */
  public Optional<String> whyTooOld(int node) {
    GroupView view = status.view();
    ReplicaFacts reported = find(node);
    if (reported == null || view.membership().contains(node)) {
      return Optional.empty();
    }
    // A machine that was removed from the group keeps its version, so only the own ones count.
    MachineVersions needed = view.versions().min(supported);
    return reported.versions().supported().covers(needed)
        ? Optional.empty()
        : Optional.of(
            String.format(
                "node %s is too old for group %s, which has reached %s. Start the node with a"
                    + " release that has that version",
                services.labels().ofNode(node), services.labels().ofGroup(options.id()), needed));
  }

  /**
   * Returns why the group stays below the versions of this node, or without a description; else
   * null.
   */
  public @Nullable String warning() {
    if (!canRise()) {
      String conflict = lacksDescription() ? stateConflict() : null;
      return conflict == null
          ? null
          : "the group stores no description of its types, because " + conflict;
    }
    GroupView view = status.view();
    String why = whyNotRising(view, nodes(view), supported);
    return why == null ? null : "the group has not risen to " + supported + ": " + why;
  }

  /** Describes the present machines of this node. */
  public List<MachineVersion> describe(List<StateMachine> machines) {
    GroupView view = status.view();
    ReportedVersions nodes = nodes(view);
    return machines.stream()
        .sorted(Comparator.comparingInt(StateMachine::machineId))
        .map(machine -> describe(machine, view, nodes))
        .toList();
  }

  private MachineVersion describe(StateMachine present, GroupView view, ReportedVersions nodes) {
    int machine = present.machineId();
    MachineVersions wanted = MachineVersions.of(Map.of(machine, nodes.highest().get(machine)));
    String why =
        view.versions().covers(wanted)
            ? whyNotDescribed(view, nodes)
            : whyNotRising(view, nodes, wanted);
    return new MachineVersion(
        machine,
        view.versions().get(machine),
        Maps.transformValues(nodes.supported(), theirs -> theirs.get(machine)),
        Objects.requireNonNullElse(why, ""),
        present.machineTypes().flatMap(MachineTypes::conversion).orElse(""));
  }
}
