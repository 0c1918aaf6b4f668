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
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.SurveyAnswer.SentBacklog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the deletion of groups until all their messages have replies. Rule O17.
 *
 * <p>Thread: management loop.
 */
final class OwedMessages {
  private static final long PAUSE_NANOS = 50_000_000;
  private static final int FORMAT_WITH_SEALS = 9;

  private final NodeResources resources;
  private final ClusterView view;
  private final Surveys surveys;
  private final MessageCalls calls;
  private final Set<Runnable> pauses = new LinkedHashSet<>();

  OwedMessages(NodeResources resources, ClusterView view, Surveys surveys, MessageCalls calls) {
    this.resources = resources;
    this.view = view;
    this.surveys = surveys;
    this.calls = calls;
  }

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
    return look(groups, resources.clock().nanos() + CatalogAccess.TIMEOUT.toNanos());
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
            first(
                    rows,
                    row ->
                        CompletableFuture.completedFuture(
                            beginning.contains(row)
                                ? Optional.of("does not serve yet after a split")
                                : obstacle(row, seen)))
                .thenCompose(known ->
                    known.isPresent()
                        ? CompletableFuture.completedFuture(known)
                        : first(rows, row -> seal(row, seen))))
        .thenComposeAsync(
            obstacle -> {
              if (obstacle.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              } else if (surveys.isStopped() || resources.clock().nanos() - deadline >= 0) {
                throw new NodeException(
                    Status.UNAVAILABLE,
                    "nothing was deleted: "
                        + obstacle.get()
                        + ". Repeat the call later. To drop the messages that wait, call"
                        + " Catalog.forceDeleteGroup, or run: skywalker delete-group NAME --force");
              }
              return pause().thenCompose(over -> look(groups, deadline));
            },
            resources.loops().ofManagement());
  }

  private static CompletableFuture<Optional<String>> first(
      List<CatalogGroup> rows, Function<CatalogGroup, CompletableFuture<Optional<String>>> check) {
    CompletableFuture<Optional<String>> first = CompletableFuture.completedFuture(Optional.empty());
    for (CatalogGroup row : rows) {
      first =
          first.thenCombine(
              check.apply(row),
              (earlier, own) ->
                  earlier.or(() -> own.map(text -> "the group \"" + row.getName() + "\" " + text)));
    }
    return first;
  }

  private Optional<String> obstacle(CatalogGroup row, Sightings seen) {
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
    boolean seals = resources.storage().directory().finalizedFormat() >= FORMAT_WITH_SEALS;
    return calls
        .awaited(row.getId(), seals)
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

  private CompletableFuture<Void> pause() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    Runnable end = () -> over.complete(null);
    pauses.add(end);
    resources.loops().ofManagement().at(resources.clock().nanos() + PAUSE_NANOS, end);
    return over.thenRun(() -> pauses.remove(end));
  }

  /** Fails the calls that wait. The surveys must have stopped. */
  void stop() {
    List.copyOf(pauses).forEach(Runnable::run);
  }
}
