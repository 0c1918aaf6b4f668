package io.github.skywalker.examples.benchmark.store;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A store whose puts can be followed. */
public interface WatchedStore extends Store {
  /** A connection for subscribers. Closing it ends them. */
  interface Watches extends Closeable {
    /** Subscribes to all later puts. The future completes when the subscription has begun. */
    CompletableFuture<?> add(Consumer<Put> subscriber, Consumer<Throwable> onFailure);
  }

  /** Opens a further connection. */
  Watches connect() throws IOException;
}
