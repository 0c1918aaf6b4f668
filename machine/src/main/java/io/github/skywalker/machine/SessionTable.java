package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.util.NotInlined;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group, by which proposals that arrive through any members are executed in order
 * and once. Rules E10, E11.
 *
 * <p>The sessions and their sequence numbers depend only on the log. The stored results may differ
 * between nodes, and do not decide whether a proposal is executed.
 *
 * <p>Thread: apply loop.
 */
final class SessionTable {
  /** A session that is not used for this time of the group ends. */
  static final long RETENTION_MILLIS = 600_000;

  /** The most sessions. A further one ends a session of the owner that has the most. */
  static final int MAX_SESSIONS = 10_000;

  /** The largest output that is stored. */
  static final int MAX_OUTPUT_BYTES = StoredResults.MAX_LARGE_BYTES / 2;

  /** Spreads the ids of sessions with the same random number over all values. */
  private static final long ID_STEP = 0x9E3779B97F4A7C15L;

  /** The kinds of stored results. A checkpoint holds their positions in this list. */
  private static final List<Kind> STORED =
      List.of(Kind.EXECUTED, Kind.OUTPUT_LOST, Kind.CANCELLED, Kind.UNKNOWN);

  private static final class Session {
    long owner;
    long lastSequence;
    long usedAt;
    boolean hasEnded;

    final StoredResults.OfSession results;

    Session(StoredResults store) {
      this.results = store.new OfSession();
    }
  }

  /** The sessions in the order of their last use. */
  private final Map<Long, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

  private final SessionOwners owners = new SessionOwners();
  private final StoredResults store;
  private long opened;

  SessionTable(StoredResults store) {
    this.store = store;
  }

  /** The entries of one value, while the machines execute them. */
  final class Pass {
    /** The entries without their headers. */
    final List<Entry> entries;

    /** The verdicts, in which entries that their session does not admit are skipped. */
    final List<Verdict> verdicts;

    private final long instance;
    private final @Nullable SessionStep[] steps;
    private final @Nullable Session[] used;
    private final @Nullable SessionResult[] results;

    /** Decides which entries are executed. */
    Pass(long instance, long time, List<Entry> chosen, List<Verdict> judged) {
      this.instance = instance;
      this.entries = new ArrayList<>(chosen);
      this.verdicts = new ArrayList<>(judged);
      this.steps = new @Nullable SessionStep[chosen.size()];
      this.used = new @Nullable Session[chosen.size()];
      this.results = new @Nullable SessionResult[chosen.size()];
      for (int i = 0; i < chosen.size(); i++) {
        if (chosen.get(i).machine() == Entry.SESSION && judged.get(i) == Verdict.EXECUTE) {
          if (!admit(i, time)) {
            verdicts.set(i, Verdict.SKIP);
          }
        }
      }
    }

    /** Returns whether a machine must execute an entry. */
    private boolean admit(int i, long time) {
      SessionStep step = SessionStep.of(entries.get(i));
      steps[i] = step;
      if (step.sequence() == 0) {
        results[i] = new SessionResult(Kind.OPENED, open(step, time), null);
        return false;
      }
      Session session = continued(i, step);
      if (session == null) {
        session = sessions.get(step.session());
      }
      if (session == null) {
        results[i] = SessionResult.of(Kind.EXPIRED);
        return false;
      }
      if (step.answeredUpTo() > session.lastSequence) {
        // A restore or a recovery has lost proposals, which the sender will never repeat.
        release(session);
        sessions.remove(step.session());
        results[i] = SessionResult.of(Kind.EXPIRED);
        return false;
      }
      used[i] = session;
      session.usedAt = time;
      if (step.sequence() > session.lastSequence + 1) {
        results[i] = SessionResult.of(Kind.EARLY);
      } else if (step.sequence() == session.lastSequence + 1) {
        session.lastSequence++;
        if (step.machine() == Entry.TOMBSTONE) {
          results[i] = SessionResult.of(Kind.CANCELLED);
        } else {
          entries.set(i, step.unwrap(entries.get(i)));
          return true;
        }
      }
      return false;
    }

    /** Returns the session of the previous entry, if a step belongs to it, too. */
    private @Nullable Session continued(int i, SessionStep step) {
      SessionStep previous = i == 0 ? null : steps[i - 1];
      return previous != null && previous.session() == step.session() ? used[i - 1] : null;
    }

    /**
     * Stores the results, and puts a {@link SessionResult} in place of each output of a session.
     *
     * @param hasExecuted whether a machine has executed this value in this process
     */
    @NotInlined
    void finish(@Nullable Object[] outputs, IntPredicate hasExecuted) {
      synchronized (store) { // Once for all entries.
        storeResults(outputs, hasExecuted);
      }
      limit();
    }

