package io.github.skywalker.storage;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the log of all groups of a node. While one batch is written and synced, all further
 * appends wait, and then form the next batch. So many groups share one sync.
 *
 * <p>A completion runs on the writer's loop, after the sync of its records, in the order of the
 * appends. No vote may leave the node before that. After the first error, all waiting and all later
 * appends fail, because the content of the disk is then unknown. The sync is not repeated, because
 * a second one could succeed without the data. Rule D7.
 *
 * <p>If the disk has too little free space, nothing was written, and nothing fails. All appends
 * then wait until there is space again. Only records that help to free space are written meanwhile.
 */
public final class LogWriter {

  /**
   * The default maximum size of a batch. It is large enough to use the full speed of a disk, and
   * small enough not to delay the next batch.
   */
  public static final int DEFAULT_MAX_BATCH_BYTES = 4 << 20;

  /** The idle time after which the log is ended with an empty batch, and old segments are freed. */
  private static final long IDLE_NANOS = 20_000_000;

  /** A larger batch means a high load, under which the caller has other work during the sync. */
  private static final long MAX_INLINE_BYTES = 8 << 10;

  /** The period in which a log without free space tries to continue. */
  private static final long RETRY_NANOS = 250_000_000;

  /** The value of {@link #writingSince} while no batch is being written. */
  private static final long NOTHING = Long.MIN_VALUE;

  private static final Logger log = LoggerFactory.getLogger(LogWriter.class);

  /** Receives the result of an append. Exactly one of the methods is called, once. */
  public interface Completion {

    /** Called when the records are on disk. */
    void synced();

    /** Called after an error. The records may be on disk or not, and the log accepts no more. */
    void failed(IOException why);
  }

  /** Receives information about each sync. Thread: the writer's loop. */
  @FunctionalInterface
  public interface Observer {

    /**
     * Called when a batch is on disk, after the completions of its appends.
     *
     * @param bytes the total size of the records' heads and bodies
     * @param nanos the time for writing and syncing, in nanoseconds
     */
    void synced(int records, long bytes, long nanos);

    /**
     * Called once when the log accepts no more records because of an error, even if no append is
     * waiting.
     */
    default void failed(IOException why) {}
  }

  private final LogStore store;
  private final RunLoop loop;
  private final Clock clock;
  private final Observer observer;
  private final int maxBatchBytes;
  private final AppendQueue appends = new AppendQueue();

  /** Whether a task of this writer is running or queued. Timers do not count. */
  private final AtomicBoolean busy = new AtomicBoolean();

  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile boolean ended;

  /** When the write of the present batch has begun; {@link #NOTHING} if none is being written. */
  private volatile long writingSince = NOTHING;

  /** Why the log waits for free space; null if it does not. */
  private volatile @Nullable String lackOfSpace;

  // Only used on the loop.

  /** The records that the log itself wants to append, and that wait for free space. */
  private @Nullable List<LogRecord> postponedUpkeep;

  /** The timer of the next attempt to continue; null if the log does not wait for free space. */
  private RunLoop.@Nullable Timer retry;

  /** The last batch that the log has lost; 0 if it has lost none. */
  private long lossUpTo;

  private long nanosInFlight;
  private long idleSince;
  private boolean idleTimerSet;
  private boolean upkeepDue;
  private @Nullable IOException failure;

  /** The argument of {@link #stop}; null if it was not called. */
  private @Nullable IOException stopReason;

  private @Nullable Consumer<@Nullable IOException> whenClosed;

  /**
   * Creates a writer.
   *
   * @param store the log. Only this writer may write to it, and this writer closes it.
   * @param loop writes and syncs the log. The caller must close it after this writer.
   * @param observer receives information about each sync
   * @param maxBatchBytes the maximum size of a batch in bytes. A larger append is a batch of its
   *     own.
   */
  public LogWriter(
      LogStore store, RunLoop loop, Clock clock, Observer observer, int maxBatchBytes) {
    this.store = store;
    this.loop = loop;
    this.clock = clock;
    this.observer = observer;
    this.maxBatchBytes = maxBatchBytes;
  }

  /**
   * Queues records, which are written and synced in one batch. Does not block. Thread: any.
   *
   * @param records must not change afterwards, and their bytes neither
   * @param completion called on the writer's loop; or at once on this thread if the writer is
   *     closed
   */
  public void append(List<LogRecord> records, Completion completion) {
    gather(records, completion);
    wake();
  }

