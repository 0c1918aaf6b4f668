package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The proposals of a router that are repeated with one request id until their outcome is known. A
 * {@link Session} repeats a proposal only while that session lasts, and not after a refusal. A
 * proposal keeps its place in the bounds of the router over all its attempts.
 *
 * <p>Thread: the loop of the router.
 */
final class Repetitions {
  private static final long FIRST_PAUSE_NANOS = 10_000_000;
  private static final long MAX_PAUSE_NANOS = 500_000_000;

  /** The time after the deadline in which a cancellation can still make the outcome known. */
  private static final long GRACE_NANOS = 90_000_000;

  /** A proposal over all its attempts. */
  private static final class Request {
    final byte[] value;
    final long deadline;
    long pauseNanos = FIRST_PAUSE_NANOS;

    /** The last result that has left the outcome unknown; null if no attempt can be executed. */
    @Nullable ProposeResult unknown;

    /** Ends the present pause, or the wait of the caller for the present attempt. */
    RunLoop.@Nullable Timer timer;

    Request(byte[] value, long deadline) {
      this.value = value;
      this.deadline = deadline;
    }

    void cancelTimer() {
      requireNonNull(timer).cancel();
    }
  }

  private final RunLoop loop;
  private final Clock clock;
  private final SplittableRandom random;
  private final Consumer<Proposal> begin;
  private final BiConsumer<GroupKey, Runnable> callBack;

  /** The requests, by their present or next attempt. */
  private final Map<Proposal, Request> requests = new LinkedHashMap<>();

  /**
   * Creates the repetitions of a router.
   *
   * @param begin adds a further attempt to its session
   * @param callBack runs a task among the callbacks of a group
   */
  Repetitions(
      RunLoop loop,
      Clock clock,
      SplittableRandom random,
      Consumer<Proposal> begin,
      BiConsumer<GroupKey, Runnable> callBack) {
    this.loop = loop;
    this.clock = clock;
    this.random = random;
    this.begin = begin;
    this.callBack = callBack;
  }

  /** Returns the first attempt of a proposal. Its callback must ignore a second result. */
  Proposal first(Proposal asked, long now) {
    Request request = new Request(requireNonNull(asked.value), now + asked.timeoutNanos);
    ProposeOptions how =
        asked.how.requestId().isPresent()
            ? asked.how
            : asked.how.withRequestId(
                new RequestId(clock.wallMillis(), random.nextLong(Long.MAX_VALUE)));
    Proposal attempt =
        new Proposal(asked.group, request.value, how, asked.timeoutNanos, asked.callback);
    requests.put(attempt, request);
    limitWait(attempt, request);
    return attempt;
  }

  /** A session can take twice the timeout, and longer behind other proposals. */
  private void limitWait(Proposal attempt, Request request) {
    request.timer =
        loop.at(
            request.deadline + GRACE_NANOS,
            () -> {
              ProposeResult late =
                  ProposeResult.of(
                      Status.TIMEOUT,
                      attempt.group
                          + " has not answered before the deadline, so it is unknown whether the"
                          + " request "
                          + attempt.how.requestId().orElseThrow()
                          + " is executed");
              callBack.accept(attempt.group, () -> attempt.callback.done(late));
            });
  }

  /** Keeps the ended attempts that are repeated, and returns all other proposals. */
  List<Proposal> withoutRepeated(List<Proposal> ended) {
    if (requests.isEmpty()) {
      return ended;
    }
    List<Proposal> others = new ArrayList<>(ended.size());
    for (Proposal attempt : ended) {
      Request request = requests.remove(attempt);
      if (request == null || !repeat(attempt, request)) {
        others.add(attempt);
      }
    }
    return others;
  }

  /** Returns false if the attempt was the last one. It then has the result of the request. */
  private boolean repeat(Proposal attempt, Request request) {
    request.cancelTimer();
    ProposeResult result = requireNonNull(attempt.result);
    long next = clock.nanos() + request.pauseNanos;
    boolean canHelp =
        result.status() == Status.UNAVAILABLE
            || (result.status() == Status.TIMEOUT && !attempt.isTooOld);
    if (!canHelp || request.deadline - next <= 0) {
      attempt.result = overAllAttempts(request, result);
      return false;
    }
    request.unknown = result.fate() == Status.Fate.UNKNOWN ? result : request.unknown;
    request.pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * request.pauseNanos);
    Proposal again =
        new Proposal(
            attempt.group, request.value, attempt.how, request.deadline - next, attempt.callback);
    requests.put(again, request);
    request.timer =
        loop.at(
            next,
            () -> {
              limitWait(again, request);
              begin.accept(again);
            });
    return true;
  }

  /** The refusal of one attempt says nothing about an earlier one. */
  private static ProposeResult overAllAttempts(Request request, ProposeResult last) {
    return request.unknown == null || last.fate() != Status.Fate.NEVER
        ? last
        : ProposeResult.of(
            Status.TIMEOUT,
            request.unknown.detail()
                + ". The last repetition has ended with "
                + last.status()
                + ": "
                + last.detail());
  }

  /** Ends the requests that pause, and returns them. The sessions must have no attempts left. */
  List<Proposal> endPauses(String why) {
    Map<Proposal, Request> pausing = new LinkedHashMap<>(requests);
    requests.clear();
    pausing.forEach(
        (attempt, request) -> {
          request.cancelTimer();
          attempt.end(
              ProposeResult.of(request.unknown == null ? Status.UNAVAILABLE : Status.STOPPED, why));
        });
    return List.copyOf(pausing.keySet());
  }
}
