package io.github.skywalker.examples.journey.server.managed;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Stopwatch;
import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.journey.keyspace.ServerSession;
import io.github.skywalker.examples.journey.keyspace.SlotMove;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.SlotSteps;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the surplus slots of one group to their new groups, one range after another. It runs on the
 * master of the group, whose replica it reads.
 *
 * <ol>
 *   <li>The source begins an attempt, and the target opens it.
 *   <li>The records are copied while the source serves the slots, and again when they change.
 *   <li>The source freezes the slots. The last changes are copied, and the target seals the copy.
 *       If that takes too long, the source serves the slots for a moment, and this step is
 *       repeated.
 *   <li>The source releases the slots. This step in its log decides the move.
 *   <li>The target adopts the slots, and the source deletes their keys.
 * </ol>
 *
 * <p>A freeze lasts for at least four entries in the logs. Its time is logged at the level DEBUG.
 *
 * <p>The next master begins a new attempt after a crash before step 4, and otherwise repeats step
 * 5. Both groups ignore the steps of an earlier attempt. Thread: one of the {@link Resharder}.
 */
final class SlotMover {

  private static final Logger log = LoggerFactory.getLogger(SlotMover.class);

  /** The time for all servers to learn that commands must now be divided by their slots. */
  private static final long ANNOUNCEMENT_MILLIS = 1_000;

  /** The time between two freezes, in which the waiting commands are executed. */
  private static final long THAW_MILLIS = 100;

  private final GroupDirectory cluster;
  private final SlotProposer proposer;
  private final ManagedReplica source;

  /** For each target, the scripts that it has received. */
  private final Map<Integer, Set<String>> sentScripts = new HashMap<>();

  private final FreezeLimit limit = new FreezeLimit();
  private final Stopwatch frozen = Stopwatch.createUnstarted();
  private boolean isAnnounced;

  SlotMover(GroupDirectory cluster, SlotProposer proposer, ManagedReplica source) {
    this.cluster = cluster;
    this.proposer = proposer;
    this.source = source;
  }

  static boolean isNeeded(GroupDirectory cluster, ManagedReplica replica) {
    SlotState state = replica.slots();
    return state != null
        && (state.outgoing() != null || !state.surplus().isEmpty())
        && replica.isUsable()
        && cluster.leads(replica.id());
  }

  /** Moves slots until none is left, or the next target is not ready. */
  void moveAll() throws IOException, InterruptedException, ExecutionException, TimeoutException {
    while (!proposer.isClosed() && isNeeded(cluster, source)) {
      SlotState state = requireNonNull(source.slots());
      SlotMove move = state.outgoing();
      if (move != null && move.phase() != SlotMove.Phase.RELEASED) {
        proposer.change(source.id(), new SlotSteps(state, move).abort());
        continue;
      }
      if (move != null && move.peer() == state.group()) {
        purge(new SlotSteps(state, move));
        continue;
      }
      int group =
          move != null ? move.peer() : state.plan().rangeOf(state.surplus().nextSetBit(0)).group();
      int target = idOf(state.plan(), group);
      if (target == SlotMap.NO_GROUP
          || (move == null && (!knowsSubscribers(group) || awaitsRepair(state, target)))) {
        return;
      }
      if (state.servesAll() && !isAnnounced) {
        proposer.pause(ANNOUNCEMENT_MILLIS);
        isAnnounced = true;
      }
      SlotSteps steps = move != null ? new SlotSteps(state, move) : copyAndRelease(group, target);
      proposer.change(target, steps.adopt());
      if (move == null) {
        logFreeze();
        limit.reset();
      }
      purge(steps);
    }
  }

  private void purge(SlotSteps steps)
      throws InterruptedException, ExecutionException, TimeoutException {
    SlotState after;
    do {
      after = proposer.change(source.id(), steps.purge());
    } while (after.outgoing() != null);
  }

  /** Whether the source claims slots that the target has. The {@link RepairWatch} ends that. */
  private boolean awaitsRepair(SlotState state, int target) {
    SlotState other = cluster.state(target);
    return other != null && other.owned().intersects(state.owned());
  }

  /** Whether a group has the sessions of the source, so that its scripts count all subscribers. */
  private boolean knowsSubscribers(int group) {
    return ServerSession.allIn(cluster.facts(group).notes())
        .keySet()
        .containsAll(ServerSession.allIn(source.database().notes()).keySet());
  }

  /** Returns the id of a group that has the plan and a majority, or {@link SlotMap#NO_GROUP}. */
  private int idOf(SlotPlan plan, int group) {
    String name = plan.names().get(group);
    for (Layout.Group placed : cluster.placements()) {
      SlotState state = cluster.state(placed.id());
      if (placed.name().equals(name)
          && state != null
          && state.plan().number() == plan.number()
          && cluster.refusal(placed.id()) == null) {
        return placed.id();
      }
    }
    return SlotMap.NO_GROUP;
  }

  private SlotSteps copyAndRelease(int group, int target)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    SlotState state = proposer.change(source.id(), source.beginMove(group));
    SlotSteps steps = new SlotSteps(state, requireNonNull(state.outgoing()));
    SlotMove opened;
    do {
      opened = requireNonNull(proposer.change(target, steps.open()).incoming(state.group()));
    } while (opened.phase() == SlotMove.Phase.DISCARDED);
    Set<String> scripts = new HashSet<>(sentScripts.getOrDefault(target, Set.of()));
    try (ManagedReplica.Export export = source.export(steps, scripts)) {
      while (!export.shouldFreeze()) {
        proposer.change(target, export.next());
      }
      while (!export.isSealed()) {
        copyFrozen(steps, target, export);
      }
      sentScripts.put(target, scripts);
    }
    proposer.change(source.id(), steps.release());
    return steps;
  }

  /**
   * Freezes the slots, and copies the last changes. Thaws the slots if the time does not suffice.
   */
  private void copyFrozen(SlotSteps steps, int target, ManagedReplica.Export export)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    limit.begin(export.backlog());
    frozen.reset().start();
    export.frozenAt(proposer.change(source.id(), steps.freeze()).fence());
    CompletableFuture<?> batch;
    do {
      batch = proposer.startChange(target, export.next());
    } while (!export.isSealed() && proposer.endsWithin(batch, millisLeft()) && millisLeft() > 0);
    if (!export.isSealed()) {
      proposer.change(source.id(), steps.thaw());
      logFreeze();
      Stopwatch served = Stopwatch.createStarted();
      proposer.await(batch);
      proposer.pause(THAW_MILLIS - served.elapsed().toMillis());
    } else if (!proposer.endsWithin(batch, limit.millis())) {
      // A sealed copy takes no more changes, so the slots are served again in a new attempt.
      limit.raise();
      throw new TimeoutException(
          cluster.describe(target) + " has not taken the last records in time");
    }
  }

  private long millisLeft() {
    return limit.millis() - frozen.elapsed().toMillis();
  }

  private void logFreeze() {
    log.debug("Slots of group {} were frozen for {} ms", source.id(), frozen.elapsed().toMillis());
  }
}
