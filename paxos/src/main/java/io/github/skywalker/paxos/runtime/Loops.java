package io.github.skywalker.paxos.runtime;

import static io.github.skywalker.util.CheckedTasks.call;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.TaskLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one node, as loops, and the assignment of tasks to them.
 *
 * <p>A proposal is delayed each time it passes to another thread. So if there is only one group
 * loop, it also serves the network. If there are several, the network has a loop of its own, so
 * that no group waits for the connections of others. The loops for machines and callbacks share
 * threads: the thread that has run a machine also runs the callbacks, unless the next value already
 * waits for the machine.
 *
 * <p>Under light load, the network thread runs the log, the groups and the shared loops itself: see
 * {@link io.github.skywalker.util.InlineRunner}.
 *
 * <p>The loops that call machines, snapshots, digests and types are shared through {@link Lanes},
 * so that a call which blocks delays only its own group.
 *
 * <p>Thread: any.
 */
public final class Loops implements AutoCloseable {

  /** The least time to wait for the end of each loop, even if the timeout is over. */
  private static final long LEAST_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** With slower syncs, a wake-up matters little, and messages would wait too long for a sync. */
  private static final Duration INLINE_LOG_LIMIT = Duration.ofNanos(500_000);

  /** A group loop with more work after each pause keeps it on its own thread. */
  private static final Duration INLINE_GROUPS_LIMIT = Duration.ofNanos(100_000);

  private static final Lanes.Limits MACHINE_LIMITS =
      new Lanes.Limits(Duration.ofMillis(100), Duration.ofMillis(2), 128);

  private static final Lanes.Limits QUERY_LIMITS =
      new Lanes.Limits(Duration.ofMillis(10), Duration.ofMillis(2), 16);

  /** Long tasks are normal in the background, and many at once would slow down the log's disk. */
  private static final Lanes.Limits BACKGROUND_LIMITS =
      new Lanes.Limits(Duration.ofMillis(100), Duration.ofSeconds(1), 16);

  /**
   * The further loops of a managed node. Only {@code groupTypes} runs code of the application.
   *
   * @param catalog runs the machine of the catalog
   * @param catalogFiles opens the catalog, and writes its checkpoints and digests
   */
  private record ManagedLoops(
      RunLoop management, Lanes catalog, RunLoop catalogFiles, Lanes groupTypes) {}

  private final World world;
  private final String threadPrefix;
  private final List<RunLoop> groups = new ArrayList<>();
  private final List<Mailbox> mailboxes = new ArrayList<>();
  private final List<LogHandoff> logHandoffs = new ArrayList<>();
  private final List<? extends TaskLoop> sharedLoops;
  private final List<Lanes> apply = new ArrayList<>();

  private final RunLoop background;
  private final RunLoop slowTasks;
  private final BackgroundWork work;
  private final PacedQueue backupPieces;
  private final RunLoop network;
  private final RunLoop writer;
  private final RunLoop monitor;
  private final Lanes checkpoints;
  private final Lanes digests;
  private final Lanes.Surroundings surroundings;

  /** The lanes that read captured states: of the checkpoints, the digests and the queries. */
  private final List<Lanes> captured = new CopyOnWriteArrayList<>();

  /** Null until a machine captures a query, which most never do. Guarded by {@code this}. */
  private @Nullable Lanes queries;

  private final @Nullable ManagedLoops managed;
  private final TaskLoop callbackLoop;
  private final Executor callbacks;

