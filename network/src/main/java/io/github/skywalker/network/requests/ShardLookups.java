package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks the catalog for the numbers of shards. Concurrent requests for one name share a lookup. Rule
 * G29.
 *
 * <p>Guarded by the lock of {@link HeldRequests}.
 */
final class ShardLookups {
  private static final long LEAST_TIMEOUT_NANOS = 1_000_000;

  /**
   * While the catalog is silent, the requests whose deadlines lie within this time end together.
   */
  private static final long LEAST_REPETITION_NANOS = 20_000_000;

  /**
   * A request that waits for a number. One of its two callbacks is called once.
   *
   * @param needsNewLookup whether the answer to a lookup that began before it is too old
   */
  record Request(
      long deadline,
      boolean needsNewLookup,
      Consumer<ShardRoutes> onAnswer,
      Consumer<ControlResult> onFailure) {}

  private record Numbered(long number, Request request) {}

  /** The requests for one name, and the deadlines of its lookups in progress. */
  private static final class OfName {
    List<Numbered> requests = new ArrayList<>();
    final List<Long> lookups = new ArrayList<>();

    List<Request> take(Predicate<Numbered> isDue) {
      Map<Boolean, List<Numbered>> parts =
          requests.stream().collect(Collectors.partitioningBy(isDue));
      requests = new ArrayList<>(requireNonNull(parts.get(false)));
      return requireNonNull(parts.get(true)).stream().map(Numbered::request).toList();
    }
  }

  private final ShardCounts counts;
  private final IntFunction<RequestRouter<?>> routers;
  private final Executor underLock;
  private final Clock clock;
  private final Map<String, OfName> names = new LinkedHashMap<>();
  private long added;

  ShardLookups(
      ShardCounts counts, IntFunction<RequestRouter<?>> routers, Executor underLock, Clock clock) {
    this.counts = counts;
    this.routers = routers;
    this.underLock = underLock;
    this.clock = clock;
  }

  void add(String name, Request request) {
    OfName waiting = names.computeIfAbsent(name, _ -> new OfName());
    waiting.requests.add(new Numbered(++added, request));
    lookUp(name, waiting, request.deadline, LEAST_TIMEOUT_NANOS);
  }

  /** Fails all requests, and ignores the answers to the lookups in progress. */
  void failAll(ControlResult why) {
    for (OfName waiting : names.values()) {
      waiting.requests.forEach(each -> each.request.onFailure.accept(why));
    }
    names.clear();
  }

  /** Asks for a number until a deadline, unless another lookup serves that deadline. */
  private void lookUp(String name, OfName waiting, long deadline, long leastNanos) {
    if (waiting.lookups.stream().allMatch(other -> other - deadline > 0)) {
      waiting.lookups.add(deadline);
      long upTo = added;
      long nanos = Math.max(leastNanos, deadline - clock.nanos());
      var _ =
          routers
              .apply(Catalog.GROUP)
              .countShards(name, Duration.ofNanos(nanos))
              .whenCompleteAsync(
                  (count, failure) -> ended(name, waiting, deadline, upTo, count, failure),
                  underLock);
    }
  }

  /**
   * Ends the wait of the requests that a lookup concerns, and asks again for the others.
   *
   * @param upTo the number of the last request before the lookup began
   */
  private void ended(
      String name,
      OfName waiting,
      Long deadline,
      long upTo,
      @Nullable FeedAnswer told,
      @Nullable Throwable failure) {
    if (!waiting.equals(names.get(name))) {
      return;
    }
    waiting.lookups.remove(deadline);
    if (told != null) {
      int count = told.getShards();
      ShardRoutes found = counts.routesFor(name, count);
      told.getSplitShardsList().forEach(index -> found.noteSplit(index, count));
      waiting
          .take(each -> each.number <= upTo || !each.request.needsNewLookup)
          .forEach(request -> request.onAnswer.accept(found));
    } else {
      // Silence ends the requests whose time is over, and a refusal those before the lookup.
      ControlResult why = ControlResult.ofFailure(requireNonNull(failure));
      long late = clock.nanos() + LEAST_TIMEOUT_NANOS;
      waiting
          .take(
              why.status() == Status.TIMEOUT
                  ? each -> each.request.deadline - late <= 0
                  : each -> each.number <= upTo)
          .forEach(request -> request.onFailure.accept(why));
    }
    waiting.requests.stream()
        .map(each -> each.request.deadline)
        .min((one, other) -> Long.signum(one - other))
        .ifPresentOrElse(
            next -> lookUp(name, waiting, next, LEAST_REPETITION_NANOS), () -> names.remove(name));
  }
}
