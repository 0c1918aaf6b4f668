package io.github.skywalker.paxos.group;

import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.group.versions.GroupVersions;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Version;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The present state of a group, for monitoring and balancing. No method changes the group. Thread:
 * any.
 */
public final class ReadOnlyGroup implements GroupMembers {

  private final ReplicaParts parts;
  private final ReplicaStatus status;
  private final GroupVersions versions;
  private final ApplicationWatch watch;

  private final GroupOptions options;

  private final Labels labels;

  private final LogStore store;
  private final long openedAt;
  private final long deletedAtOpening;

  ReadOnlyGroup(ReplicaParts parts, GroupVersions versions, ApplicationWatch watch) {

    GroupContext context = parts.context();
    this.parts = parts;
    this.status = parts.status();
    this.versions = versions;
    this.watch = watch;

    this.options = context.options();

    this.labels = context.labels();

    this.store = parts.services().resources().storage().log();
    this.openedAt = context.clock().nanos();
    this.deletedAtOpening = store.cleanedUpTo(options.id());
  }

  @Override
  public int id() {
    return options.id();
  }

  /** The group in a log line. */
  public String label() {
    return labels.ofGroup(id());
  }

  /** The state of the core after its last step, with the released phase of {@link #life}. */
  public GroupView view() {
    return status.viewForUsers();
  }

  /** The state of the core and of the lease, whatever the state of the machines. */
  public ReplicaStatus status() {
    return status;
  }

  public GroupOptions options() {
    return options;
  }

  /** The state of the replica as a whole. */
  public LifeView life() {
    return parts.life().view();
  }

  /** See {@link GroupCopies#own}. */
  public Copy copy() {
    return new GroupCopies(parts).own();
  }

  /** See {@code Comparisons.demand}. A comparison changes no state. */
  public List<Integer> demandComparison(long instance) {
    return parts.comparisons().demand(instance);
  }

  /** Whether this replica has no state machines, because it belongs to a witness. */
  public boolean isWitness() {
    return parts.isWitness();
  }

  /** Whether a query from a captured state still runs after its deadline. */
  public boolean hasOverdueQuery() {
    return parts.reads().hasOverdueQuery();
  }

  @Override
  public Membership membership() {
    return view().membership();
  }

  @Override
  public Set<Integer> heardOf() {
    return view().peers().keySet();
  }

  /** Whether the group has been open for less than the timeout of a request. */
  public boolean isNew() {
    return parts.context().clock().nanos() - openedAt < options.proposeTimeout().toNanos();
  }

  /** Whether a machine needs the time of the group, which has none yet. */
  public boolean awaitsTime() {
    return parts.proposals().awaitsTime();
  }

  /** Whether the group has executed no command, and is about to get its first versions. */
  public boolean awaitsVersions() {
    return parts.newMachines().areAllUnused() && versions.awaitsFirstRaise();
  }

  /** Whether {@link #awaitsVersions} can become true without a change of the replica. */
  public boolean mayAwaitVersions() {
    return parts.newMachines().areAllUnused()
        && (versions.canRise() || versions.lacksDescription());
  }

  /** See {@link GroupVersions#report}. */
  public VersionReport versions() {
    return versions.report();
  }

  /** Describes the versions of each machine. */
  public List<MachineVersion> describeVersions() {
    return versions.describe(parts.applier().machines().inOrderOfOptions());
  }

  /** Returns why this release must not be rolled out further; null if no reason is known. */
  public @Nullable String whyUnfit() {
    String conflict = parts.applier().pipeline().typeConflict();
    return conflict == null && versions.canRise() ? versions.stateConflict() : conflict;
  }

  /** See {@link GroupVersions#checkedRows}. */
  public OptionalLong checkedRows() {
    return versions.checkedRows();
  }

  /** See {@link GroupVersions#warning}. */
  public @Nullable String versionWarning() {
    return versions.warning();
  }

  /** See {@code CheckpointChecks.warning}. */
  public @Nullable String checkpointWarning() {
    CheckpointScheduler checkpoints = parts.checkpoints();
    return checkpoints == null ? null : checkpoints.checks().warning();
  }

  public long appliedUpTo() {
    return parts.applier().appliedUpTo();
  }

  /** The state of the feed, as far as this replica has applied the log. */
  public FeedStatus feed() {
    return parts.applier().feed().status();
  }

  /** The number of sent messages without a reply, for all targets that have any. */
  public Map<String, Integer> unansweredMessages() {
    return parts.applier().feed().unanswered();
  }

  public int pendingProposals() {
    return parts.proposals().pending();
  }

  /** The last instance that is deleted from the log. */
  public long deletedUpTo() {
    return store.cleanedUpTo(options.id());
  }

  /** The value of {@link #deletedUpTo} when the group was opened. */
  public long deletedAtOpening() {
    return deletedAtOpening;
  }

  /** The instance of the newest checkpoint; 0 if there is none. */
  public long newestCheckpoint() {
    GroupCheckpointing checkpointing = parts.checkpointing();
    return checkpointing == null ? 0 : checkpointing.checkpoints().newest();
  }

  /** The size of the newest checkpoint; 0 if there is none. */
  public long checkpointBytes() {
    GroupCheckpointing checkpointing = parts.checkpointing();
    return checkpointing == null ? 0 : checkpointing.checkpoints().newestBytes();
  }

  /** Whether the mastership may move to another member to balance the masters of all groups. */
  public boolean isBalanced() {
    return options.useMaster() && options.forwardToMaster() && options.balanceMaster();
  }

  /** Whether this node is the only member. */
  public boolean isSoleMember() {
    Membership membership = membership();
    return membership.members().size() == 1 && membership.contains(parts.context().node());
  }

  /** Whether a checkpoint is being received, or the machines are loading one. */
  public boolean isLoadingCheckpoint() {
    GroupCheckpointing checkpointing = parts.checkpointing();
    return parts.applier().isLoading()
        || (checkpointing != null && checkpointing.fetchProgress() != null);
  }

  /** Whether the machines pause for the long trial of a checkpoint, or are about to. Rule C29. */
  public boolean claimsTrial() {
    CheckpointScheduler scheduler = parts.checkpoints();
    return scheduler != null && scheduler.claimsTrial();
  }

  public GroupReport report() {
    LifeView life = life();
    GroupView now = view();
    GroupCheckpointing checkpointing = parts.checkpointing();
    return new GroupReport(
        options.id(),
        parts.context().node(),
        now.phase(),
        now.membership(),
        now.masterForUsers(),
        status.isMaster(),
        now.promised().toString(),
        now.chosenUpTo(),
        parts.applier().appliedUpTo(),
        now.openInstances(),
        parts.proposals().pending(),
        parts.proposals().pendingBytes(),
        new TreeMap<>(now.peers()),
        newestCheckpoint(),
        Math.max(0, now.chosenUpTo() - deletedUpTo()),
        Optional.ofNullable(checkpointing == null ? null : checkpointing.fetchProgress()),
        Optional.ofNullable(now.haltReason()),
        watch.blocked(),
        Version.CURRENT,
        life.state(),
        life.needsRestart(),
        Optional.ofNullable(life.dispute().describe(labels)));
  }
}
