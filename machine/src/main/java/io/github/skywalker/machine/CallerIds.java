package io.github.skywalker.machine;

import static io.github.skywalker.machine.RequestTable.MAX_REQUESTS;
import static io.github.skywalker.machine.RequestTable.RETENTION_MILLIS;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The executed calls whose request ids have a caller and a number in place of a time. Each call
 * gets an id with the time of its execution, under which the {@link RequestTable} stores its
 * result. Of the forgotten calls of a caller, only the highest number remains. It moves to the
 * {@link IdleCallers} after a retention period without a call. Rule E20.
 *
 * <p>All tables are {@link RequestRows}, so they share the bound of the node for request ids.
 *
 * <p>Thread: apply loop.
 */
final class CallerIds {
  /** No caller is added beyond this number, apart from the others in the same value. */
  static final int MAX_CALLERS = 100_000;

  /**
   * The most keys of a period, apart from the others in the same value. The log relies on this
   * number. A checkpoint has 40 bytes for each key.
   */
  static final int MAX_KEYS = 500_000;

  /**
   * An executed call.
   *
   * @param turn counts the calls of the group from 1
   * @param at the {@link #clock} at its execution
   * @param time the time of the group at its execution
   */
  private record Call(long turn, long at, RequestId id, long time) {
    static Call of(Row row) {
      RequestId id = new RequestId(row.instance(), row.output());
      return new Call(row.request().millis(), row.request().random(), id, row.command());
    }

    Row row() {
      return new Row(new RequestId(turn, at), id.millis(), id.random(), time);
    }
  }

  /**
   * A caller with a call in the retention period.
   *
   * @param usedAt the {@link #clock} at its last execution
   * @param forgottenUpTo the highest number among its forgotten calls, if it has any
   */
  private record KnownCaller(long hash, long usedAt, boolean hasForgotten, long forgottenUpTo) {
    static KnownCaller of(Row row) {
      return new KnownCaller(
          row.request().millis(), row.instance(), row.output() != 0, row.command());
    }

    Row row() {
      return new Row(keyOf(hash), usedAt, hasForgotten ? 1 : 0, forgottenUpTo);
    }
  }

  /** The rows of {@link Call}, the oldest first. */
  private final RequestRows calls;

  /** For the id of each call, its time and its turn. */
  private final RequestRows callsById;

  /** The rows of {@link KnownCaller}. */
  private final RequestRows callers;

  /**
   * For each caller, a row with a past use and its hash. A row moves only when it is due, so a call
   * of a known caller changes nothing here.
   */
  private final RequestRows callersByUse;

  final IdleCallers idle;

  /**
   * The calls whose ids come from {@link RequestId#ofKey}: those of the present retention period,
   * and those of the one before. They share the clock and the turns. Each row has the id of the
   * call's result, and its fingerprint.
   */
  final Generations keys;

  private final BooleanSupplier isFormat9;

  /** Advances with the time of the group, and does not go back with a reset. In milliseconds. */
  private long clock = 1;

  /** The time of the group at the last {@link #advanceTo}; 0 if it had none. */
  private long lastTime;

  private long lastTurn;

  CallerIds(RequestPages pages, BooleanSupplier isFormat9) {
    this.isFormat9 = isFormat9;
    this.idle = new IdleCallers(new Generations(new RequestRows(pages), new RequestRows(pages)));
    this.keys = new Generations(new RequestRows(pages), new RequestRows(pages));
    this.calls = new RequestRows(pages);
    this.callsById = new RequestRows(pages);
    this.callers = new RequestRows(pages);
    this.callersByUse = new RequestRows(pages);
  }

  static RequestId keyOf(long callerHash) {
    return new RequestId(callerHash, 0);
  }

  private @Nullable KnownCaller caller(long hash) {
    Row row = callers.get(keyOf(hash));
    return row == null ? null : KnownCaller.of(row);
  }

  /** Forgets the calls whose retention period has ended at a time of the group. */
  void advanceTo(long time) {
    if (time == lastTime) {
      return;
    }
    long before = clock;
    clock += lastTime == 0 ? 0 : Math.max(0, time - lastTime);
    for (int i = 0; i < Math.min(2, clock / RETENTION_MILLIS - before / RETENTION_MILLIS); i++) {
      keys.age();
    }
    lastTime = time;
    long oldest = clock - RETENTION_MILLIS;
    while (!calls.isEmpty() && Call.of(calls.first()).at() < oldest) {
      forgetOldestCall();
    }
    while (!callersByUse.isEmpty() && callersByUse.first().request().millis() < oldest) {
      KnownCaller due = requireNonNull(caller(callersByUse.removeFirst().request().random()));
      if (due.usedAt() < oldest) {
        var _ = callers.remove(keyOf(due.hash()));
        if (isFormat9.getAsBoolean()) {
          idle.add(due.hash(), due.forgottenUpTo()); // All its calls are forgotten.
        }
      } else {
        schedule(due);
      }
    }
  }

