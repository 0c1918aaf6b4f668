package io.github.skywalker.examples.journey.server.groups;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The command WAIT. A majority has each acknowledged write on disk, so a number of replicas up to
 * the majority is confirmed at once. For a higher number, the nodes are asked how far their logs
 * reach. Thread: the event loop of the connection.
 */
public final class ReplicaWait {
  private static final long MAX_PAUSE_MILLIS = 500;

  private final GroupAccess access;
  private final Groups groups;

  /** For the id of each group, the nodes that are known to have the writes. */
  private final Map<Integer, Set<Integer>> confirmed = new HashMap<>();

  private final CompletableFuture<Reply> reply = new CompletableFuture<>();
  private final int guaranteed;
  private long wanted;

  /**
   * Prepares the command.
   *
   * @param written the groups to which the client has written
   */
  public ReplicaWait(GroupAccess access, BitSet written) {
    this.access = access;
    this.groups = access.groups();
    groups.idsOf(written).forEach(id -> confirmed.put(id, new HashSet<>()));
    this.guaranteed =
        confirmed.keySet().stream().mapToInt(id -> groups.voters(id).size() / 2).min().orElse(0);
  }

  /** Starts to wait. The reply is the number of nodes that have the writes, minus one. */
  public CompletableFuture<Reply> start(Request.Call call) {
    OptionalLong replicas = call.integer(1);
    OptionalLong millis = call.integer(2);
    if (replicas.isEmpty()) {
      reply.complete(Reply.error(ErrorMessages.NO_INTEGER));
    } else if (millis.isEmpty()) {
      reply.complete(Reply.error("ERR timeout is not an integer or out of range"));
    } else if (millis.getAsLong() < 0) {
      reply.complete(Reply.error("ERR timeout is negative"));
    } else if (replicas.getAsLong() <= guaranteed) {
      expire();
    } else {
      wanted = replicas.getAsLong();
      confirmed.keySet().forEach(id -> askGroup(id, 1));
      if (millis.getAsLong() > 0) {
        var timer = access.loop().schedule(this::expire, millis.getAsLong(), TimeUnit.MILLISECONDS);
        return reply.whenComplete((sent, failure) -> timer.cancel(false));
      }
    }
    return reply;
  }

  /** Ends the wait, and replies with the number of replicas that are confirmed so far. */
  public void expire() {
    reply.complete(Reply.number(Math.max(guaranteed, confirmedReplicas())));
  }

  private int confirmedReplicas() {
    return confirmed.values().stream().mapToInt(nodes -> nodes.size() - 1).min().orElse(0);
  }

  private void askGroup(int id, long pauseMillis) {
    var _ =
        groups
            .acknowledgedUpTo(id)
            .whenCompleteAsync(
                (instance, failure) -> {
                  if (failure == null) {
                    groups.holders(id).forEach(node -> askNode(id, instance, node, 1));
                  } else {
                    repeat(pauseMillis, next -> askGroup(id, next));
                  }
                },
                access.loop());
  }

  private void askNode(int id, long instance, int node, long pauseMillis) {
    var _ =
        has(node, id, instance)
            .thenAcceptAsync(
                isCaughtUp -> {
                  if (!isCaughtUp) {
                    repeat(pauseMillis, next -> askNode(id, instance, node, next));
                  } else if (requireNonNull(confirmed.get(id)).add(node)
                      && confirmedReplicas() >= wanted) {
                    expire();
                  }
                },
                access.loop());
  }

  /** Asks again after a pause, and passes the next pause. */
  private void repeat(long pauseMillis, LongConsumer question) {
    if (!reply.isDone()) {
      long next = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
      var _ =
          access.loop().schedule(() -> question.accept(next), pauseMillis, TimeUnit.MILLISECONDS);
    }
  }

  private CompletableFuture<Boolean> has(int node, int id, long instance) {
    var selection =
        new ClusterControl.GroupSelection(Integer.toString(id), 0, ClusterControl.MAX_SHOWN_GROUPS);
    return groups
        .node()
        .control()
        .report(node, selection)
        .handle((report, unreachable) ->
            unreachable == null
                && report.shownGroups().stream()
                    .anyMatch(state -> state.group() == id && state.chosenUpTo() >= instance));
  }
}