  /** Like {@link #append}, but an idle writer may wait for {@link #wake}. Thread: any. */
  @NotInlined
  public void gather(List<LogRecord> records, Completion completion) {
    if (closing.get()) {
      completion.failed(closedException());
      return;
    }
    appends.add(records, completion);
    if (ended) {
      failQueued(closedException());
    }
  }

  /** Makes the writer write the records that {@link #gather} has queued. Thread: any. */
  public void wake() {
    if (busy.get() || !busy.compareAndSet(false, true)) {
      return;
    }
    if (appends.memory() > MAX_INLINE_BYTES) {
      loop.executeLong(this::write);
    } else {
      loop.execute(this::write);
    }
  }

  /**
   * Returns the approximate memory that is used by all appends that are not on disk yet, in bytes.
   * The queue has no limit, so callers must stop if this value is too high. Thread: any.
   */
  public long waitingBytes() {
    return appends.memory();
  }

  /**
   * Returns for how long the present batch is being written and synced, in nanoseconds; 0 if there
   * is none. Thread: any.
   */
  public long blockedNanos() {
    long since = writingSince;
    return since == NOTHING ? 0 : Math.max(0, clock.nanos() - since);
  }

  /** Returns why all appends wait for free disk space; null if they do not. Thread: any. */
  public @Nullable String lackOfSpace() {
    return lackOfSpace;
  }

  /**
   * Notes in the log that its end is lost, see {@link LogStore#noteLoss}. All waiting and all later
   * appends fail. Thread: any.
   */
  public void noteLoss(long lastBatch) {
    loop.execute(() -> {
      lossUpTo = Math.max(lossUpTo, lastBatch);
      writeUnlessBusy();
    });
  }

  /** Lets all waiting and all later appends fail, because of a cause outside. Thread: any. */
  public void stop(IOException why) {
    loop.execute(() -> {
      stopReason = why;
      writeUnlessBusy();
    });
  }

  /**
   * Writes and syncs all queued records, and closes the log. Does not wait.
   *
   * @param done called on the loop when the log is closed, with the error or null; called at once
   *     if the writer was closed before
   */
  public void close(Consumer<@Nullable IOException> done) {
    if (!closing.compareAndSet(false, true)) {
      done.accept(null);
      return;
    }
    loop.execute(() -> {
      whenClosed = done;
      writeUnlessBusy();
    });
  }

  private void writeUnlessBusy() {
    if (retry != null || busy.compareAndSet(false, true)) {
      write();
    }
  }

  @NotInlined
  private void write() {
    if (retry != null) {
      retry.cancel();
      retry = null;
    }
    if (failure != null) {
      failQueued(failure);
      waitForWork();
      return;
    }
    try {
      if (stopReason != null) {
        throw stopReason;
      }
      if (lossUpTo > 0) {
        store.noteLoss(lossUpTo);
        throw new IOException(
            "The log has lost its end, which may contain votes, so nothing more is written to it."
                + " Replace the node by a new one with a new id and an empty data directory.");
      }
      if (whenClosed != null) {
        store.limitSpace(
            0, 0); // The node may have reported the waiting values as chosen. Rule C16.
      }
      List<LogRecord> records = lackOfSpace == null ? null : appends.takeCleaning();
      if (records == null) {
        records = takeUpkeep(lackOfSpace != null);
      }
      if (records != null) {
        writeBatch(records);
        return;
      }
      records = appends.take(maxBatchBytes);
      if (records == null) {
        lackOfSpace = null;
        waitForWork();
      } else if (writeBatch(records)) {
        lackOfSpace = null;
      }
    } catch (IOException | RuntimeException | Error e) {
      fail("Writing the log", e);
    }
  }

  /**
   * Writes a batch. The sync is a separate task, so that a simulation can crash between the two.
   *
   * @return false if there is too little free space, so that nothing was written
   */
  @NotInlined
  private boolean writeBatch(List<LogRecord> records) throws IOException {
    long start = clock.nanos();
    writingSince = start;
    try {
      store.append(records);
    } catch (NoSpaceException full) {
      writingSince = NOTHING;
      postpone(records, full);
      return false;
    }
    nanosInFlight = clock.nanos() - start;
    loop.execute(this::sync);
    return true;
  }

  /** Lets a batch wait for free space. */
  private void postpone(List<LogRecord> records, NoSpaceException full) {
    boolean isEndMark = records.isEmpty() && appends.taken().isEmpty();
    if (appends.taken().isEmpty() && !isEndMark) {
      postponedUpkeep = records;
    }
    appends.putBackTaken();
    if (whenClosed != null) {
      failQueued(full);
      waitForWork();
    } else if (isEndMark && lackOfSpace == null) {
      waitForWork(); // The log can do without it.
    } else {
      lackOfSpace = full.getMessage();
      retry = loop.at(clock.nanos() + RETRY_NANOS, this::write);
    }
  }

