package io.github.skywalker.paxos.group.copy;

import com.google.protobuf.ByteString;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.proto.LoggedVotes;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Completes the replica that a recovery copies with the votes of the other survivors, as Phase 1
 * would. Rule G23. Not thread-safe.
 */
public final class VoteMerge {
  private final Map<Long, List<Vote>> votes = new HashMap<>();

  /**
   * Reads the next records of a group, for the node that recovers it.
   *
   * @param maxBytes the size of the records, unless a single one is larger
   */
  public static LoggedVotes read(LogStore store, int group, long after, int maxBytes)
      throws IOException {
    LoggedVotes.Builder piece = LoggedVotes.newBuilder().setKnownChosen(hintOfState(store, group));
    long room = maxBytes;
    long first = Math.max(after, store.cleanedUpTo(group)) + 1;
    for (long instance = first; instance <= store.last(group) && room > 0; instance++) {
      LogRecord record = store.read(group, instance);
      if (record != null) {
        room -= record.head().length + record.body().length + Long.SIZE;
        if (room >= 0 || piece.getRecordsCount() == 0) {
          piece
              .addRecordsBuilder()
              .setInstance(instance)
              .setHead(ByteString.copyFrom(record.head()))
              .setBody(ByteString.copyFrom(record.body()));
        }
      }
    }
    return piece.build();
  }

  private static long hintOfState(LogStore store, int group) throws IOException {
    LogRecord state = store.state(group);
    return state == null ? 0 : LogRecordCodec.readState(state).hint();
  }

  /** Returns the instance up to which a log shows its values to be chosen. */
  public static long knownChosen(LogStore store, int group) throws IOException {
    long known = Math.max(store.cleanedUpTo(group), hintOfState(store, group));
    for (long instance = store.last(group); instance > known; instance--) {
      LogRecord record = store.read(group, instance);
      known =
          record == null
              ? known
              : Math.max(known, LogRecordCodec.readHeld(record).knownChosen(instance));
    }
    return known;
  }

  /** Adds all pieces of one node. */
  public void add(int group, List<LoggedVotes> pieces) throws IOException {
    Map<Long, LogRecordCodec.Held> held = new HashMap<>();
    long known = 0;
    for (LoggedVotes piece : pieces) {
      known = Math.max(known, piece.getKnownChosen());
      for (LoggedVotes.Record each : piece.getRecordsList()) {
        long instance = each.getInstance();
        LogRecordCodec.Held vote =
            LogRecordCodec.readHeld(
                new LogRecord(
                    group,
                    LogRecord.Kind.VALUE,
                    instance,
                    each.getHead().toByteArray(),
                    each.getBody().toByteArray()));
        held.put(instance, vote);
        known = Math.max(known, vote.knownChosen(instance));
      }
    }
    for (Map.Entry<Long, LogRecordCodec.Held> each : held.entrySet()) {
      votesAt(each.getKey()).add(new Vote(each.getValue(), each.getKey() <= known));
    }
  }

  private List<Vote> votesAt(long instance) {
    return votes.computeIfAbsent(instance, none -> new ArrayList<>());
  }

  /**
   * Returns a stored group with the decided votes, up to the first instance without any.
   *
   * @param knownChosen the instance up to which its own values stay
   */
  public SavedGroup complete(SavedGroup own, LogStore store, long knownChosen) throws IOException {
    long kept = Math.min(own.upTo(), Math.max(knownChosen, own.firstValue() - 1));
    List<Value> decided = new ArrayList<>();
    long bytes = own.valueBytes();
    for (long instance = kept + 1; ; instance++) {
      List<Vote> all = votesAt(instance);
      LogRecord record = store.read(own.id(), instance);
      if (record != null) {
        all.add(new Vote(LogRecordCodec.readHeld(record), false));
      }
      if (all.isEmpty()) {
        return own.extended(
            instance - 1,
            at -> at <= kept ? own.values().read(at) : decided.get((int) (at - kept - 1)),
            bytes);
      }
      decided.add(Vote.decide(all));
      bytes += instance > own.upTo() ? decided.get(decided.size() - 1).bytes().length : 0;
    }
  }
}
