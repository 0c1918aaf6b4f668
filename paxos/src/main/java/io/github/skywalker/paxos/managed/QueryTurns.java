package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs the queries of a sender only as fast as it takes their answers. A query changes nothing, so
 * it can wait where a command must leave its output on the disk. Rule Q13.
 *
 * <p>Thread: any.
 */
final class QueryTurns {
  /** The queries of a sender wait while its answers use more than this fraction of the store. */
  private static final int SHARE = 4;

  /** The result of a read that has not asked the machine. */
  private static final Object NOT_ASKED = new Object();

  /** A sender that has not taken all its large answers. Guarded by {@link QueryTurns}. */
  private static final class Account {
    volatile long bytes;
    final List<Runnable> waiting = new ArrayList<>(0);
  }

  private final SpillStore store;
  private final long maxBytes;

  /** Changed only with the lock of this object. */
  private final Map<Object, Account> accounts = new ConcurrentHashMap<>();

  QueryTurns(SpillStore store, long maxResultBytes) {
    this.store = store;
    this.maxBytes = maxResultBytes / SHARE;
  }

  /**
   * Runs a query between two executions.
   *
   * @return the answer: a small array, or {@link HeldBytes} that the caller must release
   */
  CompletableFuture<Object> ask(
      Requester from, Group group, ReadConsistency consistency, Supplier<byte[]> query) {
    Turn turn = new Turn(from.isClient() ? from.owner() : from, group, consistency, query);
    turn.run();
    return turn.answer;
  }

  /** One query. Each run begins a new read, so the answer is at least as recent as required. */
  private final class Turn implements Runnable {
    final Object sender;
    final Group group;
    final ReadConsistency consistency;
    final Supplier<byte[]> query;
    final CompletableFuture<Object> answer = new CompletableFuture<>();

    Turn(Object sender, Group group, ReadConsistency consistency, Supplier<byte[]> query) {
      this.sender = sender;
      this.group = group;
      this.consistency = consistency;
      this.query = query;
    }

    @Override
    public void run() {
      var unused =
          group
              .reads()
              .libraryRead(
                  consistency, () -> isFull(sender) ? NOT_ASKED : hold(sender, query.get()))
              .whenComplete(
                  (result, failure) -> {
                    if (failure != null) {
                      answer.completeExceptionally(failure);
                    } else if (!NOT_ASKED.equals(result)) {
                      answer.complete(result);
                    } else if (!waits(this)) {
                      run();
                    }
                  });
    }
  }

  private boolean isFull(Object sender) {
    Account account = accounts.get(sender);
    return account != null && account.bytes > maxBytes;
  }

  private synchronized boolean waits(Turn turn) {
    Account account = accounts.get(turn.sender);
    return account != null && account.bytes > maxBytes && account.waiting.add(turn);
  }

  private Object hold(Object sender, byte[] answer) {
    int length = answer.length;
    if (length <= HeldBytes.MAX_PLAIN_BYTES) {
      return answer;
    }
    count(sender, length);
    return store.hold(answer, () -> count(sender, -length));
  }

  private void count(Object sender, int change) {
    List<Runnable> due = List.of();
    synchronized (this) {
      Account account = accounts.computeIfAbsent(sender, first -> new Account());
      long bytes = account.bytes + change;
      account.bytes = bytes;
      if (bytes <= maxBytes / 2) { // Not at once, since each of them begins a read.
        due = List.copyOf(account.waiting);
        account.waiting.clear();
      }
      if (bytes == 0) {
        accounts.remove(sender);
      }
    }
    due.forEach(Runnable::run);
  }
}
