package io.github.skywalker.network.requests;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.HeldBytes;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A query, or another request with one answer, from its call to its callback. Thread: the caller,
 * then the loop of the router, and then that of the callbacks.
 */
final class PendingQuery implements Runnable {
  final GroupKey group;
  final GroupRequest.Kind kind;
  final int machine;
  final byte[] question;
  final ReadConsistency consistency;
  final long timeoutNanos;
  final long deadline;

  private final CompletableFuture<byte[]> future;

  /** Whether the query has a place in the bounds of its sender. */
  boolean isAdmitted;

  /** An array, {@link HeldBytes} or a {@link NodeException}; null before the end and after it. */
  @Nullable Object outcome;

  PendingQuery(
      GroupKey group,
      GroupRequest.Kind kind,
      int machine,
      byte[] question,
      ReadConsistency consistency,
      long now,
      long timeoutNanos,
      CompletableFuture<byte[]> future) {
    this.group = group;
    this.kind = kind;
    this.machine = machine;
    this.question = question;
    this.consistency = consistency;
    this.timeoutNanos = timeoutNanos;
    this.deadline = now + timeoutNanos;
    this.future = future;
  }

  CompletableFuture<byte[]> futureUnless(@Nullable ProposeResult refusal) {
    return refusal == null
        ? future
        : CompletableFuture.failedFuture(new NodeException(refusal.status(), refusal.detail()));
  }

  boolean isOver(long now) {
    return deadline - now <= 0;
  }

  /** Whether this query can share a request with an earlier one of its {@link Queries}. */
  boolean canFollow(PendingQuery first) {
    return kind == first.kind && machine == first.machine && CallRequest.isQuery(kind);
  }

  @Override
  public void run() {
    Object found = Objects.requireNonNull(outcome);
    outcome = null; // The other queries of its run must not keep a large answer alive.
    if (found instanceof byte[] answer) {
      future.complete(answer);
    } else if (found instanceof HeldBytes held) {
      HeldOutputs.complete(future, held);
    } else {
      future.completeExceptionally((NodeException) found);
    }
  }
}