  /** Starts all threads. */
  public Loops(World world, NodeOptions options) throws IOException {
    String name = "skywalker-" + options.self().nodeId();
    this.world = world;
    this.threadPrefix = name + "-";
    boolean shared = options.groupLoops() == 1;
    this.network =
        world.networkLoop(
            name + (shared ? "-groups-0" : "-network"),
            options.polling()); // First, since it can fail.
    this.background = world.loop(name + "-background-0");
    this.slowTasks = world.loop(name + "-background-1");
    this.work = new BackgroundWork(world.clock());
    this.backupPieces = new PacedQueue(slowTasks(), world.clock(), work);
    this.writer = world.inlineLoop(name + "-log", INLINE_LOG_LIMIT);
    this.monitor = world.loop(name + "-monitor");
    for (int i = 0; i < options.groupLoops(); i++) {
      String loopName = name + "-groups-" + i;
      RunLoop loop = shared ? network : world.inlineLoop(loopName, INLINE_GROUPS_LIMIT);
      groups.add(loop);
      logHandoffs.add(new LogHandoff(loop, world.clock(), work));
      mailboxes.add(new Mailbox(loop, loopName, options.maxIncomingBytes(), options.observer()));
    }
    Lanes.Surroundings node = new Lanes.Surroundings(world.clock(), groups.get(0), world::loop);
    this.surroundings = node;
    this.checkpoints = backgroundLanes(name + "-checkpoints", node);
    this.digests = backgroundLanes(name + "-digests", node);
    captured.addAll(List.of(checkpoints, digests));
    this.managed =
        options.managed().isEmpty()
            ? null
            : new ManagedLoops(
                world.loop(name + "-management"),
                new Lanes(name + "-catalog", world.loop(name + "-catalog"), MACHINE_LIMITS, node),
                world.loop(name + "-catalog-files"),
                backgroundLanes(name + "-group-types", node));
    List<String> roles = new ArrayList<>();
    for (int i = 0; i < options.applyLoops(); i++) {
      roles.add("apply-" + i);
    }
    roles.add("callbacks");
    this.sharedLoops = world.sharedLoops(name, roles);
    for (TaskLoop home : sharedLoops.subList(0, options.applyLoops())) {
      apply.add(new Lanes(name + "-machines", home, MACHINE_LIMITS, node));
    }
    this.callbackLoop = sharedLoops.get(options.applyLoops());
    this.callbacks = options.callbackExecutor().map(this::withFallback).orElse(callbackLoop);
  }

  private static Lanes backgroundLanes(String name, Lanes.Surroundings node) {
    return new Lanes(name, node.loops().apply(name), BACKGROUND_LIMITS, node);
  }

  /**
   * Returns an executor that runs tasks on the callback loop if the user's executor rejects them.
   */
  private Executor withFallback(Executor users) {
    return task -> {
      boolean before = Thread.currentThread().isInterrupted();
      try {
        users.execute(task);
      } catch (RejectedExecutionException full) {
        callbackLoop.execute(task);
      }
      if (!before) {
        var _ = Thread.interrupted(); // Set by a task that the executor has run at once.
      }
    };
  }

  /** Returns the loop that serves connections. */
  public RunLoop ofNetwork() {
    return network;
  }

  /** Returns the number of the loop that steps a group, from 0 up. */
  public int indexOfGroup(int group) {
    return Math.floorMod(group, groups.size());
  }

  /** Returns all loops that step groups. */
  public List<RunLoop> ofGroups() {
    return List.copyOf(groups);
  }

  /** Returns the loop that steps a group. */
  public RunLoop ofGroup(int group) {
    return groups.get(indexOfGroup(group));
  }

  /** Returns the handoff between the loop of a group and the log writer. */
  public LogHandoff logHandoffOf(int group) {
    return logHandoffs.get(indexOfGroup(group));
  }

  /** Passes the completions of a synced batch to the group loops. Thread: log loop. */
  public void batchSynced() {
    logHandoffs.forEach(LogHandoff::batchSynced);
  }

  /** Returns the mailbox for messages to a group. */
  public Mailbox mailboxOf(int group) {
    return mailboxes.get(indexOfGroup(group));
  }

  /** Creates the lane that runs the machines of a replica. */
  public Lanes.Lane newMachineLane(int group) {
    if (managed != null && group == Catalog.GROUP) {
      return managed.catalog.newLane();
    }
    return apply.get(Math.floorMod(group, apply.size())).newLane();
  }

  /**
   * Returns the loop that sends heartbeats. It is a group loop, because group loops never block.
   */
  public RunLoop ofHeartbeats() {
    return groups.get(0);
  }

  /** Returns the loop that examines the health of groups, which takes long after an outage. */
  public RunLoop ofMonitors() {
    return monitor;
  }

