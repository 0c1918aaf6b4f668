package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Writes a fixed amount of data to a store, and repeats requests that fail. Only the calling thread
 * sends and rests, so a store that refuses requests keeps its threads for making room.
 */
final class BulkWriter {
  static final int WINDOW = 64;

  /** A request of {@link #fill} has at most this many keys, which is the limit of etcd. */
  private static final int FILL_KEYS = 128;

  private static final int FILL_BYTES = 16 << 10;

  /** Exceeds each number of keys, so that its multiples reach all keys. */
  private static final long PRIME = 2_654_435_761L;

  private static final Duration REST = Duration.ofMillis(10);
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The course of a load.
   *
   * @param longestPause the longest time between two acknowledgements, in the order of the requests
   * @param longestWait the longest time from an attempt to its answer
   * @param failures the number of attempts that were refused or timed out
   * @param firstFailure the reason for the first of them; empty if there is none
   */
  record Outcome(
      Duration time,
      Duration longestPause,
      Duration longestWait,
      long failures,
      String firstFailure) {}

  private record Request(List<Put> puts, long sentAt, CompletableFuture<?> answer) {}

  private final Store store;
  private final DataSet data;
  private final Duration patience;
  private final Consumer<String> progress;

  BulkWriter(Store store, DataSet data, Consumer<String> progress) {
    this(store, data, Duration.ofMinutes(1), progress);
  }

  /**
   * Creates a writer.
   *
   * @param patience the pause after which a failed request ends the load
   */
  BulkWriter(Store store, DataSet data, Duration patience, Consumer<String> progress) {
    this.store = store;
    this.data = data;
    this.patience = patience;
    this.progress = progress;
  }

  /**
   * Writes all keys in descending order, which causes few compactions in a {@link StoreMachine}.
   */
  void fill() throws IOException {
    int each = Math.max(1, Math.min(FILL_KEYS, FILL_BYTES / data.valueBytes()));
    var _ =
        write(
            (data.keys() - 1L) / each + 1,
            i ->
                LongStream.range(i * each, Math.min((i + 1) * each, data.keys()))
                    .mapToObj(earlier -> data.put(data.keys() - 1 - earlier))
                    .toList());
  }

  /** Writes all keys in an order that spreads each table over all keys, as most real loads do. */
  Outcome fillScattered() throws IOException {
    int each = Math.max(1, Math.min(FILL_KEYS, FILL_BYTES / data.valueBytes()));
    return write(
        (data.keys() - 1L) / each + 1,
        i ->
            LongStream.range(i * each, Math.min((i + 1) * each, data.keys()))
                .mapToObj(earlier -> data.put(earlier * PRIME % data.keys()))
                .toList());
  }

  /** Overwrites random keys, one in each request, with values of a total size. */
  Outcome overwrite(long bytes) throws IOException {
    return write(bytes / data.valueBytes(), i -> List.of(data.randomPut()));
  }

  private Outcome write(long count, LongFunction<List<Put>> requests) throws IOException {
    Queue<Request> open = new ArrayDeque<>();
    long begun = System.nanoTime();
    long acknowledgedAt = begun;
    long shownAt = begun;
    long longestPause = 0;
    long longestWait = 0;
    long failures = 0;
    String firstFailure = "";
    long done = 0;
    while (done < count) {
      while (open.size() < WINDOW && done + open.size() < count) {
        open.add(send(requests.apply(done + open.size())));
      }
      Request oldest = open.remove();
      String failure = awaitFailure(oldest);
      long now = System.nanoTime();
      longestPause = Math.max(longestPause, now - acknowledgedAt);
      longestWait = Math.max(longestWait, now - oldest.sentAt());
      if (failure.isEmpty()) {
        done++;
        acknowledgedAt = now;
      } else if (now - acknowledgedAt > patience.toNanos()) {
        throw new IOException(
            "Writes have stopped after " + done + " of " + count + " requests: " + failure);
      } else {
        firstFailure = failures++ == 0 ? failure : firstFailure;
        Waiting.sleep(REST);
        open.add(send(oldest.puts()));
      }
      if (now - shownAt > PROGRESS_NANOS) {
        shownAt = now;
        progress.accept(
            String.format(
                Locale.ROOT,
                "%4.0f s: %3d %% written, %d failed, longest pause %.2f s",
                (now - begun) / 1e9,
                100 * done / count,
                failures,
                longestPause / 1e9));
      }
    }
    return new Outcome(
        Duration.ofNanos(acknowledgedAt - begun),
        Duration.ofNanos(longestPause),
        Duration.ofNanos(longestWait),
        failures,
        firstFailure);
  }

  private Request send(List<Put> puts) {
    return new Request(puts, System.nanoTime(), store.put(puts));
  }

  /** Waits for the answer. Returns the reason of a failure; empty after a success. */
  private static String awaitFailure(Request request) throws IOException {
    return Waiting.result(
        "A write",
        request
            .answer()
            .handle(
                (result, failure) -> failure == null ? "" : String.valueOf(failure.getMessage())));
  }
}
