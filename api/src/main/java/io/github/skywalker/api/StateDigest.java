package io.github.skywalker.api;

import java.io.IOException;

/**
 * The state of a machine at one instance, captured by {@link StateMachine#stateDigest}. The library
 * computes the digest of this state in the background, and compares it with the digests of the
 * other nodes.
 */
@FunctionalInterface
public interface StateDigest extends AutoCloseable {

  /**
   * Returns bytes that depend only on the captured state. Equal states must give equal bytes on all
   * nodes. So a machine that keeps its state in a hash table must first bring it into an order that
   * does not depend on the process. The library sends only a hash of the bytes, so a small state
   * can be returned itself. Called once, while the machine continues to execute. Thread: checkpoint
   * loop.
   *
   * @throws IOException if the state cannot be read; this node then compares nothing at this
   *     instance. It logs a warning, unless the cause is a {@link
   *     java.util.concurrent.CancellationException}.
   */
  byte[] compute() throws IOException;

  /**
   * Like {@link #compute()}, but lets the node slow the computation down while requests are
   * delayed. The library calls this method. Override it for a large state. By default it calls the
   * other one.
   *
   * @param pause call it after each small piece, such as a row, on the calling thread and without
   *     holding a lock. It is cheap, and blocks while the digest has used its share of the time.
   *     When the node closes, it throws a {@link java.util.concurrent.CancellationException}; let
   *     that pass.
   * @throws IOException as {@link #compute()}
   */
  default byte[] compute(Runnable pause) throws IOException {
    return compute();
  }

  /**
   * Releases the resources that {@link StateMachine#stateDigest} acquired. It is always called,
   * exactly once. By default it does nothing.
   */
  @Override
  default void close() {}
}
