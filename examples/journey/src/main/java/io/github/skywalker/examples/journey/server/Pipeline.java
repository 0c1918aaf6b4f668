package io.github.skywalker.examples.journey.server;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import io.github.skywalker.examples.journey.server.groups.BarrierBatcher;
import io.github.skywalker.examples.journey.server.groups.BlockedCommand;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered commands of one connection. They take effect in each group in the order in which
 * they were sent, and all replies are written in that order.
 *
 * <p>Writes run at the same time, because a group executes them in the order of their proposals. A
 * read requests its barrier at once, but is executed only when its reply can be sent, so a slow
 * client holds no values in memory. A write must wait for the earlier reads in its group. Some
 * commands run alone: they begin only when the pipeline is empty, and later commands wait for them.
 * Thread: the event loop of the connection.
 */
final class Pipeline {

  /**
   * The number of counters for reads and writes, indexed by the group modulo this number. If two
   * groups share a counter, a command may wait unnecessarily, which is harmless.
   */
  private static final int COUNTERS = 32;

  /** The number of commands among which reads are collected that wait for the disk together. */
  private static final int READ_AHEAD = 64;

  private static final Reply UNBLOCKED =
      Reply.error("UNBLOCKED client unblocked via CLIENT UNBLOCK");

  /** A command whose reply has not been written. */
  private class Pending {
    final int protocol = client.protocol();
    final boolean isSilent = isDispatching && !client.wantsReply();
    final int bytes;
    @Nullable Reply reply;
    int replyBytes;

    Pending(int bytes) {
      this.bytes = bytes;
    }

    final int largeBytes() {
      return bytes > LargeWrites.BYTES ? bytes : 0;
    }

    final void complete(Reply answer, int answerBytes) {
      reply = answer;
      replyBytes = answerBytes;
      heldBytes += answerBytes;
      onProgress.run();
    }

    boolean isReady() {
      return reply != null;
    }

    /** Returns the reply for writing; null if a read has to wait and is not ready yet. */
    @Nullable Reply take() {
      return reply;
    }
  }

  private final class Read extends Pending implements BarrierBatcher.Reader {
    private final int group;
    private final LocalRead command;

    /** Whether the read may be executed, and has not begun. */
    private boolean mayRead;

    Read(int group, LocalRead command) {
      super(command.call().bytes());
      this.group = group;
      this.command = command;
      this.mayRead = !command.needsBarrier();
    }

    @Override
    public void passed(@Nullable String error) {
      mayRead = error == null;
      reply = error == null ? null : Reply.error(error);
      onProgress.run();
    }

    @Override
    boolean isReady() {
      return mayRead || reply != null;
    }

    @Override
    @Nullable Reply take() {
      Reply result = mayRead ? command.source().readNow(command) : reply;
      if (result == null) {
        readLater();
      } else {
        reads[group % COUNTERS]--;
      }
      return result;
    }

    /**
     * Passes this read to another thread or server, with the following ones of its source that may
     * begin. No read overtakes an earlier one that may have the same key.
     */
    private void readLater() {
      List<Read> batch = new ArrayList<>();
      long skippedScopes = 0;
      for (Pending next : Iterables.limit(pending, READ_AHEAD)) {
        if (next instanceof Read read) {
          long scope = read.command.scope() < 0 ? -1 : 1L << read.command.scope();
          if (!read.command.source().equals(command.source())) {
            skippedScopes |= scope;
          } else if (read.mayRead && (skippedScopes & scope) == 0) {
            read.mayRead = false;
            batch.add(read);
          } else {
            break;
          }
        }
      }
      var _ =
          command
              .source()
              .readLater(batch.stream().map(read -> read.command).toList())
              .thenAccept(replies -> answered(batch, replies));
    }

    private void answered(List<Read> batch, List<EncodedReply> replies) {
      for (int i = 0; i < batch.size(); i++) {
        if (i < replies.size()) {
          batch.get(i).complete(replies.get(i), replies.get(i).length());
        } else if (i > 0) {
          batch.get(i).mayRead = true;
        } else {
          access
              .proposals(group)
              .add(
                  client.globalId(),
                  command.call(),
                  command.resp3(),
                  outcome -> complete(outcome.reply(0), 0));
        }
      }
    }
  }

  private final class Write extends Pending implements Consumer<Outcome> {
    private final int group;
    private final int commandBytes;
    private final Function<Outcome, Reply> toReply;

