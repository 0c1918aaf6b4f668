package io.github.skywalker.paxos.controllers.disk;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.history.HistoryFiles;
import io.github.skywalker.machine.space.CompactionBudget;
import io.github.skywalker.machine.space.MachineShare;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.CheckpointSpace;
import io.github.skywalker.paxos.group.checkpoint.FetchProgress;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.protocol.budget.WorkBudget;
import io.github.skywalker.paxos.protocol.heartbeats.FullDisks;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.space.Demands;
import io.github.skywalker.paxos.protocol.space.Division;
import io.github.skywalker.paxos.protocol.space.GroupUsage;
import io.github.skywalker.paxos.protocol.space.Measurement;
import io.github.skywalker.paxos.protocol.space.Order;
import io.github.skywalker.paxos.protocol.space.UsageSums;
import io.github.skywalker.paxos.protocol.space.VolumePlan;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the disk and the groups of a node for its {@link VolumePlan}, and carries out the orders
 * of that plan. It decides nothing.
 *
 * <p>Thread: heartbeat loop, and the loop for slow tasks for all that reads from the disk. The plan
 * is guarded by its own lock.
 */
public final class VolumeKeeper {

  /** The pause after a review, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 4;

  private static final Logger log = LoggerFactory.getLogger(VolumeKeeper.class);

  /** The purposes of a measurement of a group. Each one needs more than the one before. */
  private enum Detail {
    SUMS,
    ORDERS,
    /** Reads from the disk. */
    REVIEW
  }

  private final NodeResources resources;
  private final Member self;
  private final LogStore store;
  private final Loops loops;
  private final Clock clock;
  private final Map<Integer, Group> groups;
  private final FullDisks fullDisks;
  private final FetchProgress transfers;
  private final CheckpointTurns turns;
  private final LogBound bound;
  private final ReplayBound replay;
  private final VolumePlan plan;
  private final MachineShare share;

  /** Runs when the disk has become full. */
  private final Runnable onFull;

  private final UsageSums sums = new UsageSums();
  private final Tally<GroupUsage> tally;

  /** The newest batch of the log at the last division, if that is settled; otherwise -1. */
  private long settledAtBatch = -1;

  /** Guarded by the plan. */
  private boolean isClosed;

  private boolean hasBegun;
  private boolean isCleaningLogged;
  private volatile boolean isMeasuring;
  private volatile boolean isFull;

  /* Thread: the loop for slow tasks. */
  private long reviewAt;
  private boolean isTrimmingLogged;

  public VolumeKeeper(NodeServices services, Map<Integer, Group> groups, Runnable onFull) {
    this.onFull = onFull;
    NodeOptions options = services.resources().options();
    this.resources = services.resources();
    this.self = options.self();
    this.store = resources.storage().log();
    this.loops = resources.loops();
    this.clock = resources.clock();
    this.groups = groups;
    this.fullDisks = services.peers().shortages().disks();
    this.transfers = services.peers().checkpoints().progress();
    this.turns = new CheckpointTurns(clock);
    this.bound = new LogBound(resources, groups, turns, services.stepObserver());
    this.replay = new ReplayBound(resources, groups, turns);
    this.plan = new VolumePlan(options.diskReserveBytes());
    this.share = resources.machineShare();
    this.reviewAt = clock.nanos();
    this.tally =
        resources
            .changes()
            .subscribe("volume")
            .withProgress()
            .tallyInSlices(
                id -> usage(id, Detail.SUMS),
                new Tally.Sums<>() {
                  @Override
                  public void count(int group, GroupUsage usage, int sign) {
                    sums.count(usage, sign);
                  }

                  @Override
                  public boolean isMoving(GroupUsage usage) {
                    return usage.isBusy();
                  }
                });
  }

  /** Returns the warning about a full disk; empty if it is not full. Thread: any. */
  public String warning() {
    return isFull
        ? "the disk has no space for a larger state"
            + contents()
            + ". Its groups may refuse commands that add data, or continue without this node."
            + " Delete data, or enlarge the disk"
        : "";
  }

  /** Names the contents of a nearly full disk in parentheses; empty if unknown. Thread: any. */
  String contents() {
    synchronized (plan) {
      return plan.contents().isEmpty() ? "" : " (" + plan.contents() + ")";
    }
  }

  /** Called after each heartbeat. The first one precedes the values of other nodes. */
  public void afterBeat() {
    if (!hasBegun) {
      hasBegun = true;
      synchronized (plan) {
        if (!isClosed) {
          share.add(plan, new Compactions(loops.work()));
        }
      }
      tally.update();
      divide(false, Set.of());
      settledAtBatch = -1;
    }
  }

