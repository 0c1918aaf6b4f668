package io.github.skywalker.coordination;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Ends the leases of silent processes. It sends nothing while no lease is suspect. Rule Y1. Thread:
 * the loop.
 */
final class Sweeper {
  private final GroupLink link;
  private final Runnable onClean;
  private final Consumer<Throwable> onFailure;
  private final Repetition sweeps;

  /**
   * Creates a sweeper.
   *
   * @param onClean called after a sweep, when no lease that it has found to be over is left
   */
  Sweeper(GroupLink link, long retryNanos, Runnable onClean, Consumer<Throwable> onFailure) {
    this.link = link;
    this.onClean = onClean;
    this.sweeps = new Repetition(link.environment(), this::sweep);
    this.onFailure = onFailure.andThen(failure -> sweeps.failed(retryNanos));
  }

  void sweepSoon() {
    sweeps.soon();
  }

  void stop() {
    sweeps.stop();
  }

  private void sweep() {
    link.then(link.query(new Bytes().tag(Protocol.SUSPECTS)), this::endLeases, onFailure);
  }

  /** The stamp makes the end void if a renewal has come after the answer. */
  private void endLeases(ByteBuffer answer) {
    long nextNanos = answer.getLong();
    long answeredAt = link.environment().nanos();
    List<CompletableFuture<?>> ends = new ArrayList<>();
    while (answer.hasRemaining()) {
      Bytes command = new Bytes().tag(Protocol.END_LEASE).number(answer.getLong());
      ends.add(link.propose(command.number(answer.getLong())));
    }
    link.then(
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)),
        none -> {
          long passed = link.environment().nanos() - answeredAt;
          sweeps.succeeded(nextNanos == 0 ? Repetition.NEVER : nextNanos - passed);
          onClean.run();
        },
        onFailure);
  }
}
