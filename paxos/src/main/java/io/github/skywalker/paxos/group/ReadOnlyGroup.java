package io.github.skywalker.paxos.group;

import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.life.Copy;
import io.github.skywalker.paxos.life.LifeView;
import io.github.skywalker.paxos.peers.MemberRoles;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Version;
import java.util.Map;
import java.util.Optional;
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
  private final HeartbeatState heartbeats;
  private final ApplicationWatch watch;
  private final int node;
  private final GroupOptions options;
  private final Clock clock;
  private final Labels labels;

  private final LogStore store;
  private final long openedAt;
  private final long deletedAtOpening;

  ReadOnlyGroup(
      ReplicaParts parts,
      GroupVersions versions,
      HeartbeatState heartbeats,
      ApplicationWatch watch) {
    GroupContext context = parts.context();
    this.parts = parts;
    this.status = parts.status();
    this.versions = versions;
    this.heartbeats = heartbeats;
    this.watch = watch;
    this.node = context.node();
    this.options = context.options();
    this.clock = context.clock();
    this.labels = context.labels();

    this.store = parts.services().resources().storage().log();
    this.openedAt = clock.nanos();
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

  /** The state of the core after its last step, whatever the state of the machines. */
  public GroupView coreView() {
    return parts.view();
  }

  /** The state of the replica as a whole. */
  public LifeView life() {
    return parts.life().view();
  }

  /** See {@link GroupCopies#own}. */
  public Copy copy() {
    return new GroupCopies(parts).own();
  }

  /** The members, by their roles. */
  public MemberRoles roles() {
    return parts.roles();
  }

  /** Whether this replica has no state machines, because it belongs to a witness. */
  public boolean isWitness() {
    return parts.isWitness();
  }

  /** Whether a call of a machine has not returned for seconds. */
  public boolean hangs() {
    return status.hangs();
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

  /** The time after which a request to the group times out. */
  public long patienceNanos() {
    return options.proposeTimeout().toNanos();
  }

  /** Whether the group has been open for less than the timeout of a request. */
  public boolean isNew() {
    return clock.nanos() - openedAt < patienceNanos();
  }

  /** Whether the group was started on this node. */
  public boolean takesPart() {
    return life().hasStarted();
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
    return parts.newMachines().areAllUnused() && versions.canRise();
  }

  /** See {@link GroupVersions#warning}. */
  public @Nullable String versionWarning() {
    return versions.warning();
  }

  /** See {@link HeartbeatState#isStranger}. */
  public boolean isStranger(int peer) {
    return heartbeats.isStranger(peer);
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
    return membership.members().size() == 1 && membership.contains(node);
  }

  /** Whether the group elects a master. */
  public boolean hasElection() {
    return options.useMaster();
  }

  /** Whether the group has fast failover on this node. */
  public boolean hasFastFailover() {
    return options.useMaster() && options.fastFailover();
  }

  /** Whether this node is master, or only waits for the end of its predecessor's lease. Rule F3. */
  public boolean leads() {
    return status.leads();
  }

  /** Whether this node is master, with a live lease. */
  public boolean isMaster() {
    return status.isMaster();
  }

  /** The mastership of this node, while its lease is live. Never that of another node. */
  public Optional<Master> ownMastership() {
    return status.ownMastership();
  }

  /** Whether a checkpoint is being received, or the machines are loading one. */
  public boolean isLoadingCheckpoint() {
    GroupCheckpointing checkpointing = parts.checkpointing();
    return parts.applier().isLoading()
        || (checkpointing != null && checkpointing.fetchProgress() != null);
  }

  public GroupReport report() {
    LifeView life = life();
    GroupView now = view();
    GroupCheckpointing checkpointing = parts.checkpointing();
    return new GroupReport(
        options.id(),
        node,
        now.phase(),
        now.membership(),
        now.master(),
        isMaster(),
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
        Optional.ofNullable(now.haltReason()).map(labels::in),
        watch.blocked(),
        Version.CURRENT,
        life.state(),
        life.needsRestart(),
        Optional.ofNullable(life.dispute().describe()));
  }
}
