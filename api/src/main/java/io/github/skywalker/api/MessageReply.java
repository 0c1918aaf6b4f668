package io.github.skywalker.api;

import java.util.Optional;

/**
 * The result of a message that a machine has {@linkplain Effects#send sent}. The arrays belong to
 * the receiver.
 *
 * @param target the name of the group to which the message was sent
 * @param command the command of the message
 * @param output the output of the target; empty if it was null, or the outcome is not {@link
 *     Outcome#EXECUTED}
 * @param keys present for a message of {@link Effects#sendToKey}. The target is then its shard, or
 *     the name of the shards if they do not exist.
 */
public record MessageReply(
    String target, byte[] command, Outcome outcome, byte[] output, Optional<MessageKeys> keys) {
  /** Creates the reply to a message without keys. */
  public MessageReply(String target, byte[] command, Outcome outcome, byte[] output) {
    this(target, command, outcome, output, Optional.empty());
  }

  /** The end of a message. */
  public enum Outcome {
    /** The target has executed the command. */
    EXECUTED(Status.Fate.APPLIED),

    /**
     * The target has executed the command, but its output was no {@code byte[]}, or exceeded {@link
     * Effects#MAX_OUTPUT_BYTES}.
     */
    OUTPUT_LOST(Status.Fate.APPLIED),

    /** No group has the name. This answer needs a majority of the catalog. */
    NO_GROUP(Status.Fate.NEVER),

    /**
     * The target has no machine with a feed, the {@link ClientPolicy} forbids the message, or an
     * operator has skipped the command there. During a rollout, one replica without a feed can
     * cause this outcome.
     */
    NOT_EXECUTED(Status.Fate.NEVER),

    /**
     * The target was deleted before its reply arrived. It may have executed the command before.
     *
     * <p>If a new group gets its name, later messages go to that group. One of them can still get
     * this outcome, without an execution, if the master of the sender changes before it has noted
     * the deletion, or is cut off from the catalog.
     */
    TARGET_DELETED(Status.Fate.UNKNOWN),

    /**
     * A recovery of the sender has lost the reply. The target has executed this message, or another
     * one that the recovery has replaced by it. {@link Catalog#lostMessages} lists the message.
     */
    REPLY_LOST(Status.Fate.UNKNOWN);

    private final Status.Fate fate;

    Outcome(Status.Fate fate) {
      this.fate = fate;
    }

    /** Whether the target has executed the command. */
    public Status.Fate fate() {
      return fate;
    }
  }
}
