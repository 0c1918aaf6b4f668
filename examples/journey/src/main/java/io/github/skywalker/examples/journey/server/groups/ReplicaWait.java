package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.ReplicaCount;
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
import org.jspecify.annotations.Nullable;

/**
 * The command WAIT. A majority has each acknowledged write on disk, so a number of replicas up to
 * the majority is confirmed at once. For a higher number, the other nodes are asked how far their
 * logs reach. Thread: the event loop of the connection.
 */
public final class ReplicaWait {

  private static final long MAX_PAUSE_MILLIS = 500;
  private static final long HEARTBEAT_CHECK_MILLIS = 50;

  private final GroupAccess access;
  private final Node node;
  private final @Nullable ReplicaCount managed;

  /** An instance for each group, at or after the last write of the client. */
  private final Map<Integer, Long> instances = new HashMap<>();

  private final Set<Integer> confirmed = new HashSet<>();
  private final CompletableFuture<Reply> reply = new CompletableFuture<>();
  private int guaranteed = Integer.MAX_VALUE;
  private long wanted;

  /**
   * Prepares the command.
   *
   * @param written the groups to which the client has written
   */
  public ReplicaWait(GroupAccess access, BitSet written) {
    this.access = access;
    this.node = access.groups().node();
    GroupDirectory cluster = access.groups().managed();
    this.managed = cluster == null ? null : new ReplicaCount(cluster);
    if (managed != null) {
      guaranteed = managed.guaranteed();
      return;
    }
    for (int group : written.isEmpty() ? new int[] {0} : written.stream().toArray()) {
      instances.put(group, access.groups().database(group).executedUpTo());
      guaranteed = Math.min(guaranteed, node.membership(group).majority() - 1);
    }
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
      askAll();
      if (millis.getAsLong() > 0) {
        var timer = access.loop().schedule(this::expire, millis.getAsLong(), TimeUnit.MILLISECONDS);
        return reply.whenComplete((sent, failure) -> timer.cancel(false));
      }
    }
    return reply;
  }

  /** Ends the wait, and replies with the number of replicas that are confirmed so far. */
  public void expire() {
    reply.complete(
        Reply.number(
            Math.max(guaranteed, managed == null ? confirmed.size() : managed.confirmed())));
  }

  private void askAll() {
    if (managed == null) {
      node.control().nodes().stream()
          .map(Member::nodeId)
          .filter(id -> id != node.self().nodeId())
          .forEach(id -> ask(id, 1));
      return;
    }
    managed.begin();
    var check =
        access
            .loop()
            .scheduleWithFixedDelay(
                () -> {
                  if (managed.confirmed() >= wanted) {
                    expire();
                  }
                },
                0,
                HEARTBEAT_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    var unused = reply.whenComplete((sent, failure) -> check.cancel(false));
  }

  private void ask(int id, long pauseMillis) {
    if (reply.isDone()) {
      return;
    }
    CompletableFuture<Boolean> hasAll = CompletableFuture.completedFuture(true);
    for (var entry : instances.entrySet()) {
      hasAll = hasAll.thenCombine(has(id, entry.getKey(), entry.getValue()), Boolean::logicalAnd);
    }
    var unused =
        hasAll.thenAcceptAsync(isCaughtUp -> answered(id, isCaughtUp, pauseMillis), access.loop());
  }

  private void answered(int id, boolean isCaughtUp, long pauseMillis) {
    if (!isCaughtUp) {
      var unused =
          access
              .loop()
              .schedule(
                  () -> ask(id, Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS)),
                  pauseMillis,
                  TimeUnit.MILLISECONDS);
    } else if (confirmed.add(id) && confirmed.size() >= wanted) {
      expire();
    }
  }

  private CompletableFuture<Boolean> has(int id, int group, long instance) {
    var selection =
        new ClusterControl.GroupSelection(
            Integer.toString(group), 0, ClusterControl.MAX_SHOWN_GROUPS);
    return node.control()
        .report(id, selection)
        .handle(
            (report, unreachable) ->
                unreachable == null
                    && report.shownGroups().stream()
                        .anyMatch(
                            state -> state.group() == group && state.chosenUpTo() >= instance));
  }
}
