package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands of one type to the shards of their {@linkplain Service#withKey keys}. The target
 * executes each one exactly once, after the call that has sent it, and after the earlier ones of
 * this shard for that key. Then the function of these messages gets the {@link Receipt}. All that
 * is the same if both keys are in one shard.
 *
 * <p>The function runs with the key of the call that has sent the message, and can do all that a
 * command can, except refuse: any exception halts the group, because the reply would be lost.
 *
 * <p>Thread: apply loop, and only during a command, timer or reply.
 *
 * @param <C> the type of the commands
 */
public final class Messages<C extends Command<?>> {
  /** Null for the machine's own shards. */
  final @Nullable String shards;

  final Class<C> type;

  private final Calls calls;
  private final Service service;
  private final BiConsumer<C, MessageReply> onReply;

  private Messages(
      Calls calls,
      @Nullable String shards,
      Service service,
      Class<C> type,
      BiConsumer<C, MessageReply> onReply) {
    this.calls = calls;
    this.shards = shards;
    this.service = service;
    this.type = type;
    this.onReply = onReply;
  }

  static <C extends Command<R>, R extends @Nullable Object> Messages<C> of(
      Calls calls,
      @Nullable String shards,
      Service service,
      Class<C> type,
      BiConsumer<C, Receipt<R>> function) {
    checkArgument(
        service.hasKey(type),
        "%s cannot be sent as a message, because it has no key. Add it to Service.of, and declare"
            + " the key with withKey",
        type.getName());
    return new Messages<>(
        calls,
        shards,
        service,
        type,
        (command, reply) -> function.accept(command, replyTo(service, command, reply)));
  }

  /**
   * Sends a command, unless the present call is refused later.
   *
   * @throws RefusedException if the command cannot be encoded or exceeds 64 KiB, or if too many
   *     messages wait for their replies. The function of a reply may exceed that backlog.
   */
  public void send(C command) {
    Transaction transaction = calls.present();
    Transaction.Cause cause = transaction.cause();
    String target = target();
    checkState(
        target != null,
        "A static group cannot send messages to its own keys; use a managed group or shards");
    if (cause.format() < 9) {
      throw new RefusedException("Messages to keys need format 9; run skywalker finalize-upgrade");
    }
    byte[] bytes;
    MessageKeys keys;
    try {
      bytes = service.codecs().command(command);
      keys =
          new MessageKeys(
              service.keyOf(command).orElseThrow(), Optional.ofNullable(transaction.scope.key()));
    } catch (IllegalArgumentException invalid) {
      throw new RefusedException("A message cannot be sent: " + invalid.getMessage());
    }
    if (bytes.length > Effects.MAX_MESSAGE_BYTES || !keys.fit()) {
      throw new RefusedException("A message exceeds 64 KiB, or its key 16 KiB; send a smaller one");
    }
    if (!new RefusingEffects(cause.effects(), cause.notes())
        .sendToKey(target, keys, bytes, service.versionOf(command), transaction.isReply)) {
      throw new RefusedException(
          "A message to \""
              + target
              + "\" cannot be sent now: too many wait for their replies, or"
              + " the group has no feed in its version, or is being deleted. Try again later");
    }
  }

  private @Nullable String target() {
    String own = calls.scopes.group();
    return shards != null || own == null ? shards : shardsOf(own);
  }

  private static String shardsOf(String group) {
    return Shard.ofGroup(group).map(Shard::name).orElse(group);
  }

  /** Calls the function, and returns true, if a reply belongs to these messages. */
  boolean take(MessageReply reply) throws IOException {
    if (!shardsOf(reply.target()).equals(target())) {
      return false;
    }
    Command<?> command = service.codecs().commandOf(reply);
    if (type.isInstance(command)) {
      onReply.accept(type.cast(command), reply);
    }
    return type.isInstance(command);
  }

  private static <R extends @Nullable Object> Receipt<R> replyTo(
      Service service, Command<R> command, MessageReply reply) {
    Optional<RefusedException> refusal = service.codecs().refusalOf(reply);
    if (refusal.isPresent()) {
      return new Receipt.Refused<>(refusal.get());
    }
    return reply.outcome() == MessageReply.Outcome.EXECUTED
        ? new Receipt.Done<>(service.resultOf(command, reply.output()))
        : new Receipt.Unknown<>(reply.outcome());
  }
}
