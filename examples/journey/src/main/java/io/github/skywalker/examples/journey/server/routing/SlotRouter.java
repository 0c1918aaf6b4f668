package io.github.skywalker.examples.journey.server.routing;

import io.github.skywalker.examples.journey.server.groups.CommandSink;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.netty.util.concurrent.EventExecutor;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of one event loop to the managed groups that serve their slots.
 *
 * <p>A group returns a command whose slot is frozen or has left. The router then waits for the
 * other commands of that connection, and sends the returned ones again in their order. All commands
 * of a connection that are on their way use the same {@link SlotMap}. So a later command for the
 * same slot goes to the same group with the same condition, and is returned too.
 *
 * <p>While a group gives or gets slots, that condition is the slot of each command and the fence.
 * At other times it is the version of the group's state, so many commands share one part of a
 * proposal. Thread: the event loop.
 */
final class SlotRouter implements CommandSink {
  /** The longest time for which a command waits until a group serves its slot. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  static final long RETRY_MILLIS = 5;

  static final String NOT_SERVED =
      "TRYAGAIN no group serves the slot at present; the command had no effect";

  static final String JUST_SHARDED =
      "TRYAGAIN the keys have just been divided among groups; the command had no effect";

  private final class Pending implements RoutedBatcher.Receiver {
    private final long number = commands++;
    private final Lane lane;
    private final RoutedCommand command;
    private final Consumer<Outcome> receiver;

    /** Whether later commands without keys must wait for the present attempt. */
    private boolean holdsKeys;

    /** Set when the command waits for the first time. */
    private OptionalLong deadline = OptionalLong.empty();

    Pending(Lane lane, RoutedCommand command, Consumer<Outcome> receiver) {
      this.lane = lane;
      this.command = command;
      this.receiver = receiver;
    }

    @Override
    public RoutedCommand command() {
      return command;
    }

