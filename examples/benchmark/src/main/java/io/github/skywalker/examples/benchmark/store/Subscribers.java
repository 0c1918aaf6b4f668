package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers of one turn. Tells when a put has reached all of them. One thread calls the
 * methods.
 */
final class Subscribers implements Closeable {
  /**
   * The values of {@link System#nanoTime} at which the writer had its answer, and the last
   * subscriber its event.
   */
  record Times(CompletableFuture<Long> acknowledged, CompletableFuture<Long> delivered) {}

  private record Pending(AtomicInteger missing, CompletableFuture<Long> delivered) {}

  private final WatchedStore store;
  private final DataSet data;
  private final List<WatchedStore.Watches> connections = new ArrayList<>();
  private final List<AtomicLong> received = new ArrayList<>();

  /** By key. The data set must have more keys than there are undelivered puts. */
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

  private volatile @Nullable Throwable failure;
  private long puts;

  Subscribers(WatchedStore store, DataSet data) {
    this.store = store;
    this.data = data;
  }

  /** Spreads subscribers over new connections, and waits until all have begun. */
  void start(int count, int connectionCount) throws IOException {
    while (connections.size() < Math.min(count, connectionCount)) {
      connections.add(store.connect());
    }
    List<CompletableFuture<?>> starts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      AtomicLong events = new AtomicLong();
      received.add(events);
      starts.add(
          connections.get(i % connections.size()).add(put -> receive(put, events), this::fail));
    }
    for (CompletableFuture<?> start : starts) {
      Waiting.result("The start of a subscription", start);
    }
  }

  Times put() {
    long key = puts++ % data.keys();
    CompletableFuture<Long> delivered = new CompletableFuture<>();
    pending.put(key, new Pending(new AtomicInteger(received.size()), delivered));
    Throwable earlier = failure;
    if (earlier != null) {
      delivered.completeExceptionally(earlier);
    }
    CompletableFuture<Long> acknowledged =
        store.put(List.of(data.put(key))).thenApply(done -> System.nanoTime());
    return new Times(acknowledged, acknowledged.thenCompose(time -> delivered));
  }

  private void receive(Put put, AtomicLong events) {
    events.incrementAndGet();
    long key = ByteBuffer.wrap(put.key()).getLong();
    Pending expected = pending.get(key);
    if (expected == null || put.value().length != data.valueBytes()) {
      fail(new IOException("A subscriber has a repeated or wrong event for key " + key));
    } else if (expected.missing.decrementAndGet() == 0) {
      pending.remove(key);
      expected.delivered.complete(System.nanoTime());
    }
  }

  private void fail(Throwable cause) {
    failure = cause;
    pending.values().forEach(each -> each.delivered.completeExceptionally(cause));
  }

  /** Returns the number of delivered events. Fails unless each subscriber has one for each put. */
  long checkedEvents() throws IOException {
    for (AtomicLong events : received) {
      if (events.get() != puts) {
        throw new IOException("A subscriber has " + events + " events of " + puts + " puts.");
      }
    }
    return puts * received.size();
  }

  @Override
  public void close() throws IOException {
    Endpoints.close(connections);
  }
}
