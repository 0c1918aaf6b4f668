package io.github.skywalker.machine.tables;

import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.typed.RefusedException;
import org.jspecify.annotations.Nullable;

/**
 * The reply to one of the {@link Messages} of a machine.
 *
 * @param <R> the type of the result of its command
 */
public sealed interface Receipt<R extends @Nullable Object> {
  /** The target has executed the command. */
  record Done<R extends @Nullable Object>(R result) implements Receipt<R> {}

  /**
   * The command has had no effect, and never will, so the sender can undo its own part. The target
   * has refused it, does not exist, or takes no messages.
   *
   * @param refusal has the {@linkplain RefusedException#reason() record} of the target, if that has
   *     at most 4 KiB. Its message is then the stored name of the record.
   */
  record Refused<R extends @Nullable Object>(RefusedException refusal) implements Receipt<R> {}

  /**
   * The result is lost, and the command may have been executed, so the sender must not undo its
   * part. The causes are a result above 4 KiB, the deletion of the target, and a recovery.
   */
  record Unknown<R extends @Nullable Object>(MessageReply.Outcome outcome) implements Receipt<R> {}
}
