package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.Invariant;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the part of one group's log that its durable checkpoints cover (Rule C3). Each checkpoint
 * that is kept can be needed at a start, so the log keeps all instances above the oldest one. It
 * also keeps some instances below the newest one, for nodes that lag, and all that an advancing
 * replica still needs (Rule C22). If disk space is short, the log keeps only the instances above
 * the newest checkpoint. In a group with a witness, a checkpoint replaces the log and the earlier
 * checkpoints only when a majority has stored its instance (Rule W3).
 *
 * <p>Thread: any.
 */
public final class LogCleaner {

  private static final Logger logger = LoggerFactory.getLogger(LogCleaner.class);

  /** The replica whose log is cleaned. */
  public interface Listener {
    /** Returns the instance above which the log stays, even if a checkpoint covers it. */
    long deletableUpTo();

    /** Returns the instance above which other replicas learn from this log, or may need it. */
    default long unneededByPeers() {
      return Long.MAX_VALUE;
    }

    /** Returns the last instance that a majority has stored; unlimited without a witness. */
    default long storedByMajority() {
      return Long.MAX_VALUE;
    }

    /** Returns whether the checkpoints can still replace the log. It may read the disk. */
    default boolean areCheckpointsIntact() {
      return true;
    }

    /** Called with the last deleted instance. Thread: log loop. */
    default void cleaned(long upTo) {}
  }

  private final GroupOptions options;
  private final GroupCheckpoints checkpoints;
  private final LogStore log;
  private final LogWriter writer;
  private final long lastAtStart;
  private final Listener replica;
  private final Consumer<IOException> failed;
  private boolean paused;

  /** The instance up to which the log writer was asked to clean. */
  private long asked;

  /**
   * Creates the cleaner of one group.
   *
   * @param failed called if the log cannot be written. Thread: log loop.
   */
  public LogCleaner(
      GroupOptions options,
      GroupCheckpoints checkpoints,
      LogStore log,
      LogWriter writer,
      Listener replica,
      Consumer<IOException> failed) {
    this.options = options;
    this.checkpoints = checkpoints;
    this.log = log;
    this.writer = writer;
    this.lastAtStart = log.last(options.id());
    this.replica = replica;
    this.failed = failed;
  }

  /** Returns the last instance that the log held when the group was opened. */
  public long lastAtStart() {
    return lastAtStart;
  }

  /** Deletes nothing until {@link #resume}. */
  public synchronized void pause() {
    paused = true;
  }

  synchronized boolean isPaused() {
    return paused;
  }

  /** Ends a {@link #pause}. */
  public synchronized void resume() {
    paused = false;
    clean();
  }

  /** Deletes all instances that are no longer needed, unless paused. */
  synchronized void clean() {
    List<Long> kept = checkpoints.instances();
    if (!kept.isEmpty()) {
      long newest = kept.get(0);
      long oldest = kept.get(kept.size() - 1);
      long upTo = Math.min(newest - options.keptInstances(), oldest);
      clean(Math.min(upTo, replica.unneededByPeers()));
    }
  }

  /**
   * Returns the newest checkpoint that may replace the log and the earlier checkpoints; 0 if there
   * is none. A witness that loads a checkpoint deletes its votes below it, so other members must
   * have stored these values. Rule W3.
   */
  long stableCheckpoint() {
    long stored = replica.storedByMajority();
    return checkpoints.instances().stream().filter(each -> each <= stored).findFirst().orElse(0L);
  }

  /** Returns whether a witness may still need the log up to an instance. Rule W3. */
  boolean keepsForWitness(long instance) {
    return instance > replica.storedByMajority();
  }

  /**
   * Returns the checkpoints from which a witness can continue, the oldest first. A start forgets
   * which one is stable, but the log was cleaned only up to that one. Rule W3.
   */
  List<Long> checkpointsForWitness(long from) {
    long least = Math.max(from, Math.max(stableCheckpoint(), log.cleanedUpTo(options.id())));
    return checkpoints.instances().reversed().stream().filter(each -> each >= least).toList();
  }

  /** Deletes all instances that the newest checkpoint covers, unless paused. */
  synchronized void cleanAll() {
    List<Long> kept = checkpoints.instances();
    if (!kept.isEmpty()) {
      clean(kept.get(0));
    }
  }

  /** Deletes the instances up to one for the bound of the node's log, as far as that may. */
  synchronized void cleanUpTo(long instance) {
    clean(Math.min(instance, boundMayDeleteUpTo()));
  }

  /**
   * Returns the last instance that the bound of the node's log may delete without a new checkpoint.
   * An option that the program has set wins over that bound. Rule C20.
   */
  public long boundMayDeleteUpTo() {
    List<Long> kept = checkpoints.instances();
    if (kept.isEmpty()) {
      return 0;
    }
    // The library sets the options of the catalog.
    boolean isSet = options.hasKeptInstances() && options.id() != Catalog.GROUP;
    long byInstances = kept.get(0) - (isSet ? options.keptInstances() : 0);
    int count = options.hasKeptCheckpoints() ? options.keptCheckpoints() : 1;
    long byCheckpoints = kept.get(Math.min(count, kept.size()) - 1);
    return Math.min(Math.min(byInstances, byCheckpoints), replica.unneededByPeers());
  }

  /** Returns whether an advancing replica of another node still needs an instance. */
  public boolean peersNeed(long instance) {
    return instance > replica.unneededByPeers();
  }

  /** Returns whether the bound of the node's log needs a checkpoint to delete an instance. */
  public boolean boundNeedsCheckpoint(long instance) {
    return !options.hasLargeCheckpointBytes()
        && checkpoints.newest() < Math.min(instance, replica.unneededByPeers());
  }

  /** Returns whether more of the log could be deleted after a new checkpoint. */
  synchronized boolean needsCheckpoint() {
    List<Long> kept = checkpoints.instances();
    return !paused && (kept.isEmpty() || log.cleanedUpTo(options.id()) >= kept.get(0));
  }

  boolean isDiskNearlyFull() {
    return log.isDiskNearlyFull();
  }

  /** Returns whether the writes of the log may be waiting for space. */
  boolean isShortOfSpace() {
    return log.isDiskNearlyFull() || !log.groupsToClean().isEmpty();
  }

  /** Returns whether the disk has room for a checkpoint of this size. */
  boolean hasRoomFor(long bytes) {
    try {
      return bytes <= log.spareBytes();
    } catch (IOException unknown) {
      logger.warn("Group {}: the free disk space is unknown.", checkpoints.label(), unknown);
      return false;
    }
  }

  private void clean(long covered) {
    // A node that lags must find a log or a checkpoint. Rule C3.
    long upTo = Math.min(Math.min(covered, stableCheckpoint()), replica.deletableUpTo());
    if (paused || upTo <= Math.max(asked, log.cleanedUpTo(options.id()))) {
      return;
    }
    // The log may be the only way to the state. Rules C26, C27.
    if (!replica.areCheckpointsIntact()) {
      return;
    }
    Invariant.check(
        upTo <= checkpoints.newest(),
        "The log is cleaned up to %d, but the newest checkpoint is %d",
        upTo,
        checkpoints.newest());
    asked = upTo;
    writer.append(
        List.of(
            new LogRecord(
                options.id(), LogRecord.Kind.CLEAN, upTo, LogRecord.EMPTY, LogRecord.EMPTY)),
        new LogWriter.Completion() {
          @Override
          public void synced() {
            replica.cleaned(upTo);
          }

          @Override
          public void failed(IOException why) {
            failed.accept(why);
          }
        });
  }
}
