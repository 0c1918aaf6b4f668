package io.github.skywalker.paxos.group.proposals;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.QueueLimit;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.runtime.NoMachine;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Quota;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RoomWaiters;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a proposal is refused at once (Rule E3), and counts the accepted proposals of one
 * group. The first rule that applies determines the answer:
 *
 * <ol>
 *   <li>The node is closed, or the group is not open on it: INVALID_NODE.
 *   <li>This node is a witness: INVALID_NODE.
 *   <li>The group has halted, is not founded, or does not vote on this node: UNAVAILABLE.
 *   <li>The stored state of a machine may be from another history: UNAVAILABLE.
 *   <li>This node is not a member of the group, and followers do not propose: INVALID_NODE.
 *   <li>Too many proposals of this node are neither executed nor cancelled: OVERLOADED.
 *   <li>The value is too large: TOO_LARGE.
 *   <li>The options do not name a machine of the group: an exception.
 *   <li>The machine is new, and a member does not have it: UNAVAILABLE.
 *   <li>The group has not reached the version that the proposal requires, or is new and about to
 *       reach its first one: UNAVAILABLE.
 *   <li>The machine needs the time of the group, which has none yet: UNAVAILABLE.
 *   <li>{@link GroupOptions#unavailableWhile} has a reason: UNAVAILABLE.
 *   <li>The proposal relies on another mastership than the present one: CONFLICT.
 *   <li>This node is not master, and the group forwards no proposals: NOT_MASTER.
 *   <li>The machines lag too far behind, or the successor of this closing node does: OVERLOADED.
 *   <li>More proposals wait than the group answers in a short time: OVERLOADED ({@link
 *       QueueLimit}). The sender of a session has applied such a rule already.
 *   <li>Too many proposals, or too many bytes, wait in the group or on the node: OVERLOADED.
 * </ol>
 *
 * <p>Thread: any.
 */
public final class ProposalCheck {

  /** The reason for which proposals that need the time are refused. */
  public static final String NO_TIME =
      "a machine needs the time of the group, which has none yet. The group gets a time when a"
          + " majority of its members runs";

  /** Such a state may be from another history, and skip new commands. Rule V7. */
  private static final String STATE_IN_DOUBT =
      "the stored state of a machine is ahead of the log of this node, and the group has not"
          + " confirmed it yet";

  /** The wait in a short queue, in addition to four round trips to a majority. */
  static final long SHORT_WAIT_NANOS = 100_000_000;

  /** After a longer wait, a group is busy even if few proposals wait on the node. */
  static final long SLOW_WAIT_NANOS = 1_000_000_000;

  /** A shorter gap in the answers or refusals, such as a garbage collection, ends no overload. */
  private static final long CALM_NANOS = 1_000_000_000;

  /** The rate refuses nothing while fewer proposals wait on the node, or in the group. */
  static final int FREE_ON_NODE = 8192;

  static final int FREE_IN_GROUP = 16;

  /** See {@code GroupVersions.refusal}. */
  public interface VersionCheck {
    @Nullable String refusal(int machine, int required);

    /** See {@code GroupVersions.firstRefusal}. */
    default @Nullable String firstRefusal(int machine) {
      return null;
    }
  }

  /** The present state of the replica and its node. */
  public interface Facts {
    /** Returns the state of the group, as its users see it. */
    GroupView viewForUsers();

    /** See {@code ReplicaStatus.leads}. */
    boolean leads();

    /** Returns the size of the decided values that are not applied yet. */
    long unappliedBytes();

    /** See {@code StoredStateCheck.isOpen}. */
    boolean doubtsStoredState();

    /** See {@link io.github.skywalker.paxos.runtime.StaticFounding#obstacle}. */
    default @Nullable String whyNotFounded() {
      return null;
    }

    /** Returns the time until a majority of the nodes can have answered. */
    long roundTripNanos();
  }

  private final int node;
  private final Labels labels;
  private final GroupOptions options;
  private final boolean isWitness;
  private final Facts facts;
  private final NewMachines newMachines;
  private final VersionCheck versions;

  /** The machines that need the time of the group. */
  private final Set<Integer> timedMachines;

  /** The accepted proposals that wait for their result. {@link Proposals} frees their places. */
  final Quota pending;

  private final RequestBounds ofNode;

  /** Guarded by `this`. */
  private final QueueLimit queue;

  /** The last membership that contained this node. Saves a search for each proposal. */
  private volatile @Nullable Membership containsNode;

  private volatile boolean awaitsSuccessor;

  /**
   * Creates the check of one group.
   *
   * @param ofNode bounds the proposals of all groups of the node together
   * @param newMachines knows which machines take no proposals yet
   * @param now the present time
   */
  public ProposalCheck(
      int node,
      GroupOptions options,
      RequestBounds ofNode,
      Facts facts,
      NewMachines newMachines,
      VersionCheck versions,
      long now,
      Labels labels) {
    this.labels = labels;
    this.node = node;
    this.options = options;
    this.isWitness = NoMachine.isIn(options);
    this.facts = facts;
    this.newMachines = newMachines;
    this.versions = versions;
    this.timedMachines =
        options.machines().stream()
            .filter(StateMachine::usesTime)
            .map(StateMachine::machineId)
            .collect(Collectors.toUnmodifiableSet());
    this.pending =
        new Quota(options.id(), options.maxPendingProposals(), options.maxPendingBytes(), ofNode);
    this.ofNode = ofNode;
    this.queue = new QueueLimit(SHORT_WAIT_NANOS, CALM_NANOS, now);
  }

  /**
   * Refuses a proposal to a group that does not take part on this node.
   *
   * @param isClosed whether the node is closed; if not, the group is not open on it
   */
  public static ProposeResult notOpen(int node, int group, boolean isClosed, Labels labels) {
    return ProposeResult.of(
        Status.INVALID_NODE,
        isClosed
            ? "the node was closed"
            : "group " + labels.ofGroup(group) + " is not open on node " + labels.ofNode(node));
  }

  /**
   * Checks all rules that concern an open group. If the proposal is accepted, the caller must free
   * its place before it reports the result.
   *
   * @param bytes the size of the proposal
   * @param nanos the present time
   * @return the refusal; null if the proposal is accepted
   * @throws IllegalArgumentException if the options do not name a machine of the group
   */
  @Nullable ProposeResult accept(int bytes, ProposeOptions how, long nanos) {
    ProposeResult refusal = refusal(bytes, how);
    if (refusal == null && queue.mayRefuse()) {
      refusal = refusalByRate(nanos);
    }
    return refusal != null ? refusal : takePlace(bytes);
  }

  /** Rule Q7. It does not apply while the group answers nothing, as during an election. */
  private synchronized @Nullable ProposeResult refusalByRate(long now) {
    int waiting = pending.taken();
    if (queue.admits(waiting, 2 * shortWaitNanos(), now)
        || waiting <= FREE_IN_GROUP
        || queue.isSilent(now)
        || ofNode.taken() < FREE_ON_NODE) {
      return null;
    }
    queue.refused(now);
    return queue.refusal(GroupKey.of(options.id()), labels);
  }

  private long shortWaitNanos() {
    return SHORT_WAIT_NANOS + 4 * facts.roundTripNanos();
  }

  private synchronized boolean isShort(int waiting) {
    return waiting < FREE_IN_GROUP || queue.isShort(waiting);
  }

  /** Like {@link #accept}, for a proposal that its sender has admitted and numbered. Rule Q17. */
  @Nullable ProposeResult acceptInSession(int bytes, ProposeOptions how) {
    ProposeResult refusal = refusal(bytes, how);
    return refusal != null ? refusal : takePlace(bytes);
  }

  /** See {@link io.github.skywalker.api.LocalReplica#hasRoom}. */
  boolean hasRoom() {
    int waiting = pending.taken();
    return !hasManyUnexecuted(facts.viewForUsers())
        && pending.isFarFromBounds(true)
        && (waiting == 0
            || (isShort(waiting) && facts.unappliedBytes() < options.maxUnappliedBytes() / 2));
  }

  /** Creates the queue of the callers that wait for {@link #hasRoom}. */
  RoomWaiters newWaiters(Executor callbacks) {
    return new RoomWaiters(
        this::hasRoom,
        () -> pending.taken() == 0 && !hasManyUnexecuted(facts.viewForUsers()),
        pending.line(),
        callbacks);
  }

  /** Also counts the proposals that have timed out, as {@link #refusal} does. */
  boolean hasManyUnexecuted(GroupView view) {
    return view.pendingProposals() >= Math.max(1, options.maxPendingProposals() / 2)
        && view.haltReason() == null;
  }

  /**
   * Returns whether the wait of an answered proposal shows a queue that is too long. A sender
   * doubles its window until it learns of that, so half of {@link #FREE_ON_NODE} counts as many.
   * Rule Q17.
   */
  boolean isBusy(long waitedNanos) {
    if (waitedNanos <= SHORT_WAIT_NANOS) {
      return false;
    }
    long queued = waitedNanos - 4 * facts.roundTripNanos();
    return queued > SLOW_WAIT_NANOS
        || (queued > SHORT_WAIT_NANOS && ofNode.taken() >= FREE_ON_NODE / 2);
  }

  /**
   * Accepts several proposals of a session, or none.
   *
   * @param bytes the size of all of them
   */
  boolean acceptAll(int count, long bytes, int largest, ProposeOptions how) {
    return refusal(largest, how) == null && pending.take(count, bytes);
  }

  private @Nullable ProposeResult refusal(int bytes, ProposeOptions how) {
    GroupView now = facts.viewForUsers();
    ProposeResult unable = refusalOfAll(now);
    if (unable != null) {
      return unable;
    }
    if (facts.doubtsStoredState()) {
      return ProposeResult.of(Status.UNAVAILABLE, STATE_IN_DOUBT);
    }
    if (!isMember(now.membership()) && !mayBecomeMember(now) && !options.followersPropose()) {
      return notMember(now);
    }
    // This also counts proposals whose callers have got a timeout, until their sequence numbers are
    // executed. Otherwise they would accumulate while no majority answers.
    if (now.pendingProposals() >= options.maxPendingProposals()) {
      return tooManyUnexecuted(now);
    }
    if (bytes > options.maxProposalBytes()) {
      return tooLarge(bytes);
    }
    int machine = machineOf(options, how, labels);
    String notEverywhere = newMachines.refusal(machine, now.membership(), labels);
    if (notEverywhere != null) {
      return ProposeResult.of(Status.UNAVAILABLE, notEverywhere);
    }
    String notReached =
        how.requiredVersion() == 0 ? null : versions.refusal(machine, how.requiredVersion());
    if (notReached != null) {
      return ProposeResult.ofLowVersion(notReached);
    }
    String tooEarly = newMachines.areAllUnused() ? versions.firstRefusal(machine) : null;
    if (tooEarly != null) {
      return ProposeResult.of(Status.UNAVAILABLE, tooEarly);
    }
    if (timedMachines.contains(machine) && !now.hasTime()) {
      return ProposeResult.of(Status.UNAVAILABLE, NO_TIME);
    }
    Optional<String> reason = options.unavailableWhile().get();
    if (reason.isPresent()) {
      return ProposeResult.of(Status.UNAVAILABLE, reason.get());
    }
    OptionalLong fence = how.masterVersion();
    Optional<Master> master = now.master();
    if (fence.isPresent()
        && (master.isEmpty() || master.get().version() != now.instanceOf(fence.getAsLong()))) {
      String detail = "the expected master version is not the current one in group ";
      return refused(Status.CONFLICT, master, detail + labels.ofGroup(options.id()));
    }
    if (!options.forwardToMaster() && options.useMaster() && !facts.leads()) {
      return refused(Status.NOT_MASTER, master, "this node is not master");
    }
    return refusalByLag();
  }

  /** Returns the refusal if this replica takes no proposal of any kind; else null. */
  private @Nullable ProposeResult refusalOfAll(GroupView now) {
    if (isWitness) {
      return refused(Status.INVALID_NODE, now.master(), NoMachine.refusal(labels.ofNode(node)));
    }
    String why = now.haltReason() != null ? now.haltReason() : facts.whyNotFounded();
    return why == null ? null : ProposeResult.of(Status.UNAVAILABLE, why);
  }

  private @Nullable ProposeResult refusalByLag() {
    long unapplied = facts.unappliedBytes();
    if (unapplied > options.maxUnappliedBytes()) {
      return machinesLag(unapplied);
    }
    return awaitsSuccessor ? successorLags() : null;
  }

  /** See {@link Proposals#setAwaitsSuccessor}. */
  void setAwaitsSuccessor(boolean awaits) {
    awaitsSuccessor = awaits;
  }

  /** Like {@link #accept}, with only the last rule. */
  private @Nullable ProposeResult takePlace(int bytes) {
    return pending.take(bytes)
        ? null
        : ProposeResult.of(
            Status.OVERLOADED,
            pending.refusal(
                "proposals in group " + labels.ofGroup(options.id()),
                "maxPendingProposals or maxPendingBytes"));
  }

  /**
   * Like {@link #accept}, for an entry that concerns no machine of the user. Any member that votes
   * may propose it.
   */
  @Nullable ProposeResult acceptBuiltIn() {
    return acceptAtMember(0);
  }

  /** Like {@link #acceptBuiltIn}, for a step of the feed that a machine may execute. */
  @Nullable ProposeResult acceptStep(int machine, int bytes) {
    if (facts.doubtsStoredState()) {
      return ProposeResult.of(Status.UNAVAILABLE, STATE_IN_DOUBT);
    }
    String obstacle =
        awaitsTime()
            ? NO_TIME
            : newMachines.refusal(machine, facts.viewForUsers().membership(), labels);
    if (obstacle != null) {
      return ProposeResult.of(Status.UNAVAILABLE, obstacle);
    }
    ProposeResult lag = refusalByLag();
    return lag != null ? lag : acceptAtMember(bytes);
  }

  private @Nullable ProposeResult acceptAtMember(int bytes) {
    GroupView now = facts.viewForUsers();
    ProposeResult unable = refusalOfAll(now);
    if (unable != null) {
      return unable;
    }
    if (!isMember(now.membership())) {
      return notMember(now);
    }
    return takePlaceIfFewAreUnexecuted(now, bytes);
  }

  /** Checks only the bounds, for an entry that ends a wait or a dispute. */
  @Nullable ProposeResult acceptDecision() {
    return takePlaceIfFewAreUnexecuted(facts.viewForUsers(), 0);
  }

  private @Nullable ProposeResult takePlaceIfFewAreUnexecuted(GroupView now, int bytes) {
    return now.pendingProposals() >= options.maxPendingProposals()
        ? tooManyUnexecuted(now)
        : takePlace(bytes);
  }

  @SuppressWarnings("ReferenceEquality") // equals() would be slower than contains().
  private boolean isMember(Membership membership) {
    if (membership != containsNode) {
      if (!membership.contains(node)) {
        return false;
      }
      containsNode = membership;
    }
    return true;
  }

  /** Returns the instance of the master entry on which an accepted proposal relies, or 0. */
  long fenceOf(ProposeOptions how) {
    OptionalLong token = how.masterVersion();
    return token.isPresent() ? facts.viewForUsers().instanceOf(token.getAsLong()) : 0;
  }

  /** Returns whether a machine needs the time of the group, which has none yet. */
  boolean awaitsTime() {
    return !timedMachines.isEmpty() && !facts.viewForUsers().hasTime();
  }

  /** Counts accepted proposals that are answered; the last of them has arrived at {@code since}. */
  synchronized void answered(int count, long since, long now) {
    queue.setShortNanos(shortWaitNanos());
    queue.answered(count, now - since, now);
  }

  /**
   * Returns whether this node joins a group whose membership it does not know yet. Its proposals
   * wait until it is a member.
   */
  private boolean mayBecomeMember(GroupView now) {
    return now.membership().members().isEmpty() && options.followed().isEmpty();
  }

  /**
   * Returns the id of the machine that a proposal is for.
   *
   * @throws IllegalArgumentException if the options do not name a machine of the group
   */
  public static int machineOf(GroupOptions options, ProposeOptions how, Labels labels) {
    if (how.machineId().isEmpty()
        ? options.machines().size() > 1
        : !hasMachine(options, how.machineId().getAsInt())) {
      throw new IllegalArgumentException(
          "ProposeOptions.machineId: group "
              + labels.ofGroup(options.id())
              + " has the machines "
              + options.machines().stream().map(StateMachine::machineId).toList()
              + "; name one of them");
    }
    return how.machineId().orElseGet(() -> options.machines().get(0).machineId());
  }

  private static boolean hasMachine(GroupOptions options, int id) {
    List<StateMachine> machines = options.machines();
    for (int i = 0; i < machines.size(); i++) { // Each proposal asks, so no stream is created.
      if (machines.get(i).machineId() == id) {
        return true;
      }
    }
    return false;
  }

  /* The refusals. */

  private static ProposeResult refused(Status status, Optional<Master> master, String why) {
    return new ProposeResult(
        status, 0, null, master.map(Master::member), why, status == Status.OK, false);
  }

  private ProposeResult notMember(GroupView now) {
    Membership membership = now.membership();
    return refused(
        Status.INVALID_NODE,
        now.master(),
        String.format(
            "node %s follows group %s and is not a member; propose on one of the members %s"
                + " (membership version %s)",
            labels.ofNode(node),
            labels.ofGroup(options.id()),
            membership.members(),
            membership.version()));
  }

  private ProposeResult tooManyUnexecuted(GroupView now) {
    return ProposeResult.of(
        Status.OVERLOADED,
        now.pendingProposals()
            + " proposals of node "
            + labels.ofNode(node)
            + " in group "
            + labels.ofGroup(options.id())
            + " are not executed yet. Try again later, or raise GroupOptions.maxPendingProposals");
  }

  private ProposeResult tooLarge(int bytes) {
    return ProposeResult.of(
        Status.TOO_LARGE,
        String.format(
            "a proposal in group %s has at most %s bytes; got %s. Divide the value, or raise"
                + " GroupOptions.maxProposalBytes",
            labels.ofGroup(options.id()), options.maxProposalBytes(), bytes));
  }

  private ProposeResult successorLags() {
    return ProposeResult.of(
        Status.OVERLOADED,
        String.format(
            "node %s closes, and group %s writes faster than its next replica learns. Try again"
                + " later",
            labels.ofNode(node), labels.ofGroup(options.id())));
  }

  private ProposeResult machinesLag(long unapplied) {
    return ProposeResult.of(
        Status.OVERLOADED,
        String.format(
            "the machines of group %s have not applied %s bytes that were decided, and"
                + " GroupOptions.maxUnappliedBytes allows %s. Try again later",
            labels.ofGroup(options.id()), unapplied, options.maxUnappliedBytes()));
  }
}