    private void storeResults(@Nullable Object[] outputs, IntPredicate hasExecuted) {
      for (int i = 0; i < outputs.length; i++) {
        SessionStep step = steps[i];
        Session session = used[i];
        SessionResult result = results[i];
        if (step != null && session != null) {
          if (verdicts.get(i) == Verdict.EXECUTE) {
            result = resultOf(outputs[i], hasExecuted.test(step.machine()));
          }
          SessionStep previous = continued(i, step) == null ? null : steps[i - 1];
          if (previous == null || previous.answeredUpTo() != step.answeredUpTo()) {
            session.results.forgetUpTo(step.answeredUpTo());
          }
          if (result == null) { // The sequence number was used before.
            result =
                copyOf(
                    Objects.requireNonNullElse(
                        session.results.get(step.sequence()), SessionResult.of(Kind.FORGOTTEN)));
          } else if (result.kind() != Kind.EARLY && !session.hasEnded) {
            session.results.put(step.sequence(), copyOf(result));
          }
        }
        if (step != null) {
          outputs[i] = result;
        }
      }
    }

    private SessionResult resultOf(@Nullable Object output, boolean isKnown) {
      if (!(output instanceof FirstResult first)) {
        return new SessionResult(isKnown ? Kind.EXECUTED : Kind.OUTPUT_LOST, instance, output);
      }
      if (first.instance() <= 0) {
        return SessionResult.of(first.equals(FirstResult.TOO_OLD) ? Kind.UNKNOWN : Kind.CANCELLED);
      }
      return new SessionResult(
          first.isOutputKnown() ? Kind.EXECUTED : Kind.OUTPUT_LOST,
          first.instance(),
          first.output());
    }

    private void limit() {
      while (sessions.size() > MAX_SESSIONS) {
        endOldest(owners.largest());
      }
    }
  }

  /** Ends the session that was not used for the longest time, among those of some owners. */
  private void endOldest(LongPredicate ofOwners) {
    Iterator<Session> oldest = sessions.values().iterator();
    Session session = oldest.next();
    while (!ofOwners.test(session.owner)) {
      session = oldest.next();
    }
    release(session);
    oldest.remove();
  }

  /** Frees the results and the share of a session that ends. */
  private void release(Session session) {
    session.hasEnded = true;
    session.results.forgetUpTo(Long.MAX_VALUE);
    owners.remove(session.owner);
  }

  /** Ends the sessions that have not been used for long. Called before each value. */
  void expire(long time) {
    if (sessions.isEmpty()) {
      return;
    }
    for (Iterator<Session> oldest = sessions.values().iterator(); oldest.hasNext(); ) {
      Session session = oldest.next();
      if (time - session.usedAt <= RETENTION_MILLIS) {
        return;
      }
      release(session);
      oldest.remove();
    }
  }

  private long open(SessionStep step, long time) {
    Session session = new Session(store);
    session.owner = step.owner();
    session.usedAt = time;
    long id = step.session() + ++opened * ID_STEP;
    if (sessions.putIfAbsent(id, session) == null) {
      owners.add(session.owner);
    }
    return id;
  }

  /** Returns a result that shares no array with the user, and keeps no other object alive. */
  private static SessionResult copyOf(SessionResult result) {
    if (result.output() == null) {
      return result;
    }
    return result.output() instanceof byte[] bytes && bytes.length <= MAX_OUTPUT_BYTES
        ? new SessionResult(result.kind(), result.number(), bytes.clone())
        : new SessionResult(Kind.OUTPUT_LOST, result.number(), null);
  }

  /* Checkpoints. */

  /** Encodes the table for {@link #restore}. Returns no bytes if no session was ever opened. */
  byte[] encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    if (opened > 0) {
      out.writeLong(opened);
      out.writeInt(sessions.size());
    }
    for (Map.Entry<Long, Session> each : sessions.entrySet()) {
      Session session = each.getValue();
      out.writeLong(each.getKey());
      out.writeLong(session.lastSequence);
      out.writeLong(session.usedAt);
      Map<Long, SessionResult> results = session.results.copy();
      out.writeInt(results.size());
      for (Map.Entry<Long, SessionResult> result : results.entrySet()) {
        out.writeLong(result.getKey());
        out.writeByte(STORED.indexOf(result.getValue().kind()));
        out.writeLong(result.getValue().number());
        byte[] output = (byte[]) result.getValue().output();
        out.writeInt(output == null ? -1 : output.length);
        if (output != null) {
          out.write(output);
        }
      }
    }
    for (Session session : sessions.values()) {
      out.writeLong(session.owner);
    }
    return bytes.toByteArray();
  }

  /** Replaces the content by that of a checkpoint. */
  void restore(byte[] encoded) throws IOException {
    sessions.values().forEach(session -> session.results.forgetUpTo(Long.MAX_VALUE));
    sessions.clear();
    owners.clear();
    opened = 0;
    if (encoded.length == 0) {
      return;
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
    opened = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      Session session = new Session(store);
      sessions.put(in.readLong(), session);
      session.lastSequence = in.readLong();
      session.usedAt = in.readLong();
      for (int results = in.readInt(); results > 0; results--) {
        long sequence = in.readLong();
        Kind kind = STORED.get(in.readByte());
        long instance = in.readLong();
        int length = in.readInt();
        session.results.put(
            sequence, new SessionResult(kind, instance, length < 0 ? null : in.readNBytes(length)));
      }
    }
    boolean hasOwners = in.available() > 0;
    for (Session session : sessions.values()) {
      session.owner = hasOwners ? in.readLong() : SessionOwners.NODE;
      owners.add(session.owner);
    }
  }
}
