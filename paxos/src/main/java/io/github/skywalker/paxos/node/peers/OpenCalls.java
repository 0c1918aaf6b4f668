package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The calls of an operator that wait for other nodes. No answer arrives after the network is
 * closed, and no timer of the node runs, so they fail then.
 *
 * <p>Thread: any.
 */
public final class OpenCalls {

  private final Map<Long, CompletableFuture<?>> open = new ConcurrentSkipListMap<>();
  private final AtomicLong lastKey = new AtomicLong();
  private volatile boolean isClosed;

  /** Returns a future that fails when the node is closed, unless it is complete by then. */
  public <T> CompletableFuture<T> begin() {
    CompletableFuture<T> call = new CompletableFuture<>();
    long key = lastKey.incrementAndGet();
    open.put(key, call);
    var _ = call.whenComplete((result, failure) -> open.remove(key));
    if (isClosed) {
      fail(call);
    }
    return call;
  }

  /** Fails the present calls, and all later ones. */
  public void close() {
    isClosed = true;
    open.values().forEach(OpenCalls::fail);
  }

  private static void fail(CompletableFuture<?> call) {
    call.completeExceptionally(
        new NodeException(Status.UNAVAILABLE, "the calling node has closed its connections"));
  }
}