  /** Returns the mailbox for heartbeats and grants. */
  public Mailbox mailboxOfHeartbeats() {
    return mailboxes.get(0);
  }

  /** Returns the size of the messages in the fullest mailbox. */
  public long longestMailboxBytes() {
    return mailboxes.stream().mapToLong(Mailbox::waitingBytes).max().orElse(0);
  }

  /** Returns the number of messages that the mailboxes have dropped. */
  public long droppedMessages() {
    return mailboxes.stream().mapToLong(Mailbox::dropped).sum();
  }

  /** Returns the loop that writes the log. */
  public RunLoop ofLog() {
    return writer;
  }

  /** Returns the loop for short writes to the data directory, and for small tasks of the log. */
  public RunLoop background() {
    return background;
  }

  /**
   * Returns the loop that writes checkpoints, which can take as long as the user's machines need.
   */
  public Executor ofCheckpoints(int group) {
    return managed != null && group == Catalog.GROUP ? managed.catalogFiles : checkpoints.of(group);
  }

  /** Returns the loop that computes digests. Each one can read the whole state of a machine. */
  public Executor ofDigests(int group) {
    return managed != null && group == Catalog.GROUP ? managed.catalogFiles : digests.of(group);
  }

  /** Returns the loop that answers the captured queries of a group. */
  public synchronized Executor ofQueries(int group) {
    if (queries == null) {
      String name = threadPrefix + "queries";
      queries = new Lanes(name, world.loop(name), QUERY_LIMITS, surroundings);
      captured.add(queries);
    }
    return queries.of(group);
  }

  /** Returns the loop that joins a managed cluster, and places its groups. */
  public RunLoop ofManagement() {
    return Objects.requireNonNull(managed, "The node is not managed").management;
  }

  /** Returns the loop that opens a group on the running node, and calls its type. */
  public Executor ofOpening(int group) {
    if (managed == null) {
      return slowTasks();
    }
    return group == Catalog.GROUP ? managed.catalogFiles : managed.groupTypes.of(group);
  }

  /** Returns a future that completes when the groups that are being opened now are open. */
  public CompletableFuture<Void> opened() {
    return managed == null
        ? passed(List.of(slowTasks()))
        : CompletableFuture.allOf(passed(List.of(managed.catalogFiles)), managed.groupTypes.idle());
  }

  /** Returns the loop for tasks that can take long. */
  public RunLoop slowTasks() {
    return slowTasks;
  }

  /** Runs a task that can take long, and {@link #report}s its result. */
  public <T extends @Nullable Object> CompletableFuture<T> callSlowTask(Callable<T> task) {
    return report(call(slowTasks(), task));
  }

  /** Like {@link #callSlowTask}, for a piece of a backup, which waits for its share of the time. */
  public CompletableFuture<byte[]> readForBackup(Callable<byte[]> piece) {
    return report(call(backupPieces.of(BackgroundJob.BACKUP), piece));
  }

  /** Returns the budget for the background work on these loops. */
  public BackgroundWork work() {
    return work;
  }

