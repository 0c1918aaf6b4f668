package io.github.skywalker.examples.benchmark.ycsb;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;

/** A {@link RowStore} as a database of YCSB. Thread: any. */
final class Binding extends DB {
  /** The default of YCSB. */
  static final int FIELDS = 10;

  private final RowStore store;
  private final int window;
  private final Semaphore places;
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

  /**
   * Creates a binding.
   *
   * @param window 0 if each call waits for its answer. Otherwise the number of operations in
   *     flight: a call waits only for a place, and a read returns no fields.
   */
  Binding(RowStore store, int window) {
    this.store = store;
    this.window = window;
    this.places = new Semaphore(window);
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> all, Map<String, ByteIterator> result) {
    Map<String, ByteIterator> cells = window == 0 ? result : new HashMap<>();
    return run(() -> store.read(key), row -> copy(key, row, cells));
  }

  private static void copy(String key, Map<String, byte[]> row, Map<String, ByteIterator> cells) {
    if (row.size() != FIELDS) {
      throw new IllegalStateException("The row " + key + " has the fields " + row.keySet());
    }
    row.forEach((name, value) -> cells.put(name, new ByteArrayByteIterator(value)));
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    Map.Entry<String, ByteIterator> field = Iterables.getOnlyElement(values.entrySet());
    return run(() -> store.update(key, field.getKey(), field.getValue().toArray()), done -> {});
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    Map<String, byte[]> fields = new HashMap<>();
    values.forEach((name, value) -> fields.put(name, value.toArray()));
    return run(() -> store.insert(key, fields), done -> {});
  }

  @Override
  @SuppressWarnings({"JdkObsolete", "NonApiType"}) // The signature of YCSB.
  public Status scan(
      String table,
      String from,
      int count,
      Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    return Status.NOT_IMPLEMENTED; // Only workload E scans.
  }

  @Override
  public Status delete(String table, String key) {
    return Status.NOT_IMPLEMENTED; // No core workload deletes.
  }

  private <T> Status run(Supplier<CompletableFuture<T>> operation, Consumer<T> receiver) {
    try {
      if (window == 0) {
        receiver.accept(operation.get().join());
      } else {
        CompletableFuture<T> started = operation.get();
        places.acquireUninterruptibly();
        var _ = started.thenAccept(receiver).whenComplete((done, failure) -> end(failure));
      }
      return Status.OK;
    } catch (RuntimeException failure) {
      firstFailure.compareAndSet(null, failure);
      return Status.ERROR;
    }
  }

  private void end(@Nullable Throwable failure) {
    if (failure != null) {
      firstFailure.compareAndSet(null, failure);
    }
    places.release();
  }

  /**
   * Waits for the operations in flight.
   *
   * @throws IOException if any operation has failed
   */
  void finish() throws IOException {
    places.acquireUninterruptibly(window);
    Throwable failure = firstFailure.get();
    if (failure != null) {
      throw new IOException("An operation has failed: " + failure, failure);
    }
  }
}
