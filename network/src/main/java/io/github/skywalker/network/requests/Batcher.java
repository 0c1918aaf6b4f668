package io.github.skywalker.network.requests;

import io.github.skywalker.util.ThreadSafeQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Passes items from any threads to an executor, in order, with one task for all that wait. */
public final class Batcher<T> {
  private final Executor executor;
  private final Consumer<List<T>> consumer;
  private final Queue<T> items = new ThreadSafeQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /**
   * Creates a batcher.
   *
   * @param executor must run one task at a time
   */
  public Batcher(Executor executor, Consumer<List<T>> consumer) {
    this.executor = executor;
    this.consumer = consumer;
  }

  /** Adds an item. Thread: any. */
  public void add(T item) {
    items.add(item);
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      executor.execute(this::pass);
    }
  }

  private void pass() {
    scheduled.set(false);
    flush();
  }

  /** Passes the items that wait now. Thread: that of the executor. */
  public void flush() {
    List<T> batch = new ArrayList<>();
    for (T next = items.poll(); next != null; next = items.poll()) {
      batch.add(next);
    }
    if (!batch.isEmpty()) {
      consumer.accept(batch);
    }
  }
}
