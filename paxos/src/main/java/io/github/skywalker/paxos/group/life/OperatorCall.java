package io.github.skywalker.paxos.group.life;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/** The result of a call that takes several surveys. The first end counts. Thread: any. */
@NullMarked
abstract class OperatorCall {
  final CompletableFuture<ControlResult> result = new CompletableFuture<>();
  private final Executor callbacks;
  private volatile boolean hasEnded;

  OperatorCall(Executor callbacks) {
    this.callbacks = callbacks;
  }

  final boolean hasEnded() {
    return hasEnded;
  }

  /** Ends the call. The detail is a format, so the text of a user must be an argument. */
  @SuppressWarnings("AnnotateFormatMethod")
  final void end(Status status, String detail, Object... arguments) {
    hasEnded = true;
    callbacks.execute(() -> result.complete(ControlResult.of(status, detail.formatted(arguments))));
  }

  final void conflict(String detail, Object... arguments) {
    end(Status.CONFLICT, detail, arguments);
  }

  final void unavailable(String detail, Object... arguments) {
    end(Status.UNAVAILABLE, detail, arguments);
  }
}
