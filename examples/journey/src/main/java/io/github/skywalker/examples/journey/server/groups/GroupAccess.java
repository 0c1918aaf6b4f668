package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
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
import org.jspecify.annotations.Nullable;

/**
 * Executes reads and proposals in the groups, for all connections of one event loop. Thread: that
 * event loop, which also completes the futures.
 */
public final class GroupAccess {

  /** A buffer that has grown beyond this size is not used again. */
  private static final int REUSED_BYTES = 256 << 10;

  private final Groups groups;
  private final EventExecutor loop;
  private final List<ProposalBatcher> proposals = new ArrayList<>();
  private final List<BarrierBatcher> barriers = new ArrayList<>();
  private Replies buffer = new Replies();

  public GroupAccess(Groups groups, EventExecutor loop) {
    this.groups = groups;
    this.loop = loop;
    for (int group : groups.all()) {
      proposals.add(new ProposalBatcher(groups, group, loop));
      barriers.add(new BarrierBatcher(groups, group, loop));
    }
    // Flush periodically, so that waiting commands are refused soon after their group has lost its
    // majority.
    var unused =
        loop.scheduleWithFixedDelay(
            () -> {
              proposals.forEach(ProposalBatcher::flush);
              barriers.forEach(BarrierBatcher::flush);
            },
            1,
            1,
            TimeUnit.SECONDS);
  }

  public Groups groups() {
    return groups;
  }

  public EventExecutor loop() {
    return loop;
  }

  public ProposalBatcher proposals(int group) {
    return proposals.get(group);
  }

  public BarrierBatcher barriers(int group) {
    return barriers.get(group);
  }

  /**
   * Executes a read on the present state of this node.
   *
   * @return the reply, valid until the next call. Null if a linearizable read must be proposed,
   *     because only the log can decide whether one of its keys has expired.
   */
  public @Nullable EncodedReply read(
      int group, CommandSpec spec, Request.Call call, boolean resp3, boolean linearizable) {
    if (buffer.array().length > REUSED_BYTES) {
      buffer = new Replies();
    }
    buffer.clear();
    try {
      return groups.database(group).read(spec, call.words(), resp3, linearizable, buffer)
          ? EncodedReply.of(buffer, 0)
          : null;
    } catch (IOException unreadable) {
      return EncodedReply.of(Reply.error(GroupErrors.ofRead(group, unreadable)));
    }
  }

  /** Reads from a database. */
  public interface Query {
    Reply ask(Database database) throws IOException;
  }

  /** Runs a query after a read barrier. */
  public CompletableFuture<Reply> query(int group, Query query) {
    return barrier(group)
        .thenApply(
            error -> {
              try {
                return error.isPresent()
                    ? Reply.error(error.get())
                    : query.ask(groups.database(group));
              } catch (IOException unreadable) {
                return Reply.error(GroupErrors.ofRead(group, unreadable));
              }
            });
  }

  /** Waits for a read barrier, and returns its error, if any. */
  public CompletableFuture<Optional<String>> barrier(int group) {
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
        isLocal ? CompletableFuture.completedFuture(Optional.empty()) : barrier(group);
    return ready.thenCompose(
        error -> {
          if (error.isPresent()) {
            return CompletableFuture.completedFuture(EncodedReply.of(Reply.error(error.get())));
          }
          EncodedReply reply = read(group, spec, call, resp3, !isLocal);
          buffer = new Replies(); // The reply keeps the previous buffer.
          return reply == null
              ? propose(group, call, resp3)
              : CompletableFuture.completedFuture(reply);
        });
  }

  private CompletableFuture<EncodedReply> propose(int group, Request.Call call, boolean resp3) {
    CompletableFuture<EncodedReply> reply = new CompletableFuture<>();
    proposals(group).add(call, resp3, outcome -> reply.complete(outcome.reply(0)));
    return reply;
  }
}
