package io.github.skywalker.paxos.managed.requests;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.reads.DeferredRead;
import io.github.skywalker.paxos.group.reads.LibraryQuery;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queries of a sender only as fast as it takes their answers. A query changes nothing, so
 * it can wait where a command must leave its output on the disk. Rule Q13.
 *
 * <p>Thread: any.
 */
final class QueryTurns {
  /** The queries of a sender wait while its answers use more than this fraction of the store. */
  static final int SHARE = 4;

  /** The result of a read that has not asked the machine. */
  private static final Object NOT_ASKED = new Object();

  /** Takes the outcomes of the queries in one request. */
  interface Answers {
    /**
     * Takes one outcome. Thread: the group loop for an answer, and any for a failure.
     *
     * @param answer a small array, or {@link HeldBytes} that the receiver must release
     */
    void done(int index, @Nullable Object answer, @Nullable Throwable failure);

    /** Called on the group loop after the answers that were found together. */
    default void flush() {}
  }

  /** A sender that has not taken all its large answers. Guarded by {@link QueryTurns}. */
  private static final class Account {
    long bytes;
    final List<Turn> waiting = new ArrayList<>(0);

    /** The ids of the queries with these answers, and the repetitions that have arrived. */
    final Map<Long, List<Turn>> repetitions = new HashMap<>();
  }

  private final SpillStore store;
  private final long maxBytes;

  /** Changed only with the lock of this object. */
  private final Map<Object, Account> accounts = new ConcurrentHashMap<>();

  private final OpenAttempts attempts;

  QueryTurns(SpillStore store, long maxResultBytes, OpenAttempts attempts) {
    this.attempts = attempts;
    this.store = store;
    this.maxBytes = maxResultBytes / SHARE;
  }

  /**
   * Runs a query between two executions.
   *
   * @return the answer: a small array, or {@link HeldBytes} that the caller must release
   */
  CompletableFuture<Object> ask(
      Requester from,
      CallRequest request,
      Group group,
      ReadConsistency consistency,
      Supplier<DeferredRead<byte[]>> query) {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    Answers completes =
        (index, found, failure) -> {
          var _ =
              failure == null
                  ? answer.complete(requireNonNull(found))
                  : answer.completeExceptionally(failure);
        };
    ask(from, request, group, consistency, index -> query.get(), completes);
    return answer;
  }

  /** Like the other {@code ask}, for all queries of a run. They share their first read index. */
  void ask(
      Requester from,
      CallRequest request,
      Group group,
      ReadConsistency consistency,
      IntFunction<DeferredRead<byte[]>> queries,
      Answers answers) {
    Object sender = from.isClient() ? from.connection() : from;
    Asked asked = new Asked(from, sender, request, group, consistency, queries, answers);
    List<Turn> turns = new ArrayList<>(request.count());
    for (int i = 0; i < request.count(); i++) {
      turns.add(new Turn(asked, i));
    }
    group.reads().libraryAsk(consistency, turns);
  }

  /** The part that the queries of one request have in common. */
  private record Asked(
      Requester from,
      Object sender,
      CallRequest request,
      Group group,
      ReadConsistency consistency,
      IntFunction<DeferredRead<byte[]>> queries,
      Answers answers) {}

  /** One query. Each run begins a new read, so the answer is at least as recent as required. */
  private final class Turn implements LibraryQuery, Runnable {
    final Asked asked;
    final int index;
    final Object sender;

    /** Equal in all repetitions of the query; 0 if it has none. */
    final long id;

    Turn(Asked asked, int index) {
      this.asked = asked;
      this.index = index;
      this.sender = asked.sender;
      this.id = asked.request.id() + index;
    }

    @Override
    public DeferredRead<Object> call() {
      DeferredRead<byte[]> deferred = asked.queries.apply(index);
      boolean isCaptured = deferred.release() != null;
      return deferred.then(machine ->
          asked.from.isGone() || mustWait(this)
              ? NOT_ASKED
              : hold(this, isCaptured ? compute(machine) : machine.get()));
    }

    private byte[] compute(Supplier<byte[]> machine) {
      return attempts.compute(asked.request.attempt() + index, machine);
    }

    @Override
    public void run() {
      asked.group.reads().libraryAsk(asked.consistency, List.of(this));
    }

    @Override
    public void done(@Nullable Object result, @Nullable Throwable failure) {
      if (!NOT_ASKED.equals(result)) {
        asked.answers.done(index, result, failure);
      } else if (asked.from.isGone()) {
        fail("the client has closed");
      } else if (!waits(this)) {
        run();
      }
    }

    @Override
    public void afterBatch() {
      asked.answers.flush();
    }

    void fail(String why) {
      asked.answers.done(index, null, new NodeException(Status.UNAVAILABLE, why));
    }
  }

  private boolean mustWait(Turn turn) {
    if (!accounts.containsKey(turn.sender)) { // Saves small answers the lock.
      return false;
    }
    synchronized (this) {
      Account account = accounts.get(turn.sender);
      return account != null
          && (account.bytes > maxBytes || account.repetitions.containsKey(turn.id));
    }
  }

  /** Lets a query wait. Returns false if the reason for that has ended. */
  private synchronized boolean waits(Turn turn) {
    if (!mustWait(turn)) {
      return false;
    }
    Account account = requireNonNull(accounts.get(turn.sender));
    account.repetitions.getOrDefault(turn.id, account.waiting).add(turn);
    return true;
  }

  private Object hold(Turn turn, byte[] answer) {
    int length = answer.length;
    if (length <= HeldBytes.MAX_PLAIN_BYTES) {
      return answer;
    }
    Object sender = turn.sender;
    long id = turn.id;
    synchronized (this) {
      Account account = accounts.computeIfAbsent(sender, first -> new Account());
      account.bytes += length;
      if (id != 0) {
        account.repetitions.putIfAbsent(id, new ArrayList<>(0));
      }
    }
    return store.hold(answer, () -> taken(sender, id, length));
  }

  private void taken(Object sender, long id, int length) {
    List<Turn> repetitions;
    List<Turn> due = List.of();
    synchronized (this) {
      Account account = requireNonNull(accounts.get(sender));
      account.bytes -= length;
      repetitions = requireNonNullElse(account.repetitions.remove(id), List.of());
      if (account.bytes <= maxBytes / 2) { // Not at once, since each of them begins a read.
        due = List.copyOf(account.waiting);
        account.waiting.clear();
      }
      if (account.bytes == 0) {
        accounts.remove(sender);
      }
    }
    // The sender ignores these refusals, unless the answer before them is lost.
    repetitions.forEach(each -> each.fail("an earlier attempt of the query was answered"));
    due.forEach(Turn::run);
  }
}
