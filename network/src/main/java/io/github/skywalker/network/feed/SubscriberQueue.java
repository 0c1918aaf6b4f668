package io.github.skywalker.network.feed;

import io.github.skywalker.api.FeedListener;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.StoredEvent;
import io.github.skywalker.util.MemoryAlarm;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The events that wait for one subscriber. Calls it on its executor, one call at a time, as far as
 * it has asked for events. Thread: any. Guarded by this object.
 */
final class SubscriberQueue implements Flow.Subscription {
  private static final long MAX_BYTES = 1 << 20;

  /** The approximate memory of an event or a call in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 160;

  interface Call {
    void run() throws Exception;
  }

  /** Some events, and the call after them. */
  private record Batch(String group, Iterator<StoredEvent> events, Call then, long bytes) {}

  /** Completed on the executor, after the last call. */
  final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Only a {@link Call} may use it. */
  final FeedListener listener;

  private final Executor executor;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private long bytes;
  private long demand;
  private boolean isRunning;
  private boolean isEnding;
  private @Nullable Throwable failure;
  private @Nullable Runnable whenRoom;

  SubscriberQueue(FeedListener listener, Executor executor) {
    this.listener = listener;
    this.executor = executor;
  }

  /** Returns whether the queue takes more events. If not, runs a task when it does. */
  synchronized boolean hasRoom(Runnable otherwiseLater) {
    if (bytes >= MAX_BYTES) {
      whenRoom = otherwiseLater;
    }
    return bytes < MAX_BYTES;
  }

  void add(String group, List<StoredEvent> events, EventPosition upTo) {
    add(group, events, () -> listener.onProgress(group, FeedCodec.read(upTo)));
  }

  /** Adds events without a call for the progress. */
  void add(String group, List<StoredEvent> events) {
    add(group, events, () -> {});
  }

  private void add(String group, List<StoredEvent> events, Call then) {
    long size = OVERHEAD_BYTES;
    for (StoredEvent event : events) {
      size += OVERHEAD_BYTES + event.getKey().size() + event.getValue().size();
    }
    add(new Batch(group, events.iterator(), then, size));
  }

  void add(Call call) {
    add(new Batch("", Collections.emptyIterator(), call, OVERHEAD_BYTES));
  }

  private void add(Batch batch) {
    synchronized (this) {
      if (!isEnding) {
        batches.add(batch);
        bytes += batch.bytes;
      }
    }
    wake();
  }

  void addDeletion(String group) {
    add(() -> listener.onDeleted(group));
  }

  @Override
  public void request(long count) {
    if (count <= 0) {
      abort(
          new IllegalArgumentException(
              "Flow.Subscription.request needs a positive number (rule 3.9); got " + count));
      return;
    }
    synchronized (this) {
      demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
    }
    wake();
  }

  @Override
  public void cancel() {
    abort(null);
  }

  /** Ends the subscription after the events that wait. */
  void fail(Throwable why) {
    synchronized (this) {
      failure = isEnding ? failure : why;
      isEnding = true;
    }
    wake();
  }

  /** Ends the subscription, and drops the events that wait. */
  void abort(@Nullable Throwable why) {
    synchronized (this) {
      failure = isEnding && why != null ? failure : why;
      isEnding = true;
      batches.clear();
    }
    wake();
  }

  /** Makes the first call on the present thread. Other calls wait for its end. */
  void begin(Call first) {
    synchronized (this) {
      isRunning = true;
    }
    make(first);
    synchronized (this) {
      isRunning = false;
    }
    wake();
  }

  private void wake() {
    synchronized (this) {
      if (isRunning || (batches.isEmpty() && !isEnding)) {
        return;
      }
      isRunning = true;
    }
    try {
      executor.execute(() -> {
        for (Call next = take(); next != null; next = take()) {
          make(next);
        }
      });
    } catch (RejectedExecutionException refused) {
      abort(refused);
      ended.completeExceptionally(refused);
    }
  }

  private void make(Call call) {
    try {
      call.run();
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      abort(fault);
    }
  }

  /** Returns the next call; null if none is possible now. */
  private synchronized @Nullable Call take() {
    Runnable resume = whenRoom;
    if (resume != null && bytes < MAX_BYTES / 2) {
      whenRoom = null;
      return resume::run;
    }
    Batch first = batches.peek();
    if (first != null && !first.events.hasNext()) {
      bytes -= batches.remove().bytes;
      return first.then;
    }
    if (first != null && demand > 0) {
      demand--;
      StoredEvent event = first.events.next();
      return () -> listener.onEvent(FeedCodec.read(first.group, event));
    }
    if (first == null && isEnding && !ended.isDone()) {
      Throwable why = failure;
      return why == null ? () -> ended.complete(null) : () -> ended.completeExceptionally(why);
    }
    isRunning = false;
    return null;
  }
}