  /**
   * Takes the records that the log itself wants to append; null if there are none.
   *
   * @param lacksSpace whether the other records wait anyway, so that the log can do all its upkeep
   */
  @NotInlined
  private @Nullable List<LogRecord> takeUpkeep(boolean lacksSpace) throws IOException {
    List<LogRecord> records = postponedUpkeep;
    postponedUpkeep = null;
    if (records == null && (upkeepDue || lacksSpace)) {
      upkeepDue = false;
      records = store.upkeep(lacksSpace);
    }
    return records;
  }

  @NotInlined
  private void sync() {
    try {
      long start = clock.nanos();
      store.sync();
      nanosInFlight += clock.nanos() - start;
      writingSince = NOTHING;
    } catch (IOException | RuntimeException | Error e) {
      fail("Syncing the log", e);
      return;
    }
    if (!appends.taken().isEmpty()) {
      upkeepDue = true;
      idleSince = clock.nanos();
      for (AppendQueue.Append append : appends.taken()) {
        runCallback(append.completion()::synced);
      }
      runCallback(
          () -> observer.synced(appends.takenRecords(), appends.takenBytes(), nanosInFlight));
      appends.removeTaken();
    }
    write();
  }

  private void fail(String work, Throwable thrown) {
    IOException why =
        thrown instanceof IOException e ? e : new IOException(work + " failed: " + thrown, thrown);
    MemoryAlarm.check(why);
    log.error(
        "The log accepts no more records, because of an error: {}",
        ExceptionText.rawMessage(why),
        printable(why));
    failure = why;
    writingSince = NOTHING;
    runCallback(() -> observer.failed(why));
    for (AppendQueue.Append append : appends.taken()) {
      runCallback(() -> append.completion().failed(why));
    }
    appends.removeTaken();
    failQueued(why);
    waitForWork();
  }

  private void failQueued(IOException why) {
    for (Completion next = appends.remove(); next != null; next = appends.remove()) {
      Completion completion = next;
      runCallback(() -> completion.failed(why));
    }
  }

  /** Called when the queue is empty: closes the log if requested, or waits for the next append. */
  @NotInlined
  private void waitForWork() {
    if (whenClosed != null) {
      end(whenClosed);
      return;
    }
    busy.set(false);
    if (!appends.isEmpty() && busy.compareAndSet(false, true)) {
      loop.execute(this::write);
    } else {
      setIdleTimer();
    }
  }

  private void setIdleTimer() {
    if (!idleTimerSet && failure == null) {
      idleTimerSet = true;
      var _ = loop.at(Math.max(idleSince, clock.nanos() - IDLE_NANOS) + IDLE_NANOS, this::idle);
    }
  }

  private void idle() {
    idleTimerSet = false;
    if (failure != null || closing.get() || !busy.compareAndSet(false, true)) {
      return;
    }
    if (!appends.isEmpty()) {
      write();
      return;
    }
    if (clock.nanos() - idleSince < IDLE_NANOS) {
      waitForWork();
      return;
    }
    try {
      List<LogRecord> records = store.upkeep(true);
      if (records == null) {
        waitWithoutTimer();
      } else {
        idleSince = clock.nanos();
        writeBatch(records);
      }
    } catch (IOException | RuntimeException | Error e) {
      fail("The upkeep of the log", e);
    }
  }

  /** Waits for the next append without a timer, because there is no upkeep to do. */
  private void waitWithoutTimer() {
    busy.set(false);
    if ((!appends.isEmpty() || whenClosed != null) && busy.compareAndSet(false, true)) {
      loop.execute(this::write);
    }
  }

  private void end(Consumer<@Nullable IOException> done) {
    IOException problem = failure;
    try {
      store.close();
    } catch (IOException e) {
      if (problem == null) {
        problem = e;
      }
    }
    failure = problem == null ? closedException() : problem;
    whenClosed = null;
    ended = true;
    failQueued(failure);
    done.accept(problem);
  }

  private static IOException closedException() {
    return new IOException("The log is closed.");
  }

  private static void runCallback(Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException | Error e) {
      MemoryAlarm.check(e);
      log.error("A callback of the log writer failed. The writer continues.", printable(e));
    }
  }
}
