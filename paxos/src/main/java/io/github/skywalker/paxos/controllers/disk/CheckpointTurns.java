package io.github.skywalker.paxos.controllers.disk;

import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the groups of a node take turns with the checkpoints that free space. A checkpoint needs
 * space before it frees any, so hundreds at once would fill the disk. Rule C13.
 *
 * <p>Thread: any. Guarded by {@code this}.
 */
final class CheckpointTurns {
  static final int MAX_TURNS = 16;

  /** A longer checkpoint no longer delays others, because its machine may hang. */
  static final long MAX_TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The space that a checkpoint frees. */
  enum Purpose {
    LOG,
    STATE,
    /** The log beyond the bound of the node. Rule C20. */
    OLD_LOG,
    /** None: it shortens the next start. Rule C24. */
    REPLAY
  }

  /**
   * The request for a turn.
   *
   * @param roomBytes the space that the checkpoint needs
   * @param start may start a checkpoint, without blocking. It runs its argument after the end.
   */
  record Request(int group, long roomBytes, Consumer<Runnable> start) {
    /** Returns the request for a turn in which the loop of the group makes a call. */
    static Request of(
        int group, long roomBytes, Loops loops, CheckpointScheduler checkpoints, Runnable call) {
      Consumer<Runnable> run =
          end -> {
            call.run();
            checkpoints.afterRunning(end);
          };
      return new Request(
          group, roomBytes, end -> loops.ofGroup(group).execute(() -> run.accept(end)));
    }
  }

  private record Turn(long roomBytes, long since) {}

  private final Clock clock;
  private final Map<Purpose, NavigableMap<Integer, Request>> waiting = new EnumMap<>(Purpose.class);
  private final Map<Integer, Turn> turns = new HashMap<>();
  private long roomBytes = Long.MAX_VALUE;

  /** The group that has received the last turn. The groups follow in the order of their ids. */
  private int lastGroup = -1;

  CheckpointTurns(Clock clock) {
    this.clock = clock;
  }

  /** Sets the space for all concurrent checkpoints. A single one may exceed it. */
  synchronized void setRoom(long bytes) {
    roomBytes = bytes;
  }

  /** Replaces the waiting requests of a purpose. The first request of each group counts. */
  void request(Purpose purpose, List<Request> requests) {
    NavigableMap<Integer, Request> byGroup = new TreeMap<>();
    requests.forEach(each -> byGroup.putIfAbsent(each.group(), each));
    synchronized (this) {
      waiting.put(purpose, byGroup);
    }
    admit().forEach(Runnable::run);
  }

  /** Starts the requests of one group, which can share a checkpoint. */
  private static void start(List<Request> requests, Runnable afterAll) {
    AtomicInteger left = new AtomicInteger(requests.size());
    Runnable afterEach =
        () -> {
          if (left.decrementAndGet() == 0) {
            afterAll.run();
          }
        };
    requests.forEach(each -> each.start().accept(afterEach));
  }

  private void end(int group, Turn turn) {
    synchronized (this) {
      turns.remove(group, turn);
    }
    admit().forEach(Runnable::run);
  }

  /** Begins the turns that fit, and returns the calls that start their checkpoints. */
  private synchronized List<Runnable> admit() {
    long now = clock.nanos();
    turns.values().removeIf(turn -> now - turn.since() > MAX_TURN_NANOS);
    List<Runnable> starts = new ArrayList<>();
    while (turns.size() < MAX_TURNS) {
      List<Request> next = ofNextGroup();
      if (next.isEmpty()) {
        break;
      }
      int group = next.get(0).group();
      Turn turn = new Turn(next.get(0).roomBytes(), now);
      long used = turns.values().stream().mapToLong(Turn::roomBytes).sum();
      boolean hasTurn = turns.containsKey(group);
      if (!hasTurn && !turns.isEmpty() && used + turn.roomBytes() > roomBytes) {
        break;
      }
      lastGroup = group;
      waiting.values().forEach(byGroup -> byGroup.remove(group));
      if (!hasTurn) {
        turns.put(group, turn);
        starts.add(() -> start(next, () -> end(group, turn)));
      }
    }
    return starts;
  }

  /** Returns the requests of the group that follows the last one. */
  private List<Request> ofNextGroup() {
    NavigableMap<Integer, List<Request>> heads = new TreeMap<>();
    for (NavigableMap<Integer, Request> byGroup : waiting.values()) {
      Map.Entry<Integer, Request> head = following(byGroup);
      if (head != null) {
        heads.computeIfAbsent(head.getKey(), group -> new ArrayList<>()).add(head.getValue());
      }
    }
    Map.Entry<Integer, List<Request>> first = following(heads);
    return first == null ? List.of() : first.getValue();
  }

  private <T> Map.@Nullable Entry<Integer, T> following(NavigableMap<Integer, T> byGroup) {
    Map.Entry<Integer, T> later = byGroup.higherEntry(lastGroup);
    return later == null ? byGroup.firstEntry() : later;
  }
}
