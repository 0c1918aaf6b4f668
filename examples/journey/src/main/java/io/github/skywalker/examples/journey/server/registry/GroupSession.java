package io.github.skywalker.examples.journey.server.registry;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.keyspace.ServerSession;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.server.pubsub.Subscriptions;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The session of this server in one group. One update is undecided at a time, and the changes that
 * occur meanwhile share the next one. Thread: that of the {@link ClientRegistry}.
 */
final class GroupSession {
  private static final int UPDATE_BYTES = 256 << 10;

  /** The bytes that a topic or a request counts besides its words. */
  private static final int ENTRY_BYTES = 32;

  /** More unsent topics, beyond those with subscribers, are replaced by a fresh list. */
  private static final int SURPLUS_TOPICS = 10_000;

  /** The time after an update in which the notes of the group may not show it. */
  private static final long NOTE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A request for a move.
   *
   * @param isWanted false if the client may have left. The move is then abandoned. Thread: any.
   */
  private record Request(
      SessionUpdate.MoveRequest move,
      BooleanSupplier isWanted,
      CompletableFuture<SessionUpdate.MoveResult> result) {
    void end(SessionUpdate.MoveStatus status) {
      result.complete(new SessionUpdate.MoveResult(status));
    }
  }

  private final Node node;
  private final int id;
  private final Subscriptions subscriptions;
  private final Executor thread;
  private final Runnable onProgress;
  private final Deque<Request> requests = new ArrayDeque<>();

  /** The moves that wait in the group, by their tickets, with {@link Request#isWanted}. */
  private final Map<Long, BooleanSupplier> waiting = new HashMap<>();

  /** The tickets of the moves that the group must forget. */
  private final NavigableSet<Long> abandoned = new TreeSet<>();

  /** The changed topics, each with the number of its first change, in that order. */
  private Map<Topic, Long> unsent = new LinkedHashMap<>();

  /** The topics of the undecided update, in the same form. */
  private Map<Topic, Long> sent = new LinkedHashMap<>();

  private long token;
  private long sequence;
  private long confirmed;
  private long answeredNanos = System.nanoTime();
  private boolean mustClear;

  /** Whether an update is needed even without changes. */
  private boolean isDue;

  private boolean isProposing;
  private boolean isDiscarded;

  /** Whether the last update has failed. The next one then waits for {@link #tick}. */
  private boolean hasFailed;

  GroupSession(
      Node node, int id, Subscriptions subscriptions, Executor thread, Runnable onProgress) {
    this.node = node;
    this.id = id;
    this.subscriptions = subscriptions;
    this.thread = thread;
    this.onProgress = onProgress;
    reopen();
  }

  private void reopen() {
    token = ThreadLocalRandom.current().nextLong();
    confirmed = 0;
    listAllTopics();
  }

  private void listAllTopics() {
    unsent = new LinkedHashMap<>();
    subscriptions.topics().forEach(topic -> unsent.put(topic, 0L));
    isDue = true;
  }

  void changed(Topic topic, long number) {
    unsent.putIfAbsent(topic, number);
  }

  /** Returns the number of the first change that the group may lack. */
  long firstMissingChange() {
    return Iterables.getFirst((sent.isEmpty() ? unsent : sent).values(), Long.MAX_VALUE);
  }

  void request(
      SessionUpdate.MoveRequest move,
      BooleanSupplier isWanted,
      CompletableFuture<SessionUpdate.MoveResult> result) {
    requests.add(new Request(move, isWanted, result));
  }

  /**
   * Makes an update due if the group doubts the session.
   *
   * @param noted the session of this server in the notes of the group, which may be old
   */
  void check(@Nullable ServerSession noted) {
    boolean isIntact = noted != null && noted.token() == token && !noted.isSuspected();
    isDue |= !isIntact && !isProposing && System.nanoTime() - answeredNanos > NOTE_DELAY_NANOS;
  }

  /** Repeats a failed update, unless the group has lost its majority. Call it periodically. */
  void tick(boolean isDown) {
    if (!isProposing && unsent.size() > subscriptions.topicCount() + SURPLUS_TOPICS) {
      mustClear = true;
      listAllTopics();
    }
    hasFailed = isDown;
    if (isDown) {
      failRequests();
    }
    flush();
  }

