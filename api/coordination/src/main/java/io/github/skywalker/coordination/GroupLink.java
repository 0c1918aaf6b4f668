package io.github.skywalker.coordination;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Sends commands and questions to the group. Commands are executed in the order of the calls, and
 * are never repeated here, because a repetition could overtake a later command. Thread: any.
 */
record GroupLink(GroupHandle group, Environment environment) {

  CompletableFuture<ByteBuffer> propose(Bytes command) {
    return propose(command, ProposeOptions.DEFAULT);
  }

  CompletableFuture<ByteBuffer> propose(Bytes command, ProposeOptions options) {
    return group.propose(command.toArray(), options).thenApply(GroupLink::outputOf);
  }

  private static ByteBuffer outputOf(ProposeResult result) {
    if (result.status() != Status.OK) {
      throw new NodeException(result.status(), result.status() + ": " + result.detail());
    } else if (!(result.output() instanceof byte[] output)) {
      throw new NodeException(Status.TIMEOUT, "The command was executed, but its result is lost");
    } else {
      return open(output);
    }
  }

  CompletableFuture<ByteBuffer> query(Bytes question) {
    return group.query(question.toArray()).thenApply(GroupLink::open);
  }

  /** Returns the fields of an output or answer, or throws its refusal. */
  static ByteBuffer open(byte[] reply) {
    ByteBuffer in = ByteBuffer.wrap(reply);
    return switch (in.hasRemaining() ? in.get() : 0) {
      case Protocol.DONE -> in;
      case Protocol.FULL -> throw new NodeException(Status.TOO_LARGE, Bytes.text(in));
      case Protocol.MALFORMED -> throw new NodeException(Status.CONFLICT, Bytes.text(in));
      default ->
          throw new NodeException(
              Status.CONFLICT, "The group has another type than Coordination.groupType()");
    };
  }

  /** Passes the outcome of a call to the loop. */
  <T> void then(CompletableFuture<T> call, Consumer<T> success, Consumer<Throwable> failure) {
    var _ =
        call.whenComplete((result, problem) ->
            environment.execute(() -> {
              if (problem == null) {
                success.accept(result);
              } else {
                failure.accept(causeOf(problem));
              }
            }));
  }

  /** Passes the outcome of a call to a future of the application, whose dependents may block. */
  <T> void deliver(CompletableFuture<T> call, CompletableFuture<T> result) {
    var _ =
        call.whenComplete((value, problem) ->
            environment.callBack(() -> {
              if (problem == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(causeOf(problem));
              }
            }));
  }

  static Throwable causeOf(Throwable problem) {
    Throwable cause = problem.getCause();
    return problem instanceof CompletionException && cause != null ? cause : problem;
  }
}
