package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.meter.Figures;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/** The loads of a {@link FeedComparison}, in the process of the client. */
record FeedLoads(WatchedStore store, DataSet data, int window) {
  /**
   * The first word of a request. The kind, the duration, and the numbers of subscribers and
   * connections follow.
   */
  static final String REQUEST = "feed";

  /** The number of puts in a burst. */
  static final int BURST_PUTS = 500;

  /** A load. examples/benchmark/docs/feed.md describes each one. */
  enum Kind {
    DELAY,
    STEADY,
    BURST,
    PROPOSALS
  }

  /** Generates load for as long as a condition holds, and returns the number of its results. */
  private interface CountedLoad {
    long run(BooleanSupplier hasTime) throws IOException;
  }

  /** Runs a load. Returns its figure, a blank, and further figures for people. */
  String answer(String request) throws IOException {
    String[] words = request.split(" ", -1);
    Kind kind = Kind.valueOf(words[1]);
    Duration time = Durations.parse(words[2]);
    try (Subscribers subscribers = new Subscribers(store, data)) {
      int count =
          switch (kind) {
            case DELAY -> 1;
            case STEADY, BURST -> Integer.parseInt(words[3]);
            case PROPOSALS -> 0;
          };
      subscribers.start(count, Integer.parseInt(words[4]));
      return switch (kind) {
        case DELAY -> delay(subscribers, during(time));
        case STEADY -> rate(time, hasTime -> steady(subscribers, hasTime));
        case BURST -> rate(time, hasTime -> bursts(subscribers, hasTime));
        case PROPOSALS ->
            rate(time, hasTime -> repeat(hasTime, () -> store.put(List.of(data.randomPut()))));
      };
    }
  }

  private static String delay(Subscribers subscribers, BooleanSupplier hasTime) throws IOException {
    DoubleStream.Builder afterAnswer = DoubleStream.builder();
    DoubleStream.Builder afterCall = DoubleStream.builder();
    do {
      long called = System.nanoTime();
      Subscribers.Times times = subscribers.put();
      long delivered = Waiting.result("A put", times.delivered());
      afterAnswer.add((delivered - times.acknowledged().join()) / 1e6);
      afterCall.add((delivered - called) / 1e6);
    } while (hasTime.getAsBoolean());
    return String.format(
        Locale.ROOT,
        "%f %.3f ms after the call, %d events",
        Figures.median(afterAnswer.build()),
        Figures.median(afterCall.build()),
        subscribers.checkedEvents());
  }

  private long steady(Subscribers subscribers, BooleanSupplier hasTime) throws IOException {
    repeat(hasTime, () -> subscribers.put().delivered());
    return subscribers.checkedEvents();
  }

  private long bursts(Subscribers subscribers, BooleanSupplier hasTime) throws IOException {
    do {
      List<CompletableFuture<Long>> deliveries = new ArrayList<>();
      repeat(
          () -> deliveries.size() < BURST_PUTS,
          () -> {
            Subscribers.Times times = subscribers.put();
            deliveries.add(times.delivered());
            return times.acknowledged();
          });
      for (CompletableFuture<Long> delivery : deliveries) {
        Waiting.result("The delivery of an event", delivery);
      }
    } while (hasTime.getAsBoolean());
    return subscribers.checkedEvents();
  }

  /**
   * Keeps the window full while a condition holds, waits for all requests, and returns their
   * number.
   */
  private long repeat(BooleanSupplier continues, Supplier<CompletableFuture<?>> request)
      throws IOException {
    Queue<CompletableFuture<?>> open = new ArrayDeque<>();
    open.add(request.get());
    long done = 0;
    while (!open.isEmpty()) {
      if (open.size() == window || !continues.getAsBoolean()) {
        Waiting.result("A put", open.remove());
        done++;
      }
      if (continues.getAsBoolean()) {
        open.add(request.get());
      }
    }
    return done;
  }

  private static String rate(Duration time, CountedLoad load) throws IOException {
    long cpuBefore = StoreWorker.cpuNanos();
    long begun = System.nanoTime();
    long count = load.run(during(time));
    long nanos = System.nanoTime() - begun;
    return String.format(
        Locale.ROOT,
        "%f processor %.2f us each",
        count * 1e9 / nanos,
        (StoreWorker.cpuNanos() - cpuBefore) / 1e3 / count);
  }

  private static BooleanSupplier during(Duration time) {
    long begun = System.nanoTime();
    return () -> System.nanoTime() - begun < time.toNanos();
  }
}