  /**
   * Passes a result on by the executor of callbacks. A failure becomes a {@link NodeException} with
   * {@link Status#INVALID_NODE}.
   */
  public <T extends @Nullable Object> CompletableFuture<T> report(CompletableFuture<T> result) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    var _ =
        result.whenComplete((value, failure) -> {
          if (failure == null) {
            callbacks().execute(() -> answer.complete(value));
            return;
          }
          Throwable cause =
              failure instanceof CompletionException
                  ? Objects.requireNonNullElse(failure.getCause(), failure)
                  : failure;
          NodeException why =
              new NodeException(Status.INVALID_NODE, ExceptionText.rawMessage(cause));
          why.initCause(cause);
          callbacks().execute(() -> answer.completeExceptionally(why));
        });
    return answer;
  }

  /** Returns the executor of callbacks and listeners. */
  public Executor callbacks() {
    return callbacks;
  }

  /** Returns an executor that runs the callbacks and listeners of one group in order. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  public Executor callbacksOfGroup() {
    return callbacks == callbackLoop ? callbacks : new GroupCallbacks(callbacks);
  }

  /** Returns a future that completes when all present tasks of the group loops have run. */
  public CompletableFuture<Void> stepped() {
    return passed(groups);
  }

  /** Returns a future that completes when all present machine calls and callbacks have run. */
  public CompletableFuture<Void> answered() {
    List<CompletableFuture<Void>> first = new ArrayList<>();
    apply.forEach(lanes -> first.add(lanes.idle()));
    first.add(passed(List.of(monitor)));
    if (managed != null) {
      first.add(managed.catalog.idle());
      first.add(passed(List.of(managed.management)));
    }
    return Completions.allOf(first.stream()).thenCompose(nothing -> passed(List.of(callbackLoop)));
  }

  private static CompletableFuture<Void> passed(List<? extends TaskLoop> loops) {
    return Completions.allOf(
        loops.stream().map(loop -> CompletableFuture.runAsync(() -> {}, loop)));
  }

  /** Returns whether the calling thread belongs to this node. */
  public boolean ownsCurrentThread() {
    return all().stream().anyMatch(TaskLoop::inLoop);
  }

  private List<TaskLoop> all() {
    List<TaskLoop> all = new ArrayList<>(groups);
    if (!groups.contains(network)) {
      all.add(network);
    }
    apply.forEach(lanes -> all.addAll(lanes.loops()));
    all.addAll(List.of(writer, monitor));
    captured.forEach(lanes -> all.addAll(lanes.loops()));
    if (managed != null) {
      all.add(managed.management);
      all.addAll(managed.catalog.loops());
      all.add(managed.catalogFiles);
      all.addAll(managed.groupTypes.loops());
    }
    all.addAll(List.of(background, slowTasks, callbackLoop));
    return all;
  }

  /** Returns the prefix of the names of all threads. */
  public String threadPrefix() {
    return threadPrefix;
  }

  /**
   * Replaces each thread on which a call into the application does not return. New threads run the
   * tasks that wait.
   *
   * @param nanos the time after which a thread is replaced
   */
  public void replaceStuckThreads(long nanos) {
    for (TaskLoop loop : sharedLoops) {
      boolean isStuck = !awaitUninterruptibly(passed(List.of(loop)), nanos);
      apply.forEach(lanes -> lanes.overtake(nanos));
      if (isStuck) {
        loop.replaceThread();
      }
    }
    // A machine is closed only after its snapshots and digests, which may wait behind another's.
    captured.forEach(lanes -> lanes.passBlocked(nanos));
  }

  /** Like {@link World#await}, but an interrupt does not end the wait, and stays set. */
  public boolean awaitUninterruptibly(CompletableFuture<?> future, long nanos) {
    long end = world.clock().nanos() + nanos;
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return world.await(future, end - world.clock().nanos());
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private List<TaskLoop> prepareToClose() {
    work.end();
    apply.forEach(Lanes::prepareToClose);
    captured.forEach(Lanes::prepareToClose);
    if (managed != null) {
      managed.groupTypes.prepareToClose();
    }
    return all();
  }

  /** Ends all threads, and waits for them. */
  @Override
  public void close() {
    prepareToClose().forEach(TaskLoop::close);
  }

  /**
   * Like {@link #close()}, but waits for a limited time. Can be called again.
   *
   * @return whether all threads have ended
   */
  public boolean close(long timeoutNanos) {
    return close(prepareToClose(), timeoutNanos);
  }

  /**
   * Returns whether all threads have ended that write to the data directory. Those that run
   * machines, digests and callbacks only read it.
   */
  public boolean haveWritersEnded() {
    List<TaskLoop> writers = all();
    apply.forEach(lanes -> writers.removeAll(lanes.loops()));
    writers.remove(callbackLoop);
    captured.stream()
        .filter(lanes -> lanes != checkpoints)
        .forEach(lanes -> writers.removeAll(lanes.loops()));
    return close(writers, 0);
  }

  private static boolean close(List<TaskLoop> loops, long timeoutNanos) {
    long end = System.nanoTime() + timeoutNanos;
    boolean ended = true;
    for (TaskLoop loop : loops) {
      ended &= loop.close(Math.max(LEAST_TIMEOUT_NANOS, end - System.nanoTime()));
    }
    return ended;
  }
}
