package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.Blocking;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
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
 * rules of {@link Blocking}. Thread: the event loop of the connection, except {@link #wake}.
 */
public final class BlockedCommand {
  /** Each awaited key takes about 400 bytes of the heap. */
  private static final int MAX_KEYS = 1 << 16;

  private record Competition(int database, String name) {}

  private final GroupAccess access;
  private final BlockedClients blocked;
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
  private boolean isProposed;
  private boolean isExpired;

  public BlockedCommand(
      GroupAccess access,
      BlockedClients blocked,
      Blocking rules,
      Request.Call call,
      boolean resp3) {
    this.access = access;
    this.blocked = blocked;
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
    return reply.whenComplete(
        (sent, failure) -> {
          blocked.remove(this, first != null);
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

  private void proceed() {
    if (isProposed || reply.isDone()) {
      return;
    }
    if (isExpired) {
      reply.complete(ReplyWriter::noArray);
      return;
    }
    Bytes key = takeChanged();
    if (key != null) {
      int index = Objects.requireNonNull(keys.get(key));
      attempt(new Request.Call(rules.retry(index, Objects.requireNonNull(first)), call.database()));
    }
  }

  private void attempt(Request.Call attempt) {
    isProposed = true;
    int group =
        keys.isEmpty() ? 0 : access.groups().store().groupOf(keys().iterator().next().array());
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
    } else if (first == null) {
      beginWaiting(unserved);
    }
    proceed();
  }

  private void beginWaiting(Blocking.Unserved unserved) {
    first = unserved;
    blocked.beginWaiting();
    long millis = rules.timeoutMillis();
    if (millis > 0) {
      timer = access.loop().schedule(this::expire, millis, TimeUnit.MILLISECONDS);
    }
  }
}
