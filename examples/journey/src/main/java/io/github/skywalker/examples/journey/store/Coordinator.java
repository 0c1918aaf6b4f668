package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Migration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Takes all groups to the next {@link Distribution}. Servers take the distribution of group 0 as
 * that of the cluster. So group 0 is the last to reach format 2, the first to begin a move, and the
 * last to end it.
 *
 * <p>All progress is in the replicated states. A method that has failed can be called again on any
 * server, also on several at once.
 */
final class Coordinator {

  /** Proposes a {@link Maintenance} value. The future completes after the local execution. */
  interface Proposer {
    CompletableFuture<Keyspace.Summary> propose(int group, byte[] value);
  }

  private final List<Database> databases;
  private final Proposer proposer;

  Coordinator(List<Database> databases, Proposer proposer) {
    this.databases = databases;
    this.proposer = proposer;
  }

  /** Switches to format 2. A cluster without keys also begins its move to slots. */
  void upgrade() throws ExecutionException, InterruptedException {
    Proposal last = new Proposal().step(Maintenance.CONVERT);
    if (inOtherGroups(Maintenance.CONVERT).stream().allMatch(group -> group.keys() == 0)) {
      last.step(Maintenance.BEGIN_MOVE_IF_EMPTY);
    }
    proposer.propose(0, last.encode()).get();
  }

  /** Moves all keys to the groups of their slots. Group 0 must have begun the move. */
  void move() throws ExecutionException, InterruptedException, IOException {
    while (inOtherGroups(Maintenance.BEGIN_MOVE).stream()
        .anyMatch(Keyspace.Summary::isConverting)) {
      inOtherGroups(Maintenance.CONVERT);
    }
    for (int group = 0; group < databases.size(); group++) {
      Database source = databases.get(group);
      for (var next = source.export(); next.isPresent(); next = source.export()) {
        send(next.get());
        proposer.propose(group, Maintenance.of(Maintenance.RELEASE, next.get().end())).get();
      }
    }
    inOtherGroups(Maintenance.END_MOVE);
    proposer.propose(0, Maintenance.of(Maintenance.END_MOVE)).get();
  }

  private void send(Migration.Export export) throws ExecutionException, InterruptedException {
    List<CompletableFuture<Keyspace.Summary>> results = new ArrayList<>();
    export
        .byGroup()
        .forEach((group, rows) -> {
          Proposal proposal = new Proposal();
          rows.forEach(row -> proposal.step(Maintenance.RECEIVE, row.key(), row.value()));
          results.add(proposer.propose(group, proposal.encode()));
        });
    await(results);
  }

  private List<Keyspace.Summary> inOtherGroups(byte kind)
      throws ExecutionException, InterruptedException {
    List<CompletableFuture<Keyspace.Summary>> results = new ArrayList<>();
    for (int group = 1; group < databases.size(); group++) {
      results.add(proposer.propose(group, Maintenance.of(kind)));
    }
    return await(results);
  }

  private static <T> List<T> await(List<CompletableFuture<T>> futures)
      throws ExecutionException, InterruptedException {
    List<T> results = new ArrayList<>();
    for (CompletableFuture<T> future : futures) {
      results.add(future.get());
    }
    return results;
  }
}
