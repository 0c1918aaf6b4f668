package io.github.skywalker.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.machine.Commands.Span;
import io.github.skywalker.machine.OpenSessions.Session;
import io.github.skywalker.machine.OpenSessions.Use;
import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.machine.feed.ShardSplit;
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
      List.of(
          Kind.EXECUTED,
          Kind.OUTPUT_LOST,
          Kind.CANCELLED,
          Kind.UNKNOWN,
          Kind.CONFLICT,
          Kind.THROWN);

  private final OpenSessions sessions;
  private final StoredResults store;
  private long opened;

  /** No session was used after this time. */
  private long lastUsedAt;

  SessionTable(StoredResults store) {
    this.store = store;
    this.sessions = new OpenSessions(store);
  }

  /**
   * The decision about the commands of one entry.
   *
   * @param session null if the entry has opened a session, or has none
   * @param repeated the number of first commands whose sequence numbers were used before
   * @param ofAll the result of all commands; null if the others use up their sequence numbers
   * @param ofNew the result of the commands that are not repeated, if a split stops them
   */
  private record Decision(
      Span span,
      @Nullable Session session,
      int repeated,
      @Nullable SessionResult ofAll,
      @Nullable SessionResult ofNew) {

    Decision(Span span, @Nullable Session session, int repeated, @Nullable SessionResult ofAll) {
      this(span, session, repeated, ofAll, null);
    }
  }

  /** The entries of sessions in one value, while the machines execute them. */
  final class Pass {
    /** The commands for the machines. */
    final Commands due;

    private final long instance;
    private final long time;
    private final Decision[] decisions;
    private final ShardSplit split;

    /** The large outputs that are stored. */
    private Map<HeldBytes, byte[]> copies = Map.of();

    private boolean hasCallers;

    /** Decides which commands are executed. */
    Pass(long instance, long time, Commands commands, ShardSplit split) {
      this.split = split;
      this.instance = instance;
      this.time = time;
      this.decisions = new Decision[commands.spans().size()];
      BitSet skipped = null;
      for (int i = 0; i < decisions.length; i++) {
        Span span = commands.spans().get(i);
        Decision decision = decide(span);
        decisions[i] = decision;
        boolean executes =
            decision.ofAll == null
                && decision.ofNew == null
                && span.step().machine() != Entry.TOMBSTONE;
        if (!executes || decision.repeated > 0) {
          skipped = skipped == null ? new BitSet() : skipped;
          skipped.set(span.first(), executes ? span.first() + decision.repeated : span.end());
        }
      }
      this.due = skipped == null ? commands : commands.without(skipped);
    }

    long ownerOf(int command) {
      for (int low = 0, high = decisions.length - 1; low <= high; ) {
        Decision middle = decisions[(low + high) >>> 1];
        if (command < middle.span.first()) {
          high = ((low + high) >>> 1) - 1;
        } else if (command >= middle.span.end()) {
          low = ((low + high) >>> 1) + 1;
        } else {
          return middle.session == null ? SessionOwners.NODE : middle.session.owner;
        }
      }
      return SessionOwners.NODE;
    }

    private Decision decide(Span span) {
      SessionStep step = span.step();
      if (step.sequence() == 0 && split.isSealed()) {
        return new Decision(span, null, 0, SessionResult.of(Kind.SEALED));
      } else if (step.sequence() == 0) {
        return new Decision(span, null, 0, new SessionResult(Kind.OPENED, open(step, time), null));
      }
      Session session = sessions.use(step.session());
      if (session == null) {
        return new Decision(span, null, 0, SessionResult.of(Kind.EXPIRED));
      }
      if (step.answeredUpTo() > session.lastSequence) {
        // The sender has closed. Or a restore or a recovery has lost proposals, which the sender
        // will never repeat.
        sessions.end(session.id);
        return new Decision(span, null, 0, SessionResult.of(Kind.EXPIRED));
      }
      noteUse(session, time);
      if (step.sequence() > session.lastSequence + 1) {
        return new Decision(
            span, session, 0, SessionResult.of(split.isSealed() ? Kind.SEALED : Kind.EARLY));
      }
      int count = span.end() - span.first();
      int repeated = (int) Math.min(count, session.lastSequence + 1 - step.sequence());
      if (split.isSealed() || split.isHeld()) {
        Kind kind = split.isSealed() ? Kind.SEALED : Kind.HELD;
        return new Decision(span, session, repeated, null, SessionResult.of(kind));
      }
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
      hasCallers = large.hasCallers;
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
              && stored.kind() != Kind.THROWN
              && stored.output() instanceof byte[] bytes) {
            outputs[i] =
                new SessionResult(stored.kind(), stored.number(), large.hold(bytes.clone()));
          }
        }
      }
      limit();
      sessions.park();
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
        copy = hasCallers ? bytes.clone() : bytes;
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
      if (decision.ofNew != null) {
        Arrays.fill(outputs, span.first() + decision.repeated, span.end(), decision.ofNew);
        return;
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
      if (output instanceof FirstResult.Refusal refusal) {
        return switch (refusal) {
          case CONFLICT -> SessionResult.of(Kind.CONFLICT);
          case SKIPPED -> SessionResult.of(Kind.CANCELLED);
          case TOO_OLD -> new SessionResult(Kind.UNKNOWN, time, null);
          case AHEAD, TOO_MANY_CALLERS -> new SessionResult(Kind.CANCELLED, time, null);
        };
      }
      if (output instanceof FirstResult.Thrown(String detail)) {
        return new SessionResult(Kind.THROWN, 0, detail.getBytes(UTF_8));
      }
      if (!(output instanceof FirstResult.Executed first)) {
        return new SessionResult(isKnown ? Kind.EXECUTED : Kind.OUTPUT_LOST, instance, output);
      }
      return new SessionResult(
          first.isOutputKnown() ? Kind.EXECUTED : Kind.OUTPUT_LOST,
          first.instance(),
          first.output());
    }

    private void limit() {
      if (sessions.size() <= MAX_SESSIONS) {
        return;
      }
      List<Use> remaining = new ArrayList<>(sessions.uses().toList());
      SessionOwners owners = new SessionOwners();
      remaining.forEach(use -> owners.add(use.owner()));
      while (remaining.size() > MAX_SESSIONS) {
        LongPredicate isLargest = owners.largest();
        int oldest = 0;
        while (!isLargest.test(remaining.get(oldest).owner())) {
          oldest++;
        }
        Use ended = remaining.remove(oldest);
        owners.remove(ended.owner());
        sessions.end(ended.id());
      }
    }
  }

  int size() {
    return sessions.size();
  }

  /** Ends the sessions that have not been used for long. Called before each value. */
  void expire(long time) {
    while (sessions.size() > 0 && time - sessions.oldest().usedAt() > RETENTION_MILLIS) {
      sessions.end(sessions.oldest().id());
    }
  }

  /**
   * Returns the time at which one value ends all sessions, unless they are used again; {@link
   * Long#MAX_VALUE} if there is none.
   */
  long allExpireAt() {
    return sessions.size() == 0 ? Long.MAX_VALUE : lastUsedAt + RETENTION_MILLIS + 1;
  }

  private long open(SessionStep step, long time) {
    long id = step.session() + ++opened * ID_STEP;
    if (sessions.use(id) == null) {
      noteUse(sessions.add(id, step.owner()), time);
    }
    return id;
  }

  private void noteUse(Session session, long time) {
    session.usedAt = time;
    // After a reset of the time, a session from before it may be the last one to expire.
    lastUsedAt = sessions.size() == 1 ? time : Math.max(lastUsedAt, time);
  }

  /* Checkpoints. */

  /** Frees the sessions and their results, which count for the bounds of the node. */
  void clear() {
    sessions.endAll();
  }

  /** Encodes the table for {@link #restore}. Returns no bytes if no session was ever opened. */
  byte[] encode() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    if (opened > 0) {
      out.writeLong(opened);
      out.writeInt(sessions.size());
    }
    List<Session> all = sessions.states().toList();
    for (Session session : all) {
      out.writeLong(session.id);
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
    for (Session session : all) {
      out.writeLong(session.owner);
    }
    return bytes.toByteArray();
  }

  void restore(byte[] encoded) throws IOException {
    sessions.endAll();
    opened = 0;
    if (encoded.length == 0) {
      return;
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
    opened = in.readLong();
    List<Session> all = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      Session session = sessions.add(in.readLong(), SessionOwners.NODE);
      all.add(session);
      session.lastSequence = in.readLong();
      noteUse(session, in.readLong());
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
    if (in.available() > 0) {
      for (Session session : all) {
        session.owner = in.readLong();
      }
    }
    sessions.park();
  }
}
