package io.github.skywalker.coordination;

import io.github.skywalker.api.ControlResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of this process in an election. The candidate stands again after each term, until it is
 * closed.
 *
 * <p>Thread: any. No method blocks.
 */
public final class Candidacy implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Candidacy.class);

  /** The work of a leader. */
  @FunctionalInterface
  public interface Task {
    /**
     * Called at the start of each term, on a thread that it may keep. Work while {@link
     * Hold#isHeld}; the end of the term interrupts the thread. Or start the work elsewhere, stop it
     * in {@link Hold#onLoss}, and return: the term continues. The next term of this candidate
     * begins only after the call has returned, or has closed the hold.
     *
     * @throws Exception ends the term, and is logged
     */
    void lead(Hold leadership) throws Exception;
  }

  private final ProcessSession session;
  private final String queue;
  private final Task task;
  private volatile @Nullable Hold leadership;
  private volatile boolean isClosed;

  /** Thread: the loop. */
  private @Nullable Term term;

  Candidacy(ProcessSession session, String queue, Task task) {
    this.session = session;
    this.queue = queue;
    this.task = task;
  }

  /**
   * Returns the present term, with its token, only while this candidate leads. A close or a
   * suspension hands it over only after the {@linkplain Coordination#runJob job} of the caller has
   * ended.
   */
  public Optional<Hold> leadership() {
    return Optional.ofNullable(leadership).filter(Hold::enter);
  }

  private void endTerm() {
    Optional.ofNullable(leadership).ifPresent(Hold::lose);
  }

  /** Leaves the election. A leader hands over as soon as its callbacks have returned. */
  @Override
  public void close() {
    isClosed = true;
    endTerm();
    session.environment.execute(() -> {
      endTerm(); // It may have been granted just now.
      if (term != null) {
        session.claims.withdraw(term);
      }
    });
  }

  /** Thread: the loop. */
  void stand() {
    if (isClosed || session.isClosed()) {
      return;
    }
    if (session.claims.isStopped()) {
      session.suspension.afterResume(this::stand);
    } else {
      term = new Term();
      session.claims.add(term);
    }
  }

  private final class Term extends Claims.Claim {
    private volatile boolean hasFailed;

    Term() {
      super(queue, true);
    }

    @Override
    void granted(Hold hold) {
      if (isClosed) {
        hold.lose();
        return;
      }
      leadership = hold;
      session.environment.callBack(() -> {
        if (!hold.lead(task) && hold.isHeld()) {
          hasFailed = true;
          hold.lose();
        }
      });
    }

    @Override
    void refused(Throwable reason) {
      if (session.claims.isStopped()) {
        stand();
      } else {
        log.warn(
            "This process cannot stand for {}: {}",
            queue.substring(1),
            ControlResult.ofFailure(reason).detail());
        session.environment.schedule(session.leaseNanos, Candidacy.this::stand);
      }
    }

    /** The pause keeps a single candidate from repeating a task that always throws. */
    @Override
    void handedOver() {
      session.environment.schedule(hasFailed ? session.leaseNanos / 5 : 0, Candidacy.this::stand);
    }
  }
}