    Write(int group, int commandBytes, int expectedBytes, Function<Outcome, Reply> toReply) {
      super(commandBytes + expectedBytes);
      this.group = group;
      this.commandBytes = commandBytes;
      this.toReply = toReply;
    }

    @Override
    public void accept(Outcome outcome) {
      writeBytes[group % COUNTERS] -= commandBytes;
      if (commandBytes > LargeWrites.BYTES) {
        largeWrites.end();
      }
      if (group != 0) {
        writesOutsideGroup0--;
      }
      complete(toReply.apply(outcome), outcome.bytes());
    }
  }

  private final GroupAccess access;
  private final ClientState client;
  private final Runnable onProgress;
  private final LargeWrites largeWrites;
  private final Runnable grant;
  private final Queue<Pending> pending = new ArrayDeque<>();
  private final int[] reads = new int[COUNTERS];
  private final int[] writeBytes = new int[COUNTERS];
  private final BitSet written = new BitSet();
  private int writesOutsideGroup0;
  private long bytes;
  private long heldBytes;
  private int grantedTurns;
  private int refusals;
  private boolean isAlone;

  /** Whether new entries are commands of the client, and not messages for it. */
  private boolean isDispatching;

  /** The reply of the last command that has run alone. */
  private CompletableFuture<Reply> aloneReply = CompletableFuture.completedFuture(Reply.NONE);

  /** Whether CLIENT UNBLOCK has asked for an error as the reply of the blocked command. */
  private boolean endsWithError;

  private @Nullable Runnable unblock;
  private @Nullable BlockedCommand attempts;

