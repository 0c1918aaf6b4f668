package io.github.skywalker.machine;

import io.github.skywalker.machine.Commands.Span;
import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.NotInlined;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  /**
   * The decision about the commands of one entry.
   *
   * @param session null if the entry has opened a session, or has none
   * @param repeated the number of first commands whose sequence numbers were used before
   * @param ofAll the result of all commands; null if the others use up their sequence numbers
   */
  private record Decision(
      Span span, @Nullable Session session, int repeated, @Nullable SessionResult ofAll) {}

  /** The entries of sessions in one value, while the machines execute them. */
  final class Pass {
    /** The commands for the machines. */
    final Commands due;

    private final long instance;
    private final List<Decision> decisions;

    /** The large outputs that are stored. */
    private Map<HeldBytes, byte[]> copies = Map.of();

    /** Decides which commands are executed. */
    Pass(long instance, long time, Commands commands) {
      this.instance = instance;
      this.decisions = new ArrayList<>(commands.spans().size());
      BitSet skipped = new BitSet();
      for (Span span : commands.spans()) {
        Decision decision = decide(span, time);
        decisions.add(decision);
        boolean executes = decision.ofAll == null && span.step().machine() != Entry.TOMBSTONE;
        skipped.set(span.first(), executes ? span.first() + decision.repeated : span.end());
      }
      this.due = commands.without(skipped);
    }

    private Decision decide(Span span, long time) {
      SessionStep step = span.step();
      if (step.sequence() == 0) {
        return new Decision(span, null, 0, new SessionResult(Kind.OPENED, open(step, time), null));
      }
      Session session = sessions.get(step.session());
      if (session == null) {
        return new Decision(span, null, 0, SessionResult.of(Kind.EXPIRED));
      }
      if (step.answeredUpTo() > session.lastSequence) {
        // A restore or a recovery has lost proposals, which the sender will never repeat.
        release(session);
        sessions.remove(step.session());
        return new Decision(span, null, 0, SessionResult.of(Kind.EXPIRED));
      }
      session.usedAt = time;
      if (step.sequence() > session.lastSequence + 1) {
        return new Decision(span, session, 0, SessionResult.of(Kind.EARLY));
      }
      int count = span.end() - span.first();
      int repeated = (int) Math.min(count, session.lastSequence + 1 - step.sequence());
      session.lastSequence += count - repeated;
      return new Decision(span, session, repeated, null);
    }

    /**
     * Stores the results. Returns the outputs with a {@link SessionResult} for each command of a
     * session.
     *
     * @param outputs the output of each of the {@link Commands}; is changed
     * @param large owns the large outputs among them, and takes those of repetitions
     * @param hasExecuted whether a machine has executed this value in this process
     */
    @NotInlined
    @Nullable Object[] finish(
        @Nullable Object[] outputs, ValueOutputs large, IntPredicate hasExecuted) {
      copies = large.copyNewest(); // May read the disk, so not with the lock.
      synchronized (store) { // Once for all entries.
        for (Decision decision : decisions) {
          finish(decision, outputs, hasExecuted);
        }
      }
      for (Decision decision : decisions) {
        int first = decision.span.first();
        for (int i = first; i < first + decision.repeated; i++) {
          if (outputs[i] instanceof SessionResult stored
              && stored.output() instanceof byte[] bytes) {
            outputs[i] =
                new SessionResult(stored.kind(), stored.number(), large.hold(bytes.clone()));
          }
        }
      }
      limit();
      return outputs;
    }

    /** Returns the result to store. It shares no array with the user, and no other object. */
    private SessionResult copyOf(SessionResult result) {
      Object output = result.output();
      if (output == null) {
        return result;
      }
      byte[] copy = null;
      if (output instanceof HeldBytes held) {
        copy = copies.get(held);
      } else if (output instanceof byte[] bytes && bytes.length <= MAX_OUTPUT_BYTES) {
        copy = bytes.clone();
      }
      return new SessionResult(
          copy == null ? Kind.OUTPUT_LOST : result.kind(), result.number(), copy);
    }

    private void finish(Decision decision, @Nullable Object[] outputs, IntPredicate hasExecuted) {
      Span span = decision.span;
      Session session = decision.session;
      SessionStep step = span.step();
      if (session != null) {
        session.results.forgetUpTo(step.answeredUpTo());
      }
      if (session == null || decision.ofAll != null) {
        Arrays.fill(outputs, span.first(), span.end(), decision.ofAll);
        return;
      }
      for (int i = 0; i < decision.repeated; i++) {
        SessionResult stored = session.results.get(step.sequence() + i);
        outputs[span.first() + i] = stored == null ? SessionResult.of(Kind.FORGOTTEN) : stored;
      }
      boolean isKnown = hasExecuted.test(step.machine());
      int next = span.first() + decision.repeated;
      while (next < span.end()) {
        SessionResult result =
            step.machine() == Entry.TOMBSTONE
                ? SessionResult.of(Kind.CANCELLED)
                : resultOf(outputs[next], isKnown);
        int count = sharingResult(outputs, next, span.end());
        if (!session.hasEnded) {
          session.results.put(step.sequence() + next - span.first(), count, copyOf(result));
        }
        Arrays.fill(outputs, next, next + count, result);
        next += count;
      }
    }

    /** Returns how many commands from an index on have one result, because they have no output. */
    private static int sharingResult(@Nullable Object[] outputs, int from, int end) {
      int next = from + 1;
      while (next < end && outputs[from] == null && outputs[next] == null) {
        next++;
      }
      return next - from;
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
            sequence,
            1,
            new SessionResult(kind, instance, length < 0 ? null : in.readNBytes(length)));
      }
    }
    boolean hasOwners = in.available() > 0;
    for (Session session : sessions.values()) {
      session.owner = hasOwners ? in.readLong() : SessionOwners.NODE;
      owners.add(session.owner);
    }
  }
}
