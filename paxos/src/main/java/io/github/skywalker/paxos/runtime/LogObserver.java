package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeStatistics.Durations;
import io.github.skywalker.storage.LogWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Observes the log writer of a node. After each sync, it passes the completions to the group loops.
 *
 * <p>Thread: log loop, unless a method says otherwise.
 */
public final class LogObserver implements LogWriter.Observer {

  private final CompletableFuture<IOException> failure = new CompletableFuture<>();
  private final Loops loops;
  private final NodeObserver observer;
  private final DurationCounter syncs = new DurationCounter();
  private final LongAdder records = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  LogObserver(Loops loops, NodeObserver observer) {
    this.loops = loops;
    this.observer = observer;
  }

  @Override
  public void synced(int moreRecords, long moreBytes, long nanos) {
    loops.batchSynced();
    loops.work().synced(nanos);
    syncs.add(nanos);
    records.add(moreRecords);
    bytes.add(moreBytes);
    observer.synced(moreRecords, moreBytes, Duration.ofNanos(nanos));
  }

  @Override
  public void failed(IOException why) {
    failure.complete(why);
  }

  /** Completes with the cause when the log cannot be written any more. Thread: any. */
  public CompletableFuture<IOException> failure() {
    return failure;
  }

  /** Returns the times for writing and syncing each batch. Thread: any. */
  public Durations syncs() {
    return syncs.durations();
  }

  /** Returns the number of records that were synced. Thread: any. */
  public long records() {
    return records.sum();
  }

  /** Returns the size of the records that were synced. Thread: any. */
  public long bytes() {
    return bytes.sum();
  }
}
