package io.github.skywalker.paxos.node;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.ManagedNode;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.StuckThreads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a node. {@link #begin} closes its stages, one after the other. {@link #await} waits for
 * the end of that, ends the threads, and unlocks the data directory.
 *
 * <p>Code of the application can block for ever. For example, a callback that calls {@code
 * System.exit} waits for the shutdown hook that closes the node. After a timeout, the node closes
 * without waiting for such code. Other threads then call the remaining callbacks, and no machine is
 * called any more.
 */
public final class NodeShutdown {

  private static final Logger log = LoggerFactory.getLogger(NodeShutdown.class);

  /** The time for the remaining steps after the node has ceased to wait for application code. */
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The pause between two checks of a condition that has to be polled. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Member node;
  private final Loops loops;
  private final Collection<Group> groups;
  private final NodeResources resources;
  private final NodePeers peers;
  private final NodeGroups nodeGroups;
  private final @Nullable ManagedNode managed;
  private final RoutedFeeds feeds;
  private final Supplier<CompletableFuture<Void>> endCalls;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** Completed when the node ceases to wait for application code. */
  private final CompletableFuture<Void> late = new CompletableFuture<>();

  /** Whether {@link #await} has closed the node. Guarded by this object. */
  private boolean ended;

  /** The threads that had not ended by then. Guarded by this object. */
  private final List<Thread> remaining = new ArrayList<>();

  public NodeShutdown(
      NodeResources resources,
      NodePeers peers,
      NodeGroups groups,
      @Nullable ManagedNode managed,
      RoutedFeeds feeds,
      Supplier<CompletableFuture<Void>> endCalls) {
    this.endCalls = endCalls;
    this.node = resources.options().self();
    this.loops = resources.loops();
    this.groups = groups.registry.all();
    this.managed = managed;
    this.feeds = feeds;
    this.resources = resources;
    this.peers = peers;
    this.nodeGroups = groups;
  }

  /**
   * Begins to close the node, and does not wait for the end. A second call does nothing. Thread:
   * any.
   *
   * <ol>
   *   <li>An ephemeral node moves its replicas away.
   *   <li>The groups are handed over, and stop.
   *   <li>The log is closed.
   *   <li>The results pass through the loops that run code of the application.
   *   <li>The network is closed. The releases have left by then.
   *   <li>The machines are closed, each after its last call, snapshot and digest.
   * </ol>
   *
   * @return completes after the last step; the threads still run, and the data directory is locked
   */
  public CompletableFuture<Void> begin() {
    CompletableFuture<Void> drained = drain();
    if (!drained.isDone()) { // A group that returned to this node could not remove it.
      loops.ofHeartbeats().execute(nodeGroups.balancer::drain);
    }
    // The next steps call code of the application, which the management loop must not.
    return drained.isDone()
        ? closeStages()
        : drained.thenComposeAsync(nothing -> closeStages(), loops.callbacks());
  }

  private CompletableFuture<Void> drain() {
    return managed == null ? CompletableFuture.completedFuture(null) : managed.drain();
  }

  /** Waits for the first step of {@link #begin}. Must not be called by a thread of the node. */
  public void awaitDrain() {
    long limit = resources.options().managed().map(own -> own.drainTimeout().toNanos()).orElse(0L);
    if (managed == null || nodeGroups.registry.isClosed()) {
      return;
    }
    // The drain decides when it ends. This limit only applies if its loop has stopped.
    long lookedAt;
    do {
      lookedAt = managed.drainLookedAt();
    } while (!loops.awaitUninterruptibly(drain(), limit + REST_NANOS)
        && managed.drainLookedAt() != lookedAt);
  }

  private CompletableFuture<Void> closeStages() {
    feeds.close("the node was closed");
    CompletableFuture<Void> none = CompletableFuture.completedFuture(null);
    // This comes first, so that a step which meets the closed registry is not logged as a failure.
    CompletableFuture<Void> stepsStopped =
        managed == null || nodeGroups.registry.isClosed() ? none : managed.stop();
    if (nodeGroups.registry.close()) {
      resources.machines().announceEnd();
      CompletableFuture<Void> _ =
          stepsStopped
              .thenCompose(nothing -> nodeGroups.close(endCalls, late))
              .thenCompose(nothing -> managed == null ? none : managed.requests.endRequests())
              .thenCompose(nothing -> resources.closeLog())
              .thenCompose(nothing -> finish())
              .whenComplete((nothing, failed) -> {
                if (failed != null) {
                  log.error("Closing node {} failed.", node, printable(failed));
                }
                stopped.complete(null);
              });
    }
    return stopped;
  }

  private CompletableFuture<Void> finish() {
    CompletableFuture<Void> closed = resources.machines().endAll();
    return loops
        .answered()
        .thenRun(peers::close)
        .thenCompose(nothing -> NodeGroups.unlessLate(closed, late));
  }

  /**
   * Closes the node without a drain, and waits for the end. Must not be called by a thread of the
   * node. Can be repeated after an exception.
   *
   * @param timeoutNanos the longest time to wait for application code; the wait also ends when that
   *     code has called {@code System.exit}
   * @return whether all code of the application has returned
   */
  public synchronized boolean await(long timeoutNanos) {
    if (ended) {
      return !late.isDone() || haveRemainingEnded(timeoutNanos);
    }
    long end = resources.clock().nanos() + timeoutNanos;
    var _ = closeStages();
    boolean inTime = isStoppedBefore(end);
    if (!inTime) {
      goOnWithoutApplication();
    }
    peers.close(); // Does nothing if it is closed.
    if (!loops.close(inTime ? Math.max(REST_NANOS, end - resources.clock().nanos()) : REST_NANOS)) {
      late.complete(null);
    }
    groups.forEach(group -> group.proposals().end());
    if (!closeStorage()) {
      log.error(
          "The data directory of node {} stays locked until the threads that use it return:{}",
          node,
          StuckThreads.describe(loops.threadPrefix()));
      remaining.add(
          Thread.ofPlatform().name("closing node " + node).daemon().start(this::closeStorageLater));
    }
    if (late.isDone()) {
      remaining.addAll(StuckThreads.running(loops.threadPrefix()));
    }
    ended = true;
    return !late.isDone();
  }

  private boolean haveRemainingEnded(long timeoutNanos) {
    long end = resources.clock().nanos() + timeoutNanos;
    while (remaining.stream().anyMatch(Thread::isAlive)) {
      if (resources.clock().nanos() - end >= 0 || StuckThreads.isExiting(loops.threadPrefix())) {
        return false;
      }
      var _ = loops.awaitUninterruptibly(new CompletableFuture<>(), CHECK_NANOS);
    }
    return true;
  }

  /** Returns false if the time is over, or if an exit of the JVM waits for this node. */
  private boolean isStoppedBefore(long end) {
    while (!loops.awaitUninterruptibly(stopped, CHECK_NANOS)) {
      if (resources.clock().nanos() - end > 0 || StuckThreads.isExiting(loops.threadPrefix())) {
        return false;
      }
    }
    return true;
  }

  private void goOnWithoutApplication() {
    groups.forEach(group -> group.shutdown().abandonMachines());
    var _ = resources.machines().endAll(); // Also if the log does not close.
    late.complete(null);
    log.error(
        "Node {} closes although code of the application has not returned:{}",
        node,
        StuckThreads.describe(loops.threadPrefix()));
    long end = resources.clock().nanos() + REST_NANOS;
    do {
      loops.replaceStuckThreads(CHECK_NANOS);
      groups.forEach(group -> group.proposals().callbacks().callRest());
      if (managed != null) {
        managed.requests.answerRest();
      }
    } while (!loops.awaitUninterruptibly(stopped, CHECK_NANOS)
        && resources.clock().nanos() - end < 0);
  }

  /** Unlocks the data directory, unless a thread of this node may still use it. */
  private boolean closeStorage() {
    if (!loops.haveWritersEnded()
        || groups.stream().anyMatch(group -> group.applier().isLoading())) {
      return false;
    }
    resources.closeStorage();
    return true;
  }

  private void closeStorageLater() {
    while (!closeStorage()) {
      LockSupport.parkNanos(CHECK_NANOS);
    }
  }
}
