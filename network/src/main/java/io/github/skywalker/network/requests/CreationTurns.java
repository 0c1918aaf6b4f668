package io.github.skywalker.network.requests;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the creations of one node or client a few at a time. The timeout of each one begins with
 * its turn, so a burst of any length can succeed. Thread: any.
 */
public final class CreationTurns {
  /** The most creations that are sent and not answered. */
  public static final int WINDOW = 64;

  private record Turn(Supplier<CompletableFuture<Integer>> send, CompletableFuture<Integer> id) {}

  // All guarded by `this`.
  private final ArrayDeque<Turn> waiting = new ArrayDeque<>();
  private int sent;
  private long answers;

  /** Whether a thread is in {@link #sendWaiting}. Creations that end at once must not recurse. */
  private boolean isSending;

  /** Sends a creation in its turn, and completes {@code id} with its result. */
  public void create(Supplier<CompletableFuture<Integer>> send, CompletableFuture<Integer> id) {
    if (enqueue(new Turn(send, id))) {
      sendWaiting();
    } else {
      id.completeExceptionally(
          new NodeException(
              Status.OVERLOADED,
              Catalog.MAX_GROUPS + " creations wait already. Wait for their results"));
    }
  }

  private synchronized boolean enqueue(Turn turn) {
    return waiting.size() < Catalog.MAX_GROUPS && waiting.add(turn);
  }

  private void sendWaiting() {
    synchronized (this) {
      if (isSending) {
        return;
      }
      isSending = true;
    }
    for (Turn turn = takeTurn(); turn != null; turn = takeTurn()) {
      send(turn);
    }
  }

  private synchronized @Nullable Turn takeTurn() {
    Turn next = sent < WINDOW ? waiting.poll() : null;
    isSending = next != null;
    sent += isSending ? 1 : 0;
    return next;
  }

  private void send(Turn turn) {
    long answersBefore = answers();
    var _ =
        CompletableFuture.completedFuture(turn.send)
            .thenCompose(Supplier::get)
            .whenComplete((id, failure) -> {
              List<Turn> abandoned = end(isSilence(failure), answersBefore);
              sendWaiting();
              var ignored =
                  failure == null ? turn.id.complete(id) : turn.id.completeExceptionally(failure);
              abandoned.forEach(CreationTurns::abandon);
            });
  }

  private synchronized long answers() {
    return answers;
  }

  /**
   * Frees a turn. If the catalog has answered nothing for a whole timeout, it returns the waiting
   * creations, which would otherwise need a further timeout for each window.
   */
  private synchronized List<Turn> end(boolean isSilence, long answersBefore) {
    sent--;
    answers += isSilence ? 0 : 1;
    if (answers != answersBefore) {
      return List.of();
    }
    List<Turn> abandoned = List.copyOf(waiting);
    waiting.clear();
    return abandoned;
  }

  private static boolean isSilence(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof NodeException why
        && (why.status() == Status.TIMEOUT || why.status() == Status.CANCELLED);
  }

  private static void abandon(Turn turn) {
    turn.id.completeExceptionally(
        new NodeException(
            Status.UNAVAILABLE,
            "The group was not created, because the catalog has not answered the earlier"
                + " creations. Repeat the call when a majority of its members runs"));
  }
}
