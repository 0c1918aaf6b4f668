package io.github.skywalker.coordination;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link Coordination#suspend} and {@link Coordination#resume}. Thread: the loop. */
final class Suspension {
  private static final Logger log = LoggerFactory.getLogger(Suspension.class);

  /** The end of a thread causes no event. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final GroupLink link;
  private final Environment environment;
  private final Claims claims;
  private final List<Runnable> candidates = new ArrayList<>();
  private final List<CompletableFuture<Void>> callers = new ArrayList<>();
  private Environment.Timer timer = () -> {};
  private Environment.Timer handOverTimer = () -> {};
  private Environment.Timer closeTimer = () -> {};

  /** Ends the holds; null unless the grace period is running. */
  private @Nullable Runnable endOfGrace;

  Suspension(GroupLink link, Claims claims) {
    this.link = link;
    this.environment = link.environment();
    this.claims = claims;
  }

  /** Replaces the time and the condition of an earlier call. */
  void begin(long graceNanos, BooleanSupplier hasWorkEnded, CompletableFuture<Void> result) {
    timer.cancel();
    callers.add(result);
    endOfGrace = () -> endHolds(hasWorkEnded);
    awaitWork(environment.nanos() + graceNanos, hasWorkEnded);
  }

  private void awaitWork(long deadline, BooleanSupplier hasWorkEnded) {
    if (hasWorkEnded.getAsBoolean()) {
      endGrace();
    } else if (environment.nanos() - deadline >= 0) {
      log.warn(
          "A job still runs, or a lock is not closed. The holders in the group {} are now told of"
              + " their loss. Successors begin when the work or this process has ended.",
          link.group().name());
      endGrace();
    } else {
      timer = environment.schedule(POLL_NANOS, () -> awaitWork(deadline, hasWorkEnded));
    }
  }

  /** Ends the grace period now, if it is running. */
  void endGrace() {
    if (endOfGrace != null) {
      endOfGrace.run();
    }
  }

  private void endHolds(BooleanSupplier hasWorkEnded) {
    cancel();
    claims.retain(true);
    answer(
        claims.stop(() -> new NodeException(Status.UNAVAILABLE, "The Coordination is suspended")));
    handOverAfter(hasWorkEnded); // Also work that has begun just before the holds ended.
  }

  private void handOverAfter(BooleanSupplier hasWorkEnded) {
    if (hasWorkEnded.getAsBoolean()) {
      claims.retain(false);
    } else {
      handOverTimer = environment.schedule(POLL_NANOS, () -> handOverAfter(hasWorkEnded));
    }
  }

  /** For a close without a suspension: no hold waits for the work under another one. */
  void handOverEachAfterItsWork(Thread closer) {
    claims.retainUsedBesides(closer);
    pollWork();
  }

  private void pollWork() {
    closeTimer = environment.schedule(POLL_NANOS, this::pollWork);
    claims.handOverUnused(); // The last hand-over cancels the timer.
  }

  private void answer(CompletableFuture<Void> end) {
    callers.forEach(result -> link.deliver(end, result));
    callers.clear();
  }

  void afterResume(Runnable candidate) {
    candidates.add(candidate);
  }

  /** Holds that have already ended still wait for their work. */
  void resume() {
    if (endOfGrace != null) {
      timer.cancel();
      endOfGrace = null;
      answer(CompletableFuture.completedFuture(null));
    }
    claims.resume();
    candidates.forEach(environment::execute);
    candidates.clear();
  }

  void cancel() {
    closeTimer.cancel();
    handOverTimer.cancel();
    timer.cancel();
    endOfGrace = null;
  }
}
