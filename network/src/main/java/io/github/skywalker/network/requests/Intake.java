package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RoomWaiters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits the requests to the groups of one shard, and passes them to the loop of the router. The
 * callers of different shards share no lock.
 *
 * <p>Thread: any.
 */
final class Intake {

  private final Executor loop;
  private final Clock clock;
  private final Consumer<List<Proposal>> begin;

  // Guarded by `this`.
  private final Places places;
  private @Nullable String closed;

  /** The proposals for a task of the loop that has not begun; null if there is no such task. */
  private @Nullable List<Proposal> submitted;

  /**
   * Creates an open intake.
   *
   * @param begin takes admitted proposals on the loop
   */
  Intake(Executor loop, Clock clock, Places places, Consumer<List<Proposal>> begin) {
    this.loop = loop;
    this.clock = clock;
    this.places = places;
    this.begin = begin;
  }

  /** Counts a proposal and passes it to the loop, before any {@link #close}; or refuses it. */
  synchronized @Nullable ProposeResult propose(Proposal proposal, Limits ofGroup) {
    ProposeResult refusal = admit(proposal, ofGroup);
    if (refusal == null) {
      submit(proposal);
    }
    return refusal;
  }

  /** Counts a proposal, or returns its refusal. */
  synchronized @Nullable ProposeResult admit(Proposal proposal, Limits ofGroup) {
    if (closed != null) {
      return ProposeResult.of(Status.INVALID_NODE, closed);
    }
    proposal.intake = this;
    proposal.admittedAt = clock.nanos();
    return places.admit(proposal, ofGroup);
  }

  /** Passes a proposal to the loop, which any intake has admitted. */
  synchronized void submit(Proposal proposal) {
    if (submitted == null) {
      List<Proposal> batch = new ArrayList<>();
      submitted = batch;
      batch.add(proposal);
      loop.execute(() -> begin.accept(seal(batch)));
    } else {
      submitted.add(proposal);
    }
  }

  /** Like {@link #propose}, for a query that a task of the loop begins. */
  synchronized @Nullable ProposeResult ask(GroupKey group, int bytes, Runnable task) {
    ProposeResult refusal =
        closed != null
            ? ProposeResult.of(Status.INVALID_NODE, closed)
            : places.admitQuery(group, bytes, clock.nanos());
    if (refusal == null) {
      loop.execute(task);
    }
    return refusal;
  }

  @SuppressWarnings("ReferenceEquality")
  private synchronized List<Proposal> seal(List<Proposal> batch) {
    if (submitted == batch) {
      submitted = null;
    }
    return batch;
  }

  /** Lets later proposals go to a new task. */
  synchronized void seal() {
    submitted = null;
  }

  /** See {@link Places#releaseQuery}. */
  synchronized @Nullable RoomWaiters release(GroupKey group, int bytes, boolean hasSucceeded) {
    return places.releaseQuery(group, bytes, hasSucceeded, clock.nanos());
  }

  /** See {@link Places#release(List, long)}. */
  synchronized @Nullable RoomWaiters release(List<Proposal> proposals) {
    return places.release(proposals, clock.nanos());
  }

  /** See {@link Places#forgetIdle}. */
  synchronized void forgetIdle() {
    places.forgetIdle();
  }

  synchronized boolean hasRoom(GroupKey group) {
    return places.hasRoom(group, clock.nanos());
  }

  private synchronized boolean dependsOnOthers(GroupKey group) {
    return places.dependsOnOthers(group, clock.nanos());
  }

  /**
   * Adds a future that {@code callbacks} completes when the group has room. Returns false if the
   * intake is closed.
   */
  synchronized boolean awaitRoom(GroupKey group, CompletableFuture<Void> room, Executor callbacks) {
    if (closed != null) {
      return false;
    }
    RoomWaiters waiters =
        places.waitersOf(
            group,
            clock.nanos(),
            line ->
                new RoomWaiters(
                    () -> hasRoom(group), () -> dependsOnOthers(group), line, callbacks));
    waiters.add(room);
    if (hasRoom(group) || dependsOnOthers(group)) { // Otherwise a release follows.
      loop.execute(waiters::offerSoon);
    }
    return true;
  }

  /** Refuses all later requests. */
  synchronized void close(String why) {
    closed = why;
  }
}
