package io.github.skywalker.examples.journey.server.routing;

import io.github.skywalker.examples.journey.server.groups.CommandSink;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.netty.util.concurrent.EventExecutor;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends the commands of one event loop to the managed groups that serve their slots.
 *
 * <p>A group returns a command whose slot is frozen or has left. The router then waits for the
 * other commands of that connection, and sends the returned ones again in their order. All commands
 * of a connection that are on their way use the same {@link SlotMap}. So a later command for the
 * same slot goes to the same group with the same fence, and is returned too. Thread: the event
 * loop.
 */
final class SlotRouter implements CommandSink {

  /** The longest time for which a command waits until a group serves its slot. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  static final long RETRY_MILLIS = 5;

  static final String NOT_SERVED =
      "TRYAGAIN no group serves the slot at present; the command had no effect";

  static final String JUST_SHARDED =
      "TRYAGAIN the keys have just been divided among groups; the command had no effect";

  private record Command(
      long number, int scope, byte[] value, int count, long deadline, Consumer<Outcome> receiver) {}

  /** The unanswered commands of one connection. */
  private final class Lane {
    private final long connection;
    private final Queue<Command> waiting =
        new PriorityQueue<>(Comparator.comparingLong(Command::number));
    private SlotMap map = cluster.map();
    private int running;
    private int runningWithKeys;
    private boolean hasReturned;

    Lane(long connection) {
      this.connection = connection;
    }

    void proceed() {
      if (running == 0) {
        map = cluster.map();
        hasReturned = false;
      }
      while (!hasReturned && !waiting.isEmpty() && start(waiting.element())) {
        waiting.remove();
      }
      if (running == 0 && waiting.isEmpty()) {
        lanes.remove(connection, this);
      } else if (running == 0) {
        retryLater(this);
      }
    }

    private boolean start(Command command) {
      int group = map.serverOf(command.scope());
      if (System.nanoTime() - command.deadline() > 0) {
        return refuse(command, NOT_SERVED);
      }
      if (group == SlotMap.NO_GROUP) {
        cluster.hurry(command.scope());
        return command.scope() == SlotScope.ALL && map.isSharded() && refuse(command, JUST_SHARDED);
      }
      boolean hasKeys = command.scope() != SlotScope.NONE;
      if (!hasKeys && runningWithKeys > 0 && map.isSharded()) {
        return false; // The receiver of a PUBLISH must see the writes that were sent before it.
      }
      running++;
      runningWithKeys += hasKeys ? 1 : 0;
      RoutedProposal.Part part =
          new RoutedProposal.Part(command.scope(), map.fence(group), command.value());
      batcher(map.id(group))
          .add(
              part,
              command.count(),
              (outcome, slots) -> {
                running--;
                runningWithKeys -= hasKeys ? 1 : 0;
                if (outcome == null) {
                  hasReturned = true;
                  waiting.add(command);
                } else {
                  command.receiver().accept(outcome);
                }
                proceed();
              });
      return true;
    }

    private boolean refuse(Command command, String error) {
      loop.execute(() -> command.receiver().accept(Outcome.error(error)));
      return true;
    }
  }

  private final GroupDirectory cluster;
  private final EventExecutor loop;
  private final boolean isClusterMode;
  private final Map<Long, Lane> lanes = new HashMap<>();
  private final Map<Integer, RoutedBatcher> batchers = new HashMap<>();
  private Set<Lane> stalled = new LinkedHashSet<>();
  private long commands;

  SlotRouter(GroupDirectory cluster, EventExecutor loop, boolean isClusterMode) {
    this.isClusterMode = isClusterMode;
    this.cluster = cluster;
    this.loop = loop;
  }

  @Override
  public void add(long connection, Request.Call call, boolean resp3, Consumer<Outcome> receiver) {
    byte[] value = encode(marked(connection), call, resp3);
    String name = call.size() == 3 ? call.keyword(0) : "";
    boolean publishes =
        (name.equals("publish") || name.equals("spublish"))
            && !SessionUpdate.isEnabled(cluster.node().formats());
    add(
        connection,
        SlotScope.of(call.words()),
        value,
        1,
        publishes
            ? outcome -> receiver.accept(counted(call, name.equals("spublish"), outcome))
            : receiver);
  }

  /** Whether a command was refused because it needs all slots in one group. */
  static boolean isJustSharded(EncodedReply reply) {
    return reply.isError() && reply.header().equals(JUST_SHARDED);
  }

  /** Returns the id of a connection for a proposal. */
  private long marked(long connection) {
    return cluster.audience().tracks(connection) ? connection | CommandReport.TRACKED : connection;
  }

  byte[] encode(long connection, Request.Call call, boolean resp3) {
    return new Proposal()
        .from(connection, isClusterMode)
        .in(call.database())
        .add(call.words(), resp3)
        .encode();
  }

  /**
   * Replaces the reply to PUBLISH, because the group knows no subscribers before the finalization.
   */
  private Outcome counted(Request.Call call, boolean isSharded, Outcome outcome) {
    return outcome.reply(0).isError()
        ? outcome
        : new Outcome.Single(
            EncodedReply.of(
                Reply.number(cluster.audience().receivers(call.words()[1], isSharded))));
  }

  @Override
  public void addAll(long connection, Proposal all, Consumer<Outcome> receiver) {
    byte[] value =
        new Proposal().from(marked(connection), isClusterMode).addTransaction(all, true).encode();
    add(connection, SlotScope.ofProposal(value), value, all.count(), receiver);
  }

  @Override
  public void addWatching(long connection, Proposal all, Consumer<Outcome> receiver) {
    addAll(connection, all, receiver);
  }

  private void add(
      long connection, int scope, byte[] value, int count, Consumer<Outcome> receiver) {
    Lane lane =
        connection == Proposal.ANONYMOUS
            ? new Lane(connection)
            : lanes.computeIfAbsent(connection, Lane::new);
    lane.waiting.add(
        new Command(commands++, scope, value, count, System.nanoTime() + PATIENCE_NANOS, receiver));
    lane.proceed();
  }

  private void retryLater(Lane lane) {
    if (stalled.isEmpty()) {
      var unused = loop.schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
    stalled.add(lane);
  }

  private void retry() {
    Set<Lane> due = stalled;
    stalled = new LinkedHashSet<>();
    due.forEach(Lane::proceed);
  }

  RoutedBatcher batcher(int id) {
    return batchers.computeIfAbsent(id, added -> new RoutedBatcher(cluster, id, loop));
  }

  /** Refuses the commands for groups without a majority, and forgets deleted groups. */
  void flush() {
    List.copyOf(batchers.values()).forEach(RoutedBatcher::flush);
    batchers.values().removeIf(RoutedBatcher::hasEnded);
  }
}
