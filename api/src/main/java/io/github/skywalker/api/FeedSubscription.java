package io.github.skywalker.api;

import java.util.concurrent.CompletableFuture;

/** The subscription of a {@link FeedListener}. Thread: any. No method blocks. */
public interface FeedSubscription extends AutoCloseable {
  /**
   * Completes when the first position in each present group is known. Fails if the subscription
   * ends before.
   */
  CompletableFuture<Void> started();

  /**
   * Completes after {@link #close}, when the listener is no longer called. Fails with a {@link
   * FeedException}, or with the exception of the listener; that is also logged.
   */
  CompletableFuture<Void> ended();

  /** Ends the subscription. */
  @Override
  void close();
}
