package io.github.skywalker.paxos.managed.catalog;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.base.Throwables;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The asynchronous steps in progress, at most one for each key. After a failure, the key stays busy
 * for a pause, so that the step is repeated slowly.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
public final class Tasks {
  // The keys of steps that concern no single group. Other keys are the ids of groups.
  public static final int PLAN = -1;
  public static final int REGISTER = -2;
  public static final int LIST = -3;
  static final int SIZES = -4;
  public static final int ARRIVAL = -6;
  public static final int FORGET = -7;

  /** Is longer than the time in which a command to the catalog fails. */
  private static final Duration SLOW = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(50);

  private static final Logger log = LoggerFactory.getLogger(Tasks.class);

  private final RunLoop loop;
  private final Labels labels;
  private final Clock clock;
  private final long pauseNanos;
  private final Runnable ended;
  private final Set<Integer> busy = new HashSet<>();

  private record Step(String description, long began) {}

  /** The steps in progress. Thread: any. */
  private final Map<Integer, Step> running = new ConcurrentSkipListMap<>();

  private final SortedMap<Integer, String> failures = new ConcurrentSkipListMap<>();
  private boolean isStopped;

  /**
   * Creates an empty set.
   *
   * @param ended called when a step has succeeded
   */
  public Tasks(RunLoop loop, Clock clock, Duration pause, Runnable ended, Labels labels) {
    this.loop = loop;
    this.labels = labels;
    this.clock = clock;
    this.pauseNanos = pause.toNanos();
    this.ended = ended;
  }

  public boolean isBusy(int key) {
    return busy.contains(key);
  }

  /** Begins a step, unless the key is busy. */
  public void run(int key, String description, Supplier<? extends CompletableFuture<?>> step) {
    if (isStopped || !busy.add(key)) {
      return;
    }
    running.put(key, new Step(description, clock.nanos()));
    var _ = step.get().whenCompleteAsync((_, failure) -> end(key, description, failure), loop);
  }

  private void end(int key, String description, @Nullable Throwable failure) {
    running.remove(key);
    if (failure == null) {
      failures.remove(key);
      busy.remove(key);
      ended.run();
    } else if (!isStopped) {
      failed(key, description + " has failed: " + reasonOf(failure), failure);
    }
  }

  /**
   * Describes the failure of a step. The library explains its own in an {@link IOException} or a
   * {@link NodeException}. Any other one may come from the application.
   */
  public static String reasonOf(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    return (cause instanceof IOException || cause instanceof NodeException)
            && cause.getMessage() != null
        ? cause.getMessage()
        : ExceptionText.quote(cause);
  }

  /**
   * Asks a question as a step. The answer no is not a failure, but the key stays busy for a pause.
   *
   * @param yes called if the answer is yes
   */
  public void poll(
      int key, String description, Supplier<CompletableFuture<Boolean>> question, Runnable yes) {
    runIf(key, description, question, () -> CompletableFuture.completedFuture(key).thenRun(yes));
  }

  /** Like {@link #poll}, and the step continues after the answer yes. */
  public void runIf(
      int key,
      String description,
      Supplier<CompletableFuture<Boolean>> question,
      Supplier<CompletableFuture<Void>> yes) {
    Function<Boolean, CompletableFuture<Void>> next =
        isYes ->
            isYes && !isStopped ? yes.get() : Completions.at(loop, clock.nanos() + POLL.toNanos());
    run(key, description, () -> question.get().thenComposeAsync(next, loop));
  }

  private void failed(int key, String why, Throwable failure) {
    if (failures.put(key, why) == null) {
      log.warn(
          "{}{}. It is tried again.", key < 0 ? "" : "Group " + labels.ofGroup(key) + ": ", why);
    }
    if (log.isDebugEnabled()) {
      log.debug("The step {} has failed.", key, printable(failure));
    }
    loop.at(clock.nanos() + pauseNanos, () -> busy.remove(key));
  }

  /** Forgets the failure of a step that is no longer needed. */
  public void settled(int key) {
    if (!busy.contains(key)) {
      failures.remove(key);
    }
  }

  /** Returns the reason of each step whose last attempt has failed, by key. Thread: any. */
  public SortedMap<Integer, String> failures() {
    return failures;
  }

  /** Describes each step that has not ended for a long time, by key. Thread: any. */
  public SortedMap<Integer, String> slow() {
    SortedMap<Integer, String> slow = new TreeMap<>();
    long now = clock.nanos();
    running.forEach((key, step) -> {
      if (now - step.began > SLOW.toNanos()) {
        slow.put(
            key,
            step.description
                + " has not ended within "
                + SLOW.toSeconds()
                + " s. If that lasts, look for a GroupType or a snapshot that does not return"
                + " on this node");
      }
    });
    return slow;
  }

  public void stop() {
    isStopped = true;
  }
}
