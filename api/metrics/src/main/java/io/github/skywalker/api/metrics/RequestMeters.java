package io.github.skywalker.api.metrics;

import io.github.skywalker.api.RequestListener;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * A timer for each type of commands and queries, from its first use on. The classes of the services
 * bound their number. Thread: any.
 */
final class RequestMeters implements RequestListener {
  private static final String NAME = "skywalker.machine.duration";
  private static final String DESCRIPTION =
      "The time of the machine for commands and queries, by type";

  /** From 10 microseconds to a second. Each adds a time series for each type. */
  private static final Duration[] BUCKETS =
      LongStream.iterate(10_000, nanos -> nanos * 10)
          .limit(6)
          .mapToObj(Duration::ofNanos)
          .toArray(Duration[]::new);

  private record Series(String type, boolean isQuery, boolean isRefused) {}

  private final MeterRegistry registry;
  private final Tags tags;
  private final Map<Series, Timer> timers = new ConcurrentHashMap<>();

  RequestMeters(MeterRegistry registry, Tags tags) {
    this.registry = registry;
    this.tags = tags;
  }

  @Override
  public void served(Served request) {
    request
        .label()
        .map(label -> new Series(label.type(), request.isQuery(), request.refused() > 0))
        .map(series -> timers.computeIfAbsent(series, this::register))
        .ifPresent(timer -> timer.record(request.nanos(), TimeUnit.NANOSECONDS));
  }

  private Timer register(Series series) {
    Tags all =
        tags.and("type", series.type)
            .and("kind", series.isQuery ? "query" : "command")
            .and("outcome", series.isRefused ? "refused" : "done");
    registry.removeByPreFilterId(new Meter.Id(NAME, all, null, DESCRIPTION, Meter.Type.TIMER));
    return Timer.builder(NAME)
        .description(DESCRIPTION)
        .tags(all)
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }

  /** Removes the timers from the registry. */
  void remove() {
    timers.values().forEach(timer -> NodeMetrics.remove(registry, timer));
  }
}
