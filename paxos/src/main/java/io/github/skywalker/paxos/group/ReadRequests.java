package io.github.skywalker.paxos.group;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.core.Event;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes the reads of users in one group, asks the replica for their read index, and ends those that
 * time out.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class ReadRequests {
  /** The pause between two searches for read barriers that have timed out. */
  private static final long SWEEP_NANOS = 100_000_000;

  private final ReadBarriers barriers;
  private final GroupLoop groupLoop;
  private final OutcomeHandler outcomeHandler;
  private final RunLoop loop;
  private final Clock clock;
  private final long timeoutNanos;

  /** Whether a search for timed-out read barriers is scheduled. Thread: group loop. */
  private boolean sweeping;

  ReadRequests(
      ReadBarriers barriers,
      GroupLoop groupLoop,
      OutcomeHandler outcomeHandler,
      RunLoop loop,
      Clock clock,
      long timeoutNanos) {
    this.barriers = barriers;
    this.groupLoop = groupLoop;
    this.outcomeHandler = outcomeHandler;
    this.loop = loop;
    this.clock = clock;
    this.timeoutNanos = timeoutNanos;
  }

  /** Returns an instance that the machines have applied, when they are recent enough. */
  public CompletableFuture<Long> readBarrier(ReadConsistency consistency) {
    return consistency == ReadConsistency.LOCAL
        ? barriers.answerWith(outcomeHandler.applier().appliedUpTo())
        : barriers.begin(consistency, null);
  }

  /** Runs a function between two executions, when the machines are recent enough. */
  public <T extends @Nullable Object> CompletableFuture<T> read(
      ReadConsistency consistency, Callable<T> function) {
    return barriers.begin(consistency, function);
  }

  /** Passes a new barrier to the group loop. All its reads share the deadline of the first one. */
  void post(ReadBarriers.Barrier barrier) {
    long deadline = clock.nanos() + timeoutNanos;
    loop.execute(() -> take(barrier, deadline));
  }

  /** Asks for the read index of a barrier. Thread: group loop. */
  private void take(ReadBarriers.Barrier barrier, long deadline) {
    barriers.seal(barrier, deadline);
    sweepLater();
    if (barrier.consistency() == ReadConsistency.LOCAL) {
      outcomeHandler.awaitApplied(barrier, 0);
    } else {
      groupLoop.step(
          new Event.Read(barrier, barrier.consistency() != ReadConsistency.LEASE, deadline));
    }
  }

  private void sweepLater() {
    if (!sweeping) {
      sweeping = true;
      loop.at(
          clock.nanos() + SWEEP_NANOS,
          () -> {
            sweeping = false;
            if (barriers.sweep(clock.nanos())) {
              sweepLater();
            }
          });
    }
  }
}
