package io.github.skywalker.coordination;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock that this process holds, or one term as a leader. A hold that has ended never returns.
 *
 * <p>Thread: any. Only {@link #close} may block.
 */
public final class Hold implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Hold.class);

  /** Present while the thread runs a callback for which a hand-over waits. */
  private static final ThreadLocal<Hold> CALLING = new ThreadLocal<>();

  /** The longest wait for a release. It outlasts a failover with the default lease of the nodes. */
  static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private enum Phase {
    HELD,
    /** The holder has closed its lock, and needs no callback. */
    UNLOCKED,
    LOST
  }

  private final String queue;
  private final long token;
  private final BooleanSupplier isLeaseValid;
  private final Environment environment;
  private final Runnable handOver;

  /** Completed when the group has executed the release. */
  final CompletableFuture<Void> released;

  private final Object lock = new Object();

  // Guarded by `lock`.
  private Phase phase = Phase.HELD;
  private final List<Runnable> listeners = new ArrayList<>();
  private int runningListeners;
  private boolean isHandedOver;
  private boolean isClosed;

  /** The thread that has waited for this lock, or null. Guarded by `lock`. */
  private @Nullable Thread taker;

  /** The jobs that have got this term. Weak, as it can outlast millions. Guarded by `lock`. */
  private final Set<Job> jobs = Collections.newSetFromMap(new WeakHashMap<>());

  /** The hold whose task or callback has taken this lock, or null. */
  private volatile @Nullable Hold takenIn;

  /** The thread that runs the task of a leader, or null. Guarded by `lock`. */
  private @Nullable Thread worker;

  /**
   * Creates a hold.
   *
   * @param handOver runs once on the loop, when the hold has ended and its callbacks have returned
   */
  Hold(String queue, long token, BooleanSupplier isValid, GroupLink link, Runnable handOver) {
    this.queue = queue;
    this.token = token;
    this.isLeaseValid = isValid;
    this.environment = link.environment();
    this.released = link.group().newFuture();
    this.handOver = handOver;
  }

  /** Returns the name of the lock or the election. */
  public String name() {
    return queue.substring(1);
  }

  /**
   * Returns the fencing token, which is higher than that of each earlier holder. Pass it with each
   * write to a resource that refuses tokens below the highest one that it has seen. Only that
   * protects against a holder that pauses between {@link #isHeld} and its write.
   */
  public long token() {
    return token;
  }

  /**
   * Returns whether this process is the only holder now. The call reads the monotonic clock, so it
   * is also right just after a pause of the process. It sends no message.
   */
  public boolean isHeld() {
    synchronized (lock) {
      if (!isLeaseValid.getAsBoolean()) {
        lose();
      }
      return phase == Phase.HELD;
    }
  }

  /**
   * Adds a callback for the end of this hold, other than the {@link #close} of a lock. It is called
   * once, on another thread; or at once on this one, if the hold is already lost. A process that
   * can still renew its lease hands over only when the callback has returned. Otherwise the
   * callback has at least a tenth of the lease until a successor begins.
   */
  public void onLoss(Runnable callback) {
    synchronized (lock) {
      if (isHeld()) {
        listeners.add(callback);
      }
      if (phase != Phase.LOST) {
        return;
      }
    }
    callback.run();
  }

  /**
   * Calls {@link #release}. The thread that has got this lock from {@link Coordination#lock} or
   * {@link Coordination#tryLock} then waits until the lock is free for all processes: for at most
   * three seconds, or until an interrupt. Any other thread may be an event loop, and does not wait.
   */
  @Override
  public void close() {
    CompletableFuture<Void> release = release();
    synchronized (lock) {
      if (!Thread.currentThread().equals(taker)) {
        return;
      }
    }
    try {
      release.get(RELEASE_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException late) {
      log.debug("The release of {} continues in the background.", this, late);
    }
  }

  /**
   * Ends the hold. A leader stands again, behind the other candidates.
   *
   * @return completes when the group has the release; at once if the hold had ended before. After a
   *     failure, the release is repeated in the background.
   */
  public CompletableFuture<Void> release() {
    synchronized (lock) {
      boolean wasHeld = phase == Phase.HELD;
      isClosed = true;
      if (Thread.currentThread().equals(worker)) {
        worker = null; // The task may wait for the result.
      }
      end(queue.charAt(0) == Protocol.LOCK ? Phase.UNLOCKED : Phase.LOST);
      return wasHeld ? released.copy() : CompletableFuture.completedFuture(null);
    }
  }

  /** Notes that the calling thread has waited for this lock. */
  Hold awaited() {
    synchronized (lock) {
      taker = Thread.currentThread();
      takenIn = CALLING.get();
      return this;
    }
  }

  /** Like {@link #isHeld}, for a thread that then works as the leader. */
  boolean enter() {
    synchronized (lock) {
      boolean isHeld = isHeld();
      if (isHeld && !isInCallback()) {
        jobs.add(Job.current());
      }
      return isHeld;
    }
  }

  /** Whether work may be in progress that no task or callback ends. */
  boolean isInUse(Thread exempt) {
    synchronized (lock) {
      if (isClosed || takenIn != null) {
        return false;
      }
      if (queue.charAt(0) == Protocol.ELECTION) {
        return jobs.stream().anyMatch(job -> job.runsBesides(exempt));
      }
      return taker == null ? listeners.isEmpty() : taker.isAlive() && !taker.equals(exempt);
    }
  }

  /** Whether the holder itself has ended the hold. */
  boolean isClosed() {
    synchronized (lock) {
      return isClosed;
    }
  }

  /** Whether a task or callback has taken this lock, and may still run. */
  boolean isUsedByCallback() {
    Hold outer = takenIn;
    return outer != null && !outer.isQuiet();
  }

  private boolean isQuiet() {
    synchronized (lock) {
      return isHandedOver;
    }
  }

  /** Ends the hold, and tells the holder. */
  void lose() {
    synchronized (lock) {
      end(Phase.LOST);
    }
  }

  private void end(Phase next) {
    if (phase == Phase.HELD) {
      phase = next;
      if (worker != null && !Thread.currentThread().equals(worker)) {
        worker.interrupt();
      }
      if (next == Phase.LOST) {
        runningListeners = listeners.size();
        listeners.forEach(listener -> environment.callBack(() -> callListener(listener)));
      }
    }
    handOverIfQuiet();
  }

  /** The successor begins at once, so all work must have ended. Rule Y3. */
  private void handOverIfQuiet() {
    if (phase != Phase.HELD && worker == null && runningListeners == 0 && !isHandedOver) {
      isHandedOver = true;
      environment.execute(handOver);
    }
  }

  private void callListener(Runnable listener) {
    call(hold -> listener.run());
    synchronized (lock) {
      runningListeners--;
      handOverIfQuiet();
    }
  }

  /**
   * Runs the task of a leader on this thread, unless the term is over. Returns false if it throws.
   */
  boolean lead(Candidacy.Task task) {
    synchronized (lock) {
      if (!isHeld()) {
        return true;
      }
      worker = Thread.currentThread();
    }
    boolean hasReturned = call(task);
    synchronized (lock) {
      worker = null;
      handOverIfQuiet();
    }
    return hasReturned;
  }

  private boolean call(Candidacy.Task callback) {
    CALLING.set(this);
    try {
      callback.lead(this);
      return true;
    } catch (Exception | Error failure) {
      if (!(failure instanceof InterruptedException) || isHeld()) {
        log.error("A callback of {} has failed.", this, failure);
      }
      return false;
    } finally {
      CALLING.remove();
    }
  }

  static boolean isInCallback() {
    return CALLING.get() != null;
  }

  @Override
  public String toString() {
    String kind = queue.charAt(0) == Protocol.LOCK ? "the lock " : "the leadership of ";
    return kind + name() + " with token " + token;
  }
}
