package io.github.skywalker.paxos.group;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.Value;
import io.github.skywalker.machine.feed.FeedFiles;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.checkpoint.CheckpointPins;
import io.github.skywalker.paxos.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.checkpoint.CheckpointTransport;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.checkpoint.LogCleaner;
import io.github.skywalker.paxos.checkpoint.LogHint;
import io.github.skywalker.paxos.core.Event;
import io.github.skywalker.paxos.core.Replica;
import io.github.skywalker.paxos.life.DisputeState;
import io.github.skywalker.paxos.life.Life;
import io.github.skywalker.paxos.life.LifeEffect;
import io.github.skywalker.paxos.life.LifeEvent;
import io.github.skywalker.paxos.life.LifeView;
import io.github.skywalker.paxos.life.Setup;
import io.github.skywalker.paxos.life.Situation;
import io.github.skywalker.paxos.life.StateFault;
import io.github.skywalker.paxos.machines.NewMachines;
import io.github.skywalker.paxos.peers.MemberRoles;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.Lanes;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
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
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One group on one node. It creates the parts of the group, which reach each other through it. The
 * {@link GroupLoop} steps the replica. {@link OutcomeHandler} passes decided values to the
 * machines, and {@link MachineResults} passes their results to the callbacks.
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
  private final ChangeRequests changes;
  private final Applier applier;
  private final ApplicationWatch watch;
  private final @Nullable GroupCheckpointing checkpointing;
  private final GroupLoop groupLoop;
  private final GroupShutdown shutdown;
  private final LifeLoop life;
  private final ReplicaSurvey survey;
  private final GroupCopies copies;
  private final @Nullable RebuildSteps rebuild;
  private final LifeEffects effects;
  private final OutcomeHandler outcomes;
  private final @Nullable GroupCheckpoints kept;

  /**
   * Creates a group that does not take part yet.
   *
   * @param kept the checkpoints of the group; null if the node keeps its data in memory only
   * @param skips the skipped commands that the replica has stored
   */
  Group(
      GroupOptions options,
      Replica replica,
      @Nullable GroupCheckpoints kept,
      Skips skips,
      DisputeState dispute,
      NodeServices services) {
    NodeResources resources = services.resources();
    LogStore store = resources.storage().log();
    int id = options.id();
    this.context = resources.contextOf(options);
    this.services = services;
    this.kept = kept;
    this.readOnly = new ReadOnlyGroup(this, context, replica.lease(), store);
    this.newMachines = new NewMachines(context.node(), options);
    this.versions = createVersions();
    this.groupLog =
        new ReplicaLog(
            id,
            replica.state(),
            store,
            resources.writer(),
            resources.loops().logHandoffOf(id),
            this::logFailed);
    this.life =
        new LifeLoop(
            new Life(setup(), skips, dispute),
            context.loop(),
            this::situation,
            this::carryOut,
            () -> resources.changes().publish(id));
    this.proposals = createProposals();
    MachineResults results = new MachineResults(options, services, this, life, proposals);
    Lanes.Lane lane = resources.loops().newMachineLane(id);
    this.applier =
        new Applier(
            id,
            options.machines(),
            resources.storedResults(),
            services.limits().results(),
            new FeedState(
                kept == null
                    ? null
                    : new FeedFiles(
                        new FeedDirectory(kept), resources.eventBlocks(), this::damaged),
                services.limits().backlogs()::onSent,
                services.limits().results(),
                resources.storage().messages(),
                () -> services.facts().consumersOf(id)),
            lane,
            context.clock(),
            this::readFromLog,
            results);
    applier.skip(skips);
    this.survey = new ReplicaSurvey(context, services, this::view, life, applier);
    this.reads =
        new GroupReads(
            context,
            services.limits().reads(),
            services.limits().results(),
            applier,
            () -> resources.loops().ofQueries(id),
            this::announce, // The node watches only the groups that it has announced.
            this::step);
    this.copies = new GroupCopies(context, services, this);
    this.changes =
        new ChangeRequests(
            context,
            resources.storage().boot(),
            this::view,
            versions::whyTooOld,
            copies::checkOf,
            this::step);
    this.watch = new ApplicationWatch(context, this);
    this.checkpointing = kept == null ? null : createCheckpointing(kept, replica);
    CheckpointScheduler checkpoints = checkpointing == null ? null : checkpointing.checkpoints();
    replica.setDeliveries(new GroupDeliveries(services, checkpointing));
    this.outcomes = new OutcomeHandler(context, services.changes(), this, applier, checkpoints);
    this.groupLoop =
        new GroupLoop(
            context, services, replica, life, groupLog, outcomes, checkpoints, this::announce);
    MachineLife machines = resources.machines().of(options);
    this.shutdown =
        new GroupShutdown(
            this, context.loop(), results, services.peers().comparison(), lane, machines);
    this.rebuild =
        kept == null || checkpoints == null
            ? null
            : new RebuildSteps(
                context, services, life, groupLoop, outcomes, shutdown, kept, checkpoints);
    this.effects =
        new LifeEffects(context, life, groupLoop, reads, outcomes, survey, rebuild, this::announce);
  }

  private Setup setup() {
    GroupOptions options = context.options();
    boolean isManaged = services.resources().options().managed().isPresent();
    return new Setup(
        options.id(),
        context.node(),
        !isManaged || options.id() < Catalog.GROUP
            ? Setup.Origin.PROGRAM
            : options.id() == Catalog.GROUP ? Setup.Origin.LIBRARY : Setup.Origin.TYPE,
        options.machines().stream().allMatch(machine -> machine.checkpoint().isPresent()),
        Applier.canDiscard(options.machines()),
        options.retryPeriod().toNanos());
  }

  private Situation situation() {
    GroupView view = view();
    long newest = kept == null ? 0 : kept.newest();
    long deleted = services.resources().storage().log().cleanedUpTo(id());
    long now = context.clock().nanos();
    MemberRoles roles = roles();
    long witnesses =
        roles.witnesses().stream()
            .filter(node -> services.peers().grants().hears(node, now))
            .count();
    return new Situation(
        now,
        kept != null && services.canRepair(),
        roles.full(),
        roles.isFull(context.node()) ? view.membership().majority() - (int) witnesses : 0,
        view.chosenUpTo(),
        Longs.max(applier.appliedUpTo(), applier.heldUpTo(), newest, deleted),
        newest,
        view.leads(),
        checkpointing != null && checkpointing.fetching().isArriving());
  }

  private void carryOut(LifeEffect effect) {
    effect.to(effects);
    if (effect instanceof LifeEffect.Changed && life.view().hasStarted()) {
      announce(); // Rule I1.
    }
  }

  private GroupVersions createVersions() {
    Clock clock = context.clock();
    long openedBy = clock.nanos() + 2 * services.resources().options().lease().toNanos();
    return new GroupVersions(
        context.node(),
        context.options(),
        this::view,
        services.peers().versions(),
        () -> clock.nanos() - openedBy < 0,
        services::facts,
        newMachines::areAllUnused);
  }

  private Proposals createProposals() {
    Clock clock = context.clock();
    ProposalCheck check =
        new ProposalCheck(
            context.node(),
            context.options(),
            services.limits().proposals(),
            readOnly::view,
            readOnly::leads,
            () -> applier().unappliedBytes(),
            newMachines,
            versions,
            services.peers().clocks()::isUsed,
            services.peers().roundTrips()::toMajority,
            clock.nanos());
    return new Proposals(
        context.options(),
        check,
        clock,
        context.callbacks(),
        services.results(),
        new ProposalWakeup(context.loop(), clock, this::takeProposals));
  }

  private GroupCheckpointing createCheckpointing(GroupCheckpoints kept, Replica replica) {
    NodeResources resources = services.resources();
    CheckpointTransport transport = services.peers().checkpoints();
    CheckpointPins inUse = new CheckpointPins(context.clock());
    LogCleaner cleaner =
        new LogCleaner(
            context.options(),
            kept,
            resources.storage().log(),
            resources.writer(),
            this::deletableUpTo,
            this::cleaned,
            this::logFailed);
    return new GroupCheckpointing(
        new CheckpointScheduler(
            context,
            kept,
            replica,
            applier,
            newMachines,
            cleaner,
            inUse,
            new Hint(),
            life::view,
            resources.world().seed()),
        cleaner,
        transport.sender(
            kept,
            inUse,
            this::damaged,
            () -> life.view().offersState(),
            isWitness(),
            node -> id() != Catalog.GROUP && services.peers().grants().isWitness(node)),
        transport.fetcher(
            new FetchingGroup(
                id(), this::view, this::post, life, this::hasReplayed, services.peers().grants()),
            kept,
            context.options().retryPeriod().toNanos()));
  }

  /**
   * A checkpoint must not take the machines past a command of their own log at which they throw. On
   * a full disk, they may be unable to execute that log. Rule K2.
   */
  private boolean hasReplayed() {
    return applier.appliedUpTo() >= life.view().replayUpTo()
        || life.view().isRebuilding()
        || services.resources().storage().log().isDiskNearlyFull();
  }

  private final class Hint implements LogHint {
    @Override
    public long storedUpTo() {
      return groupLog.storedUpTo();
    }

    @Override
    public void writeSoon() {
      groupLoop.post(new Event.WriteHint());
    }
  }

  /** Machines that lag read from the log, even if a received checkpoint covers the values. */
  private long deletableUpTo() {
    long applied = life.view().needsMachines() ? view().chosenUpTo() : applier.appliedUpTo();
    return isWitness()
        ? Math.min(applied, services.peers().witnessLog().deletableUpTo(id(), view().membership()))
        : applied;
  }

  private void cleaned(long upTo) {
    services.probe().cleaned(id(), upTo);
    context.observer().cleaned(id(), upTo);
    context.progressed().run();
  }

  /** Reads a decided value again for machines that lag. Thread: apply loop. */
  private Value readFromLog(long instance) throws IOException {
    services.probe().readAgain(id(), instance);
    return isWitness() ? Value.NOOP : groupLog.read(instance);
  }

  private void logFailed(IOException why) {
    groupLoop.logFailed(why);
  }

  private void step(Event event) {
    groupLoop.step(event);
  }

  private void post(Event event) {
    groupLoop.post(event);
  }

  /** Proposes everything that users have proposed since the last call. Thread: group loop. */
  void takeProposals() {
    step(new Event.Propose(proposals.drain()));
  }

  /** Sends chosen values from the log to a node that lacks them. Thread: group loop. */
  void serve(int peer, long from, long upTo) {
    long readable = Math.min(upTo, readableUpTo());
    if (from <= readable) {
      services.peers().catchUp().serve(this, peer, from, readable);
    }
  }

  /** The instance up to which all chosen values can be read from the log. Thread: group loop. */
  long readableUpTo() {
    return groupLog.readableUpTo(view().chosenUpTo());
  }

  /** Names the full disks of the members, and their contents; empty if there are none. */
  public String fullDisks() {
    return services.peers().shortages().disks().describe(view().membership());
  }

  /** Completes on the group loop, with the last instance for {@link #readChosen}. */
  public CompletableFuture<Long> lastReadable() {
    return CompletableFuture.supplyAsync(this::readableUpTo, context.loop());
  }

  /** Reads a chosen value that the log holds on disk. */
  public Value readChosen(long instance) throws IOException {
    return groupLog.read(instance);
  }

  OutcomeHandler outcomes() {
    return outcomes;
  }

  public LifeLoop life() {
    return life;
  }

  public ReplicaSurvey survey() {
    return survey;
  }

  public GroupCopies copies() {
    return copies;
  }

  /** The members, by their roles. */
  public MemberRoles roles() {
    return services.peers().grants().rolesOf(view().membership());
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
    return kept != null && kept.hasImmutableFiles()
        ? Optional.of(new ImmutableFileScan(kept))
        : Optional.empty();
  }

  /** Reports a damaged file that the state shares with the checkpoints. */
  public void damaged(ImmutableFileScan.Damage damage) {
    life.post(new LifeEvent.FaultFound(StateFault.ofFile(damage.file(), damage.problem())));
  }

  /** Answers the request of another node for a checkpoint. Thread: the loop for transfers. */
  public void offerCheckpoint(int node, long instance) {
    GroupCheckpointing parts = checkpointing;
    if (parts != null && instance > 0 && life.view().offersState()) {
      parts.sending().offer(node, instance);
      context.loop().execute(() -> parts.checkpoints().takeFrom(instance));
    }
  }

  public Disputes disputes() {
    return new Disputes(context, life, survey, roles().full(), services.canRepair() ? kept : null);
  }

  public FailedCommands failedCommands() {
    return new FailedCommands(context, this, kept != null && services.canRepair());
  }

  ApplicationWatch applicationWatch() {
    return watch;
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

  /** Whether a member that is not master takes proposals. */
  public boolean forwards() {
    return context.options().forwardToMaster();
  }

  /** The state of the replica after its last step. */
  public GroupView view() {
    return groupLoop.view();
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
    return changes;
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
    List<Integer> hung = roles().fullExcept(context.node()).stream().filter(copies::hangs).toList();
    if (hung.contains(successor) && view().leads()) { // Rule N9.
      ProposeResult refusal =
          ProposeResult.of(
              Status.NOT_CAUGHT_UP, "the machines of node " + successor + " hang or have stopped");
      Executor executor =
          callback instanceof LibraryCallback ? context.loop() : context.callbacks();
      executor.execute(() -> callback.done(refusal));
      return;
    }
    int next = successor == 0 && !hung.isEmpty() ? copies.workingMember() : successor;
    long deadline = context.clock().nanos() + readOnly.patienceNanos();
    groupLoop.post(new Event.Retire(callback, next, deadline));
  }

  /** Requests a membership change once; the callback may be a {@link LibraryCallback}. */
  public void changeMembership(
      long expected, List<MembershipChange> steps, boolean force, ProposeCallback callback) {
    changes.request(expected, steps, force, callback);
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

  /** The machines that may be missing on other nodes. */
  public NewMachines newMachines() {
    return newMachines;
  }

  public GroupVersions versions() {
    return versions;
  }

  public HeartbeatState heartbeats() {
    return heartbeats;
  }

  /**
   * Tells the peers, with the next heartbeat, the {@code chosenUpTo} and whether this node votes.
   */
  public void announce() {
    context.progressed().run();
    services.changes().progressed(this);
  }

  /**
   * Looks for machines and callbacks that do not return. Called with each heartbeat after something
   * was decided, until it returns false.
   *
   * @return whether machines or callbacks still have work, or a delay of theirs is not over
   */
  public boolean watch() {
    boolean isDelayed = watch.look();
    boolean calls = proposals.watch();
    return isDelayed
        || calls
        || (!life.view().isStopped() && applier.appliedUpTo() < view().chosenUpTo());
  }

  public GroupShutdown shutdown() {
    return shutdown;
  }

  void endChanges() {
    changes.end();
    survey.end();
  }
}