  private void schedule(KnownCaller caller) {
    callersByUse.put(new Row(new RequestId(caller.usedAt(), caller.hash()), 0, 0));
  }

  private void forgetOldestCall() {
    RequestId id = Call.of(calls.removeFirst()).id();
    var _ = callsById.remove(id);
    KnownCaller caller = requireNonNull(caller(id.millis()));
    if (!caller.hasForgotten() || caller.forgottenUpTo() < id.random()) {
      callers.put(new KnownCaller(caller.hash(), caller.usedAt(), true, id.random()).row());
    }
  }

  /** Returns the id under which the result of a call was stored; null if the call is unknown. */
  @Nullable RequestId storedIdOf(RequestId call) {
    Row row = callsById.get(call);
    return row == null ? null : storedId(row.instance(), row.output());
  }

  /** {@link RequestId#create} draws no negative numbers. */
  private static RequestId storedId(long time, long turn) {
    return new RequestId(Math.max(1, time), Long.MIN_VALUE + turn);
  }

  /** Whether a row of the {@link RequestTable} has the result of a call. */
  boolean isStoredId(RequestId id) {
    return id.random() <= Long.MIN_VALUE + lastTurn && id.random() != Long.MIN_VALUE;
  }

  /** Returns why an unknown call is not executed; null if it must be executed. */
  @Nullable FirstResult refusalOf(RequestId call) {
    KnownCaller caller = caller(call.millis());
    if (caller == null) {
      OptionalLong highest = idle.highestOf(call.millis());
      if (highest.isPresent() && call.random() <= highest.getAsLong()) {
        return FirstResult.Refusal.TOO_OLD;
      }
      return callers.size() < MAX_CALLERS ? null : FirstResult.Refusal.TOO_MANY_CALLERS;
    }
    return caller.hasForgotten() && call.random() <= caller.forgottenUpTo()
        ? FirstResult.Refusal.TOO_OLD
        : null;
  }

  /** Adds a call that was executed, and returns the id for its result. */
  RequestId add(RequestId call, long time) {
    advanceTo(time);
    KnownCaller known = caller(call.millis());
    if (known == null) {
      OptionalLong highest = idle.remove(call.millis());
      add(new KnownCaller(call.millis(), clock, highest.isPresent(), highest.orElse(0)));
    } else {
      callers.put(
          new KnownCaller(known.hash(), clock, known.hasForgotten(), known.forgottenUpTo()).row());
    }
    add(new Call(++lastTurn, clock, call, time));
    if (calls.size() > MAX_REQUESTS) {
      forgetOldestCall();
    }
    return storedId(time, lastTurn);
  }

  /**
   * Returns the id of the result for a key, with the fingerprint of its command; null if it is new.
   */
  @Nullable Row findKey(RequestId key) {
    Row row = keys.get(key);
    return row == null
        ? null
        : new Row(new RequestId(row.instance(), row.output()), 0, 0, row.command());
  }

  boolean hasRoomForKey() {
    return keys.young.size() < MAX_KEYS;
  }

  /** Like {@link #add(RequestId, long)}, for a call with a key. */
  RequestId addKey(RequestId key, long command, long time) {
    advanceTo(time);
    RequestId stored = storedId(time, ++lastTurn);
    keys.young.put(new Row(key, stored.millis(), stored.random(), command));
    return stored;
  }

  private void add(KnownCaller caller) {
    callers.put(caller.row());
    schedule(caller);
  }

  private void add(Call call) {
    calls.put(call.row());
    callsById.put(new Row(call.id(), call.time(), call.turn()));
  }

  /** Whether the group has never executed such a call. */
  boolean isEmpty() {
    return lastTurn == 0;
  }

  /** Forgets all calls and callers, and frees their pages. */
  void clear() {
    List.of(calls, callsById, callers, callersByUse).forEach(RequestRows::clear);
    idle.clear();
    keys.clear();
    clock = 1;
    lastTime = 0;
    lastTurn = 0;
  }

  /* Checkpoints. */

  Copy copy() {
    return new Copy(
        clock, lastTime, lastTurn, calls.copy(), callers.copy(), idle.copy(), keys.copy());
  }

  /** The content at one instance, without the two tables that {@link #read} builds again. */
  record Copy(
      long clock,
      long lastTime,
      long lastTurn,
      RequestRows calls,
      RequestRows callers,
      IdleCallers idle,
      Generations keys) {

    void write(DataOutputStream out) throws IOException {
      out.writeLong(clock);
      out.writeLong(lastTime);
      out.writeLong(lastTurn);
      calls.write(out);
      callers.write(out);
    }

    /** Frees the pages that only this copy has. */
    void close() {
      calls.clear();
      callers.clear();
      idle.clear();
      keys.clear();
    }
  }

  /** Fills empty tables with the bytes of {@link Copy#write}. */
  void read(DataInputStream in) throws IOException {
    clock = in.readLong();
    lastTime = in.readLong();
    lastTurn = in.readLong();
    RequestRows.read(in, row -> add(Call.of(row)));
    RequestRows.read(in, row -> add(KnownCaller.of(row)));
  }
}
