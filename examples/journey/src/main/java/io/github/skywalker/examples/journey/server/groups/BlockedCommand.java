package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.Blocking;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A running blocking command, such as BLPOP. The database never waits: it takes an element, or
 * reports that there is none. When a key has changed, this class proposes another attempt, by the
 * rules of {@link Blocking}.
 *
 * <p>A move that is first in its queue is registered in its group instead. It then leaves the
 * queue, waits for the signal of the group, and fetches its reply. Thread: the event loop of the
 * connection, except {@link #wake}.
 */
public final class BlockedCommand {
  /** Each awaited key takes about 400 bytes of the heap. */
  private static final int MAX_KEYS = 1 << 16;

  private static final String MOVE_UNKNOWN =
      "UNKNOWN this server has lost contact with the group; the element may have been moved";

  private record Competition(int database, String name) {}

  private final GroupAccess access;
  private final BlockedClients blocked;
  private final MoveRegistry registry;
  private final Blocking rules;
  private final Request.Call call;
  private final boolean resp3;
  private final Object queue;

  /** Each awaited key, with its index. */
  private final Map<Bytes, Integer> keys = new LinkedHashMap<>();

  /** The keys that need an attempt, in the order of their changes. Guarded by itself. */
  private final Set<Bytes> changed = new LinkedHashSet<>();

  private final CompletableFuture<Reply> reply = new CompletableFuture<>();

  /** Null until the first attempt has found nothing. */
  private Blocking.@Nullable Unserved first;

  private @Nullable ScheduledFuture<?> timer;
  private MoveRegistry.@Nullable Registration registration;
  private @Nullable Runnable afterAttempt;

  /** Whether the group has just refused to register the move. */
  private boolean wasRefused;

  private boolean isCounted;
  private boolean isProposed;
  private boolean isExpired;

  public BlockedCommand(
      GroupAccess access,
      BlockedClients blocked,
      MoveRegistry registry,
      Blocking rules,
      Request.Call call,
      boolean resp3) {
    this.access = access;
    this.blocked = blocked;
    this.registry = registry;
    this.rules = rules;
    this.call = call;
    this.resp3 = resp3;
    String competition = rules.competition();
    this.queue = competition == null ? new Object() : new Competition(call.database(), competition);
  }

  /** Makes the first attempt, and returns the final reply. */
  public CompletableFuture<Reply> start() {
    List<byte[]> awaited = rules.keys();
    if (awaited.size() > MAX_KEYS) {
      return CompletableFuture.completedFuture(
          Reply.error(
              "ERR a blocking command can wait for at most " + MAX_KEYS + " keys; use fewer keys"));
    }
    for (int i = 0; i < awaited.size(); i++) {
      keys.putIfAbsent(new Bytes(awaited.get(i)), i);
    }
    blocked.add(this); // Before the attempt, so that no change of a key is missed.
    attempt(call);
    return reply.whenComplete((sent, failure) -> {
      blocked.remove(this, isCounted);
      if (timer != null) {
        timer.cancel(false);
      }
    });
  }

  Set<Bytes> keys() {
    return keys.keySet();
  }

  /** Returns an object that is equal for the commands that are served one after the other. */
  Object queue() {
    return queue;
  }

  /** Requests an attempt for a key. Thread: any. */
  void wake(Bytes key) {
    synchronized (changed) {
      if (!changed.add(key)) {
        return;
      }
    }
    access.loop().execute(this::proceed);
  }

  private @Nullable Bytes takeChanged() {
    synchronized (changed) {
      Bytes key = changed.isEmpty() ? null : changed.iterator().next();
      changed.remove(key);
      return key;
    }
  }

  /** Ends the waiting. An undecided attempt is still awaited, because it may take an element. */
  public void expire() {
    isExpired = true;
    proceed();
  }

  /**
   * Runs an action as soon as the reply can only come from a later attempt. Replaces an action that
   * still waits. If the present attempt ends the command, the action does not run.
   */
  public void betweenAttempts(Runnable action) {
    if (isProposed || reply.isDone()) {
      afterAttempt = action;
    } else {
      action.run();
    }
  }

  private void proceed() {
    if (isProposed || reply.isDone()) {
      return;
    }
    if (afterAttempt != null) {
      afterAttempt.run();
      afterAttempt = null;
    }
    if (isExpired) {
      if (registration == null) {
        reply.complete(ReplyWriter::noArray);
      } else {
        send(registration, SessionUpdate.Action.CANCEL);
      }
      return;
    }
    Bytes key = takeChanged();
    while (key != null && !keys.containsKey(key)) {
      key = takeChanged();
    }
    if (key != null && registration != null) {
      send(registration, SessionUpdate.Action.FETCH);
    } else if (key != null && !register()) {
      int index = Objects.requireNonNull(keys.get(key));
      attempt(new Request.Call(rules.retry(index, Objects.requireNonNull(first)), call.database()));
    }
  }

  private Bytes source() {
    return new Bytes(rules.keys().get(0));
  }

  /** Begins to register a move that is first in its queue. Returns whether it has begun. */
  private boolean register() {
    if (!rules.isMove() || !blocked.isFirst(this, source()) || !access.stay().isUndisturbed()) {
      return false;
    }
    MoveRegistry.Registration prepared = registry.prepare(call, access.stay());
    if (prepared != null) {
      registration = prepared;
      await(prepared.signal());
      send(prepared, SessionUpdate.Action.WAIT);
    }
    return prepared != null;
  }

  private void await(Bytes key) {
    if (keys.putIfAbsent(key, 0) == null) {
      blocked.add(this, key);
    }
  }

  private void stopAwaiting(Bytes key) {
    if (keys.remove(key) != null) {
      blocked.remove(this, key);
    }
  }

  private void send(MoveRegistry.Registration move, SessionUpdate.Action action) {
    isProposed = true;
    var _ =
        move.send(action).thenAcceptAsync(result -> answered(move, action, result), access.loop());
  }

  private void answered(
      MoveRegistry.Registration move,
      SessionUpdate.Action action,
      SessionUpdate.MoveResult result) {
    isProposed = false;
    switch (result.status()) {
      case SERVED -> reply.complete(EncodedReply.of(result.reply()));
      case MISSING, REPEAT -> reply.complete(Reply.error(MOVE_UNKNOWN));
      case WAITING -> {
        stopAwaiting(source());
        count();
      }
      case RETURNED -> {
        registration = null;
        wasRefused = action == SessionUpdate.Action.WAIT;
        await(source());
        stopAwaiting(move.signal());
        if (!isExpired) {
          attempt(new Request.Call(call.words(), call.database()));
        }
      }
    }
    proceed();
  }

  private void attempt(Request.Call attempt) {
    isProposed = true;
    int group = keys.isEmpty() ? 0 : access.groups().groupOf(keys().iterator().next().array());
    access.proposals(group).add(attempt, resp3, this::attempted);
  }

  private void attempted(Outcome outcome) {
    isProposed = false;
    Blocking.Unserved unserved =
        outcome instanceof Outcome.Executed done ? done.replies().unserved(done.first()) : null;
    if (unserved == null || (first == null && outcome.reply(0).isError())) {
      reply.complete(outcome.reply(0));
    } else if (unserved.error() != null) {
      reply.complete(Reply.error(unserved.error()));
    } else {
      if (first == null) {
        beginWaiting(unserved);
      }
      if (wasRefused || isExpired || !register()) {
        count();
      }
    }
    proceed();
  }

  private void count() {
    if (!isCounted) {
      isCounted = true;
      blocked.beginWaiting();
    }
  }

  private void beginWaiting(Blocking.Unserved unserved) {
    first = unserved;
    long millis = rules.timeoutMillis();
    if (millis > 0) {
      timer = access.loop().schedule(this::expire, millis, TimeUnit.MILLISECONDS);
    }
  }
}
