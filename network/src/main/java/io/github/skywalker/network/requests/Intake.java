package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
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
            : places.take(group, bytes, null, clock.nanos());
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

  /** Frees the place of a query. */
  synchronized void release(GroupKey group, int bytes, boolean hasSucceeded) {
    places.release(group, 1, bytes, false, hasSucceeded, clock.nanos());
  }

  /** See {@link Places#release(List, long)}. */
  synchronized boolean release(List<Proposal> proposals) {
    return places.release(proposals, clock.nanos());
  }

  /** See {@link Places#forgetIdle}. */
  synchronized void forgetIdle() {
    places.forgetIdle();
  }

  synchronized boolean hasRoom(GroupKey group) {
    return places.hasRoom(group);
  }

  /**
   * Adds a future that {@link #offerRoom} completes. Returns false if the intake is closed.
   *
   * @param ifRoom runs on the loop if the group has room now. Otherwise a release follows.
   */
  synchronized boolean awaitRoom(GroupKey group, CompletableFuture<Void> waiter, Runnable ifRoom) {
    if (closed != null) {
      return false;
    }
    places.addWaiter(group, waiter, clock.nanos());
    if (places.hasRoom(group)) {
      loop.execute(ifRoom);
    }
    return true;
  }

  /**
   * Completes the present waiters of a group in turn, while their actions leave room. Thread: that
   * of the callbacks.
   */
  void offerRoom(GroupKey group) {
    for (int left = waitersOf(group); left > 0; left--) {
      CompletableFuture<Void> next = nextWaiter(group);
      if (next == null) {
        return;
      }
      next.complete(null);
    }
  }

  private synchronized int waitersOf(GroupKey group) {
    return places.waitersOf(group);
  }

  private synchronized @Nullable CompletableFuture<Void> nextWaiter(GroupKey group) {
    return places.nextWaiter(group);
  }

  /** Refuses all later requests. */
  synchronized void close(String why) {
    closed = why;
  }
}
