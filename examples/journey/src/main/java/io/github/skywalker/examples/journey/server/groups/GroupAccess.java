package io.github.skywalker.examples.journey.server.groups;

import com.google.common.base.Throwables;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Database;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes reads and proposals in the groups, for all connections of one event loop. Thread: that
 * event loop, which also completes the futures.
 */
public final class GroupAccess {
  private static final Logger log = LoggerFactory.getLogger(GroupAccess.class);

  /** Reads that wait together end when their replies have this size. */
  private static final int BATCH_BYTES = 32 << 10;

  private final Groups groups;
  private final EventExecutor loop;
  private final List<ProposalBatcher> proposals = new ArrayList<>();
  private final List<BarrierBatcher> barriers = new ArrayList<>();
  private final Replies buffer = new Replies();
  private final @Nullable SlotAccess slots;

  public GroupAccess(Groups groups, EventExecutor loop) {
    this.groups = groups;
    this.loop = loop;
    GroupDirectory managed = groups.managed();
    this.slots = managed == null ? null : new SlotAccess(managed, loop, groups.wantsRedirect());
    for (int group : groups.all()) {
      proposals.add(new ProposalBatcher(groups, group, loop));
      barriers.add(new BarrierBatcher(groups, group, loop));
    }
    // Flush periodically, so that waiting commands are refused soon after their group has lost its
    // majority.
    var unused =
        loop.scheduleWithFixedDelay(() -> loop.execute(this::flush), 1, 1, TimeUnit.SECONDS);
  }

  /**
   * Runs as a plain task, whose failure the event loop logs. A periodic task would end silently.
   */
  private void flush() {
    proposals.forEach(ProposalBatcher::flush);
    barriers.forEach(BarrierBatcher::flush);
    if (slots != null) {
      slots.flush();
    }
  }

  public Groups groups() {
    return groups;
  }

  public EventExecutor loop() {
    return loop;
  }

  /** Returns the access to the real groups of a managed cluster; null in a static one. */
  public @Nullable SlotAccess slots() {
    return slots;
  }

  public CommandSink proposals(int group) {
    return slots == null ? proposals.get(group) : slots.router();
  }

  public BarrierBatcher barriers(int group) {
    return barriers.get(group);
  }

  /**
   * Executes a read on the present state of this node, if that is possible without waiting.
   *
   * @return the reply, valid until the next call; null if {@link #readLater} is necessary
   */
  public @Nullable EncodedReply readNow(int group, LocalRead read) {
    if (slots != null) {
      return null;
    }
    buffer.clear();
    try {
      Boolean isDone = groups.readers().askNow(group, database -> read.runOn(database, buffer));
      return isDone != null && isDone ? EncodedReply.of(buffer, 0) : null;
    } catch (IOException unreadable) {
      return failed(group, unreadable);
    }
  }

  /**
   * Executes one or more reads in their order, on a thread that may wait.
   *
   * @return the replies to as many reads as fit in a small buffer. Empty if the first read must be
   *     proposed, because only the log can decide whether one of its keys has expired.
   */
  public CompletableFuture<List<EncodedReply>> readLater(int group, List<LocalRead> reads) {
    if (slots != null) {
      return slots.reader().read(reads);
    }
    Database.Query<List<EncodedReply>> query =
        database -> {
          Replies out = new Replies();
          List<EncodedReply> replies = new ArrayList<>();
          for (LocalRead read : reads) {
            out.allow(DataLimits.REPLY_BYTES);
            if (out.countedBytes() > BATCH_BYTES || !read.runOn(database, out)) {
              break;
            }
            replies.add(EncodedReply.of(out, replies.size()));
          }
          return replies;
        };
    return groups
        .readers()
        .askLater(group, query, loop)
        .exceptionally(failure -> List.of(failed(group, failure)));
  }

  private static EncodedReply failed(int group, Throwable failure) {
    if (Throwables.getRootCause(failure) instanceof Error error) {
      log.error("A read of group {} has failed", group, error);
    }
    return EncodedReply.of(Reply.error(GroupErrors.ofRead(group, failure)));
  }

  /** Runs a query on the present state of this node. It can run twice, and on any thread. */
  public <T> CompletableFuture<T> ask(int group, Database.Query<T> query) {
    try {
      T answer = groups.readers().askNow(group, query);
      return answer == null
          ? groups.readers().askLater(group, query, loop)
          : CompletableFuture.completedFuture(answer);
    } catch (IOException unreadable) {
      return CompletableFuture.failedFuture(unreadable);
    }
  }

  /**
   * Like {@link #ask}, after a read barrier. The event loop then converts the answer to a reply.
   */
  public <T> CompletableFuture<Reply> query(
      int group, Database.Query<T> query, Function<T, Reply> toReply) {
    return barrier(group)
        .thenCompose(
            error ->
                error.isPresent()
                    ? CompletableFuture.completedFuture(Reply.error(error.get()))
                    : ask(group, query)
                        .thenApply(toReply)
                        .exceptionally(failure -> failed(group, failure)));
  }

  /** Waits for a read barrier, and returns its error, if any. */
  public CompletableFuture<Optional<String>> barrier(int group) {
    if (slots != null) {
      return slots.cluster().catchUp().thenApplyAsync(instances -> Optional.empty(), loop);
    }
    CompletableFuture<Optional<String>> passed = new CompletableFuture<>();
    barriers(group).add(error -> passed.complete(Optional.ofNullable(error)));
    return passed;
  }

  /**
   * Executes any command in a group.
   *
   * @param isLocal whether a read may use the state of this node without a barrier
   */
  CompletableFuture<EncodedReply> execute(
      int group, CommandSpec spec, Request.Call call, boolean resp3, boolean isLocal) {
    if (!spec.isReadOnly()) {
      return propose(group, call, resp3);
    }
    CompletableFuture<Optional<String>> ready =
        isLocal || slots != null
            ? CompletableFuture.completedFuture(Optional.empty())
            : barrier(group);
    return ready.thenCompose(
        error -> {
          if (error.isPresent()) {
            return CompletableFuture.completedFuture(EncodedReply.of(Reply.error(error.get())));
          }
          LocalRead read = new LocalRead(spec, call, resp3, !isLocal);
          EncodedReply reply = readNow(group, read);
          if (reply != null) {
            return CompletableFuture.completedFuture(reply.copy());
          }
          return readLater(group, List.of(read))
              .thenCompose(
                  replies ->
                      replies.isEmpty()
                          ? propose(group, call, resp3)
                          : CompletableFuture.completedFuture(replies.get(0)));
        });
  }

  private CompletableFuture<EncodedReply> propose(int group, Request.Call call, boolean resp3) {
    CompletableFuture<EncodedReply> reply = new CompletableFuture<>();
    proposals(group).add(call, resp3, outcome -> reply.complete(outcome.reply(0)));
    return reply;
  }
}
