package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.StuckThreads;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects slow user code of one group. It reports machines and callbacks that do not return. If the
 * machines of the master lag or hang, it asks the master to hand over to another member.
 *
 * <p>Thread: heartbeat loop, except {@link #blocked} : any.
 */
final class ApplicationWatch {

  private static final Logger log = LoggerFactory.getLogger(ApplicationWatch.class);

  /** A call that takes longer than this is reported; a master that lags for longer hands over. */
  private static final long MAX_DELAY_NANOS = 1_000_000_000;

  /** A call that takes longer than this is logged. */
  private static final long LOG_DELAY_NANOS = 3_000_000_000L;

  /** Leaves the other members the time to report that the same call hangs for them too. */
  private static final long HAND_OVER_NANOS = LOG_DELAY_NANOS + MAX_DELAY_NANOS;

  /** A shorter hang leaves the node ready. So does a query, which any caller can send. Rule I8. */
  private static final long UNREADY_NANOS = 10_000_000_000L;

  private final GroupOptions options;
  private final Applier applier;
  private final Proposals proposals;
  private final NodeObserver observer;
  private final Clock clock;
  private final ReplicaParts parts;
  private final MasterTransfers transfers;

  /** When the machines were first seen to lag too far; 0 if they do not. */
  private long behindSince;

  private boolean isLagLogged;
  private boolean isBlockLogged;
  private boolean isHandOverLogged;

  ApplicationWatch(ReplicaParts parts, MasterTransfers transfers) {
    GroupContext context = parts.context();
    this.transfers = transfers;
    this.options = context.options();
    this.applier = parts.applier();
    this.proposals = parts.proposals();
    this.observer = context.observer();
    this.clock = context.clock();
    this.parts = parts;
  }

  /**
   * Looks for machines and callbacks that do not return. Called with each heartbeat after something
   * was decided, until it returns false.
   *
   * @return whether machines or callbacks still have work, or a delay of theirs is not over
   */
  boolean watch() {
    return look()
        || proposals.hasCallbacks()
        || (!parts.life().view().isStopped() && applier.appliedUpTo() < parts.view().chosenUpTo());
  }

  /**
   * Checks the machines and callbacks once. Called periodically while they have work.
   *
   * @return whether it must be called again, because the end of a delay has yet to be noticed
   */
  private boolean look() {
    long blocked = applier.machines().calls().blockedNanos();
    if (blocked > MAX_DELAY_NANOS) {
      observer.machineBlocked(
          options.id(), applier.machines().calls().calledMachine(), Duration.ofNanos(blocked));
    }
    boolean isLoadingLong = blocked > MAX_DELAY_NANOS && applier.isLoading();
    boolean isLong = blocked > UNREADY_NANOS;
    blocked = Math.max(blocked, parts.reads().blockedNanos());
    boolean hangs = blocked > LOG_DELAY_NANOS && !applier.isLoading();
    boolean hasChanged = hangs != parts.status().hangs();
    parts.status().setHangs(hangs, hangs && isLong);
    if (hasChanged) {
      isHandOverLogged = false;
      parts.announce().run();
    }
    logBlockedCode();
    // A master loads a checkpoint in a trial, which others make at other times. Rule C28.
    boolean isPaused = hangs ? blocked > HAND_OVER_NANOS : isLoadingLong;
    if (isPaused && parts.status().leads()) {
      leaveToWorkingMember();
    }
    if (applier.queue().unappliedBytes() <= options.maxUnappliedBytes()) {
      behindSince = 0;
      isLagLogged = false;
    } else if (behindSince == 0) {
      behindSince = clock.nanos();
    } else if (parts.status().leads() && clock.nanos() - behindSince > MAX_DELAY_NANOS) {
      behindSince = 0;
      logLag();
      // Repeated after a refusal, if the machines still lag.
      transfers.begin(0, result -> {});
    }
    return hangs || isBlockLogged || isLagLogged || behindSince != 0;
  }

  /** Only the master delivers messages and proposes wake-ups. Rule N9. */
  private void leaveToWorkingMember() {
    int successor = new GroupCopies(parts).workingMember();
    if (successor == 0) {
      return;
    }
    if (!isHandOverLogged) {
      isHandOverLogged = true;
      log.warn(
          "Group {}: a machine of this master hangs or loads a checkpoint, so it hands over to node"
              + " {}.",
          parts.context().groupLabel(),
          parts.context().labels().ofNode(successor));
    }
    // The next look repeats a hand-over that was refused.
    transfers.begin(successor, (ProposeCallback & LibraryCallback) result -> {});
  }

  /** Logs once that the machines lag, until they have caught up. */
  private void logLag() {
    if (!isLagLogged) {
      isLagLogged = true;
      log.warn(
          "Group {}: the machines of this master lag by more than {} bytes of decided values, so it"
              + " hands over to another member.",
          parts.context().groupLabel(),
          options.maxUnappliedBytes());
    }
  }

  /** Logs a machine or callback that does not return, and its return. */
  private void logBlockedCode() {
    Optional<String> blocked = blockedFor(LOG_DELAY_NANOS);
    if (blocked.isPresent() != isBlockLogged) {
      isBlockLogged = blocked.isPresent();
      if (isBlockLogged) {
        log.warn("Group {}: {}.", parts.context().groupLabel(), blocked.get());
      } else {
        log.info(
            "Group {}: the blocked machine or callback has returned.",
            parts.context().groupLabel());
      }
    }
  }

  /** Describes a machine or a callback that has not returned; empty if there is none. */
  Optional<String> blocked() {
    return blockedFor(MAX_DELAY_NANOS);
  }

  private Optional<String> blockedFor(long nanos) {
    long machine = applier.machines().calls().blockedNanos();
    if (machine > nanos) {
      int id = applier.machines().calls().calledMachine();
      return Optional.of("machine " + id + " (" + classOf(id) + ")" + hasNotReturned(machine));
    }
    long read = parts.reads().blockedNanos();
    if (read > nanos) {
      return Optional.of("a query or the function of a read" + hasNotReturned(read));
    }
    long callback = proposals.callbacks().blockedNanos();
    Thread calling = proposals.callbacks().thread();
    return callback > nanos && calling != null
        ? Optional.of(
            "a callback of a proposal"
                + hasNotReturned(callback)
                + " and delays the callbacks of all groups; it runs "
                + StuckThreads.codeOf(calling))
        : Optional.empty();
  }

  private String classOf(int machineId) {
    return applier.machines().inOrderOfOptions().stream()
        .filter(machine -> machine.machineId() == machineId)
        .map(machine -> machine.getClass().getName())
        .findFirst()
        .orElse("unknown");
  }

  private static String hasNotReturned(long nanos) {
    return " has not returned for " + Duration.ofNanos(nanos).toSeconds() + " s";
  }
}
