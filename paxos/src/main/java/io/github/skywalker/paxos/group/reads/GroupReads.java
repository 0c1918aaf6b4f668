package io.github.skywalker.paxos.group.reads;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.WaitingReads;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.StaticFounding;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.Interrupts;
import io.github.skywalker.util.Quota;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.SmallLists;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one group, from the call of the user to the answer. A read joins a batch of its
 * kind. The group loop closes the batch, and asks the replica for its read index. When the machines
 * have applied that instance, the functions of the reads run, and the callers are answered.
 *
 * <p>A batch costs one step of the replica and one task for the answers. Each of its reads began
 * before that step, as Rules R2, R3 require.
 *
 * <p>Each read has its own deadline. It counts towards the bounds until its batch has ended, even
 * after a timeout. Otherwise reads could accumulate at slow machines.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class GroupReads {

  /** The pause between two searches for reads that have timed out. */
  static final long SWEEP_NANOS = 100_000_000;

  /** Stays empty. */
  private static final Queue<Batch> NO_BATCHES = new ArrayDeque<>(0);

  private static final long NOT_RUNNING = Long.MIN_VALUE;

  /** The reads that share one read index. */
  private final class Batch implements WaitingReads {
    final ReadConsistency consistency;

    /** Whether the batch must run on the apply loop, between two executions. */
    final boolean hasFunctions;

    /** Guarded like {@code open} while the batch is in it, and not changed afterwards. */
    final List<PendingRead> reads;

    /** Whether the batch waits in the queue of the machines, and so cannot be given up. */
    volatile boolean awaitsMachines;

    final AtomicBoolean ended = new AtomicBoolean();

    /** The number of reads at the start of the batch that have freed their places. */
    private int freed;

    Batch(ReadConsistency consistency, List<PendingRead> first) {
      this.consistency = consistency;
      this.hasFunctions = first.get(0).function != null;
      this.reads = new ArrayList<>(first);
    }

    /** Thread: group loop. */
    @Override
    public void indexFound(long index) {
      if (applier.appliedUpTo() >= index && !hasFunctions) {
        run();
      } else {
        awaitsMachines = true;
        applier.whenApplied(index, this::run, () -> awaitsMachines = false);
      }
    }

    void run() {
      Long applied = applier.appliedUpTo();
      List<CapturedReads.Job> jobs = new ArrayList<>(0);
      for (PendingRead read : reads) {
        if (hasFunctions) {
          runsSince = clock.nanos();
        }
        DeferredRead<?> rest = read.failure == null ? read.run(applied, results) : null;
        if (rest != null) {
          jobs.add(new CapturedReads.Job(read, rest));
        } else if (read.thrown != null) {
          applier.captures().callFailed(read.thrown);
        }
      }
      if (hasFunctions) {
        runsSince = NOT_RUNNING;
      }
      if (!jobs.isEmpty() && ended.compareAndSet(false, true)) {
        answer(take(true).stream().filter(read -> !read.isCaptured).toList(), true);
        jobs.forEach(captured()::add);
        context.loop().execute(GroupReads.this::sweepLater);
      } else if (!end()) {
        // The group has ended during a function, whose answer or state must still be released.
        answer(reads.stream().filter(read -> read.result instanceof HeldBytes).toList(), false);
        jobs.forEach(CapturedReads.Job::release);
      }
    }

    /** Answers all reads, and frees their places. Returns false if that was done before. */
    boolean end() {
      boolean isFirst = ended.compareAndSet(false, true);
      if (isFirst) {
        answer(take(true), true);
      }
      return isFirst;
    }

    /** Returns the next reads to free their places: all, or those that have run so far. */
    synchronized List<PendingRead> take(boolean all) {
      int from = freed;
      while (freed < reads.size() && (all || reads.get(freed).hasRun)) {
        freed++;
      }
      return reads.subList(from, freed);
    }
  }

  private final GroupContext context;
  private final Clock clock;
  private final Applier applier;
  private final BooleanSupplier awaitsState;
  private final StaticFounding founding;
  private final Consumer<Event> step;
  private final Quota places;
  private final SpillStore results;
  private final Supplier<Executor> queryLane;
  private final Runnable onSlowRead;

  /** When the function began that runs on the apply loop now. */
  private volatile long runsSince = NOT_RUNNING;

  /** The batches that take further reads, at most one of each kind. Guarded by `this`. */
  private List<Batch> open = List.of();

  /** Null until a machine captures its state for a query. */
  private volatile @Nullable CapturedReads captured;

  /**
   * The closed batches, oldest first; {@link #NO_BATCHES} before the first read. Some may have
   * ended. Thread: group loop.
   */
  private Queue<Batch> waiting = NO_BATCHES;

  /** Whether a search for reads that have timed out is scheduled. Thread: group loop. */
  private boolean sweeping;

  /** Why the replica finds no more read indexes; null while it runs. Thread: group loop. */
  private @Nullable Supplier<NodeException> groupEnd;

  /** Whether the machines answer no further local reads. Thread: group loop. */
  private boolean isClosed;

  /** The instance for which local reads wait, so that they never go back. Thread: group loop. */
  private long localIndex;

  /** Why the machines answer no reads at present; null while they run. Thread: group loop. */
  private @Nullable Supplier<NodeException> suspension;

  /**
   * Creates the reads of one group.
   *
   * @param ofNode bounds the reads of all groups of the node together
   * @param results holds the large answers until their futures complete
   * @param queryLane runs the captured queries of the group in their order
   * @param onSlowRead called repeatedly while a function blocks the machines
   * @param step steps the replica; called on the group loop
   */
  public GroupReads(
      GroupContext context,
      RequestBounds ofNode,
      SpillStore results,
      Applier applier,
      Supplier<Executor> queryLane,
      Runnable onSlowRead,
      BooleanSupplier awaitsState,
      StaticFounding founding,
      Consumer<Event> step) {
    this.onSlowRead = onSlowRead;
    this.awaitsState = awaitsState;
    this.founding = founding;
    this.queryLane = queryLane;
    this.results = results;
    this.context = context;
    this.clock = context.clock();
    this.applier = applier;
    this.step = step;
    GroupOptions options = context.options();
    this.places = new Quota(options.id(), options.maxPendingReads(), 0, ofNode);
  }

  /**
   * Begins a read.
   *
   * @param timeout null for the timeout of the group
   * @param function reads from the machines when they are recent enough; null for none
   * @return completes with the result of the function, or else with the applied instance
   */
  public <T extends @Nullable Object> CompletableFuture<T> begin(
      ReadConsistency consistency, @Nullable Duration timeout, @Nullable Callable<T> function) {
    return begin(consistency, timeout, function, false);
  }

  @SuppressWarnings("unchecked")
  private <T extends @Nullable Object> CompletableFuture<T> begin(
      ReadConsistency consistency,
      @Nullable Duration timeout,
      @Nullable Callable<?> function,
      boolean isOfLibrary) {
    long nanos = Objects.requireNonNullElse(timeout, context.options().proposeTimeout()).toNanos();
    String unfounded = founding.obstacle();
    if (unfounded != null) {
      return CompletableFuture.failedFuture(failure(Status.UNAVAILABLE, unfounded));
    }
    if (context.isWitness() || !places.take(0)) {
      return CompletableFuture.failedFuture(refusal());
    }
    CompletableFuture<@Nullable Object> future = newFuture(isOfLibrary);
    PendingRead read = new PendingRead(future, function, clock.nanos() + nanos, isOfLibrary);
    if (consistency == ReadConsistency.LOCAL && function == null) {
      new Batch(consistency, List.of(read)).run(); // Needs neither the group loop nor the machines.
    } else {
      join(consistency, List.of(read));
    }
    return (CompletableFuture<T>) future;
  }

  private NodeException refusal() {
    return context.isWitness()
        ? new MachineQueries(context, applier).refusalOfWitness()
        : failure(
            Status.OVERLOADED,
            places.refusal("read barriers in group " + context.groupLabel(), "maxPendingReads"));
  }

  @SuppressWarnings("NullAway") // does not see the bound of a type variable in another module
  private CompletableFuture<@Nullable Object> newFuture(boolean isOfLibrary) {
    return isOfLibrary
        ? new CompletableFuture<>()
        : CallbackFuture.completedBy(context.callbacks());
  }

  /**
   * Begins a linearizable read barrier, whose future is completed like a {@link LibraryCallback}.
   *
   * @param timeout null for the timeout of the group
   */
  public CompletableFuture<Long> libraryBarrier(@Nullable Duration timeout) {
    return begin(ReadConsistency.LINEARIZABLE, timeout, null, true);
  }

  /**
   * Runs a function between two executions; the future is completed like a {@link LibraryCallback}.
   * The function returns a large array as {@link HeldBytes}, which the caller must release.
   */
  public <T> CompletableFuture<T> libraryRead(ReadConsistency consistency, Callable<T> function) {
    return begin(consistency, null, function, true);
  }

  /** Like the other {@code libraryRead}, for a linearizable read with a timeout of its own. */
  public <T> CompletableFuture<T> libraryRead(Duration timeout, Callable<T> function) {
    return begin(ReadConsistency.LINEARIZABLE, timeout, function, true);
  }

  /**
   * Returns the function for a read that asks a machine.
   *
   * @param machineId empty for the first machine that answers queries
   * @throws NodeException if the group has no such machine
   */
  public Supplier<DeferredRead<byte[]>> question(OptionalInt machineId, byte[] question) {
    Function<byte[], DeferredRead<byte[]>> machine = questions(machineId);
    return () -> machine.apply(question);
  }

  /** Like {@link #question}, for any number of questions. */
  public Function<byte[], DeferredRead<byte[]>> questions(OptionalInt machineId) {
    return new MachineQueries(context, applier).to(machineId);
  }

  /** Begins a read whose result may be computed on a thread for queries. */
  public <T> CompletableFuture<T> ask(
      ReadConsistency consistency, Supplier<DeferredRead<T>> question) {
    return begin(consistency, null, question::get, false);
  }

  /** Begins reads together. Each has its own place and outcome, as with {@link #ask}. */
  public void libraryAsk(ReadConsistency consistency, List<? extends LibraryQuery> queries) {
    if (context.isWitness() || !places.take(queries.size(), 0)) {
      if (queries.size() == 1) {
        queries.get(0).done(null, refusal());
      } else {
        queries.forEach(query -> libraryAsk(consistency, List.of(query)));
      }
      return;
    }
    long deadline = clock.nanos() + context.options().proposeTimeout().toNanos();
    List<PendingRead> reads = new ArrayList<>(queries.size());
    for (LibraryQuery query : queries) {
      reads.add(new PendingRead(query, deadline));
    }
    join(consistency, reads);
  }

  /**
   * See {@link io.github.skywalker.api.Node#query}.
   *
   * @param machineId empty for the first machine that answers queries
   */
  public CompletableFuture<byte[]> query(
      OptionalInt machineId, byte[] question, ReadConsistency consistency) {
    try {
      return ask(consistency, question(machineId, question.clone()));
    } catch (NodeException absent) {
      return CompletableFuture.failedFuture(absent);
    }
  }

  private synchronized CapturedReads captured() {
    if (captured == null) {
      captured =
          new CapturedReads(context, results, queryLane, applier.queue()::inOrder, this::answer);
    }
    return captured;
  }

  /** Adds reads of one kind to the open batch of that kind, or to a new one. */
  private void join(ReadConsistency consistency, List<PendingRead> reads) {
    PendingRead read = reads.get(0);
    Batch created;
    synchronized (this) {
      for (Batch each : open) {
        if (each.consistency == consistency
            && each.hasFunctions == (read.function != null)
            && each.reads.get(0).isOfLibrary == read.isOfLibrary) {
          each.reads.addAll(reads);
          return;
        }
      }
      created = new Batch(consistency, reads);
      open = SmallLists.with(open, created);
    }
    context.loop().execute(() -> close(created));
  }

  /** Closes a batch, and asks for its read index. Thread: group loop. */
  private void close(Batch batch) {
    synchronized (this) {
      open = SmallLists.without(open, batch);
    }
    while (!waiting.isEmpty() && waiting.element().ended.get()) {
      waiting.remove();
    }
    addWaiting(batch);
    sweepLater();
    if (suspension != null && (batch.hasFunctions || groupEnd == null)) {
      fail(batch, suspension);
    } else if (batch.consistency == ReadConsistency.LOCAL && awaitsState.getAsBoolean()) {
      fail(batch, () -> failure(Status.UNAVAILABLE, GroupView.AWAITS_STATE)); // Rule G30.
    } else if (batch.consistency == ReadConsistency.LOCAL && !isClosed) {
      batch.indexFound(localIndex);
    } else if (groupEnd != null) {
      fail(batch, groupEnd);
    } else {
      long until = batch.reads.get(0).deadlineNanos;
      for (PendingRead read : batch.reads) {
        until = read.deadlineNanos - until > 0 ? read.deadlineNanos : until;
      }
      step.accept(new Event.Read(batch, batch.consistency != ReadConsistency.LEASE, until));
    }
  }

  @SuppressWarnings({
    "JdkObsolete",
    "ReferenceEquality"
  }) // An ArrayDeque would keep the array of a burst.
  private void addWaiting(Batch batch) {
    if (waiting == NO_BATCHES) {
      waiting = new LinkedList<>();
    }
    waiting.add(batch);
  }

  private void sweepLater() {
    if (!sweeping) {
      sweeping = true;
      context.loop().at(clock.nanos() + SWEEP_NANOS, this::sweep);
    }
  }

  /** Answers the reads that have a result, or whose deadline is over. Thread: group loop. */
  private void sweep() {
    sweeping = false;
    if (blockedNanos() > SWEEP_NANOS) {
      onSlowRead.run();
    }
    waiting.removeIf(batch -> batch.ended.get());
    List<WaitingReads> givenUp = new ArrayList<>();
    for (Batch batch : waiting) {
      answer(batch.take(false), true); // These need not wait for a slow function after them.
      List<PendingRead> late = timeOut(batch);
      if (!batch.awaitsMachines && batch.reads.stream().allMatch(read -> read.failure != null)) {
        givenUp.add(batch);
        batch.end();
      } else {
        answer(late, false);
      }
    }
    boolean hasCaptured =
        captured != null
            && captured.timeOut(() ->
                failure(
                    Status.TIMEOUT,
                    "its answer from a captured state has taken longer than"
                        + " GroupOptions.proposeTimeout, or has waited behind other such"
                        + " queries"));
    if (hasCaptured || waiting.stream().anyMatch(batch -> !batch.ended.get())) {
      sweepLater();
    }
    if (!givenUp.isEmpty()) {
      step.accept(new Event.ReadsGivenUp(givenUp));
    }
  }

  /** Marks the reads of a batch whose deadline has passed since the last call, and returns them. */
  private List<PendingRead> timeOut(Batch batch) {
    long now = clock.nanos();
    List<PendingRead> late =
        batch.reads.stream()
            .filter(read -> read.failure == null && read.deadlineNanos - now <= 0)
            .toList();
    for (PendingRead read : late) {
      String cause =
          awaitsState.getAsBoolean()
              ? GroupView.AWAITS_STATE
              : "the read index was not found in time. The group does not take part yet on this"
                  + " node, or no majority has answered";
      read.failure =
          failure(
              Status.TIMEOUT,
              batch.awaitsMachines
                  ? "the machines have not applied the read index in time"
                  : cause);
    }
    return late;
  }

  /** Fails all reads that wait, and all later ones that need the replica. Thread: group loop. */
  public void end(Status status, String detail) {
    Supplier<NodeException> why = groupEnd != null ? groupEnd : () -> failure(status, detail);
    groupEnd = why;
    isClosed |= status == Status.STOPPED;
    failWaiting(why);
  }

  /** Like {@link #end}, until {@link #resume}: the machines have stopped. Thread: group loop. */
  public void suspend(String detail) {
    suspension = () -> failure(Status.HALTED, detail);
    failWaiting(suspension);
  }

  /**
   * Serves reads again. Thread: group loop.
   *
   * @param replayedUpTo the instance that the new machines must reach for any read
   */
  public void resume(long replayedUpTo) {
    suspension = null;
    localIndex = replayedUpTo;
  }

  private void failWaiting(Supplier<NodeException> why) {
    if (captured != null) {
      captured.failAll(why);
    }
    for (Batch batch = waiting.poll(); batch != null; batch = waiting.poll()) {
      fail(batch, why);
    }
  }

  /** A read whose function has run already gets the outcome of that function instead. */
  private void fail(Batch batch, Supplier<NodeException> why) {
    batch.reads.forEach(read -> read.failure = why.get());
    batch.end();
  }

  /**
   * Completes the futures of reads: those of users on the executor of callbacks.
   *
   * @param freesPlaces whether each read frees its place, before its user may read again
   */
  private void answer(List<PendingRead> reads, boolean freesPlaces) {
    if (!reads.isEmpty() && reads.get(0).isOfLibrary) {
      context.loop().execute(() -> answerLibrary(reads, freesPlaces));
      return;
    }
    AtomicInteger next = new AtomicInteger();
    Runnable task =
        () -> {
          Interrupts interrupts = new Interrupts();
          for (int i = next.getAndIncrement(); i < reads.size(); i = next.getAndIncrement()) {
            if (freesPlaces) {
              places.giveBack(0);
            }
            reads.get(i).answer();
            interrupts.clear();
          }
          interrupts.restore();
        };
    // Several reads get a second task. If the code of one user never returns, a closing node
    // replaces the thread, and the second task answers the remaining reads.
    for (int i = Math.min(reads.size(), 2); i > 0; i--) {
      context.callbacks().execute(task);
    }
  }

  /** Thread: group loop. */
  private void answerLibrary(List<PendingRead> reads, boolean freesPlaces) {
    if (freesPlaces) {
      places.giveBack(reads.size(), 0);
    }
    reads.forEach(PendingRead::answer);
    for (PendingRead read : reads) {
      if (read.function instanceof LibraryQuery query) {
        query.afterBatch();
      }
    }
  }

  private NodeException failure(Status status, String detail) {
    return new NodeException(status, "A read in group " + context.groupLabel() + ": " + detail);
  }

  /** Returns for how long the present function has blocked the machines; 0 if none runs. */
  public long blockedNanos() {
    long since = runsSince;
    return since == NOT_RUNNING ? 0 : clock.nanos() - since;
  }

  /** Whether a query from a captured state still runs after its deadline. */
  public boolean hasOverdueQuery() {
    return captured != null && captured.isOverdue();
  }

  /** Returns the number of reads that count towards the bound. */
  public int pending() {
    return places.taken();
  }
}
