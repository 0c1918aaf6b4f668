package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A value that is proposed with one request id until its outcome is known. Rule E19.
 *
 * <p>Thread: any, but only one attempt or pause at a time.
 */
final class Call implements ProposeCallback {
  private static final long FIRST_PAUSE_NANOS = 20_000_000;
  private static final long LAST_PAUSE_NANOS = 1_000_000_000;

  /** A shorter attempt would mostly turn a known outcome into an unknown one. */
  private static final long MIN_REST_NANOS = 100_000_000;

  private static final long MIN_TIMEOUT_NANOS = 1_000_000;

  private static final ProposeResult OUTDATED =
      ProposeResult.of(
          Status.CANCELLED,
          "the request id was too old when it reached the group; check the clock of the caller");

  final CompletableFuture<ProposeResult> result;

  private final RepeatedCalls calls;
  private final GroupHandle group;
  private final byte[] value;
  private final long deadline;

  /** Whether no other call can have used the request id. */
  private final boolean ownsId;

  private ProposeOptions options;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /** Whether an attempt has ended with an unknown outcome. */
  private boolean mayBeExecuted;

  /** Whether the group has refused an id as too old, and so has told its time. */
  private boolean wasTooOld;

  private @Nullable ProposeResult last;

  /** The result of an attempt that was executed, and has lost its output. */
  private @Nullable ProposeResult withoutOutput;

  Call(
      RepeatedCalls calls, GroupHandle group, byte[] value, ProposeOptions options, long deadline) {
    this.calls = calls;
    this.group = group;
    this.value = value;
    this.deadline = deadline;
    this.ownsId = options.requestId().isEmpty();
    this.options = ownsId ? options.withRequestId(calls.newId()) : options;
    this.result = group.newFuture();
  }

  int bytes() {
    return value.length;
  }

  /** An attempt gets half of the remaining time, because its cancellation may need as much. */
  void attempt() {
    long now = calls.clock.nanos();
    if (last != null && deadline - now <= 0) {
      giveUp();
      return;
    }
    long timeout = Math.max(MIN_TIMEOUT_NANOS, (deadline - now) / 2);
    group.propose(value, options.withTimeout(Duration.ofNanos(timeout)), this);
  }

  @Override
  public void done(ProposeResult outcome) {
    last = outcome;
    if (withoutOutput != null) {
      if (mayPass(outcome)) {
        pause();
      } else {
        result.complete(outcome.isOutputKnown() ? outcome : withoutOutput);
      }
      return;
    }
    if (outcome.status() == Status.OK && !outcome.isOutputKnown()) {
      // After a restart, a node can have the output for the id, but not for the session. Rule E8.
      withoutOutput = outcome;
      pause();
      return;
    }
    boolean isTooOld = outcome.equals(Replies.TOO_OLD);
    if ((isTooOld || outcome.equals(Proposal.AHEAD)) && ownsId && !mayBeExecuted) {
      // The clock is wrong, or the group is busy. No attempt was executed, so a new id is safe.
      last = isTooOld ? OUTDATED : outcome;
      options =
          options.withRequestId(isTooOld && wasTooOld ? calls.newIdWithoutTime() : calls.newId());
      wasTooOld |= isTooOld;
      pause();
      return;
    }
    mayBeExecuted |= outcome.fate() == Status.Fate.UNKNOWN;
    if (mayPass(outcome)) {
      pause();
    } else {
      giveUp();
    }
  }

  /**
   * Returns whether another attempt can end differently. The command that has halted a group is not
   * repeated, nor one that an operator has skipped, because it would halt the group again. A
   * session outlasts a group that is only unavailable for a while, so that status is final too.
   */
  private static boolean mayPass(ProposeResult outcome) {
    return switch (outcome.status()) {
      case OVERLOADED -> true;
      case TIMEOUT -> !outcome.equals(Replies.TOO_OLD);
      case CANCELLED -> !outcome.equals(Proposal.SKIPPED) && !outcome.equals(Session.UNWANTED);
      case OK,
          NOT_MASTER,
          INVALID_NODE,
          UNAVAILABLE,
          CONFLICT,
          TOO_LARGE,
          NOT_CAUGHT_UP,
          HALTED,
          STOPPED ->
          false;
    };
  }

  private void pause() {
    long nanos = Math.min(pauseNanos, deadline - calls.clock.nanos() - MIN_REST_NANOS);
    pauseNanos = Math.min(LAST_PAUSE_NANOS, 2 * pauseNanos);
    if (nanos < FIRST_PAUSE_NANOS || !calls.pause(this, nanos)) {
      giveUp();
    }
  }

  /** Ends with the last result. A refusal of that attempt says nothing about the earlier ones. */
  void giveUp() {
    if (withoutOutput != null) {
      result.complete(withoutOutput);
      return;
    }
    ProposeResult outcome = requireNonNull(last);
    result.complete(
        mayBeExecuted && outcome.fate() == Status.Fate.NEVER
            ? ProposeResult.of(
                Status.TIMEOUT,
                String.format(
                    "it is unknown whether an earlier attempt was executed, and the last one has"
                        + " ended with %s: %s",
                    outcome.status(), outcome.detail()))
            : outcome);
  }
}
