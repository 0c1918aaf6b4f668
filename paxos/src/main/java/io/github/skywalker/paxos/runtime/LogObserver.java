package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.storage.LogWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Observes the log writer of a node. After each sync, it passes the completions to the group loops.
 *
 * <p>Thread: log loop.
 *
 * @param failure completes with the cause when the log cannot be written any more. Thread: any.
 */
public record LogObserver(
    Loops loops, NodeObserver observer, CompletableFuture<IOException> failure)
    implements LogWriter.Observer {

  @Override
  public void synced(int records, long bytes, long nanos) {
    loops.batchSynced();
    loops.work().synced(nanos);
    observer.synced(records, bytes, Duration.ofNanos(nanos));
  }

  @Override
  public void failed(IOException why) {
    failure.complete(why);
  }
}
