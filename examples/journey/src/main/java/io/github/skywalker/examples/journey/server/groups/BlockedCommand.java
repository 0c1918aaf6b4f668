package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A running blocking command, such as BLPOP. The database never waits: it takes an element, or
 * reports that there is none. This class proposes the command again when one of its keys has been
 * created. Thread: the event loop of the connection, except {@link #wake}.
 */
public final class BlockedCommand {

  private final GroupAccess access;
  private final CommandSpec spec;
  private final Request.Call call;
  private final boolean resp3;
  private final Set<ByteBuffer> keys = new LinkedHashSet<>();
  private final CompletableFuture<Reply> reply = new CompletableFuture<>();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private @Nullable ScheduledFuture<?> timer;
  private boolean isProposed;
  private boolean isExpired;

  public BlockedCommand(GroupAccess access, CommandSpec spec, Request.Call call, boolean resp3) {
    this.access = access;
    this.spec = spec;
    this.call = call;
    this.resp3 = resp3;
    spec.awaitedKeys(call.words()).forEach(key -> keys.add(ByteBuffer.wrap(key)));
  }

  /** Makes the first attempt, and returns the final reply. */
  public CompletableFuture<Reply> start(BlockedClients blocked) {
    blocked.add(this); // Before the attempt, so that no creation of a key is missed.
    attempt();
    return reply.whenComplete(
        (sent, failure) -> {
          blocked.remove(this);
          if (timer != null) {
            timer.cancel(false);
          }
        });
  }

  Set<ByteBuffer> keys() {
    return keys;
  }

  /** Requests another attempt. Thread: any. */
  void wake() {
    if (!isWoken.getAndSet(true)) {
      access.loop().execute(this::proceed);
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
    } else if (isWoken.getAndSet(false)) {
      attempt();
    }
  }

  private void attempt() {
    isProposed = true;
    int group =
        keys.isEmpty() ? 0 : access.groups().store().groupOf(spec.awaitedKeys(call.words()).get(0));
    access.proposals(group).add(call, resp3, this::attempted);
  }

  private void attempted(Outcome outcome) {
    isProposed = false;
    if (!(outcome instanceof Outcome.Executed done && done.replies().wouldBlock(done.first()))) {
      reply.complete(outcome.reply(0));
      return;
    }
    long millis = spec.timeoutMillis(call.words());
    if (timer == null && millis > 0) {
      timer = access.loop().schedule(this::expire, millis, TimeUnit.MILLISECONDS);
    }
    proceed();
  }
}
