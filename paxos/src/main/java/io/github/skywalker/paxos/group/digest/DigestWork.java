package io.github.skywalker.paxos.group.digest;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.paxos.protocol.budget.DigestSchedule;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.util.Clock;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongFunction;

/**
 * Computes the digests of a node within its budget, and chooses the rounds that have digests. Rules
 * Q18, Q19. Thread: any.
 */
public final class DigestWork {

  /** The budget is asked after this much work. */
  private static final long PIECE_NANOS = 2_000_000;

  private final IntFunction<Executor> loops;
  private final Clock clock;
  private final BackgroundWork work;
  private final Runnable awaitBudget;

  /** Guarded by this object, as are its rounds. See {@link #now}. */
  final DigestSchedule schedule;

  /**
   * Creates the work of a node.
   *
   * @param loops returns the loop that computes the digests of a group, which may take long
   * @param awaitBudget blocks until a digest may continue
   */
  public DigestWork(
      IntFunction<Executor> loops, Clock clock, BackgroundWork work, Runnable awaitBudget) {
    this.loops = loops;
    this.clock = clock;
    this.work = work;
    this.awaitBudget = awaitBudget;
    this.schedule = new DigestSchedule(clock.nanos());
  }

  /** Calls the schedule, or the rounds of a group, with the present time. */
  synchronized <T> T now(LongFunction<T> call) {
    return call.apply(clock.nanos());
  }

  /** See {@link DigestSchedule#captured}. */
  synchronized void captured(long nanos) {
    schedule.captured(nanos, clock.nanos());
  }

  /** See {@link DigestSchedule.Rounds#begin}. */
  synchronized void begin(DigestSchedule.Rounds rounds) {
    rounds.begin(clock.nanos());
  }

  /** Counts work for the present round of a group. */
  void worked(DigestSchedule.Rounds rounds, long nanos) {
    work.worked(BackgroundJob.DIGEST, nanos);
    synchronized (this) {
      rounds.worked(nanos, clock.nanos());
    }
  }

  /** Runs a computation in the background. It gets the pause to call after each small piece. */
  void execute(int group, DigestSchedule.Rounds rounds, Consumer<Runnable> computation) {
    loops
        .apply(group)
        .execute(() -> {
          awaitBudget.run();
          Pause pause = new Pause(rounds);
          try {
            computation.accept(pause);
          } finally {
            worked(rounds, clock.nanos() - pause.begunAt);
          }
        });
  }

  /** Thread: the one that computes. */
  private final class Pause implements Runnable {
    private final DigestSchedule.Rounds rounds;
    private long begunAt = clock.nanos();

    Pause(DigestSchedule.Rounds rounds) {
      this.rounds = rounds;
    }

    @Override
    public void run() {
      long nanos = clock.nanos() - begunAt;
      if (nanos >= PIECE_NANOS) {
        worked(rounds, nanos);
        awaitBudget.run();
        begunAt = clock.nanos();
      }
      if (work.hasEnded()) {
        throw new CancellationException("The node closes");
      }
    }
  }
}
