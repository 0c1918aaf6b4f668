package io.github.skywalker.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The founding members, state machines, limits and timing of one group on one node.
 *
 * <p>Each accessor describes one option: its effect, its default and unit, and when to change it.
 * The method of {@link Builder} with the same name sets the option and states the allowed range.
 * The limits on waiting proposals and reads bound the memory of the group. Increase one if requests
 * are refused while memory is free.
 *
 * <p>Immutable. Thread: any.
 */
public final class GroupOptions {

  private static final long DEFAULT_CHECKPOINT_BYTES = 256L << 20;
  private static final long DEFAULT_CHECKPOINT_INSTANCES = 100_000;

  /** The options that do not depend on the group. The groups of one type share one object. */
  private record Settings(
      boolean useMaster,
      boolean forwardToMaster,
      boolean followersPropose,
      boolean autoRaiseVersions,
      boolean skipFailedCommands,
      boolean balanceMaster,
      boolean fastFailover,
      boolean beginsFromState,
      int windowInstances,
      int maxValueBytes,
      int maxProposalBytes,
      int maxPendingProposals,
      long maxPendingBytes,
      int maxPendingReads,
      long maxUnappliedBytes,
      Duration proposeTimeout,
      Duration retryPeriod,
      Duration maxElectionDelay,
      long checkpointInstances,
      boolean hasCheckpointInstances,
      long checkpointBytes,
      boolean hasCheckpointBytes,
      int keptCheckpoints,
      boolean hasKeptCheckpoints,
      long keptInstances,
      boolean hasKeptInstances,
      Duration historyTime,
      long digestInstances) {}

  private static final SharedValues<Settings, Settings> SHARED = new SharedValues<>(same -> same);

  private final int id;
  private final @Nullable String name;
  private final @Nullable Membership membership;
  private final List<Member> followed;
  private final List<StateMachine> machines;

  /** By the position in {@link #machines}. */
  private final Map<Integer, MachineSupplier> suppliers;

  private final List<MachineSupplier> trialMachines;
  private final Supplier<Optional<String>> unavailableWhile;
  private final List<MasterListener> masterListeners;
  private final List<MembershipListener> membershipListeners;
  private final List<GroupListener> groupListeners;
  private final Settings values;

  private GroupOptions(Builder builder) {
    this.id = builder.id;
    this.name = builder.name;
    this.membership = builder.membership.orElse(null);
    this.followed = builder.followed;
    this.machines = List.copyOf(builder.machines);
    this.suppliers = Map.copyOf(builder.suppliers);
    this.trialMachines = List.copyOf(builder.trialMachines);
    this.unavailableWhile = builder.unavailableWhile;
    this.masterListeners = List.copyOf(builder.masterListeners);
    this.membershipListeners = List.copyOf(builder.membershipListeners);
    this.groupListeners = List.copyOf(builder.groupListeners);
    this.values =
        SHARED.of(
            new Settings(
                builder.useMaster,
                builder.forwardToMaster,
                builder.followersPropose,
                builder.autoRaiseVersions,
                builder.skipFailedCommands,
                builder.balanceMaster,
                builder.fastFailover,
                builder.beginsFromState,
                builder.windowInstances,
                builder.maxValueBytes,
                builder.maxProposalBytes,
                builder.maxPendingProposals,
                builder.maxPendingBytes,
                builder.maxPendingReads,
                builder.maxUnappliedBytes,
                builder.proposeTimeout,
                builder.retryPeriod,
                builder.maxElectionDelay,
                builder.checkpointInstances,
                builder.hasCheckpointInstances,
                builder.checkpointBytes,
                builder.hasCheckpointBytes,
                builder.keptCheckpoints,
                builder.hasKeptCheckpoints,
                builder.keptInstances,
                builder.hasKeptInstances,
                builder.historyTime,
                builder.digestInstances));
  }

  /**
   * Returns a builder in which every option has its default.
   *
   * @param id the id of the group: at least 0, the same on all nodes, and never reused for another
   *     group
   * @throws IllegalArgumentException if the id is negative
   */
  public static Builder builder(int id) {
    return new Builder(id);
  }

  /** The id of the group. */
  public int id() {
    return id;
  }

  /**
   * The founding membership of the group.
   *
   * <p>Default: empty. Set it, to the same value, on all founding members, and never change its
   * nodes. Their addresses may change later. Leave it empty on a node that joins a group of other
   * founding members.
   */
  public Optional<Membership> membership() {
    return Optional.ofNullable(membership);
  }

  /**
   * The nodes from which this node learns first, if it is a follower of the group. Set by {@link
   * Builder#follow}.
   *
   * <p>Default: none, which means that this node is not a follower.
   */
  public List<Member> followed() {
    return followed;
  }

