package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.machine.Value;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.group.checkpoint.CheckpointChecks;
import io.github.skywalker.paxos.group.checkpoint.CheckpointPins;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.checkpoint.TrialTurns;
import io.github.skywalker.paxos.group.life.Disputes;
import io.github.skywalker.paxos.group.life.FailedCommands;
import io.github.skywalker.paxos.group.life.LifeEffects;
import io.github.skywalker.paxos.group.life.LifeInputs;
import io.github.skywalker.paxos.group.life.RebuildSteps;
import io.github.skywalker.paxos.group.life.StoredStateCheck;
import io.github.skywalker.paxos.group.log.ReplicaLog;
import io.github.skywalker.paxos.group.loop.GroupLoop;
import io.github.skywalker.paxos.group.loop.GroupShutdown;
import io.github.skywalker.paxos.group.loop.MachineResults;
import io.github.skywalker.paxos.group.loop.OutcomeHandler;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.reads.GroupReads;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.group.survey.Comparisons;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.group.versions.GroupVersions;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.WallClocks;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.life.LifeEffect;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Situation;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.Lanes;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan;
import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group on one node. It creates the parts of the group, none of which knows it. The {@link
 * GroupLoop} steps the replica. {@link OutcomeHandler} passes decided values to the machines, and
 * {@link MachineResults} passes their results to the callbacks.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class Group {

  private final GroupContext context;
  private final NodeServices services;
  private final ReadOnlyGroup readOnly;
  private final HeartbeatState heartbeats = new HeartbeatState();
  private final NewMachines newMachines;
  private final GroupVersions versions;
  private final ReplicaLog groupLog;
  private final Proposals proposals;
  private final GroupReads reads;
  private final Applier applier;
  private final ApplicationWatch watch;
  private final @Nullable GroupCheckpointing checkpointing;
  private final GroupLoop groupLoop;

  /** Null unless the machines were ahead of the log when the group was opened. */
  private volatile @Nullable StoredStateCheck storedStateCheck;

  private final GroupShutdown shutdown;
  private final LifeLoop life;
  private final @Nullable RebuildSteps rebuild;
  private final LifeEffects effects;
  private final ReplicaStatus status;
  private final ReplicaParts parts;
  private final MasterTransfers transfers;
  private final @Nullable GroupCheckpoints kept;

  /** Null until this node requests a membership change. */
  private volatile @Nullable ChangeRequests changes;

  /**
   * Creates a group that does not take part yet.
   *
   * @param kept the checkpoints of the group; null if the node keeps its data in memory only
   * @param skips the skipped commands that the replica has stored
   * @param onNews lets the next heartbeat report the group
   */
  Group(
      GroupOptions options,
      Replica replica,
      @Nullable GroupCheckpoints kept,
      Skips skips,
      DisputeState dispute,
      NodeServices services,
      BiConsumer<Group, HeartbeatState.News> onNews) {
    NodeResources resources = services.resources();
    LogStore store = resources.storage().log();
    int id = options.id();
    this.context = resources.contextOf(options);
    this.services = services;
    this.kept = kept;
    Runnable announce =
        () -> {
          context.progressed().run();
          onNews.accept(this, HeartbeatState.News.STATE);
        };
    Runnable advance = () -> onNews.accept(this, HeartbeatState.News.PROGRESS);
    Wiring wiring = new Wiring();
    Consumer<Event> post = wiring; // A method reference would be another object.
    Consumer<IOException> logFailed = this::logFailed;
    this.newMachines = new NewMachines(context.node(), options);
    this.groupLog =
        new ReplicaLog(
            id,
            replica.state(),
            store,
            resources.writer(),
            resources.loops().logHandoffOf(id),
            logFailed);
    this.life =
        new LifeLoop(
            new Life(LifeInputs.setup(context, services, kept != null), skips, dispute),
            context.loop(),
            wiring);
    this.status = new ReplicaStatus(replica, services.peers().grants(), context.clock(), life);
    this.versions = new GroupVersions(context, services, status, newMachines);
    this.proposals = createProposals(wiring);
    MachineResults results =
        new MachineResults(context, services, status, life, proposals, wiring, post);
    Lanes.Lane lane = resources.loops().newMachineLane(id);
    this.applier =
        new Applier(
            id,
            resources.machines().sourceOf(options),
            resources.storedResults(),
            services.limits().results(),
            services.limits().unapplied(),
            new FeedState(new FeedHost(id, services, kept, life)),
            lane,
            context.clock(),
            wiring,
            results);
    applier.skip(skips);
    resources.machines().sourceOf(options).attach(lane, applier);
    this.reads =
        new GroupReads(
            context,
            services.limits().reads(),
            services.limits().results(),
            applier,
            () -> resources.loops().ofQueries(id),
            advance, // The node watches only the groups with news.
            replica::awaitsState,
            resources.founding(),
            this::step);
    this.checkpointing =
        kept == null
            ? null
            : new CheckpointHooks(
                    context,
                    services,
                    status,
                    life,
                    groupLog,
                    applier,
                    proposals,
                    kept,
                    new CheckpointPins(context.clock()),
                    new CheckpointChecks(context, kept, applier, life),
                    post)
                .create(replica, newMachines, wiring, logFailed);
    CheckpointScheduler scheduler = checkpointing == null ? null : checkpointing.checkpoints();
    this.parts =
        new ReplicaParts(
            context,
            services,
            status,
            life,
            groupLog,
            newMachines,
            proposals,
            applier,
            reads,
            new ReplicaSurvey(context, services, status, life, applier, scheduler),
            results.comparisons(),
            checkpointing,
            announce,
            advance);
    this.transfers = new MasterTransfers(parts, post);
    this.watch = new ApplicationWatch(parts, transfers);
    this.readOnly = new ReadOnlyGroup(parts, versions, watch);
    NodeServices.Peers peers = services.peers();
    replica.setDeliveries(
        new GroupDeliveries(options, peers, peers.network().flow(), checkpointing));
    OutcomeHandler outcomes = new OutcomeHandler(parts, results);
    this.groupLoop = new GroupLoop(parts, replica, outcomes);
    MachineLife machines = resources.machines().of(options);
    this.shutdown =
        new GroupShutdown(parts, groupLoop, this::endChanges, results, kept, lane, machines);
    this.rebuild =
        kept == null ? null : new RebuildSteps(parts, groupLoop, outcomes, shutdown, kept);
    this.effects = new LifeEffects(parts, groupLoop, outcomes, rebuild);
  }

  private Proposals createProposals(Wiring wiring) {
    Clock clock = context.clock();
    ProposalCheck check =
        new ProposalCheck(
            context.node(),
            context.options(),
            services.limits().proposals(),
            wiring,
            newMachines,
            versions,
            clock.nanos(),
            context.labels());
    Runnable take = () -> groupLoop().takeProposals();
    return new Proposals(
        context.options(),
        check,
        clock,
        context.callbacks(),
        services.results(),
        () -> context.loop().execute(take),
        context.labels());
  }

  /** Gives the parts access to those that are created after them. */
  private final class Wiring
      implements MachineResults.Host,
          LifeLoop.Host,
          ProposalCheck.Facts,
          Applier.ValueReader,
          Consumer<Event>,
          Supplier<TrialTurns> {
    @Override
    public void accept(Event event) {
      groupLoop.post(event);
    }

    @Override
    public TrialTurns get() {
      return new MemberTurns(parts, transfers);
    }

    @Override
    public Situation situation() {
      return LifeInputs.situation(parts, kept);
    }

    @Override
    public void carryOut(LifeEffect effect) {
      effects.carryOut(effect);
    }

    @Override
    public Applier applier() {
      return applier;
    }

    @Override
    public boolean fallBack(long instance, String why) {
      return rebuild != null && rebuild.fallBack(instance, why);
    }

    @Override
    public long lastAtStart() {
      return checkpointing == null ? Long.MAX_VALUE : checkpointing.cleaner().lastAtStart();
    }

    @Override
    public void publish() {
      services.resources().changes().publish(id());
    }

    @Override
    public GroupView viewForUsers() {
      return status.viewForUsers();
    }

    @Override
    public boolean leads() {
      return status.leads();
    }

    @Override
    public long unappliedBytes() {
      return applier.queue().unappliedBytes();
    }

    @Override
    public @Nullable String whyNotFounded() {
      return services.resources().founding().obstacle();
    }

    @Override
    public boolean doubtsStoredState() {
      StoredStateCheck check = storedStateCheck;
      return check != null && check.isOpen();
    }

    @Override
    public long roundTripNanos() {
      return services.peers().roundTrips().toMajority();
    }

    @Override
    public Value read(long instance) throws IOException {
      services.stepObserver().readAgain(id(), instance);
      return isWitness() ? Value.NOOP : groupLog.read(instance);
    }
  }

  /* The inputs of the core, for the parts that are created before it. */

  private void logFailed(IOException why) {
    groupLoop.logFailed(why);
  }

  private void step(Event event) {
    groupLoop.step(event);
  }

  /** Refuses proposals until the group has confirmed the instance of the machines. Rule V7. */
  void doubtStoredState() {
    storedStateCheck = new StoredStateCheck(parts, kept);
  }

  /** Lets the group take part. */
  public void start() {
    groupLoop.start();
    StoredStateCheck check = storedStateCheck;
    if (check != null) {
      check.start();
    }
  }

  /* Access to the parts. */

  /** Completes on the group loop, with the last instance for {@link #readChosen}. */
  public CompletableFuture<Long> lastReadable() {
    return CompletableFuture.supplyAsync(parts::readableUpTo, context.loop());
  }

  /** Reads a chosen value that the log holds on disk. */
  public Value readChosen(long instance) throws IOException {
    return groupLog.read(instance);
  }

  ReplicaLog log() {
    return groupLog;
  }

  public LifeLoop life() {
    return life;
  }

  public ReplicaSurvey survey() {
    return parts.survey();
  }

  public Comparisons comparisons() {
    return parts.comparisons();
  }

  public GroupCopies copies() {
    return new GroupCopies(parts);
  }

  public ReplicaStatus status() {
    return status;
  }

  /**
   * Closes the machines, and creates new ones. Call it only while {@link LifeView#needsMachines}.
   *
   * @param keepsFiles whether the new machines get the files of the former ones
   * @param create creates the machines and the listeners, on a thread that may block
   * @return completed when the life of the replica has the result
   */
  public CompletableFuture<Void> createMachines(boolean keepsFiles, Callable<GroupOptions> create) {
    return Objects.requireNonNull(rebuild).createMachines(keepsFiles, create);
  }

  /** Returns a new scan of the immutable files; empty if there are none. */
  public Optional<ImmutableFileScan> scan() {
    return kept != null
            && kept.hasImmutableFiles()
            && !kept.markers().unreadable().contains(kept.newest())
        ? Optional.of(new ImmutableFileScan(kept))
        : Optional.empty();
  }

  /** Reports a damaged file that the state shares with the checkpoints. */
  public void damaged(ImmutableFileScan.Damage damage) {
    life.damaged(damage);
  }

  public Disputes disputes() {
    return new Disputes(parts);
  }

  public FailedCommands failedCommands() {
    return new FailedCommands(parts, kept);
  }

  public int id() {
    return context.options().id();
  }

  public GroupOptions options() {
    return context.options();
  }

  /** Whether this replica has no state machines, because it belongs to a witness. */
  public boolean isWitness() {
    return context.isWitness();
  }

  /** The {@code chosenUpTo} that this replica would have at least after a crash. */
  public long storedUpTo() {
    return groupLog.storedUpTo();
  }

  /** The state of the replica after its last step. */
  public GroupView view() {
    return status.view();
  }

  /** Returns a future that a callback of this group will complete. Thread: any. */
  public <T> CompletableFuture<T> newFuture() {
    return CallbackFuture.completedBy(context.callbacks());
  }

  public ReadOnlyGroup readOnly() {
    return readOnly;
  }

  public Proposals proposals() {
    return proposals;
  }

  public GroupReads reads() {
    return reads;
  }

  public ReconfigurableGroup membershipChanges() {
    return changes();
  }

  private synchronized ChangeRequests changes() {
    if (changes == null) {
      int boot = services.resources().storage().boot();
      changes =
          new ChangeRequests(
              context, boot, this::view, versions::whyTooOld, copies()::checkOf, this::step);
    }
    return changes;
  }

  private void endChanges() {
    if (changes != null) {
      changes.end();
    }
  }

  /**
   * Hands the mastership over.
   *
   * @param successor the id of the next master; 0 for any suitable member
   */
  public CompletableFuture<ProposeResult> transferMaster(int successor) {
    CompletableFuture<ProposeResult> future = new CompletableFuture<>();
    transferMaster(successor, future::complete);
    return future;
  }

  /** Like {@link #transferMaster(int)}; the callback may be a {@link LibraryCallback}. */
  public void transferMaster(int successor, ProposeCallback callback) {
    transfers.begin(successor, callback);
  }

  /** Requests a membership change once; the callback may be a {@link LibraryCallback}. */
  public void changeMembership(
      long expected, List<MembershipChange> steps, boolean force, ProposeCallback callback) {
    changes().request(expected, steps, force, callback);
  }

  public GroupLoop groupLoop() {
    return groupLoop;
  }

  public Applier applier() {
    return applier;
  }

  /** The checkpoints of the group, with their senders and fetchers; null if it is in memory. */
  public @Nullable GroupCheckpointing checkpointing() {
    return checkpointing;
  }

  /** Returns the checkpoints on disk; null if the node keeps its data in memory only. */
  public @Nullable GroupCheckpoints checkpoints() {
    return kept;
  }

  /** The machines that may be missing on other nodes. */
  public NewMachines newMachines() {
    return newMachines;
  }

  public Clock clock() {
    return context.clock();
  }

  /** The newest format that all nodes of the cluster read. */
  public int finalizedFormat() {
    return services.finalizedFormat();
  }

  public GroupVersions versions() {
    return versions;
  }

  /** See {@link GroupVersions#advanceTypes}. */
  public void advanceTypes() {
    versions.advanceTypes(parts);
  }

  public HeartbeatState heartbeats() {
    return heartbeats;
  }

  /**
   * Tells the peers, with the next heartbeat, the {@code chosenUpTo} and whether this node votes.
   */
  public void announce() {
    parts.announce().run();
  }

  /**
   * Whether the values since the last heartbeat concern the controllers of the node: the machines
   * lag behind them, their time is ahead of the clock, they may have changed events or messages, or
   * a witness keeps them.
   */
  public boolean hasNotableProgress(long wallMillis) {
    GroupView now = view();
    return applier.appliedUpTo() < now.chosenUpTo()
        || Timestamp.millis(now.time()) - wallMillis > WallClocks.MAX_STEP_MILLIS
        || applier.feed().isUsed()
        || isWitness();
  }

  /** See {@link ApplicationWatch#watch}. */
  public boolean watch() {
    return watch.watch();
  }

  public GroupShutdown shutdown() {
    return shutdown;
  }
}
