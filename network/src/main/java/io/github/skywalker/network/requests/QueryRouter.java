package io.github.skywalker.network.requests;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link RequestRouter} that passes queries and their replies to their {@link
 * Queries}. Thread: the loop of the router.
 */
final class QueryRouter<T> {
  /** Queries that wait for a majority must not delay those that need none. */
  private record Key(GroupKey group, ReadConsistency consistency) {
    // The generated methods are several times slower.

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && key.consistency == consistency && key.group.equals(group);
    }

    @Override
    public int hashCode() {
      return 31 * group.hashCode() + consistency.name().hashCode();
    }
  }

  private final Attempts.Shared<T> shared;
  private final Consumer<List<PendingQuery>> report;
  private final Map<Key, Queries<T>> queues = new LinkedHashMap<>();
  private final Map<Long, QueryRun<T>> runs = new HashMap<>();

  /** The queues that need a {@link #pump}. */
  private final Set<Queries<T>> changed = new LinkedHashSet<>();

  /**
   * Creates a router without queries.
   *
   * @param report takes queries to one group that have their outcomes
   */
  QueryRouter(Attempts.Shared<T> shared, Consumer<List<PendingQuery>> report) {
    this.shared = shared;
    this.report = report;
  }

  boolean isEmpty() {
    return queues.isEmpty();
  }

  void begin(List<PendingQuery> queries, long now) {
    PendingQuery last = null;
    Queries<T> queue = null;
    for (PendingQuery query : queries) {
      if (queue == null
          || last == null
          || last.consistency != query.consistency
          || !last.group.equals(query.group)) {
        queue =
            queues.computeIfAbsent(
                new Key(query.group, query.consistency),
                absent -> new Queries<>(shared, runs, report, now));
        changed.add(queue);
        last = query;
      }
      queue.add(query);
    }
    pump(now);
  }

  /** Takes a reply, which may concern consecutive queries. A {@link #pump} must follow. */
  void received(T from, Reply reply, long now) {
    long id = reply.result().session();
    QueryRun<T> run = runs.get(Runs.firstId(id));
    if (run != null && !run.isSingle()) {
      changed.add(run.queue);
      if (run.queue.takeOrDivide(run, from, reply, now)) {
        return;
      }
    }
    for (int i = 0; i < Math.min(reply.result().count(), Batches.MAX_ITEMS); i++) {
      QueryRun<T> single = runs.get(id + i);
      if (single != null && single.isSingle()) {
        changed.add(single.queue);
        if (!single.answered(from, reply, now)) {
          single.notAnswered(reply.message(), now);
        }
      }
    }
  }

  void pump(long now) {
    if (!changed.isEmpty()) {
      List<Queries<T>> due = List.copyOf(changed);
      changed.clear();
      due.forEach(queue -> queue.pump(now));
    }
  }

  void tick(long now) {
    for (Queries<T> queue : queues.values()) {
      queue.tick(now);
      queue.pump(now);
    }
    queues.values().removeIf(Queries::isEmpty);
  }

  void left(T node, String why, long now) {
    queues.values().forEach(queue -> queue.left(node, why, now));
  }

  void fail(Status status, String why) {
    queues.values().forEach(queue -> queue.fail(status, why));
  }
}
