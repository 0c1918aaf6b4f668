package io.github.skywalker.examples.benchmark.store;

import java.io.Closeable;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A connection to a replicated key-value store. Thread: any. */
public interface Store extends Closeable {

  /** Sets keys in one request. The future completes when a majority has synced it. */
  CompletableFuture<?> put(List<Put> puts);

  /** Reads a key linearizably. The value of a missing key is empty. */
  CompletableFuture<byte[]> get(byte[] key);

  /** Reads the rows from a key on, linearizably. The default fails, for a store without ranges. */
  default CompletableFuture<?> range(byte[] from, int limit) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("no ranges"));
  }
}