  /**
   * Creates an empty pipeline.
   *
   * @param onProgress called when a reply may be ready, or a waiting command may begin
   */
  Pipeline(GroupAccess access, LargeWrites largeWrites, ClientState client, Runnable onProgress) {
    this.largeWrites = largeWrites;
    this.grant = () -> access.loop().execute(this::granted);
    this.access = access;
    this.client = client;
    this.onProgress = onProgress;
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Marks the entries that are added while a command begins. CLIENT REPLY applies to them. */
  void setDispatching(boolean dispatching) {
    isDispatching = dispatching;
  }

  boolean hasUndecidedCommands() {
    return Arrays.stream(writeBytes).anyMatch(count -> count > 0);
  }

  /** Whether a command runs alone, and is neither finished nor blocked. */
  boolean isBusyAlone() {
    return !aloneReply.isDone() && !isBlocked();
  }

  /** Whether another command may begin. */
  boolean hasRoom(int maxBytes) {
    return !isAlone && pending.size() < Limits.PIPELINED_REQUESTS && bytes < maxBytes;
  }

  /** The size of the unanswered commands. */
  long bytes() {
    return bytes;
  }

  /** The size of the large commands, and of the replies that wait to be written. */
  long heldBytes() {
    return heldBytes;
  }

  private boolean hasReads(int group) {
    return reads[group % COUNTERS] > 0;
  }

  /** The size of the undecided commands in a group. */
  int writeBytes(int group) {
    return writeBytes[group % COUNTERS];
  }

  boolean writesOutsideGroup0() {
    return writesOutsideGroup0 > 0;
  }

  /**
   * The groups to which the connection has ever written. For a command that runs alone, the caller
   * adds the groups to the returned set.
   */
  BitSet written() {
    return written;
  }

  private void add(Pending command) {
    pending.add(command);
    bytes += command.bytes;
    heldBytes += command.largeBytes();
  }

  /** Adds a command that is answered already. */
  void answer(Reply reply, int commandBytes) {
    Pending command = new Pending(commandBytes);
    command.reply = reply;
    add(command);
  }

  /** A number that changes with each call of {@link #refuse}. */
  int refusals() {
    return refusals;
  }

  void refuse(String error) {
    refusals++;
    answer(Reply.error(error), error.length());
  }

  /** Begins a read. The group must have no undecided commands of this connection. */
  void read(int group, LocalRead command) {
    Read read = new Read(group, command);
    reads[group % COUNTERS]++;
    add(read);
    if (command.needsBarrier()) {
      command.source().awaitBarrier(read);
    }
  }

  /** Returns whether a command may be proposed now. If so, the caller must call {@link #write}. */
  boolean admitsWrite(int group, int commandBytes) {
    return !hasReads(group)
        && (commandBytes <= LargeWrites.BYTES || takeGrantedTurn() || largeWrites.tryBegin(grant));
  }

  /** Lets the connection use a turn for a large write, and returns the turn if it does not. */
  private void granted() {
    grantedTurns++;
    onProgress.run();
    access
        .loop()
        .execute(() -> {
          if (takeGrantedTurn()) {
            largeWrites.end();
          }
        });
  }

  private boolean takeGrantedTurn() {
    boolean hasTurn = grantedTurns > 0;
    grantedTurns -= hasTurn ? 1 : 0;
    return hasTurn;
  }

  /**
   * Adds a command that {@link #admitsWrite} has admitted, and that the caller proposes.
   *
   * @param commandBytes the size of the command; at least 1
   * @param expectedBytes the memory to reserve for the reply
   * @return the receiver for the proposal
   */
  Consumer<Outcome> write(
      int group, int commandBytes, int expectedBytes, Function<Outcome, Reply> toReply) {
    Write write = new Write(group, commandBytes, expectedBytes, toReply);
    writeBytes[group % COUNTERS] += commandBytes;
    if (group != 0) {
      writesOutsideGroup0++;
    }
    written.set(group);
    add(write);
    return write;
  }

  /** Makes later commands wait until all present ones are answered. */
  void holdLater() {
    isAlone = true;
  }

  /**
   * Begins a command that runs alone.
   *
   * @param start returns the reply, which any thread may complete
   * @return false if the command has not begun, because earlier ones are unanswered
   */
  boolean runAlone(Supplier<CompletableFuture<Reply>> start) {
    if (!isEmpty()) {
      return false;
    }
    CompletableFuture<Reply> result = start.get();
    aloneReply = result;
    Pending command = new Pending(0);
    add(command);
    holdLater();
    var _ =
        result
            .exceptionally(
                failure -> Reply.error("ERR " + Throwables.getRootCause(failure).getMessage()))
            .thenAcceptAsync(
                reply -> {
                  unblock = null;
                  attempts = null;
                  command.complete(endsWithError && isTimeout(reply) ? UNBLOCKED : reply, 0);
                  endsWithError = false;
                },
                access.loop());
    return true;
  }

  /** Marks the command that runs alone as blocked. Running {@code end} ends its wait. */
  void blocksUntil(Runnable end) {
    unblock = end;
  }

  /** Notes that the blocked command makes attempts, each of which can produce its reply. */
  void attemptsWith(BlockedCommand command) {
    attempts = command;
  }

  /**
   * Runs an action if a command is blocked, as soon as its reply can only show a later state. The
   * action does not run if the command ends first, or if another call replaces it.
   */
  void whileBlocked(Runnable action) {
    if (attempts != null) {
      attempts.betweenAttempts(action);
    } else if (isBlocked()) {
      action.run();
    }
  }

  boolean isBlocked() {
    return unblock != null;
  }

  /** Ends the waiting of a blocked command, as if its timeout had passed. */
  void unblock() {
    if (unblock != null) {
      unblock.run();
    }
  }

  /** Executes CLIENT UNBLOCK. Returns whether that has ended the waiting of a command. */
  CompletableFuture<Boolean> interrupt(boolean withError) {
    if (!isBlocked() || aloneReply.isDone()) {
      return CompletableFuture.completedFuture(false);
    }
    endsWithError |= withError;
    unblock();
    return aloneReply.thenApply(Pipeline::isTimeout);
  }

  /** Whether a blocked command has ended without an element and without an error. */
  private static boolean isTimeout(Reply reply) {
    return !(reply instanceof EncodedReply || reply instanceof Reply.Failure);
  }

  boolean isNextReady() {
    Pending next = pending.peek();
    return next != null && next.isReady();
  }

  /** Writes the next reply. Call it only if {@link #isNextReady}. */
  void writeNext(ByteBuf to) {
    Pending next = pending.element();
    Reply reply = next.take();
    if (reply != null) {
      pending.remove();
      bytes -= next.bytes;
      heldBytes -= (long) next.replyBytes + next.largeBytes();
      isAlone &= !pending.isEmpty();
      int start = to.writerIndex();
      reply.write(new ReplyWriter(to, next.protocol)); // Some replies have effects.
      if (next.isSilent) {
        to.writerIndex(start);
      }
    }
  }
}
