package io.github.skywalker.paxos.group.log;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.OfflineRecords;
import java.io.IOException;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Determines which votes and values a group may have lost in a damaged log, from the records that
 * can still be read. The group may vote again if all lost votes were for values that are known to
 * be chosen (Rule X2).
 *
 * <p><b>Votes.</b> Each record contains the highest instance for which the group had voted when the
 * record was made. A record that was made after the lost batches were appended therefore bounds the
 * lost votes. If the bound is at most the highest hint, all lost votes were for instances that are
 * known to be chosen. The position of a record in the log does not show when it was made, because
 * cleaning the log copies old records to its end; {@link LogRecordCodec.Stamp#madeAfter} does.
 *
 * <p><b>Promises.</b> The same record contains the promised ballot. Since a promise never falls,
 * the highest ballot of all records is the promise.
 *
 * <p><b>Values.</b> A value before lost batches may be a vote that a lost record has replaced. It
 * is certainly the chosen value if it is marked as chosen, or if a hint before the lost batches
 * covers its instance: nothing more is written for an instance that is known to be chosen. Any
 * other value is <em>doubtful</em>, unless a later record replaces it.
 */
public final class LostRecords implements LogStore.DamagedGroupVisitor {

  /** The instances whose value in the log may differ from the chosen one. */
  private final Set<Long> doubtful = new HashSet<>();

  /** The instances of values that are not known to be chosen by the records read so far. */
  private final TreeSet<Long> votes = new TreeSet<>();

  /**
   * For the last batch of each lost range, the highest instance for which the range can contain
   * votes.
   */
  private final NavigableMap<Long, Long> lost = new TreeMap<>();

  private Ballot promised = Ballot.ZERO;

  /** The highest instance up to which all instances are known to be chosen. */
  private long hint;

  /**
   * The highest hint in records that were made while the group could vote. {@link #canBeLearned}
   * ignores all other hints: values that a group has learned after it lost votes for good must not
   * make it vote again.
   */
  private long votersHint;

  /** Whether the last state says that the replica was removed from this node. */
  private boolean isRemoved;

  LostRecords() {}

  /** Reads the remaining records of a damaged group. */
  public static LostRecords of(LogStore store, int group) throws IOException {
    LostRecords losses = new LostRecords();
    store.readDamagedGroup(group, losses);
    return losses;
  }

  /** Reads the remaining records of a damaged group of a stopped node. */
  public static LostRecords of(OfflineRecords records, int group) throws IOException {
    LostRecords losses = new LostRecords();
    records.readDamagedGroup(group, losses);
    return losses;
  }

  @Override
  public void record(LogRecord record) throws IOException {
    if (record.kind() == LogRecord.Kind.STATE) {
      LogRecordCodec.State state = LogRecordCodec.readState(record);
      add(state.stamp(), state.hint());
      isRemoved = state.dropped();
      return;
    }
    if (record.kind() == LogRecord.Kind.DROP) {
      if (!isRemoved) { // Another history begins, such as that of a recovered catalog.
        hint = 0;
        votersHint = 0;
      }
      return;
    }
    LogRecordCodec.Held held = LogRecordCodec.readHeld(record);
    long instance = record.instance();
    add(held.stamp(), held.knownChosen(instance));
    doubtful.remove(instance);
    votes.remove(instance);
    if (instance > hint) {
      votes.add(instance);
    }
    while (!votes.isEmpty() && votes.first() <= hint) {
      votes.pollFirst();
    }
  }

  private void add(LogRecordCodec.Stamp stamp, long knownChosen) {
    hint = Math.max(hint, knownChosen);
    if (stamp.votedUpTo() != LogRecordCodec.UNKNOWN) {
      votersHint = Math.max(votersHint, knownChosen);
    }
    promised = stamp.promised().above(promised) ? stamp.promised() : promised;
    lost.headMap(stamp.madeAfter(), true)
        .replaceAll((batch, votedUpTo) -> Math.min(votedUpTo, stamp.votedUpTo()));
  }

  @Override
  public void lost(long lastBatch) {
    doubtful.addAll(votes.tailSet(hint, false));
    lost.put(lastBatch, LogRecordCodec.UNKNOWN);
  }

  /** Returns whether all votes that may be lost were for instances that are known to be chosen. */
  public boolean canBeLearned() {
    return !lost.isEmpty() && lost.values().stream().allMatch(votedUpTo -> votedUpTo <= votersHint);
  }

  /** Returns the promised ballot. It is only certain if {@link #canBeLearned}. */
  public Ballot promised() {
    return promised;
  }

  /** Returns the highest instance up to which all instances are known to be chosen. */
  public long hint() {
    return hint;
  }

  /** Returns whether the value in the log may differ from the chosen value of the instance. */
  public boolean isDoubtful(long instance) {
    return doubtful.contains(instance);
  }

  /** Marks an instance whose value in the log can no longer be read. */
  void addDoubtful(long instance) {
    doubtful.add(instance);
  }

  /** Returns whether an instance above {@code above}, and at most {@code upTo}, is doubtful. */
  public boolean isDoubtfulWithin(long above, long upTo) {
    return doubtful.stream().anyMatch(each -> each > above && each <= upTo);
  }
}