  /**
   * The state machines of the group, in the order in which they were added. At least one is
   * required. The object from a {@link MachineSupplier} only describes its machine: another one may
   * have the state.
   */
  public List<StateMachine> machines() {
    return machines;
  }

  /** Returns the supplier of one of the {@link #machines}; empty if it was added as an object. */
  public Optional<MachineSupplier> supplierOf(int machineId) {
    for (int i = 0; i < machines.size(); i++) {
      if (machines.get(i).machineId() == machineId) {
        return Optional.ofNullable(suppliers.get(i))
            .map(supplier -> name == null ? supplier : new NamingSupplier(supplier, name));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the group elects a master that holds a lease. It must be the same on all nodes: a node
   * with another value could help to elect a second master while the lease of the first one is
   * live.
   *
   * <p>Without a master, the role of the proposer does not move away from a cut link. A node that
   * cannot reach the proposer is unready.
   *
   * <p>Default: true. Set it to false if the application never needs to know the master.
   */
  public boolean useMaster() {
    return values.useMaster;
  }

  /**
   * Whether this node forwards proposals to the master. If false, a node that is not master refuses
   * them with {@link Status#NOT_MASTER} and the address of the master. The option has no effect if
   * {@link #useMaster} is false.
   *
   * <p>Default: true. Set it to false if clients connect to the master themselves, which saves a
   * message.
   */
  public boolean forwardToMaster() {
    return values.forwardToMaster;
  }

  /**
   * Whether this node takes proposals while it is a follower, and forwards them to the master. They
   * have the guarantees of a member's proposals, and take one more round trip. If false, a follower
   * refuses them with {@link Status#INVALID_NODE}.
   *
   * <p>Default: false.
   */
  public boolean followersPropose() {
    return values.followersPropose;
  }

  /**
   * Whether the group's version of a machine rises by itself when all its nodes have a higher
   * {@link StateMachine#version}. If false, it rises only by {@link ClusterControl#raiseVersions},
   * also in a new group. Until it has risen, the nodes can return to the previous release. It must
   * be the same on all nodes of one release.
   *
   * <p>A version does not rise while a member is down, because that member may return with the
   * former release. A new group begins in the lowest version of its members. If this option is
   * false, it rises by itself only as far as another group of its type has been raised.
   *
   * <p>The cluster learns that the release of a node is too old for a group only when that node
   * opens a replica of the type. So a move to such a node can begin, and is then cancelled. If only
   * such nodes could take a replica, a drain waits.
   *
   * <p>Default: true.
   */
  public boolean autoRaiseVersions() {
    return values.autoRaiseVersions;
  }

  /**
   * Whether the group skips a command that has thrown at its first execution on each full member.
   * Its caller then gets {@link Status#CONFLICT} with the exception, and the other commands are
   * executed. If this is false on any full member, or with {@link #followersPropose}, the group
   * waits at the command for a corrected machine or for {@link ClusterControl#skipCommand}.
   *
   * <p>The group also waits in these cases:
   *
   * <ul>
   *   <li>A replica has executed the command. That includes a replay by a new release.
   *   <li>A full member is down, or has restarted since the proposal. Or the members have changed
   *       since then, or are in a {@link Dispute}.
   *   <li>The call is a timer, a message or a reply, because an acknowledged command has caused it.
   *   <li>The exception shows a lack of memory, files or permissions.
   *   <li>The machines of a static group neither {@linkplain StateMachine#hasUndoneFailure undo the
   *       command} nor come from a factory.
   *   <li>The upgrade from 0.8.0 is not finalized.
   * </ul>
   *
   * <p>A replica that waits votes and learns. It tries the command again with new machines, after
   * pauses that grow from a second to a minute; a static group gets new machines only from a
   * restart. The group can be moved and backed up, and a restored one waits at the same command.
   *
   * <p>Default: true.
   */
  public boolean skipFailedCommands() {
    return values.skipFailedCommands;
  }

  /**
   * Whether the master of this group may move to another member, so that all members lead an equal
   * number of groups. It has an effect only if {@link #useMaster} and {@link #forwardToMaster} are
   * true. Use the same value on all nodes. {@link NodeOptions#masterPriority} prefers some members,
   * and members that need much longer to reach a majority get no share.
   *
   * <p>Proposals wait a moment while the master changes, and none fails, except proposals that
   * require a {@link ProposeOptions#masterVersion}.
   *
   * <p>Default: true. Set it to false if a change of the master is expensive for the application.
   */
  public boolean balanceMaster() {
    return values.balanceMaster;
  }

  /**
   * Whether the group replaces a master at once if its connections close, as they do when its
   * process dies. Otherwise the members wait for the end of its {@link NodeOptions#lease}. They
   * always wait for a master that only falls silent. The option has an effect only if {@link
   * #useMaster} is true, and all members have told each other that they have set it.
   *
   * <p>The successor takes proposals and reads at once. {@link LocalReplica#isMaster} becomes true
   * on it, and the membership can change, only when the former lease must have ended, so there is
   * still at most one master. That master may miss values of its successor, so {@link
   * ReadConsistency#LEASE} is served as {@link ReadConsistency#LINEARIZABLE}.
   *
   * <p>To switch the option off again, keep each node stopped for one lease before it starts
   * without the option.
   *
   * <p>A node that has started takes part in a fast failover only after it has heard from each
   * other member.
   *
   * <p>Default: false. Set it to true unless the application needs reads by lease, or relies on no
   * other node proposing while {@code isMaster} is true.
   */
  public boolean fastFailover() {
    return values.fastFailover;
  }

  /**
   * Whether a new static group waits for an existing state, instead of beginning empty. It serves
   * nothing, and its node is not ready, until {@code GroupImport} or the command {@code skywalker
   * import-group} has given it the state. Set it on all founders before their first start, and keep
   * it. It has no effect on a group that has begun. The node sets it for managed groups.
   *
   * <p>Default: false.
   */
  public boolean beginsFromState() {
    return values.beginsFromState;
  }

  /**
   * The factories that {@link #beginsFromState} needs for the machines that were added as objects,
   * in the order of these. The node tries the state with their machines.
   *
   * <p>Default: none, which suffices if each machine has a {@linkplain #supplierOf supplier}.
   */
  public List<MachineSupplier> trialMachines() {
    return trialMachines;
  }

  /**
   * Returns a reason while this replica must take no proposals. It then refuses them with {@link
   * Status#UNAVAILABLE}, and still executes those that other replicas have taken. The function is
   * called for each proposal, on any thread, and must neither block nor throw.
   *
   * <p>Default: never a reason.
   */
  public Supplier<Optional<String>> unavailableWhile() {
    return unavailableWhile;
  }

  /**
   * The number of instances that may be open at once. An instance is open if a value was proposed
   * for it and none is chosen yet.
   *
   * <p>Callers must have enough proposals in flight too: the rate times the time of one proposal.
   * One node or client sends at most 16,384 proposals or 4 MiB to a managed group at once, and
   * fewer if their outputs exceed 64 bytes: 4,096 with outputs of 256 bytes.
   *
   * <p>Default: 32. The instances are spread over the measured round trip, so long links need no
   * other value, unless a group writes more than this many times {@link #maxValueBytes} in one
   * round trip.
   */
  public int windowInstances() {
    return values.windowInstances;
  }

  /**
   * The size, in bytes, up to which several proposals are combined into one instance. A single
   * proposal may be larger.
   *
   * <p>Default: 256 KiB. Increase it for more throughput with many large proposals.
   */
  public int maxValueBytes() {
    return values.maxValueBytes;
  }

  /**
   * The size of the largest proposal, in bytes. Larger ones are refused with {@link
   * Status#TOO_LARGE}.
   *
   * <p>Default: 1 MiB. Increase it if the application proposes larger values.
   */
  public int maxProposalBytes() {
    return values.maxProposalBytes;
  }

  /**
   * The number of proposals in this group that may wait for their result on this node. Further
   * proposals are refused with {@link Status#OVERLOADED}.
   *
   * <p>A static group refuses no proposal for overload before 8,192 wait on the node. With a slow
   * machine, that is a long queue, which a lower number shortens.
   *
   * <p>Default: 65,536.
   */
  public int maxPendingProposals() {
    return values.maxPendingProposals;
  }

  /**
   * The total size, in bytes, of the proposals in this group that may wait for their result on this
   * node. Further proposals are refused with {@link Status#OVERLOADED}.
   *
   * <p>Default: an eighth of the heap, between 16 and 64 MiB.
   */
  public long maxPendingBytes() {
    return values.maxPendingBytes;
  }

  /**
   * The number of read barriers in this group that may wait on this node. Further ones fail with
   * {@link Status#OVERLOADED}. A barrier waits until it is confirmed and the machines have applied
   * everything up to its instance.
   *
   * <p>Default: 65,536.
   */
  public int maxPendingReads() {
    return values.maxPendingReads;
  }

  /**
   * The number of bytes that may be chosen and not yet applied by the machines of this node. Above
   * this limit, the node refuses proposals with {@link Status#OVERLOADED}, and hands over its
   * mastership if the total stays above the limit for a second. The limit also bounds,
   * approximately, the memory for such values: further ones are not kept in memory, but read from
   * the log when the machines reach them. {@link NodeOptions#maxUnappliedBytes} bounds that memory
   * for all groups together.
   *
   * <p>Default: a sixteenth of the heap, between 16 and 64 MiB. Increase it if the machines pause
   * for long.
   */
  public long maxUnappliedBytes() {
    return values.maxUnappliedBytes;
  }

  /**
   * The time in which a proposal must be decided, unless {@link ProposeOptions#timeout} sets
   * another one. It also limits read barriers and membership changes. If no majority answers, the
   * callback receives {@link Status#TIMEOUT} only after twice this time; {@link ProposeCallback}
   * states the exact limit.
   *
   * <p>If a single proposal takes longer than half a second, an overloaded managed group admits
   * only a few at a time. Set the timeout to at least 40 times that latency.
   *
   * <p>Default: 10 s. Decrease it to report failures to clients sooner. Increase it if proposals
   * should survive longer failures.
   */
  public Duration proposeTimeout() {
    return values.proposeTimeout;
  }

  /**
   * The time after which an unanswered message is sent again. The time doubles with each
   * repetition, up to 16 times this value.
   *
   * <p>Default: 100 ms. The measured round trips are added to it, and a message that is still
   * queued is not sent again.
   */
  public Duration retryPeriod() {
    return values.retryPeriod;
  }

  /**
   * The longest random delay before this node tries to become master. The delay makes it unlikely
   * that two nodes try at the same time. After a start, this is also the longest time for which the
   * node waits for members that do not answer, before it votes.
   *
   * <p>Default: 300 ms. Increase it if a round trip between the nodes takes a large part of this
   * time.
   */
  public Duration maxElectionDelay() {
    return values.maxElectionDelay;
  }

  /**
   * The number of instances after which a checkpoint is taken. The actual distance varies at random
   * by up to a quarter, so that groups do not take their checkpoints at the same time. Checkpoints
   * are taken only if all machines of the group support them.
   *
   * <p>Default: 100,000, and {@linkplain #checkpointInstancesAfter more} after a large checkpoint.
   * Decrease it for a shorter log and faster restarts. Increase it if checkpoints are expensive.
   */
  public long checkpointInstances() {
    return values.checkpointInstances;
  }

  /**
   * The number of bytes of values after which a checkpoint is taken, if {@link
   * #checkpointInstances} is not reached first. The actual number varies at random by up to a
   * quarter.
   *
   * <p>Default: 256 MiB, and {@linkplain #checkpointBytesAfter more} after a large checkpoint.
   */
  public long checkpointBytes() {
    return values.checkpointBytes;
  }

  /**
   * Returns the effective {@link #checkpointInstances}. The default grows by the same factor as
   * that of {@link #checkpointBytesAfter}. A number that the program has set stays as it is.
   *
   * @param copiedBytes the size of the last checkpoint, without the files that it has linked
   */
  public long checkpointInstancesAfter(long copiedBytes) {
    double factor = Math.max(1, (double) copiedBytes / DEFAULT_CHECKPOINT_BYTES);
    return values.hasCheckpointInstances
        ? values.checkpointInstances
        : (long) (factor * values.checkpointInstances);
  }

  /**
   * Returns the effective {@link #checkpointBytes}. The default grows to the bytes that the last
   * checkpoint has copied, so that checkpoints write about as much as the log at most. A number
   * that the program has set stays as it is.
   *
   * @param copiedBytes the size of the last checkpoint, without the files that it has linked
   */
  public long checkpointBytesAfter(long copiedBytes) {
    return values.hasCheckpointBytes
        ? values.checkpointBytes
        : Math.max(values.checkpointBytes, copiedBytes);
  }

  /**
   * The number of checkpoints that are kept. If disk space is short, only the newest one stays. A
   * group with a witness also keeps an earlier one until a majority has stored the instance of a
   * later one.
   *
   * <p>Default: 2, so that an older one is left if the newest one is damaged. Decrease it if disk
   * space is scarce.
   */
  public int keptCheckpoints() {
    return values.keptCheckpoints;
  }

  /**
   * The number of instances below the newest checkpoint that stay in the log, so that other nodes
   * can learn them. Instances that the oldest kept checkpoint does not cover stay, too, and so do
   * those that an advancing replica still needs. If disk space is short, only the instances above
   * the newest checkpoint stay; see {@link NodeOptions#maxLogBytes}. A group with a witness also
   * keeps the instances that no majority has stored yet.
   *
   * <p>Default: 10,000. Increase it if nodes are often away for long and their checkpoints are
   * large.
   */
  public long keptInstances() {
    return values.keptInstances;
  }

  /**
   * The time for which each node keeps the history of the group, for the commands {@code history}
   * and {@code restore-key} of the tool. It is shorter if {@link NodeOptions#maxHistoryBytes} or
   * the disk is too small. Only a machine with a {@link StateMachine#historySource} has a history,
   * such as one with tables and a key. The history has the commands and the former values of rows,
   * also after their group is deleted. It is deleted in steps of a sixteenth of this time.
   *
   * <p>Default: 1 day. Zero keeps none.
   */
  public Duration historyTime() {
    return values.historyTime;
  }

  /**
   * Returns whether the program has set {@link #checkpointInstances} to at least its default. If
   * not, the group also takes a checkpoint when a start of its node would execute too many commands
   * of all groups.
   */
  public boolean hasLargeCheckpointInstances() {
    return values.hasCheckpointInstances
        && values.checkpointInstances >= DEFAULT_CHECKPOINT_INSTANCES;
  }

  /**
   * Returns whether the program has set {@link #checkpointBytes} to at least its default. If not,
   * the group also takes a checkpoint for the {@linkplain NodeOptions#maxLogBytes default bound} of
   * the node's log.
   */
  public boolean hasLargeCheckpointBytes() {
    return values.hasCheckpointBytes && values.checkpointBytes >= DEFAULT_CHECKPOINT_BYTES;
  }

  /**
   * Returns whether the program has set {@link #keptCheckpoints}. If not, the default bound of the
   * node's log may leave only the newest checkpoint.
   */
  public boolean hasKeptCheckpoints() {
    return values.hasKeptCheckpoints;
  }

  /**
   * Returns whether the program has set {@link #keptInstances}. If not, the default bound of the
   * node's log may delete these instances.
   */
  public boolean hasKeptInstances() {
    return values.hasKeptInstances;
  }

  /**
   * The number of instances between two regular comparisons of the state with other nodes, if a
   * machine offers a {@link StateMachine#stateDigest}. They follow the instances that are multiples
   * of this number. The replicas also compare their states some seconds after each change. A node
   * leaves a multiple out while it still computes an earlier digest, or when digests have used up
   * their share of the processor time. So a large state is compared less often.
   *
   * <p>Set it to the same value on all nodes, because only digests of the same instance are
   * compared.
   *
   * <p>Default: 100,000, like {@link #checkpointInstances}, because a digest may read the whole
   * state.
   */
  public long digestInstances() {
    return values.digestInstances;
  }

  /**
   * The listeners for changes of the master.
   *
   * <p>Default: none.
   */
  public List<MasterListener> masterListeners() {
    return masterListeners;
  }

  /**
   * The listeners for changes of the membership.
   *
   * <p>Default: none.
   */
  public List<MembershipListener> membershipListeners() {
    return membershipListeners;
  }

  /**
   * The listeners for a halt of the group on this node.
   *
   * <p>Default: none.
   */
  public List<GroupListener> groupListeners() {
    return groupListeners;
  }

  /**
   * Sets and checks the options of a group. A value outside the stated range is refused with an
   * {@link IllegalArgumentException}. Not thread-safe.
   */
  public static final class Builder implements Cloneable {

    private final int id;
    private @Nullable String name;
    private Optional<Membership> membership = Optional.empty();
    private List<Member> followed = List.of();
    private final List<StateMachine> machines = new ArrayList<>();
    private final Map<Integer, MachineSupplier> suppliers = new HashMap<>();
    private boolean useMaster = true;
    private boolean forwardToMaster = true;
    private boolean followersPropose;
    private boolean autoRaiseVersions = true;
    private boolean skipFailedCommands = true;
    private boolean balanceMaster = true;
    private boolean fastFailover;
    private boolean beginsFromState;
    private final List<MachineSupplier> trialMachines = new ArrayList<>();
    private Supplier<Optional<String>> unavailableWhile = Optional::empty;
    private OptionalLong inheritedUpTo = OptionalLong.empty();
    private int windowInstances = 32;
    private int maxValueBytes = 256 << 10;
    private int maxProposalBytes = 1 << 20;
    private int maxPendingProposals = 1 << 16;
    private long maxPendingBytes = HeapShare.of(8, 64L << 20);
    private int maxPendingReads = 1 << 16;
    private long maxUnappliedBytes = HeapShare.of(16, 64L << 20);
    private Duration proposeTimeout = Duration.ofSeconds(10);
    private Duration retryPeriod = Duration.ofMillis(100);
    private Duration maxElectionDelay = Duration.ofMillis(300);
    private long checkpointInstances = DEFAULT_CHECKPOINT_INSTANCES;
    private boolean hasCheckpointInstances;
    private long checkpointBytes = DEFAULT_CHECKPOINT_BYTES;
    private boolean hasCheckpointBytes;
    private int keptCheckpoints = 2;
    private boolean hasKeptCheckpoints;
    private long keptInstances = 10_000;
    private boolean hasKeptInstances;
    private Duration historyTime = Duration.ofDays(1);
    private long digestInstances = 100_000;
    private final List<MasterListener> masterListeners = new ArrayList<>();
    private final List<MembershipListener> membershipListeners = new ArrayList<>();
    private final List<GroupListener> groupListeners = new ArrayList<>();

    private Builder(int id) {
      this.id = Checks.atLeast("GroupOptions.id", id, 0);
    }

    /** Returns {@link GroupOptions#id}. */
    public int id() {
      return id;
    }

    /** Sets {@link GroupOptions#membership}: version 0, with at least one member. */
    public Builder membership(Membership founding) {
      Checks.that(
          founding.version() == 0 && !founding.members().isEmpty(),
          () ->
              "GroupOptions.membership must be the founding membership, with version 0 and at least"
                  + " one member; got "
                  + founding);
      this.membership = Optional.of(founding);
      return this;
    }

    /**
     * Sets {@link GroupOptions#membership} to the founding membership with these members: at least
     * one, each with another node id.
     */
    public Builder foundingMembers(Collection<Member> members) {
      return membership(Membership.founding(members));
    }

    /**
     * Makes this node a follower of a group that other nodes founded. A follower learns and applies
     * all values, serves reads after {@link LocalReplica#readBarrier}, and helps other nodes to
     * catch up. It does not vote, and proposes only with {@link GroupOptions#followersPropose}. It
     * becomes a member when a membership change adds it. A member that is removed becomes a
     * follower.
     *
     * @param nodes the nodes to learn from first, in addition to {@link NodeOptions#seeds}; at
     *     least one. They can be members, followers or former members: this node finds the present
     *     members through them.
     */
    public Builder follow(Collection<Member> nodes) {
      Checks.that(!nodes.isEmpty(), "GroupOptions.follow: name at least one node to follow");
      this.followed = List.copyOf(nodes);
      return this;
    }

    /** The state machines that were added so far. */
    public List<StateMachine> machines() {
      return List.copyOf(machines);
    }

    /**
     * Adds a state machine to {@link GroupOptions#machines} for each supplier, and calls the
     * supplier for the first time. The node can try the checkpoints of such a machine.
     *
     * @throws IllegalStateException if a supplier throws a checked exception, which is the cause
     */
    // With a variable arity, each call that fits the other overload still selects that one.
    public Builder machine(MachineSupplier supplier, MachineSupplier... further) {
      add(supplier);
      Arrays.stream(further).forEach(this::add);
      return this;
    }

    /**
     * Adds a state machine to {@link GroupOptions#machines}. The trial of its checkpoints needs a
     * {@link MachineSupplier}, so an object takes them only if {@link Checkpoint#needsTrial} is
     * false.
     */
    public Builder machine(StateMachine machine) {
      Checks.atLeast(
          "StateMachine.machineId", machine.machineId(), StateMachine.FIRST_USER_MACHINE_ID);
      Checks.that(
          machine.feedOptions().isEmpty()
              || machines.stream().allMatch(other -> other.feedOptions().isEmpty()),
          "At most one machine of a group may have StateMachine.feedOptions");
      machines.add(machine);
      if (name != null) {
        machine.onGroupName(name);
      }
      return this;
    }

    private void add(MachineSupplier supplier) {
      StateMachine first;
      try {
        first = Objects.requireNonNull(supplier.create(), "MachineSupplier.create returned null");
      } catch (RuntimeException unchecked) {
        throw unchecked;
      } catch (Exception failed) {
        throw new IllegalStateException(
            "GroupOptions.machine: a machine of group " + id + " cannot be created: " + failed,
            failed);
      }
      try {
        machine(first);
      } catch (IllegalArgumentException refused) {
        try {
          if (first instanceof CloseableMachine open) {
            open.close();
          }
        } catch (Exception notClosed) {
          refused.addSuppressed(notClosed);
        }
        throw refused;
      }
      suppliers.put(machines.size() - 1, supplier);
    }

    /** Sets {@link GroupOptions#useMaster}. */
    public Builder useMaster(boolean use) {
      this.useMaster = use;
      return this;
    }

    /** Sets {@link GroupOptions#forwardToMaster}. */
    public Builder forwardToMaster(boolean forward) {
      this.forwardToMaster = forward;
      return this;
    }

    /** Sets {@link GroupOptions#followersPropose}. */
    public Builder followersPropose(boolean propose) {
      this.followersPropose = propose;
      return this;
    }

    /** Sets {@link GroupOptions#skipFailedCommands}. */
    public Builder skipFailedCommands(boolean skip) {
      this.skipFailedCommands = skip;
      return this;
    }

    /** Sets {@link GroupOptions#autoRaiseVersions}. */
    public Builder autoRaiseVersions(boolean raise) {
      this.autoRaiseVersions = raise;
      return this;
    }

    /** Sets {@link GroupOptions#balanceMaster}. */
    public Builder balanceMaster(boolean balance) {
      this.balanceMaster = balance;
      return this;
    }

    /** Sets {@link GroupOptions#fastFailover}. */
    public Builder fastFailover(boolean fast) {
      this.fastFailover = fast;
      return this;
    }

    /** Sets {@link GroupOptions#beginsFromState}. */
    public Builder beginsFromState(boolean waits) {
      this.beginsFromState = waits;
      return this;
    }

    /** Sets {@link GroupOptions#unavailableWhile}. */
    public Builder unavailableWhile(Supplier<Optional<String>> reason) {
      this.unavailableWhile = Objects.requireNonNull(reason, "reason");
      return this;
    }

    /**
     * Tells a {@link GroupType} whether the group may replace a former one whose users still run.
     *
     * @return the last instance that the group has got from a restore, a recovery or an import, and
     *     0 if it has begun empty. Empty if no such users exist: the cluster is on loopback,
     *     accepts no clients, and has never deleted, recovered or restored a group.
     */
    public OptionalLong inheritedUpTo() {
      return inheritedUpTo;
    }

    /** Sets {@link #inheritedUpTo()}. The node does that before it calls a {@link GroupType}. */
    public Builder inheritedUpTo(long instance) {
      this.inheritedUpTo =
          OptionalLong.of(Checks.atLeast("GroupOptions.inheritedUpTo", instance, 0));
      return this;
    }

    /**
     * Sets the name that the machines get in {@link StateMachine#onGroupName}. The node does that
     * before it calls a {@link GroupType}.
     */
    public Builder name(String ofManagedGroup) {
      Checks.that(
          name == null && machines.isEmpty(),
          "GroupOptions.name: only the node sets the name of a group");
      this.name = Objects.requireNonNull(ofManagedGroup, "name");
      return this;
    }

    /** Adds a factory to {@link GroupOptions#trialMachines}. */
    public Builder trialMachine(MachineSupplier supplier) {
      trialMachines.add(Objects.requireNonNull(supplier, "supplier"));
      return this;
    }

    /** Sets {@link GroupOptions#windowInstances}: 1 to 1,024. */
    public Builder windowInstances(int instances) {
      this.windowInstances = Checks.between("GroupOptions.windowInstances", instances, 1, 1024);
      return this;
    }

    /** Sets {@link GroupOptions#maxValueBytes}: 1 KiB to 16 MiB. */
    public Builder maxValueBytes(int bytes) {
      this.maxValueBytes = Checks.between("GroupOptions.maxValueBytes", bytes, 1 << 10, 16 << 20);
      return this;
    }

    /** Sets {@link GroupOptions#maxProposalBytes}: 1 byte to 16 MiB. */
    public Builder maxProposalBytes(int bytes) {
      this.maxProposalBytes = Checks.between("GroupOptions.maxProposalBytes", bytes, 1, 16 << 20);
      return this;
    }

    /** Sets {@link GroupOptions#maxPendingProposals}: at least 1. */
    public Builder maxPendingProposals(int count) {
      this.maxPendingProposals = Checks.atLeast("GroupOptions.maxPendingProposals", count, 1);
      return this;
    }

    /**
     * Sets {@link GroupOptions#maxPendingBytes}: at least {@link GroupOptions#maxProposalBytes}.
     */
    public Builder maxPendingBytes(long bytes) {
      this.maxPendingBytes = Checks.atLeast("GroupOptions.maxPendingBytes", bytes, 1);
      return this;
    }

    /** Sets {@link GroupOptions#maxPendingReads}: at least 1. */
    public Builder maxPendingReads(int count) {
      this.maxPendingReads = Checks.atLeast("GroupOptions.maxPendingReads", count, 1);
      return this;
    }

    /** Sets {@link GroupOptions#maxUnappliedBytes}: at least 1. */
    public Builder maxUnappliedBytes(long bytes) {
      this.maxUnappliedBytes = Checks.atLeast("GroupOptions.maxUnappliedBytes", bytes, 1);
      return this;
    }

    /** Sets {@link GroupOptions#proposeTimeout}: 1 ms to 1 day. */
    public Builder proposeTimeout(Duration time) {
      this.proposeTimeout =
          Checks.between(
              "GroupOptions.proposeTimeout", time, Duration.ofMillis(1), Duration.ofDays(1));
      return this;
    }

    /** Sets {@link GroupOptions#retryPeriod}: 1 ms to 1 minute. */
    public Builder retryPeriod(Duration time) {
      this.retryPeriod =
          Checks.between(
              "GroupOptions.retryPeriod", time, Duration.ofMillis(1), Duration.ofMinutes(1));
      return this;
    }

    /** Sets {@link GroupOptions#maxElectionDelay}: 1 ms to 1 minute. */
    public Builder maxElectionDelay(Duration time) {
      this.maxElectionDelay =
          Checks.between(
              "GroupOptions.maxElectionDelay", time, Duration.ofMillis(1), Duration.ofMinutes(1));
      return this;
    }

    /** Sets {@link GroupOptions#checkpointInstances}: at least 1. */
    public Builder checkpointInstances(long instances) {
      this.checkpointInstances = Checks.atLeast("GroupOptions.checkpointInstances", instances, 1);
      this.hasCheckpointInstances = true;
      return this;
    }

    /** Sets {@link GroupOptions#checkpointBytes}: at least 1 KiB. */
    public Builder checkpointBytes(long bytes) {
      this.checkpointBytes = Checks.atLeast("GroupOptions.checkpointBytes", bytes, 1 << 10);
      this.hasCheckpointBytes = true;
      return this;
    }

    /** Sets {@link GroupOptions#keptCheckpoints}: 1 to 100. */
    public Builder keptCheckpoints(int count) {
      this.keptCheckpoints = Checks.between("GroupOptions.keptCheckpoints", count, 1, 100);
      this.hasKeptCheckpoints = true;
      return this;
    }

    /** Sets {@link GroupOptions#historyTime}: zero to 10 years. */
    public Builder historyTime(Duration time) {
      this.historyTime =
          Checks.between("GroupOptions.historyTime", time, Duration.ZERO, Duration.ofDays(3653));
      return this;
    }

    /** Sets {@link GroupOptions#keptInstances}: at least 0. */
    public Builder keptInstances(long instances) {
      this.keptInstances = Checks.atLeast("GroupOptions.keptInstances", instances, 0);
      this.hasKeptInstances = true;
      return this;
    }

    /** Sets {@link GroupOptions#digestInstances}: at least 1. */
    public Builder digestInstances(long instances) {
      this.digestInstances = Checks.atLeast("GroupOptions.digestInstances", instances, 1);
      return this;
    }

    /** Adds a listener to {@link GroupOptions#masterListeners}. */
    public Builder onMaster(MasterListener listener) {
      masterListeners.add(listener);
      return this;
    }

    /** Adds a listener to {@link GroupOptions#membershipListeners}. */
    public Builder onMembership(MembershipListener listener) {
      membershipListeners.add(listener);
      return this;
    }

    /** Adds a listener to {@link GroupOptions#groupListeners}. */
    public Builder onHalt(GroupListener listener) {
      groupListeners.add(listener);
      return this;
    }

    /**
     * Checks the options against each other and builds them.
     *
     * @return the options; later calls on this builder do not change them
     * @throws IllegalArgumentException if there is no state machine, two machines have the same id,
     *     a machine has a negative version, or {@link GroupOptions#maxPendingBytes} is less than
     *     {@link GroupOptions#maxProposalBytes}
     */
    public GroupOptions build() {
      Checks.that(
          !machines.isEmpty(),
          "GroupOptions.machine: group " + id + " needs at least one state machine");
      Set<Integer> ids = new HashSet<>();
      for (StateMachine machine : machines) {
        Checks.that(
            ids.add(machine.machineId()),
            "GroupOptions.machine: group "
                + id
                + " has two state machines with the id "
                + machine.machineId());
        Checks.atLeast(
            "StateMachine.version of machine " + machine.machineId(), machine.version(), 0);
        Checks.that(
            useMaster || !machine.usesTime(),
            "GroupOptions.useMaster: group "
                + id
                + " needs a master, because machine "
                + machine.machineId()
                + " uses the time");
      }
      Checks.that(
          maxPendingBytes >= maxProposalBytes,
          "GroupOptions.maxPendingBytes must be at least maxProposalBytes, "
              + maxProposalBytes
              + "; got "
              + maxPendingBytes);
      return new GroupOptions(this);
    }
  }
}
