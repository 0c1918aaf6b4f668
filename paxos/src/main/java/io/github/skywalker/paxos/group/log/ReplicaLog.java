package io.github.skywalker.paxos.group.log;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.runtime.LogHandoff;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of the node's log that belongs to one group. It appends the records of each step, and
 * knows up to which instance chosen values can be read: the records of later ones may not be
 * written yet.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class ReplicaLog {

  private final int group;
  private final BuiltInState state;
  private final LogStore store;
  private final LogWriter writer;
  private final LogHandoff handoff;
  private final Consumer<IOException> failed;
  private long readableUpTo;

  /** The highest hint on disk (Rule D6). Thread: any for reading. */
  private volatile long storedUpTo;

  /** The number of steps whose records were appended. */
  private long appendedSteps;

  /** The number of steps whose records are known to be on disk. */
  private long syncedSteps;

  public ReplicaLog(
      int group,
      BuiltInState state,
      LogStore store,
      LogWriter writer,
      LogHandoff handoff,
      Consumer<IOException> failed) {
    this.group = group;
    this.state = state;
    this.store = store;
    this.writer = writer;
    this.handoff = handoff;
    this.failed = failed;
  }

  /**
   * Appends the records of a step.
   *
   * @param replica the replica after the step; all values that it knows to be chosen are written by
   *     this step or earlier ones
   * @param synced called on the group loop when the records are on disk
   */
  @NotInlined
  public void append(Ready ready, Replica replica, Runnable synced) {
    var stamp =
        new LogRecordCodec.Stamp(replica.promised(), replica.votedUpTo(), store.newestBatch());
    appendedSteps++;
    long hint = ready.writes.isEmpty() ? 0 : ready.writes.get(ready.writes.size() - 1).hint();
    handoff.append(
        writer,
        new LogRecordCodec(group, state).of(ready.writes, stamp),
        new Completion(replica.chosenUpTo(), hint, synced));
  }

  /** Passes the result of one append from the log writer to the group loop. */
  private final class Completion implements LogWriter.Completion, Runnable {
    private final long chosenUpTo;
    private final long hint;
    private final Runnable then;

    Completion(long chosenUpTo, long hint, Runnable then) {
      this.hint = hint;
      this.chosenUpTo = chosenUpTo;
      this.then = then;
    }

    @Override
    public void synced() {
      handoff.complete(this);
    }

    @Override
    public void failed(IOException why) {
      failed.accept(why);
    }

    @Override
    public void run() {
      readableUpTo = Math.max(readableUpTo, chosenUpTo);
      stored(hint);
      syncedSteps++;
      Invariant.check(syncedSteps <= appendedSteps, "The log has completed an append twice");
      then.run(); // Runs last, since the messages that it sends may cause reads of the log.
    }
  }

  /**
   * Removes all records up to an instance, because a checkpoint covers them. Thread: the one that
   * opens the group.
   */
  public void cover(long instance) {
    var stamp = new LogRecordCodec.Stamp(Ballot.ZERO, LogRecordCodec.UNKNOWN, 0);
    appendedSteps++;
    writer.append(
        new LogRecordCodec(group, state).of(List.of(new Write.Covered(instance, instance)), stamp),
        new Completion(instance, instance, () -> {}));
  }

  /**
   * Tells a damaged log that this group lacks only chosen values. First writes the state record
   * again if it was lost: its promise is then only in records that cleaning deletes. Rule X4.
   * Thread: the one that opens the group.
   *
   * @param stored the newest state record that can be read; null if there is none
   */
  public void boundLoss(LostRecords losses, LogRecordCodec.@Nullable State stored) {
    long upTo = losses.hint();
    if (stored != null
        && stored.promised().equals(losses.promised())
        && !stored.founding().members().isEmpty()) {
      store.boundLoss(group, upTo);
      return;
    }
    var stamp = new LogRecordCodec.Stamp(losses.promised(), LogRecordCodec.UNKNOWN, 0);
    appendedSteps++;
    writer.append(
        new LogRecordCodec(group, state)
            .of(List.of(new Write.Promised(losses.promised(), false, upTo)), stamp),
        new Completion(0, 0, () -> store.boundLoss(group, upTo)));
  }

  /**
   * Returns the instance up to which all chosen values can be read from the log now.
   *
   * @param chosenUpTo the last instance that the replica knows to be chosen
   */
  public long readableUpTo(long chosenUpTo) {
    if (syncedSteps == appendedSteps) {
      readableUpTo = Math.max(readableUpTo, chosenUpTo);
    }
    return readableUpTo;
  }

  /** Returns whether an append has not ended yet. */
  public boolean isWriting() {
    return syncedSteps < appendedSteps;
  }

  /** Notes that a start would find all instances up to this one to be chosen. */
  public void stored(long instance) {
    if (instance > storedUpTo) {
      storedUpTo = instance;
    }
  }

  /** Returns the {@code chosenUpTo} that a start would find at least. Thread: any. */
  public long storedUpTo() {
    return storedUpTo;
  }

  /** Reads a chosen value. The instance must not exceed {@link #readableUpTo}. Thread: any. */
  public Value read(long instance) throws IOException {
    Value value = find(instance);
    if (value == null) {
      throw new IOException("The log of group " + group + " lacks instance " + instance);
    }
    return value;
  }

  /**
   * Reads the value that the log holds for an instance, chosen or not; null if there is none.
   * Thread: any.
   */
  @Nullable Value find(long instance) throws IOException {
    LogRecord record = store.read(group, instance);
    return record == null ? null : LogRecordCodec.readHeld(record).value();
  }
}
