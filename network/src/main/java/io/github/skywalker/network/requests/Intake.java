package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.List;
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
    ProposeResult refusal = admit(proposal.group, proposal.bytes, ofGroup);
    if (refusal != null) {
      return refusal;
    }
    if (submitted == null) {
      List<Proposal> batch = new ArrayList<>();
      submitted = batch;
      batch.add(proposal);
      loop.execute(() -> begin.accept(seal(batch)));
    } else {
      submitted.add(proposal);
    }
    return null;
  }

  /** Like {@link #propose}, for a query that a task of the loop begins. */
  synchronized @Nullable ProposeResult ask(GroupKey group, int bytes, Runnable task) {
    ProposeResult refusal = admit(group, bytes, null);
    if (refusal == null) {
      loop.execute(task);
    }
    return refusal;
  }

  private @Nullable ProposeResult admit(GroupKey group, int bytes, @Nullable Limits ofProposals) {
    return closed != null
        ? ProposeResult.of(Status.INVALID_NODE, closed)
        : places.take(group, bytes, ofProposals, clock.nanos());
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

  /** See {@link Places#release}. */
  synchronized void release(
      GroupKey group, int count, long bytes, boolean isProposal, boolean hasSucceeded) {
    places.release(group, count, bytes, isProposal, hasSucceeded, clock.nanos());
  }

  /** Refuses all later requests. */
  synchronized void close(String why) {
    closed = why;
  }
}
