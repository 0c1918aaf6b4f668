package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers reads for one event loop. Thread: that event loop, which also completes the futures. */
public interface ReadSource {
  /** Tells a read when the source has all writes that were acknowledged before the call. */
  void awaitBarrier(BarrierBatcher.Reader reader);

  /**
   * Executes a read on the present state of this server, if that is possible without waiting.
   *
   * @return the reply, valid until the next call; null if {@link #readLater} is necessary
   */
  @Nullable EncodedReply readNow(LocalRead read);

  /**
   * Executes one or more reads in their order.
   *
   * @return the replies to as many reads as fit in a small buffer. Empty if the first read must be
   *     proposed: only the log can decide whether one of its keys has expired, or its slot moves.
   */
  CompletableFuture<List<EncodedReply>> readLater(List<LocalRead> reads);

  /** Like {@link #awaitBarrier}. Returns the error, if any. */
  default CompletableFuture<Optional<String>> barrier() {
    CompletableFuture<Optional<String>> passed = new CompletableFuture<>();
    awaitBarrier(error -> passed.complete(Optional.ofNullable(error)));
    return passed;
  }
}