  /** Proposes the waiting changes, unless an update is undecided. */
  void flush() {
    boolean hasWork = isDue || !unsent.isEmpty() || !requests.isEmpty() || !abandoned.isEmpty();
    if (isProposing || hasFailed || !hasWork) {
      return;
    }
    int bytes = 0;
    List<Request> batch = new ArrayList<>();
    while (!requests.isEmpty() && bytes < UPDATE_BYTES / 2) {
      Request next = requests.remove();
      if (next.isWanted().getAsBoolean()) {
        batch.add(next);
        bytes += ENTRY_BYTES + Proposal.sizeOf(next.move().words());
      } else {
        fail(next, false);
      }
    }
    if (!abandoned.isEmpty()) {
      abandonUnwanted();
    }
    // The newest move first, so that the elements return to their source in their former order.
    for (int at = 0; !abandoned.isEmpty() && bytes < UPDATE_BYTES; bytes += ENTRY_BYTES) {
      SessionUpdate.MoveRequest move =
          new SessionUpdate.MoveRequest(SessionUpdate.Action.ABANDON, abandoned.last());
      abandoned.remove(move.ticket());
      batch.add(at++, new Request(move, () -> true, new CompletableFuture<>()));
    }
    Map<Topic, Integer> counts = new LinkedHashMap<>();
    for (var each = unsent.entrySet().iterator(); each.hasNext() && bytes < UPDATE_BYTES; ) {
      Map.Entry<Topic, Long> next = each.next();
      sent.put(next.getKey(), next.getValue());
      counts.put(next.getKey(), (int) subscriptions.subscribers(next.getKey()));
      bytes += ENTRY_BYTES + next.getKey().name().length();
      each.remove();
    }
    SessionUpdate.Change change =
        new SessionUpdate.Change(
            ++sequence, confirmed, mustClear, counts, Lists.transform(batch, Request::move));
    isDue = false;
    isProposing = true;
    node.propose(
        id,
        SessionUpdate.change(node.self().nodeId(), token, change),
        ProposeOptions.DEFAULT.withCondition(
            () -> batch.stream().allMatch(request -> request.isWanted().getAsBoolean())),
        result -> thread.execute(() -> decided(batch, result)));
  }

  /** The clients of a stay leave together, but their requests arrive one by one. */
  private void abandonUnwanted() {
    waiting.forEach((ticket, isWanted) -> {
      if (!isWanted.getAsBoolean()) {
        abandoned.add(ticket);
      }
    });
    abandoned.forEach(waiting::remove);
  }

  private void decided(List<Request> batch, ProposeResult result) {
    isProposing = false;
    answeredNanos = System.nanoTime();
    if (result.output() instanceof byte[] output) {
      mustClear = false;
      Optional<List<SessionUpdate.MoveResult>> results = SessionUpdate.results(output);
      if (results.isPresent()) {
        confirmed = sequence;
        answer(batch, results.get());
      } else {
        reopen();
        Lists.reverse(batch).forEach(requests::addFirst);
      }
    } else {
      hasFailed = true;
      isDue = true;
      unsent.forEach(sent::putIfAbsent);
      unsent = sent;
      batch.forEach(request -> fail(request, result.fate() != Status.Fate.NEVER));
    }
    sent = new LinkedHashMap<>();
    if (isDiscarded) {
      failRequests();
      return;
    }
    flush();
    onProgress.run();
  }

  private void answer(List<Request> batch, List<SessionUpdate.MoveResult> results) {
    List<Request> repeated = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      Request request = batch.get(i);
      SessionUpdate.MoveStatus status = results.get(i).status();
      if (status == SessionUpdate.MoveStatus.REPEAT) {
        repeated.add(request);
        continue;
      }
      if (status == SessionUpdate.MoveStatus.WAITING) {
        waiting.put(request.move().ticket(), request.isWanted());
      } else {
        waiting.remove(request.move().ticket());
      }
      request.result().complete(results.get(i));
    }
    Lists.reverse(repeated).forEach(requests::addFirst);
  }

  /** Ends a request without an answer of the group. The group must then forget its move. */
  private void fail(Request request, boolean mayBeExecuted) {
    if (request.move().action() == SessionUpdate.Action.WAIT && !mayBeExecuted) {
      request.end(SessionUpdate.MoveStatus.RETURNED);
    } else {
      request.end(SessionUpdate.MoveStatus.MISSING);
      abandoned.add(request.move().ticket());
    }
  }

  /** Ends the requests that are not proposed yet. */
  private void failRequests() {
    while (!requests.isEmpty()) {
      fail(requests.remove(), false);
    }
  }

  /** Proposes no more updates, and ends the waiting requests. */
  void discard() {
    isDiscarded = true;
    failRequests();
  }

  /** Like {@link #discard}, and ends the session in the group. */
  CompletableFuture<ProposeResult> close() {
    discard();
    return node.propose(id, SessionUpdate.close(node.self().nodeId(), token));
  }
}
