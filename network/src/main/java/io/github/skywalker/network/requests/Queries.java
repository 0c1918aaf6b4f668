package io.github.skywalker.network.requests;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.HeldBytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The queries of one sender to one group with one consistency. Only some are in progress at once;
 * see {@link ExpectedAnswers}. Those that begin together share a {@link QueryRun}.
 *
 * <p>Thread: the loop of the router.
 */
final class Queries<T> {
  private static final int FIRST_WINDOW = 64;
  private static final int MAX_WINDOW = Batches.MAX_ITEMS;

  /** The most bytes of the questions in progress. */
  private static final int MAX_BYTES = 4 << 20;

  /** The pause between two searches for waiting queries whose time is over. */
  private static final long SWEEP_NANOS = 100_000_000;

  private final Attempts.Shared<T> shared;
  private final Map<Long, QueryRun<T>> byId;
  private final Consumer<List<PendingQuery>> report;

  private final Set<QueryRun<T>> begun = new LinkedHashSet<>();

  /** The single queries that have lost their node. They begin before the waiting ones. */
  private final ArrayDeque<QueryRun<T>> interrupted = new ArrayDeque<>(0);

  private final ArrayDeque<PendingQuery> waiting = new ArrayDeque<>();

  /** The queries whose outcomes the next {@link #pump} reports. */
  private List<PendingQuery> ended = new ArrayList<>();

  /** The most queries in progress. It is 1 after a lost connection, and grows with each answer. */
  private int window = FIRST_WINDOW;

  private int inProgress;
  private long questionBytes;
  private long sweptAt;

  private final ExpectedAnswers answers = new ExpectedAnswers();

  /**
   * Creates an empty queue.
   *
   * @param byId the runs of all queues of the router, by the ids of their first queries
   * @param report takes queries that have their outcomes
   */
  Queries(
      Attempts.Shared<T> shared,
      Map<Long, QueryRun<T>> byId,
      Consumer<List<PendingQuery>> report,
      long now) {
    this.sweptAt = now;
    this.shared = shared;
    this.byId = byId;
    this.report = report;
  }

  boolean isEmpty() {
    return begun.isEmpty() && interrupted.isEmpty() && waiting.isEmpty();
  }

  void add(PendingQuery query) {
    waiting.add(query);
  }

  /**
   * Begins the queries that the window allows, ends the waiting ones whose time is over, and
   * reports all that have ended.
   */
  void pump(long now) {
    while (!interrupted.isEmpty()
        && (interrupted.element().hasEnded() || hasRoom() || interrupted.element().isOver(now))) {
      QueryRun<T> next = interrupted.remove();
      if (!next.hasEnded()) {
        count(1, next.bytes());
        begin(next, now);
      }
    }
    while (!waiting.isEmpty() && (hasRoom() || waiting.element().isOver(now))) {
      QueryRun<T> next = new QueryRun<>(this, takeRun(now), shared, now);
      byId.put(next.id, next);
      begin(next, now);
    }
    reportEnded();
  }

  private List<PendingQuery> takeRun(long now) {
    PendingQuery first = waiting.element();
    List<PendingQuery> run = new ArrayList<>(Math.min(waiting.size(), window));
    long bytes = 0;
    PendingQuery next = first;
    do {
      run.add(waiting.remove());
      count(1, next.question.length);
      bytes += next.question.length;
      next = waiting.peek();
    } while (next != null
        && hasRoom()
        && next.canFollow(first)
        && bytes + next.question.length <= Runs.MAX_BYTES
        && !first.isOver(now)
        && !next.isOver(now));
    return run;
  }

  private void begin(QueryRun<T> run, long now) {
    begun.add(run);
    run.tick(now);
  }

  private void count(int queries, int bytes) {
    inProgress += queries;
    questionBytes += bytes;
  }

  private boolean hasRoom() {
    return inProgress < window && questionBytes < MAX_BYTES && answers.hasRoom(inProgress);
  }

  /** Repeats the queries without answers, and ends those whose time is over. */
  void tick(long now) {
    divideIf(run -> run.isLate(now));
    List.copyOf(begun).forEach(run -> run.tick(now));
    if (now - sweptAt >= SWEEP_NANOS) { // A short timeout may wait behind a long one.
      sweptAt = now;
      moveToFront(interrupted, run -> run.isOver(now));
      moveToFront(waiting, query -> query.isOver(now));
    }
  }

  private static <E> void moveToFront(ArrayDeque<E> queue, Predicate<E> condition) {
    List<E> found = queue.stream().filter(condition).toList();
    queue.removeIf(condition);
    found.reversed().forEach(queue::addFirst);
  }

  /** Takes a reply that concerns a run of several queries. Returns false if it is divided. */
  boolean takeOrDivide(QueryRun<T> run, T from, Reply reply, long now) {
    if (run.answered(from, reply, now)) {
      return true;
    }
    divide(run);
    return false;
  }

  private void divideIf(Predicate<QueryRun<T>> condition) {
    List.copyOf(begun).stream().filter(condition).forEach(this::divide);
  }

  private void divide(QueryRun<T> run) {
    if (!run.isSingle()) {
      begun.remove(run);
      byId.remove(run.id);
      for (QueryRun<T> single : run.divide()) {
        begun.add(single);
        byId.put(single.id, single);
      }
    }
  }

  /** Frees the place of a query of a run, and notes its outcome. */
  void ended(QueryRun<T> run, PendingQuery query, Object outcome) {
    if (!run.hasEnded() || begun.remove(run)) {
      count(-1, -query.question.length);
    }
    if (run.hasEnded()) {
      byId.remove(run.id);
    }
    if (outcome instanceof byte[] array) {
      answered(array.length);
    } else if (outcome instanceof HeldBytes held) {
      held.retain(); // Until the callback.
      answered(held.length());
    }
    query.outcome = outcome;
    ended.add(query);
  }

  private void answered(int bytes) {
    window = Math.min(MAX_WINDOW, window + 1);
    answers.answered(bytes);
  }

  private void reportEnded() {
    if (!ended.isEmpty()) {
      List<PendingQuery> all = ended;
      ended = new ArrayList<>();
      report.accept(all);
    }
  }

  /** Makes the queries wait again that were sent to a node that cannot serve them any more. */
  void left(T node, String why, long now) {
    divideIf(run -> run.isAt(node));
    for (QueryRun<T> single : List.copyOf(begun).reversed()) {
      if (single.isAt(node)) {
        single.left(why, now);
        begun.remove(single);
        count(-1, -single.bytes());
        interrupted.addFirst(single);
        window = 1;
      }
    }
  }

  void fail(Status status, String why) {
    List.copyOf(begun).forEach(run -> run.fail(status, why));
    interrupted.forEach(run -> run.fail(status, why));
    interrupted.clear();
    waiting.forEach(query -> query.outcome = new NodeException(status, why));
    ended.addAll(waiting);
    waiting.clear();
    reportEnded();
  }
}