  /** Called periodically. A node with enough space visits only the groups that have changed. */
  void check(boolean logLacksSpace) {
    boolean wasBehind = tally.isBehind();
    tally.update();
    bound.check(sums.copiedBytes());
    replay.check(sums.copiedBytes());
    Set<Integer> toClean = store.groupsToClean();
    boolean isActive =
        store.isDiskNearlyFull()
            || logLacksSpace
            || isFull
            || wasBehind
            || !toClean.isEmpty()
            || transfers.arrivingBytes() > 0
            || store.newestBatch() != settledAtBatch;
    if (isActive) {
      divide(logLacksSpace, toClean);
    }
    synchronized (plan) {
      isActive |= plan.needsMeasurements();
    }
    if (isActive && !isMeasuring) {
      isMeasuring = true;
      loops.slowTasks().execute(this::measure);
    }
  }

  /** Called when the node closes. Thread: any. */
  public void close() {
    synchronized (plan) {
      isClosed = true;
      share.remove(plan);
    }
  }

  private void divide(boolean logLacksSpace, Set<Integer> toClean) {
    long batch = store.newestBatch();
    boolean isNearlyFull = store.isDiskNearlyFull();
    boolean isShort = isNearlyFull || logLacksSpace || isFull();
    List<GroupUsage> usages =
        usages(isShort ? groups.keySet() : new TreeSet<>(toClean), Detail.ORDERS);
    Demands demands =
        new Demands(
            clock.nanos(),
            isNearlyFull,
            logLacksSpace,
            toClean,
            transfers.arrivingBytes(),
            transfers.lacksRoom(clock.nanos()),
            isShort ? UsageSums.of(usages) : sums,
            usages);
    Division division;
    synchronized (plan) {
      division = plan.divide(demands);
      share.withhold(plan, isClosed ? 0 : demands.arrivingBytes());
    }
    settledAtBatch = division.isSettled() ? batch : -1;
    store.limitSpace(division.earlyBytes(), division.keptBytes());
    if (division.lendsReserve()) {
      store.lendReserve();
    }
    carryOut(CheckpointTurns.Purpose.LOG, division.orders());
    if (!division.orders().isEmpty() && !isCleaningLogged) {
      isCleaningLogged = true;
      log.warn(
          "Node {}: the log is near NodeOptions.maxLogBytes, or the disk near diskReserveBytes and"
              + " the room for the next checkpoint. From now on, groups take checkpoints early when"
              + " space is needed, and delete older ones and the part of the log that they cover."
              + " Nodes that lag may then need checkpoints.",
          self);
    }
  }

  private boolean isFull() {
    synchronized (plan) {
      return plan.isFull();
    }
  }

  private void measure() {
    try {
      LogStore.Space space = store.measure();
      HistoryFiles history = resources.storage().history();
      // The history gives way before the plan deletes or refuses anything.
      while (history != null
          && (space.isNearlyFull() || transfers.lacksRoom(clock.nanos()))
          && history.release()) {
        space = store.measure();
      }
      Measurement disk =
          new Measurement(
              space.isNearlyFull() ? capacityBytes() : 0,
              space.freeBytes(),
              space.logBytes(),
              space.cleanableBytes(),
              space.isNearlyFull());
      boolean hasFiles;
      synchronized (plan) {
        turns.setRoom(plan.measured(disk));
        hasFiles = plan.hasFiles();
      }
      if (!disk.isNearlyFull()) {
        turns.request(CheckpointTurns.Purpose.STATE, List.of());
      } else {
        if (hasFiles) {
          store.releaseUnusedFiles();
        }
        reviewIfDue(disk);
      }
      publish();
    } catch (IOException unknown) {
      // A lasting error also fails the next write of the log, which reports it.
      log.debug("Node {}: the free disk space is unknown.", self, unknown);
    } finally {
      isMeasuring = false;
    }
  }

  private long capacityBytes() {
    return resources.world().disk().capacityBytes(resources.options().dataDirectory());
  }

  private void reviewIfDue(Measurement disk) {
    long began = clock.nanos();
    if (began - reviewAt < 0) {
      return;
    }
    List<GroupUsage> usages = usages(groups.keySet(), Detail.REVIEW);
    List<Order> orders;
    synchronized (plan) {
      orders = plan.review(disk, usages);
    }
    carryOut(CheckpointTurns.Purpose.STATE, orders);
    reviewAt = clock.nanos() + PAUSE_FACTOR * (clock.nanos() - began);
    if (!isTrimmingLogged
        && orders.stream().anyMatch(order -> order.action() == Order.Action.TRIM_EVENTS)) {
      isTrimmingLogged = true;
      log.warn(
          "Node {}: the disk is short of space{}. From now on, feeds keep fewer events than"
              + " FeedOptions.keptBytes when space is needed. Named consumers lose none.",
          self,
          contents());
    }
  }

