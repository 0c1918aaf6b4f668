package io.github.skywalker.network.requests;

import io.github.skywalker.api.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The queries of one sender to one group with one consistency. Only some are in progress at once;
 * see {@link ExpectedAnswers}.
 *
 * <p>Thread: the loop of the router.
 */
final class Queries<T> {
  private static final int FIRST_WINDOW = 64;
  private static final int MAX_WINDOW = 1_024;

  /** The most bytes of the questions in progress. */
  private static final int MAX_BYTES = 4 << 20;

  private final Set<Query<T>> begun = new LinkedHashSet<>();
  private final ArrayDeque<Query<T>> waiting = new ArrayDeque<>();

  /** The most queries in progress. It is 1 after a lost connection, and grows with each answer. */
  private int window = FIRST_WINDOW;

  private long questionBytes;

  private final ExpectedAnswers answers = new ExpectedAnswers();

  boolean isEmpty() {
    return begun.isEmpty() && waiting.isEmpty();
  }

  void add(Query<T> query) {
    waiting.add(query);
  }

  /** Begins the queries that the window allows, and ends the waiting ones whose time is over. */
  void pump(long now) {
    while (!waiting.isEmpty() && (hasRoom() || waiting.element().isOver(now))) {
      Query<T> next = waiting.remove();
      if (!next.answer.isDone()) {
        begun.add(next);
        questionBytes += next.bytes();
        next.tick(now);
      }
    }
  }

  private boolean hasRoom() {
    return begun.size() < window && questionBytes < MAX_BYTES && answers.hasRoom(begun.size());
  }

  /** Repeats the queries without answers, and ends those whose time is over. */
  void tick(long now) {
    List.copyOf(begun).forEach(query -> query.tick(now));
  }

  /** Notes the size of an answer. */
  void answered(int bytes) {
    window = Math.min(MAX_WINDOW, window + 1);
    answers.answered(bytes);
  }

  /** Frees the place of a query. */
  void release(Query<T> query) {
    questionBytes -= begun.remove(query) ? query.bytes() : 0;
  }

  /** Makes the queries wait again that were sent to a node that cannot serve them any more. */
  void left(T node, String why, long now) {
    List<Query<T>> all = new ArrayList<>(begun);
    for (int i = all.size() - 1; i >= 0; i--) {
      if (all.get(i).left(node, why, now)) {
        release(all.get(i));
        waiting.addFirst(all.get(i));
        window = 1;
      }
    }
  }

  /** Ends all queries. */
  void fail(Status status, String why) {
    List.copyOf(begun).forEach(query -> query.fail(status, why));
    waiting.forEach(query -> query.fail(status, why));
    waiting.clear();
  }
}