    @Override
    public void decided(@Nullable Outcome outcome, BitSet slots) {
      lane.decided(this, outcome);
    }
  }

  /** The unanswered commands of one connection. */
  private final class Lane {
    private final long connection;
    private final Queue<Pending> waiting =
        new PriorityQueue<>(1, Comparator.comparingLong(each -> each.number));
    private SlotMap map = cluster.map();

    private int running;
    private int runningWithKeys;
    private boolean hasReturned;

    /** The time behind an earlier command of the connection does not count for a deadline. */
    private long answeredNanos = System.nanoTime();

    Lane(long connection) {
      this.connection = connection;
    }

    void add(Pending next) {
      if (hasReturned || !waiting.isEmpty() || !start(next)) {
        postpone(next);
        proceed();
      } else if (running == 0) {
        proceed(); // The command was refused.
      }
    }

    private void postpone(Pending next) {
      if (next.deadline.isEmpty()) {
        next.deadline = OptionalLong.of(System.nanoTime() + PATIENCE_NANOS);
      }
      waiting.add(next);
    }

    void decided(Pending ended, @Nullable Outcome outcome) {
      runningWithKeys -= ended.holdsKeys ? 1 : 0;
      if (outcome == null) {
        hasReturned = true;
        postpone(ended);
      } else {
        if (!waiting.isEmpty()) {
          answeredNanos = System.nanoTime();
        }
        ended.receiver.accept(outcome);
      }
      running--;
      proceed();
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
        if (equals(lanes.get(connection))) {
          lanes.remove(connection);
        }
      } else if (running == 0) {
        retryLater(this);
      }
    }

    private boolean start(Pending next) {
      if (next.deadline.isPresent()
          && System.nanoTime() - next.deadline.getAsLong() > 0
          && running == 0
          && System.nanoTime() - answeredNanos > PATIENCE_NANOS) {
        return refuse(next, NOT_SERVED);
      }
      boolean needsNoScope =
          map.isUndivided() && map.restingVersion(map.serverOf(SlotScope.ALL)) != SlotMap.MOVING;
      int scope = needsNoScope ? SlotScope.ALL : next.command.scope();
      int group = map.serverOf(scope);
      if (group == SlotMap.NO_GROUP) {
        cluster.hurry(scope);
        return scope == SlotScope.ALL && map.isSharded() && refuse(next, JUST_SHARDED);
      }
      next.holdsKeys = scope != SlotScope.NONE;
      if (!next.holdsKeys && runningWithKeys > 0 && map.isSharded()) {
        return false; // The receiver of a PUBLISH must see the writes that were sent before it.
      }
      running++;
      runningWithKeys += next.holdsKeys ? 1 : 0;
      RoutedBatcher batcher = batcher(map.id(group));
      long version = map.restingVersion(group);
      if (version == SlotMap.MOVING) {
        batcher.addAlone(scope, map.fence(group), next);
      } else if (next.command.canShare(map)) {
        batcher.addShared(version, next);
      } else {
        batcher.addAlone(SlotScope.UNCHANGED, version, next);
      }
      return true;
    }

    private boolean refuse(Pending next, String error) {
      loop.execute(() -> next.receiver.accept(Outcome.error(error)));
      return true;
    }
  }

  private final GroupDirectory cluster;
  private final EventExecutor loop;
  private final Stay stay;
  private final boolean isClusterMode;
  private final LongObjectMap<Lane> lanes = new LongObjectHashMap<>();
  private final IntObjectMap<RoutedBatcher> batchers = new IntObjectHashMap<>();
  private Set<Lane> stalled = new LinkedHashSet<>();
  private long commands;

  SlotRouter(GroupDirectory cluster, EventExecutor loop, Stay stay, boolean isClusterMode) {
    this.isClusterMode = isClusterMode;
    this.cluster = cluster;
    this.loop = loop;
    this.stay = stay;
  }

  @Override
  public void add(long connection, Request.Call call, boolean resp3, Consumer<Outcome> receiver) {
    add(connection, new RoutedCommand.Single(marked(connection), call, resp3), receiver);
  }

  /** Whether a command was refused because it needs all slots in one group. */
  static boolean isJustSharded(EncodedReply reply) {
    return reply.isError() && reply.header().equals(JUST_SHARDED);
  }

  /** Returns the id of a connection for a proposal. */
  private long marked(long connection) {
    return cluster.audience().tracks(connection) ? connection | CommandReport.TRACKED : connection;
  }

  @Override
  public void addAll(long connection, Proposal all, Consumer<Outcome> receiver) {
    add(connection, new RoutedCommand.Transaction(marked(connection), all, false), receiver);
  }

  @Override
  public void addWatching(long connection, Proposal all, Consumer<Outcome> receiver) {
    add(connection, new RoutedCommand.Transaction(marked(connection), all, true), receiver);
  }

  private void add(long connection, RoutedCommand command, Consumer<Outcome> receiver) {
    Lane lane = lanes.get(connection);
    if (lane == null) {
      lane = new Lane(connection);
      if (connection != Proposal.ANONYMOUS) {
        lanes.put(connection, lane);
      }
    }
    lane.add(new Pending(lane, command, receiver));
  }

  private void retryLater(Lane lane) {
    if (stalled.isEmpty()) {
      var _ = loop.schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
    stalled.add(lane);
  }

  private void retry() {
    Set<Lane> due = stalled;
    stalled = new LinkedHashSet<>();
    due.forEach(Lane::proceed);
  }

  RoutedBatcher batcher(int id) {
    RoutedBatcher batcher = batchers.get(id);
    if (batcher == null) {
      batcher = new RoutedBatcher(cluster, id, loop, stay, isClusterMode);
      batchers.put(id, batcher);
    }
    return batcher;
  }

  /** Refuses the commands for groups without a majority, and forgets deleted groups. */
  void flush() {
    List.copyOf(batchers.values()).forEach(RoutedBatcher::flush);
    batchers.entrySet().removeIf(each -> each.getValue().hasEnded());
  }
}
