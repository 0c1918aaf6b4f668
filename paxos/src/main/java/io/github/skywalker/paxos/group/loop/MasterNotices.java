package io.github.skywalker.paxos.group.loop;

import io.github.skywalker.api.Master;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Decides what the application's master listeners are told. They learn of this node as master only
 * while its lease is live, so a job that follows them runs on one node at a time.
 *
 * <p>A new master is told after all earlier values are applied. The end of the own lease is told at
 * once, because a slow machine must not keep the job running.
 *
 * <p>Thread: group loop, unless a field or method says otherwise.
 */
final class MasterNotices {
  private final int self;
  private final Executor afterValues;
  private final Executor callbacks;

  /** The master that the listeners know when all notices have arrived. Thread: any. */
  private volatile Optional<Master> present = Optional.empty();

  /** The last notice that the listeners have got. Thread: callbacks. */
  private volatile Optional<Master> told = Optional.empty();

  /**
   * Creates the notices of one replica.
   *
   * @param afterValues runs a task after all decided values; may drop it for a later one
   * @param callbacks runs one task at a time
   */
  MasterNotices(int self, Executor afterValues, Executor callbacks) {
    this.self = self;
    this.afterValues = afterValues;
    this.callbacks = callbacks;
  }

  /** Tells the listeners of a change, if there is one. */
  void update(Optional<Master> master, Consumer<Optional<Master>> listeners) {
    Optional<Master> before = present;
    if (master.equals(before)) {
      return;
    }
    present = master;
    if (isSelf(before)) {
      callbacks.execute(() -> tellLoss(listeners));
    }
    afterValues.execute(() -> callbacks.execute(() -> tellChange(master, listeners)));
  }

  /** Tells the listeners of new machines the present master. */
  void repeat(Consumer<Optional<Master>> listeners) {
    Optional<Master> master = present;
    afterValues.execute(
        () -> callbacks.execute(() -> tell(isOver(master) ? Optional.empty() : master, listeners)));
  }

  /** Thread: callbacks. */
  private void tellLoss(Consumer<Optional<Master>> listeners) {
    if (isSelf(told)) {
      tell(Optional.empty(), listeners);
    }
  }

  /** Thread: callbacks. */
  private void tellChange(Optional<Master> master, Consumer<Optional<Master>> listeners) {
    if (!master.equals(told) && !isOver(master)) {
      tell(master, listeners);
    }
  }

  private void tell(Optional<Master> master, Consumer<Optional<Master>> listeners) {
    told = master;
    listeners.accept(master);
  }

  /** Whether a notice names an own mastership that has ended while the notice was waiting. */
  private boolean isOver(Optional<Master> master) {
    return isSelf(master) && !master.equals(present);
  }

  private boolean isSelf(Optional<Master> master) {
    return master.isPresent() && master.get().member().nodeId() == self;
  }
}
