package io.github.skywalker.coordination;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The elections, locks and map of one process, which share one lease.
 *
 * <pre>{@code
 * // On each node: managedOptions.groupType(Coordination.TYPE, Coordination.groupType())
 * GroupHandle group = node.group("jobs"); // Or client.group("jobs").
 * group.create(Coordination.TYPE, 3).join();
 * Coordination coordination = Coordination.open(group, "worker-1");
 * coordination.campaign("reports", leadership -> {
 *   while (leadership.isHeld()) {
 *     writeNextReport(leadership.token());
 *   }
 * });
 * }</pre>
 *
 * <p>A holder is told of its loss before another one is told that it holds. That needs monotonic
 * clocks whose rates differ by at most a fifth, and a process that is not paused. The time of day
 * does not matter. Locks and elections have separate names, of up to 200 bytes in UTF-8.
 *
 * <p>Thread: any. Only {@link #lock}, {@link #tryLock} and {@link #close} block. Callbacks and
 * dependents of futures may block, and never delay the lease or each other.
 */
public final class Coordination implements AutoCloseable {
  /** The name under which nodes register {@link #groupType}. The admin page looks for it. */
  public static final String TYPE = "skywalker-coordination";

  private final ProcessSession session;
  private final SharedMap map;

  private Coordination(ProcessSession session) {
    this.session = session;
    this.map = new SharedMap(session);
  }

  /** Calls {@link #groupType(Duration)} with the default lease, which is 10 s. */
  public static GroupType groupType() {
    return groupType(CoordinationOptions.DEFAULT.lease());
  }

  /**
   * Returns the type of the group, for {@link io.github.skywalker.api.ManagedOptions}. A group that
   * is new, restored or recovered first waits until the holders of a former group have been told of
   * their loss. The wait is omitted if {@linkplain
   * io.github.skywalker.api.GroupOptions.Builder#inheritedUpTo() no such holder can exist}.
   *
   * @param longestLease the length of that wait, and the longest lease on which a process relies. A
   *     test without former holders may pass zero, which limits no lease.
   * @throws IllegalArgumentException unless the time is zero, or between 100 ms and an hour
   */
  public static GroupType groupType(Duration longestLease) {
    return groupType(longestLease, System::nanoTime);
  }

  /** Returns the type for a simulated node, with its monotonic clock in nanoseconds. */
  public static GroupType groupType(Duration longestLease, LongSupplier nanos) {
    Bytes.check(
        (longestLease.isZero()
                || longestLease.compareTo(Duration.ofMillis(Protocol.MIN_LEASE_MILLIS)) >= 0)
            && longestLease.compareTo(Duration.ofMillis(Protocol.MAX_LEASE_MILLIS)) <= 0,
        "The longest lease of a group must be 0, or between 100 ms and 1 hour; got "
            + longestLease);
    return group -> {
      Succession succession = new Succession(group.inheritedUpTo(), longestLease, nanos);
      group
          .machine(() -> new CoordinationMachine(nanos, succession))
          .unavailableWhile(succession::obstacle);
    };
  }

  /** Like {@link #groupType(Duration, LongSupplier)}, with the default lease. */
  public static GroupType groupType(LongSupplier nanos) {
    return groupType(CoordinationOptions.DEFAULT.lease(), nanos);
  }

  /** Calls {@link #open(GroupHandle, String, CoordinationOptions)} with the default options. */
  public static Coordination open(GroupHandle group, String process) {
    return open(group, process, CoordinationOptions.DEFAULT);
  }

  /**
   * Begins to take a lease, and returns at once. The group need not exist yet. Close the result
   * before its node or client. With {@link Environment#system}, tasks and watches run with the
   * context class loader of the calling thread.
   *
   * @param group a group of the type {@link #TYPE}. A client needs {@link
   *     io.github.skywalker.api.ManagedOptions#clientsMaySubscribe}.
   * @param process the name under which others see this process. It need not be unique.
   * @throws IllegalArgumentException if the name is invalid
   */
  public static Coordination open(GroupHandle group, String process, CoordinationOptions options) {
    Protocol.checkName("the name of a process", process);
    Environment environment = ApplicationEnvironment.ofCaller(options.environment());
    ProcessSession session =
        new ProcessSession(new GroupLink(group, environment), process, options);
    session.environment.execute(session::start);
    return new Coordination(session);
  }

  /**
   * Returns the leaders and then the holders of locks, by name, up to {@link Holder#MAX_LISTED}.
   * The call needs no lease. Its future is one of the node or client.
   */
  public static CompletableFuture<List<Holder>> holders(GroupHandle group) {
    byte[] question = {Protocol.HOLDERS};
    return group.query(question).thenApply(answer -> Holder.readAll(GroupLink.open(answer)));
  }

  /**
   * Returns a future that completes when this process has got its first lease. After ten seconds,
   * it fails with a {@link NodeException} that names the cause, and the attempts continue. It waits
   * one lease longer, and at least ten more seconds, for a {@linkplain #groupType(Duration) new
   * group} that answers. Other calls need not wait for it.
   */
  public CompletableFuture<Void> ready() {
    return session.call(() -> CompletableFuture.completedFuture(null));
  }

  /** Stands in an election without a task. Ask {@link Candidacy#leadership} before each action. */
  public Candidacy campaign(String election) {
    return campaign(election, leadership -> {});
  }

  /** Stands in an election. The candidates lead in the order of their arrival. */
  public Candidacy campaign(String election, Candidacy.Task task) {
    Candidacy candidacy =
        new Candidacy(session, queueOf(election), Objects.requireNonNull(task, "task"));
    session.environment.execute(candidacy::stand);
    return candidacy;
  }

  /**
   * Runs work on this thread as one job. A close or a suspension waits for each job that has got a
   * {@link Candidacy#leadership}. Outside of this call, the job of a thread ends only with that
   * thread. So use it on the threads of a pool.
   */
  public static void runJob(Runnable work) {
    Job.run(work);
  }

  private static String queueOf(String election) {
    return Protocol.ELECTION + Protocol.checkName("the name of an election", election);
  }

  private static Optional<Leader> leaderOf(Optional<SharedMap.Entry> row) {
    return row.map(entry -> new Leader(entry.value(), entry.version()));
  }

  /** Returns the leader of an election, by a linearizable read. */
  public CompletableFuture<Optional<Leader>> leader(String election) {
    byte[] key = Protocol.leaderKey(queueOf(election));
    return session.call(() -> map.read(key).thenApply(Coordination::leaderOf));
  }

  /**
   * Tells a listener the present leader of an election, and then each change, as {@link
   * SharedMap#watch} does. It gets an empty value while the election has no candidate.
   */
  public Watch watchLeader(String election, Consumer<Optional<Leader>> listener) {
    byte[] key = Protocol.leaderKey(queueOf(election));
    List<String> required = List.of(SharedMap.nameOf(key));
    return map.follow(
        key, new Differences(required, (name, row) -> listener.accept(leaderOf(row))));
  }

  /**
   * Waits for a lock. Calls get it in the order in which they reach the group. The lock belongs to
   * the result and not to a thread, so a second call waits for the first one's {@link Hold#close}.
   * A call that throws holds nothing.
   *
   * @param timeout the positive time for the whole call
   * @throws NodeException if this object is closed, or the group has too many locks
   */
  public Hold lock(String name, Duration timeout) throws InterruptedException, TimeoutException {
    try {
      return await(lockAsync(name, timeout), Hold::close).awaited();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof TimeoutException late) {
        throw late;
      }
      throw refusalOf(failed);
    }
  }

  /**
   * Like {@link #lock}, without blocking. To give up, cancel this future itself, and close the hold
   * if that returns false. A timeout of {@code get} does not end the wait.
   */
  public CompletableFuture<Hold> lockAsync(String name, Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException(
          "The timeout of a lock must be positive; got " + timeout + ". Or call tryLock");
    }
    return new LockWait<Hold>(session, name, hold -> hold, null)
        .begin(
            Math.min(TimeUnit.NANOSECONDS.convert(timeout), Long.MAX_VALUE / 4),
            () ->
                new TimeoutException(
                    "The lock " + name + " was not granted in " + timeout + session.explanation()));
  }

  /**
   * Takes a lock only if it is free.
   *
   * @throws NodeException as {@link #lock}, or if the group does not answer within a lease
   */
  public Optional<Hold> tryLock(String name) throws InterruptedException {
    try {
      return await(tryLockAsync(name), taken -> taken.ifPresent(Hold::close)).map(Hold::awaited);
    } catch (ExecutionException failed) {
      throw refusalOf(failed);
    }
  }

  /** Like {@link #tryLock}, without blocking. See {@link #lockAsync} for a cancellation. */
  public CompletableFuture<Optional<Hold>> tryLockAsync(String name) {
    return new LockWait<Optional<Hold>>(session, name, Optional::of, Optional.empty())
        .begin(
            session.leaseNanos,
            () ->
                new NodeException(
                    Status.CANCELLED,
                    "The attempt to take the lock " + name + " timed out" + session.explanation()));
  }

  private static <T> T await(CompletableFuture<T> wait, Consumer<T> giveBack)
      throws InterruptedException, ExecutionException {
    try {
      return wait.get();
    } catch (InterruptedException
        | IllegalStateException ended) { // The latter: on a thread of the library.
      wait.cancel(false);
      var _ = wait.thenAccept(giveBack); // The grant may have come first.
      throw ended;
    }
  }

  private static RuntimeException refusalOf(ExecutionException failed) {
    return failed.getCause() instanceof NodeException refusal
        ? refusal
        : new IllegalStateException(failed.getCause());
  }

  /** Returns the map of the group. */
  public SharedMap map() {
    return map;
  }

  /**
   * Adds a callback for each time that this process has got a new lease, after its former one has
   * ended. Write the keys with {@link Expiry#WITH_LEASE} again there. Candidates and waits for
   * locks continue by themselves, at the end of their queues.
   */
  public void onNewLease(Runnable callback) {
    Objects.requireNonNull(callback, "callback");
    session.environment.execute(() -> session.newLeaseListeners.add(callback));
  }

  /**
   * Lets running work finish, and then gives up all holds until {@link #resume}. From then on,
   * candidates do not stand, and calls for locks fail. The lease, the map and watches continue.
   *
   * <p>This work is awaited, except for that of the calling thread:
   *
   * <ul>
   *   <li>a thread that has taken a lock, until it closes the lock or ends
   *   <li>a lock from a future, until it is closed, unless it has a callback for its loss
   *   <li>a {@linkplain #runJob job} that has got {@link Candidacy#leadership}, until it ends
   * </ul>
   *
   * <p>The tasks of leaders are interrupted afterwards, and keep their locks until they return.
   *
   * @param grace the time after which the holders are told of their loss although work still runs.
   *     The hand-over still waits for that work, also after {@link #close}.
   * @param isIdle whether all other work has ended, such as the jobs of a pool of threads. It is
   *     called repeatedly, and must neither block nor throw.
   * @return completes when all holds are handed over, or at {@link #resume}
   * @throws IllegalArgumentException if the time is negative
   */
  public CompletableFuture<Void> suspend(Duration grace, BooleanSupplier isIdle) {
    Objects.requireNonNull(isIdle, "isIdle");
    if (grace.isNegative()) {
      throw new IllegalArgumentException("The grace period must not be negative; got " + grace);
    }
    long nanos = Math.min(TimeUnit.NANOSECONDS.convert(grace), Long.MAX_VALUE / 4);
    Thread caller = Thread.currentThread();
    CompletableFuture<Void> result = session.link.group().newFuture();
    session.environment.execute(() ->
        session.suspend(
            nanos, () -> !session.claims.isInUse(caller) && isIdle.getAsBoolean(), result));
    return result;
  }

  /** Ends a {@link #suspend}: the candidates stand again. Does nothing after {@link #close}. */
  public void resume() {
    session.environment.execute(session::resume);
  }

  /**
   * Ends all holds, waits and watches, and then the lease with its keys. The holders are told of
   * their loss at once. Each hold is handed over when its task and callbacks have returned, and the
   * work that {@link #suspend} lists has ended. Until then the lease is renewed and the map works,
   * as long as the node or client is open.
   *
   * <p>Waits for at most a lease; not at all in the task of a leader, or in a callback for a loss.
   * To wait without a limit, first wait for {@link #suspend}.
   */
  @Override
  public void close() {
    CompletableFuture<Void> closed = closeAsync();
    if (!Hold.isInCallback()) {
      closed.join();
    }
  }

  /** Like {@link #close}, without blocking. The future never fails. */
  public CompletableFuture<Void> closeAsync() {
    CompletableFuture<Void> result = session.link.group().newFuture();
    Thread caller = Thread.currentThread();
    session.environment.execute(() -> session.closeAndAnswer(caller, result));
    return result;
  }
}
