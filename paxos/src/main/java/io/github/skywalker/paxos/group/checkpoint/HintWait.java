package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Delays a checkpoint until the log shows that its instance is chosen. A start deletes the whole
 * log below a checkpoint that is ahead of the hint. A dispute or a wait needs that log, and so does
 * a machine that cannot load the checkpoint. Rules C27, H8, K7.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 *
 * @param keepsLog whether a dispute or a wait needs the log, and the disk allows that
 */
record HintWait(
    GroupContext context,
    Replica replica,
    LogHint hint,
    LogCleaner cleaner,
    BooleanSupplier keepsLog,
    BooleanSupplier isClosed) {
  /**
   * The limit for a replica that writes no hint, and for a log without space. A slow disk may take
   * any time.
   */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  /** The first pause, for one sync of the log. Later ones double. */
  private static final long LEAST_POLL_NANOS = 1_000_000;

  /**
   * Asks for the hint, and waits for it. Thread: any.
   *
   * @param then gets whether the group has halted without the hint, as after a failed write
   */
  void await(long instance, Consumer<Boolean> then) {
    hint.writeSoon();
    context.loop().execute(() -> look(instance, context.clock().nanos(), then));
  }

  private void look(long instance, long began, Consumer<Boolean> then) {
    long now = context.clock().nanos();
    long waited = now - began;
    boolean givesUp =
        cleaner.isShortOfSpace()
            ? waited >= PATIENCE_NANOS || !keepsLog.getAsBoolean()
            : waited >= PATIENCE_NANOS && !hint.isWriting();
    boolean isStored = hint.storedUpTo() >= instance;
    boolean lacksHint = !isStored && replica.haltReason() != null;
    if (isClosed.getAsBoolean() || isStored || lacksHint || givesUp) {
      then.accept(lacksHint);
    } else {
      long pause = Math.min(LEAST_POLL_NANOS + waited, context.options().retryPeriod().toNanos());
      context.loop().at(now + pause, () -> look(instance, began, then));
    }
  }
}