  private void publish() {
    boolean wasFull = isFull;
    synchronized (plan) {
      isFull = plan.isFull();
      fullDisks.set(self.nodeId(), plan.space(), plan.contents());
    }
    if (isFull && !wasFull) {
      onFull.run();
      log.warn("Node {}: {}.", self, warning());
    } else if (wasFull && !isFull) {
      log.warn("Node {}: the disk has space for a larger state again.", self);
    }
  }

  /** Lets the compactions on this volume follow the budget of the node. */
  private record Compactions(BackgroundWork work) implements CompactionBudget {
    @Override
    public double speed() {
      double part = work.share(BackgroundJob.COMPACTION);
      return part == 1
          ? Double.POSITIVE_INFINITY
          : part / WorkBudget.minimum(BackgroundJob.COMPACTION);
    }

    @Override
    public void worked(long nanos) {
      work.worked(BackgroundJob.COMPACTION, nanos);
    }
  }

  /* The groups. */

  private List<GroupUsage> usages(Set<Integer> ids, Detail detail) {
    return ids.stream().map(id -> usage(id, detail)).filter(Objects::nonNull).toList();
  }

  private @Nullable GroupUsage usage(int id, Detail detail) {
    Group group = groups.get(id);
    GroupCheckpointing parts = group == null ? null : group.checkpointing();
    if (group == null || parts == null) {
      return null;
    }
    boolean withOrders = detail != Detail.SUMS;
    boolean withFreeable = detail == Detail.REVIEW;
    CheckpointScheduler checkpoints = parts.checkpoints();
    CheckpointSpace space = checkpoints.space();
    if (withFreeable) {
      space.measureOld();
    }
    Applier applier = group.applier();
    boolean hasFiles = applier.machines().storeOwnState();
    return new GroupUsage(
        group.id(),
        new GroupUsage.Checkpoints(
            checkpoints.newest(),
            checkpoints.newestBytes(),
            space.linkedBytes(),
            space.eventBytes(),
            withOrders ? space.roomBytes() : space.roundedRoomBytes(),
            withOrders ? space.oldBytes() : 0,
            checkpoints.isRunning(),
            withOrders && checkpoints.waitsForLog()),
        new GroupUsage.Machines(
            hasFiles,
            withOrders ? space.storedBytes() : CheckpointSpace.rounded(space.storedBytes()),
            withOrders ? space.owedBytes() : CheckpointSpace.rounded(space.owedBytes()),
            hasFiles && !applier.isStopped() ? applier.queue().unappliedBytes() : 0),
        withFreeable ? freeable(space, applier) : GroupUsage.Freeable.UNKNOWN,
        withFreeable ? applier.feed().eventBytes() : 0,
        group.life().view().needsMachines(),
        withOrders && isFull && hasFiles && refusesGrowth(group));
  }

  /** Only a new checkpoint frees the files that the newest one has linked. */
  private static GroupUsage.Freeable freeable(CheckpointSpace space, Applier applier) {
    boolean canRelease = space.mayDelete() && !applier.isStopped();
    return new GroupUsage.Freeable(
        canRelease ? space.obsoleteBytes() : 0,
        space.mayDelete() || applier.isStopped() ? applier.feed().unheldBytes() : 0,
        space.hasSuspect());
  }

  private boolean refusesGrowth(Group group) {
    return fullDisks.stopGrowthOf(
        group.view().membership().members().stream().mapToInt(Member::nodeId).toArray());
  }

  private void carryOut(CheckpointTurns.Purpose purpose, List<Order> orders) {
    List<CheckpointTurns.Request> requests = new ArrayList<>();
    for (Order order : orders) {
      Group group = groups.get(order.group());
      GroupCheckpointing parts = group == null ? null : group.checkpointing();
      if (group == null || parts == null) {
        continue;
      }
      CheckpointScheduler checkpoints = parts.checkpoints();
      Consumer<Runnable> inTurn =
          call ->
              requests.add(
                  CheckpointTurns.Request.of(
                      order.group(), order.bytes(), loops, checkpoints, call));
      switch (order.action()) {
        case CLEAN_LOG -> inTurn.accept(checkpoints::freeSpace);
        case CHECKPOINT -> inTurn.accept(checkpoints::takeForSpace);
        case MEASURE_STATE -> inTurn.accept(checkpoints::measureState);
        case DROP_OLD -> checkpoints.space().dropOld();
        case DROP_SUSPECT -> checkpoints.space().dropSuspect();
        case TRIM_EVENTS ->
            group
                .applier()
                .trimEvents(order.bytes(), () -> resources.changes().progressed(order.group()));
        case ASK_FOR_STATE -> group.life().post(Life.Transition::spaceNeeded);
      }
    }
    turns.request(purpose, requests);
  }
}
