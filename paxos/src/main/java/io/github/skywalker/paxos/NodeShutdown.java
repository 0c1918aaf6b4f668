package io.github.skywalker.paxos;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.masters.ClosingHandOver;
import io.github.skywalker.paxos.masters.MasterBalancer;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeStorage;
import io.github.skywalker.paxos.runtime.StuckThreads;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a node. {@link #begin} stops its parts, one after the other. {@link #await} waits for the
 * end of that, ends the threads, and unlocks the data directory.
 *
 * <p>Code of the application can block for ever. For example, a callback that calls {@code
 * System.exit} waits for the shutdown hook that closes the node. After a timeout, the node closes
 * without waiting for such code. Other threads then call the remaining callbacks, and no machine is
 * called any more.
 */
final class NodeShutdown {

  private static final Logger log = LoggerFactory.getLogger(NodeShutdown.class);

  /** The hand-over ends when no other node has taken over a group for this long. */
  private static final long HAND_OVER_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The longest time in which other nodes may take over the groups that this node leads. */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time for the remaining steps after the node has ceased to wait for application code. */
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The pause between two checks of a condition that has to be polled. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final String node;
  private final Loops loops;
  private final Clock clock;
  private final BulkMembershipChange bulkChange;
  private final MasterBalancer masterBalancer;
  private final HeartbeatLoop heartbeatLoop;
  private final Collection<Group> groups;
  private final LogWriter writer;
  private final Network network;
  private final NodeStorage storage;

  private final AtomicBoolean begun = new AtomicBoolean();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** Completed when the node ceases to wait for application code. */
  private final CompletableFuture<Void> late = new CompletableFuture<>();

  /** Whether {@link #await} has closed the node. Guarded by this object. */
  private boolean ended;

  NodeShutdown(
      String node,
      Loops loops,
      Clock clock,
      BulkMembershipChange bulkChange,
      MasterBalancer masterBalancer,
      HeartbeatLoop heartbeatLoop,
      Collection<Group> groups,
      LogWriter writer,
      Network network,
      NodeStorage storage) {
    this.node = node;
    this.loops = loops;
    this.clock = clock;
    this.bulkChange = bulkChange;
    this.masterBalancer = masterBalancer;
    this.heartbeatLoop = heartbeatLoop;
    this.groups = groups;
    this.writer = writer;
    this.network = network;
    this.storage = storage;
  }

  /** Returns whether the node is being closed, and refuses all requests. Thread: any. */
  boolean hasBegun() {
    return begun.get();
  }

  /**
   * Begins to close the node, and does not wait for the end. A second call does nothing. Thread:
   * any.
   *
   * <ol>
   *   <li>The node hands over the groups that it leads.
   *   <li>The groups stop: they answer all pending requests, and release the remaining ballots.
   *   <li>The log is closed.
   *   <li>The results pass through the loops that run code of the application.
   *   <li>The network is closed. The releases have left by then.
   * </ol>
   *
   * @return completes after the last step; the threads still run, and the data directory is locked
   */
  CompletableFuture<Void> begin() {
    if (begun.compareAndSet(false, true)) {
      CompletableFuture<Void> unused =
          unlessLate(bulkChange.end()) // Runs on the loop that adds groups: none is added later.
              .thenCompose(nothing -> unlessLate(handOver()))
              .thenRun(heartbeatLoop::stop)
              .thenCompose(nothing -> unlessLate(stopGroups()))
              .thenCompose(
                  nothing -> loops.stepped()) // Needed if stopGroups() has not finished in time.
              .thenCompose(nothing -> closeLog(writer))
              .thenCompose(nothing -> loops.answered())
              .thenRun(network::close)
              .whenComplete(
                  (nothing, failed) -> {
                    if (failed != null) {
                      log.error("Closing node {} failed.", node, failed);
                    }
                    stopped.complete(null);
                  });
    }
    return stopped;
  }

  /** Completes when a stage ends, or when the node ceases to wait for application code. */
  private CompletableFuture<Void> unlessLate(CompletableFuture<Void> stage) {
    return CompletableFuture.anyOf(stage, late).thenApply(nothing -> null);
  }

  /**
   * Hands over all groups in which this node is master, so that they need not wait for an election.
   * Completes after a limited time in any case, since the other nodes may be down, too.
   */
  private CompletableFuture<Void> handOver() {
    return new ClosingHandOver(
            loops.ofHeartbeats(),
            clock,
            groups,
            masterBalancer.close(),
            HAND_OVER_PATIENCE_NANOS,
            HAND_OVER_NANOS)
        .begin();
  }

  private CompletableFuture<Void> stopGroups() {
    CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
    for (Group group : groups) {
      CompletableFuture<Void> each = new CompletableFuture<>();
      group.shutdown().stop(() -> each.complete(null));
      all = all.thenCombine(each, (one, other) -> null);
    }
    return all;
  }

  /** Closes the log. The future also completes if that fails; the failure is logged. */
  static CompletableFuture<Void> closeLog(LogWriter writer) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    writer.close(
        failed -> {
          if (failed != null) {
            log.warn("The log could not be closed properly: {}", failed.getMessage());
          }
          closed.complete(null);
        });
    return closed;
  }

  /**
   * Closes the node, and waits for the end. Must not be called by a thread of the node. Can be
   * repeated after an exception.
   *
   * @param timeoutNanos the longest time to wait for application code; the wait also ends when that
   *     code has called {@code System.exit}
   * @return whether all code of the application has returned in time
   */
  synchronized boolean await(long timeoutNanos) {
    if (ended) {
      return !late.isDone();
    }
    long end = System.nanoTime() + timeoutNanos;
    var unused = begin();
    boolean inTime = isStoppedBefore(end);
    if (!inTime) {
      goOnWithoutApplication();
    }
    network.close(); // Does nothing if it is closed.
    if (!loops.close(inTime ? Math.max(REST_NANOS, end - System.nanoTime()) : REST_NANOS)) {
      late.complete(null);
    }
    groups.forEach(group -> group.proposals().end());
    if (!closeStorage()) {
      log.error(
          "The data directory of node {} stays locked until the threads that use it return:{}",
          node,
          StuckThreads.describe(loops.threadPrefix()));
      Thread later = new Thread(this::closeStorageLater, "closing node " + node);
      later.setDaemon(true);
      later.start();
    }
    ended = true;
    return !late.isDone();
  }

  /** Returns false if the time is over, or if an exit of the JVM waits for this node. */
  private boolean isStoppedBefore(long end) {
    while (!isStoppedWithin(CHECK_NANOS)) {
      if (System.nanoTime() - end > 0 || StuckThreads.isExiting(loops.threadPrefix())) {
        return false;
      }
    }
    return true;
  }

  private boolean isStoppedWithin(long nanos) {
    try {
      Uninterruptibles.getUninterruptibly(stopped, nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException notYet) {
      return false;
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private void goOnWithoutApplication() {
    groups.forEach(group -> group.shutdown().abandonMachines());
    late.complete(null);
    log.error(
        "Node {} closes although code of the application has not returned:{}",
        node,
        StuckThreads.describe(loops.threadPrefix()));
    long end = System.nanoTime() + REST_NANOS;
    do {
      loops.replaceStuckThreads(CHECK_NANOS);
      groups.forEach(group -> group.proposals().answerRest());
    } while (!isStoppedWithin(CHECK_NANOS) && System.nanoTime() - end < 0);
  }

  /** Unlocks the data directory, unless a thread of this node may still use it. */
  private boolean closeStorage() {
    if (!loops.haveWritersEnded()
        || groups.stream().anyMatch(group -> group.applier().isLoading())) {
      return false;
    }
    try {
      storage.close();
    } catch (IOException failed) {
      log.warn("The data directory could not be closed properly: {}", failed.getMessage());
    }
    return true;
  }

  private void closeStorageLater() {
    while (!closeStorage()) {
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }
}
