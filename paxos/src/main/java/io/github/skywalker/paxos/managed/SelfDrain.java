package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.moves.RescueWatch;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogNode.Departure;
import io.github.skywalker.util.OptionNames;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of the close of an ephemeral node: it waits until the cluster has taken its
 * replicas. Beyond its timeout, it waits only for the groups that depend on it, until they have
 * moved or the process is killed. Rules G25, J12.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class SelfDrain {
  private static final long LOOK_NANOS = 20_000_000;

  /** The pause between two looks at all groups, unless the time seems to be over. */
  private static final long WATCH_NANOS = 500_000_000;

  private static final long REPORT_NANOS = 5_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(SelfDrain.class);

  private final ManagedOptions options;
  private final ClusterView view;
  private final Newcomers newcomers;
  private final AtomicBoolean hasBegun = new AtomicBoolean();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private Departure departure = Departure.STAYS;
  private long watchAt;
  private long reportAt;

  /** The last look at which another node could take over. */
  private long neededAt;

  /** Thread: any. */
  private volatile long lookedAt;

  SelfDrain(ClusterView view, Newcomers newcomers) {
    this.options = view.options();
    this.view = view;
    this.newcomers = newcomers;
  }

  /** Completes when the node may close; at once unless it is ephemeral. Thread: any. */
  CompletableFuture<Void> begin() {
    if (!options.ephemeral()) {
      ended.complete(null);
    } else if (hasBegun.compareAndSet(false, true)) {
      long now = view.now();
      view.loop().execute(() -> start(now));
    }
    return ended;
  }

  /** Returns when the drain has last looked at the cluster. Thread: any. */
  long lookedAt() {
    return lookedAt;
  }

  /** Returns the departure that the catalog must note for this node. */
  Departure departure() {
    return departure;
  }

  /** Returns why the node is not ready; null before its drain. Thread: any. */
  @Nullable String obstacle() {
    return hasBegun.get() ? "this node is closing, and moves its replicas away" : null;
  }

  private void start(long now) {
    watchAt = now;
    reportAt = now;
    neededAt = now;
    look(now, new RescueWatch(view));
  }

  private void look(long began, RescueWatch rescue) {
    long now = view.now();
    lookedAt = now;
    if (!newcomers.tryClose(now - began)) {
      view.loop().at(now + LOOK_NANOS, () -> look(began, rescue));
      return;
    }
    long timeout = options.drainTimeout().toNanos();
    departure = 3 * (now - began) < 2 * timeout ? Departure.LEAVING : Departure.OVERDUE;
    if (now - watchAt >= 0 || isOver(began, rescue, now)) {
      rescue.update(now);
      watchAt = now + WATCH_NANOS;
    }
    CatalogState state = view.catalog();
    CatalogNode row = state.node(view.self());
    int left = state.replicasOn(view.self());
    boolean isLast = state.nodes().noneMatch(this::mayTakeOver);
    neededAt = isLast ? neededAt : now;
    if (row == null || (left == 0 && !Placement.Site.stays(row))) {
      ended.complete(null);
    } else if (isLast && !informsOthers(state, now)) {
      log.info("No other node stays, so the replicas of this node end with its disk.");
      ended.complete(null);
    } else if (isOver(began, rescue, now)) {
      log.warn(
          "This node closes with {} replicas, because they have not moved within {}. \"skywalker"
              + " status\" on another node shows the cause. Their groups lack a member until it is"
              + " replaced, and {} of them lose their majority or their last state.",
          left,
          OptionNames.of(
              isAtLimit(now - began)
                  ? "ManagedOptions.maxDrainTime"
                  : "ManagedOptions.drainTimeout"),
          rescue.dependents());
      ended.complete(null);
    } else {
      if (now - reportAt >= 0) {
        reportAt = now + REPORT_NANOS;
        report(left, rescue.dependents(), now - began >= timeout, state.isPaused());
      }
      view.loop().at(now + LOOK_NANOS, () -> look(began, rescue));
    }
  }

  private static void report(int left, int dependents, boolean isLate, boolean isPaused) {
    String text =
        "This node moves its {} replicas away before it closes. Without it, {} of these groups"
            + " would lose their majority or their last state.";
    if (isLate) {
      log.warn(
          text + " It stays until they have moved. Do not kill it; see \"skywalker status\"{}.",
          left,
          dependents,
          isPaused ? ", or run \"skywalker resume-moves\"" : "");
    } else {
      log.info(text, left, dependents);
    }
  }

  private boolean isOver(long began, RescueWatch rescue, long now) {
    return (rescue.dependents() == 0 && now - began >= options.drainTimeout().toNanos())
        || isAtLimit(now - began);
  }

  private boolean isAtLimit(long nanos) {
    return options.maxDrainTime().filter(limit -> nanos >= limit.toNanos()).isPresent();
  }

  /**
   * Whether other closing nodes may still need the catalog, to learn that no node stays. The last
   * heartbeat of this node would also tell them, but can be lost.
   */
  private boolean informsOthers(CatalogState state, long now) {
    return now - neededAt < view.leaseNanos()
        && state
            .nodes()
            .map(node -> node.getMember().getNode())
            .anyMatch(id -> id != view.self() && view.isUp(id));
  }

  private boolean mayTakeOver(CatalogNode node) {
    int id = node.getMember().getNode();
    return id != view.self()
        && Placement.Site.stays(node)
        && !node.getWitness()
        && !view.peers().hasClosed(id);
  }
}
