package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.SurveyAnswer.SentBacklog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delays the deletion of groups until all their messages have replies. Rule O17.
 *
 * <p>Thread: management loop.
 */
record OwedMessages(ClusterView view, Surveys surveys, MessageCalls calls) {
  private static final long PAUSE_NANOS = 50_000_000;
  private static final int FORMAT_WITH_SEALS = 9;

  /** Describes a replica for a survey; empty if it has no feed. */
  static Optional<SentBacklog> backlogOf(@Nullable Group group) {
    if (group == null || group.applier().machines().feed().machineId() == Entry.TOMBSTONE) {
      return Optional.empty();
    }
    SentBacklog.Builder backlog =
        SentBacklog.newBuilder()
            .setAppliedUpTo(group.applier().appliedUpTo())
            .setIsHalted(group.applier().isStopped() || group.life().view().isStopped());
    group.applier().feed().owedTarget().ifPresent(backlog::setTarget);
    return Optional.of(backlog.build());
  }

  /**
   * Completes when the groups owe no message, and take no further ones. Fails after a timeout.
   *
   * @param groups is asked before each attempt, because a split may replace a shard meanwhile
   */
  CompletableFuture<Void> settle(Supplier<List<CatalogGroup>> groups) {
    return look(groups, view.now() + CatalogAccess.TIMEOUT.toNanos());
  }

  private boolean maySend(CatalogGroup row) {
    Group own = view.local(row.getId());
    return own == null || own.isWitness() || backlogOf(own).isPresent();
  }

  /** A new child looks like a group without a majority, but may have deferred messages. */
  private boolean isBeginning(CatalogGroup row) {
    return row.getAncestorsCount() > 0
        && view.catalog().group(row.getAncestorsList().getLast().getId()) != null
        && view.leader(row) == 0;
  }

  /** The survey comes first, so that a deletion which is refused usually seals no group. */
  private CompletableFuture<Void> look(Supplier<List<CatalogGroup>> groups, long deadline) {
    // The children of a replaced shard send its deferred messages.
    List<CatalogGroup> rows =
        groups.get().stream().filter(CatalogState::serves).filter(this::maySend).toList();
    if (rows.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<CatalogGroup> beginning = rows.stream().filter(this::isBeginning).toList();
    return surveys
        .of(rows)
        .thenCompose(seen ->
            rows.stream()
                .flatMap(row -> named(row, obstacle(row, seen, beginning.contains(row))))
                .findFirst()
                .map(known -> CompletableFuture.completedFuture(Optional.of(known)))
                .orElseGet(() -> sealAll(rows, seen)))
        .thenComposeAsync(
            obstacle -> {
              if (obstacle.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              } else if (surveys.isStopped() || view.now() - deadline >= 0) {
                throw new NodeException(
                    Status.UNAVAILABLE,
                    "nothing was deleted: "
                        + obstacle.get()
                        + ". Repeat the call later. To drop the messages that wait, call"
                        + " Catalog.forceDeleteGroup, or run: skywalker delete-group NAME --force");
              }
              return surveys.pause(PAUSE_NANOS).thenCompose(over -> look(groups, deadline));
            },
            view.loop());
  }

  private CompletableFuture<Optional<String>> sealAll(List<CatalogGroup> rows, Sightings seen) {
    return Completions.results(
            rows.stream().map(row -> seal(row, seen).thenApply(why -> named(row, why))))
        .thenApply(all -> all.stream().flatMap(each -> each).findFirst());
  }

  private static Stream<String> named(CatalogGroup row, Optional<String> obstacle) {
    return obstacle.stream().map(text -> "the group \"" + row.getName() + "\" " + text);
  }

  private Optional<String> obstacle(CatalogGroup row, Sightings seen, boolean isBeginning) {
    if (isBeginning) {
      return Optional.of("does not serve yet after a split");
    }
    List<Integer> holders =
        seen.holders(row.getId()).stream().filter(node -> !view.isWitness(node)).toList();
    if (!holders.isEmpty() && holders.stream().noneMatch(at -> seen.hasOpened(at, row.getId()))) {
      return Optional.of("is being opened, and may have messages to send");
    }
    return seen.backlogOf(row.getId())
        .filter(SentBacklog::hasTarget)
        .map(backlog -> waitingFor(backlog.getTarget()));
  }

  /** A halted group, or one without a majority, acknowledges nothing. The survey suffices then. */
  private CompletableFuture<Optional<String>> seal(CatalogGroup row, Sightings seen) {
    if (seen.backlogOf(row.getId()).map(SentBacklog::getIsHalted).orElse(true)
        || !seen.hasMajority(row)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return calls
        .awaited(row.getId(), view.hasFinalized(FORMAT_WITH_SEALS))
        .thenApply(target -> target.map(OwedMessages::waitingFor))
        .exceptionally(failure ->
            Optional.of(
                "does not tell whether messages wait ("
                    + ControlResult.ofFailure(failure).detail()
                    + ")"));
  }

  private static String waitingFor(String target) {
    return "has messages to \"" + target.replaceAll("\\p{Cc}", "?") + "\" that have no reply yet";
  }
}
