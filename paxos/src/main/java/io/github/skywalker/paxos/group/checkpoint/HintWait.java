package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Delays a checkpoint until the log shows that its instance is chosen. A start deletes the whole
 * log below a checkpoint that is ahead of the hint. A dispute, a wait or a witness needs that log,
 * and so does a machine that cannot load the checkpoint. Rules C27, H8, K7, W3.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 *
 * @param mayWait whether the checkpoint waits without such a need, if the log has space
 * @param keepsLog whether a dispute or a wait needs the log, and the disk allows that
 */
record HintWait(
    GroupContext context,
    Replica replica,
    LogHint hint,
    LogCleaner cleaner,
    boolean mayWait,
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
   * @param then gets whether the checkpoint must fail for lack of the hint: the group has halted,
   *     or no majority has stored the instance
   */
  void await(long instance, Consumer<Boolean> then) {
    hint.writeSoon();
    context.loop().execute(() -> look(instance, context.clock().nanos(), then));
  }

  private void look(long instance, long began, Consumer<Boolean> then) {
    long now = context.clock().nanos();
    long waited = now - began;
    boolean isShort = cleaner.isShortOfSpace();
    boolean isForWitness = cleaner.keepsForWitness(instance);
    boolean waits = isForWitness || keepsLog.getAsBoolean() || (mayWait && !isShort);
    boolean givesUp = !waits || (waited >= PATIENCE_NANOS && (isShort || !hint.isWriting()));
    boolean isStored = hint.storedUpTo() >= instance;
    boolean lacksHint = !isStored && (replica.haltReason() != null || (givesUp && isForWitness));
    if (isClosed.getAsBoolean() || isStored || lacksHint || givesUp) {
      then.accept(lacksHint);
    } else {
      long pause = Math.min(LEAST_POLL_NANOS + waited, context.options().retryPeriod().toNanos());
      context.loop().at(now + pause, () -> look(instance, began, then));
    }
  }
}
