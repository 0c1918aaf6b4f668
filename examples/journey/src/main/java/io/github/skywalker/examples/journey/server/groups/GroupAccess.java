package io.github.skywalker.examples.journey.server.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads and proposals in the {@link Groups}, for all connections of one event loop and one
 * {@link Stay}. Thread: that event loop, which also completes the futures.
 */
public abstract class GroupAccess {
  /** A command for one group. */
  public record Part(int group, Request.Call call) {}

  private final Groups groups;
  private final EventExecutor loop;
  private final Stay stay;
  private final Replies buffer = new Replies();

  /** Thread: the event loop, so that the first flush follows the constructor of the subclass. */
  @SuppressWarnings("this-escape")
  protected GroupAccess(Groups groups, EventExecutor loop, Stay stay) {
    this.groups = groups;
    this.loop = loop;
    this.stay = stay;
    flushLater();
  }

  private void flushLater() {
    // The event loop logs the failure of a plain task, but not that of a scheduled one.
    var _ = loop.schedule(() -> loop.execute(this::flushAndRepeat), 1, TimeUnit.SECONDS);
  }

  private void flushAndRepeat() {
    if (!stay.isOver()) {
      flushLater();
    }
    flush();
  }

  /** Refuses the waiting commands of groups without a majority. Called periodically. */
  protected abstract void flush();

  public abstract CommandSink proposals(int group);

  /**
   * Chooses the source for a read-only command.
   *
   * @param mayBeOld whether a server that is not the master may answer from its present state
   */
  public abstract LocalRead prepare(
      int group, CommandSpec spec, Request.Call call, boolean resp3, boolean mayBeOld);

  /**
   * Waits until this server has the events and settings of all writes that a group has
   * acknowledged. Returns the error, if any.
   */
  public abstract CompletableFuture<Optional<String>> barrier(int group);

  /** Waits until the events of the writes that this server has acknowledged are delivered. */
  public abstract CompletableFuture<?> awaitEvents();

  /** Looks up keys for WATCH. The function is not called if the reply is an error. */
  public abstract CompletableFuture<Reply> watch(
      int database, List<byte[]> keys, Function<Proposal, Reply> toReply);

  /** Answers CLUSTER COUNTKEYSINSLOT, or with a limit CLUSTER GETKEYSINSLOT. */
  public abstract CompletableFuture<Reply> keysInSlot(int slot, OptionalInt limit);

  /** Returns the number in the {@link SlotPlacement} of the group that would execute a command. */
  public abstract int homeOf(int group, byte[][] command);

  /** Whether a group of the {@link SlotPlacement} is known to have a script. */
  public abstract boolean knowsScript(int home, String sha);

  /** Asks a group of the {@link SlotPlacement} for a script. Empty also after a failure. */
  public abstract CompletableFuture<Optional<byte[]>> script(int home, String sha);

  /** Returns a number that is equal for keys which one part of a split command may have. */
  protected abstract int partOf(byte[] key);

  /**
   * Executes a command without keys in several groups.
   *
   * @param listed the groups whose keys this server counts and lists, in ascending order
   * @param limit must be applied to each reply when it arrives
   */
  protected abstract CompletableFuture<List<EncodedReply>> broadcast(
      CommandSpec spec,
      Request.Call call,
      boolean resp3,
      boolean mayBeOld,
      List<Integer> listed,
      UnaryOperator<EncodedReply> limit);

  /** Returns the SCAN that continues at a cursor in the listed groups; null after the last one. */
  protected abstract @Nullable Part nextScan(Request.Call scan, List<Integer> listed);

  public Groups groups() {
    return groups;
  }

  public EventExecutor loop() {
    return loop;
  }

  public Stay stay() {
    return stay;
  }

  /** The buffer for the reads that do not wait. */
  Replies buffer() {
    return buffer;
  }

  /** Executes any command in a group. */
  protected final CompletableFuture<EncodedReply> execute(
      int group, CommandSpec spec, Request.Call call, boolean resp3, boolean mayBeOld) {
    if (!spec.isReadOnly()) {
      return propose(group, call, resp3);
    }
    LocalRead read = prepare(group, spec, call, resp3, mayBeOld);
    return !read.needsBarrier()
        ? read(group, read)
        : read.source()
            .barrier()
            .thenCompose(error ->
                error.isPresent()
                    ? completedFuture(EncodedReply.of(Reply.error(error.get())))
                    : read(group, read));
  }

  private CompletableFuture<EncodedReply> read(int group, LocalRead read) {
    EncodedReply reply = read.source().readNow(read);
    if (reply != null) {
      return completedFuture(reply.copy());
    }
    return read.source()
        .readLater(List.of(read))
        .thenCompose(replies ->
            replies.isEmpty()
                ? propose(group, read.call(), read.resp3())
                : completedFuture(replies.get(0)));
  }

  private CompletableFuture<EncodedReply> propose(int group, Request.Call call, boolean resp3) {
    CompletableFuture<EncodedReply> reply = new CompletableFuture<>();
    proposals(group).add(call, resp3, outcome -> reply.complete(outcome.reply(0)));
    return reply;
  }

  /** Returns the replies in their order, when all have arrived. */
  protected static CompletableFuture<List<EncodedReply>> all(
      List<CompletableFuture<EncodedReply>> parts) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
  }
}
