package io.github.skywalker.machine;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.UnavailableStateException;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Captures the state of a group's machines for checkpoints, digests and queries. */
public final class Captures {

  /** Receives the result of {@link #checkpoint}. Thread: apply loop. */
  public interface Callback {

    /**
     * Returns whether the capture is left out, because it has to wait for {@link #allClosed}. Until
     * the next capture, queries then capture no state.
     */
    default boolean waitsForOthers() {
      return false;
    }

    /** Called with the captured state, which the receiver must close. */
    void captured(Capture capture);

    void failed(Throwable why);
  }

  private final Applier applier;
  private final Executor loop;

  private static final CompletableFuture<Void> NONE_OPEN = CompletableFuture.completedFuture(null);

  /** The snapshots, digests and queries that are not closed yet. Guarded by this object. */
  private int open;

  /** Completes when {@link #open} falls to 0. Guarded by this object. */
  private CompletableFuture<Void> closed = NONE_OPEN;

  /** Whether a checkpoint waits until no captured state is open. Thread: apply loop. */
  private boolean isDraining;

  Captures(Applier applier, Executor loop) {
    this.applier = applier;
    this.loop = loop;
  }

  /**
   * Captures the state of all machines at one instance: after all values that were added before,
   * and before all values that are added later.
   *
   * @param instance the last added instance. Must not be below {@link Applier#heldUpTo}, because a
   *     machine would then capture a later state.
   */
  public void checkpoint(long instance, Callback then) {
    applier
        .queue()
        .inOrder(() -> {
          if (applier.isStopped()
              || applier.appliedUpTo() != instance
              || applier.machines().heldUpTo() > instance) {
            then.failed(new IOException("The state machines are not at instance " + instance));
            return;
          }
          isDraining = then.waitsForOthers();
          if (isDraining) {
            return;
          }
          Capture capture;
          try {
            capture = applier.pipeline().capture(instance);
          } catch (IOException | RuntimeException | Error fault) {
            MemoryAlarm.check(fault);
            callFailed(fault);
            then.failed(fault);
            return;
          }
          // The node may have closed the loop that would write the capture.
          if (applier.isStopped()) {
            try (capture) {
              then.failed(new IOException("The state machines have stopped"));
            }
            return;
          }
          noteOpened();
          capture.whenClosed(this::noteClosed);
          then.captured(capture);
        });
  }

  /**
   * Captures the state of the machines that offer digests, after the last applied instance. The
   * caller must close each captured state. Thread: apply loop, between two values.
   *
   * @return the captured states by machine id; empty if a machine is ahead of the instance
   */
  public SortedMap<Integer, StateDigest> digests() throws IOException {
    return digests(machine -> true);
  }

  /** Like {@link #digests()}, for some of the machines. */
  public SortedMap<Integer, StateDigest> digests(Predicate<StateMachine> which) throws IOException {
    SortedMap<Integer, StateDigest> digests;
    try {
      digests = applier.machines().captureDigests(applier.appliedUpTo(), which);
    } catch (IOException | RuntimeException thrown) {
      callFailed(thrown);
      throw thrown;
    }
    if (applier.isStopped()) { // The node may have closed the loop that would compute them.
      digests.values().forEach(StateDigest::close);
      digests.clear();
    }
    digests.replaceAll((machine, digest) -> counted(digest));
    return digests;
  }

  /** See {@link QueryMachine#captureQuery}. The caller closes the result. Thread: apply loop. */
  public Optional<CapturedQuery> query(QueryMachine machine, byte[] question) throws Exception {
    // The node may have closed the loop that would answer it.
    return applier.isStopped() || isDraining
        ? Optional.empty()
        : machine.captureQuery(question).map(this::counted);
  }

  /**
   * Takes the exception of a call that changes no state: a read, a digest or a snapshot. Stops the
   * machines if it {@link #concernsState}. Thread: any.
   */
  public void callFailed(Throwable thrown) {
    if (applier.isStopped() || !concernsState(thrown)) {
      return;
    }
    StateMachines called = applier.machines();
    loop.execute(() -> {
      if (!applier.isStopped() && applier.machines() == called) {
        applier.fail(
            applier.appliedUpTo() + 1,
            "a machine cannot read its state: " + ExceptionText.quote(thrown),
            thrown);
      }
    });
  }

  /** Returns a future that completes when all captured states are closed. Thread: any. */
  public synchronized CompletableFuture<Void> allClosed() {
    return closed;
  }

  /** Counts a digest until the returned one is closed, and notes its exceptions. */
  private StateDigest counted(StateDigest digest) {
    noteOpened();
    return new StateDigest() {
      @Override
      public byte[] compute() throws IOException {
        return compute(() -> {});
      }

      @Override
      public byte[] compute(Runnable pause) throws IOException {
        try {
          return digest.compute(pause);
        } catch (IOException | RuntimeException thrown) {
          callFailed(thrown);
          throw thrown;
        }
      }

      @Override
      public void close() {
        try {
          digest.close();
        } finally {
          noteClosed();
        }
      }
    };
  }

  /** Counts a query until the returned one is closed. */
  private CapturedQuery counted(CapturedQuery query) {
    noteOpened();
    return new CapturedQuery() {
      @Override
      public byte[] answer() throws Exception {
        return query.answer();
      }

      @Override
      public void close() {
        try {
          query.close();
        } finally {
          noteClosed();
        }
      }
    };
  }

  private synchronized void noteOpened() {
    if (open++ == 0) {
      closed = new CompletableFuture<>();
    }
  }

  private void noteClosed() {
    CompletableFuture<Void> all;
    synchronized (this) {
      if (--open > 0) {
        return;
      }
      all = closed;
      closed = NONE_OPEN;
    }
    all.complete(null); // Outside the lock, because it can close machines.
  }

  /** Returns whether an exception of a machine concerns the state of this replica as a whole. */
  public static boolean concernsState(Throwable thrown) {
    return DamagedStateException.isCauseOf(thrown) || UnavailableStateException.isCauseOf(thrown);
  }
}
