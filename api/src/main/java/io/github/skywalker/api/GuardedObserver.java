package io.github.skywalker.api;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards all events to an observer. It protects the calling thread from exceptions of the
 * observer, and from interrupts that the observer leaves behind.
 */
final class GuardedObserver implements NodeObserver {

  private static final Logger log = LoggerFactory.getLogger(GuardedObserver.class);

  private final NodeObserver observer;
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  GuardedObserver(NodeObserver observer) {
    this.observer = observer;
  }

  private void forward(Consumer<NodeObserver> event) {
    boolean before = Thread.currentThread().isInterrupted();
    forwardAndKeepInterrupts(event);
    if (!before) {
      var _ = Thread.interrupted(); // Clears an interrupt that the observer has caused.
    }
  }

  private void forwardAndKeepInterrupts(Consumer<NodeObserver> event) {
    try {
      event.accept(observer);
    } catch (Throwable fault) {
      if (hasFailed.compareAndSet(false, true)) {
        log.error(
            "A method of NodeOptions.observer has thrown an exception. The node continues. Further"
                + " exceptions are logged at debug level.",
            fault);
      } else {
        log.debug("A method of NodeOptions.observer has thrown an exception again.", fault);
      }
    }
  }

  /**
   * Keeps interrupts, because the thread may belong to the application. The caller handles them.
   */
  @Override
  public void answered(int group, Status status, Duration time) {
    forwardAndKeepInterrupts(to -> to.answered(group, status, time));
  }

  @Override
  public void synced(int records, long bytes, Duration time) {
    forward(to -> to.synced(records, bytes, time));
  }

  @Override
  public void decided(int group, long instance, int entries) {
    forward(to -> to.decided(group, instance, entries));
  }

  @Override
  public void preparing(int group, long round) {
    forward(to -> to.preparing(group, round));
  }

  @Override
  public void prepared(int group, boolean prepared) {
    forward(to -> to.prepared(group, prepared));
  }

  @Override
  public void dropped(int toNode, String reason) {
    forward(to -> to.dropped(toNode, reason));
  }

  @Override
  public void refused(String peer, String reason) {
    forward(to -> to.refused(peer, reason));
  }

  @Override
  public void refusedBy(String peer, String reason) {
    forward(to -> to.refusedBy(peer, reason));
  }

  @Override
  public void checkpointed(int group, long instance, long bytes, Duration time) {
    forward(to -> to.checkpointed(group, instance, bytes, time));
  }

  @Override
  public void checkpointReceived(int group, int fromNode, long instance, long bytes) {
    forward(to -> to.checkpointReceived(group, fromNode, instance, bytes));
  }

  @Override
  public void checkpointFailed(int group, String reason) {
    forward(to -> to.checkpointFailed(group, reason));
  }

  @Override
  public void restored(int group, long instance) {
    forward(to -> to.restored(group, instance));
  }

  @Override
  public void statesDiffer(int group, long instance, Set<Integer> nodes) {
    forward(to -> to.statesDiffer(group, instance, nodes));
  }

  @Override
  public void repairing(int group, RepairCause cause, String detail) {
    forward(to -> to.repairing(group, cause, detail));
  }

  @Override
  public void commandSkipped(int group, long instance, String problem) {
    forward(to -> to.commandSkipped(group, instance, problem));
  }

  @Override
  public void cleaned(int group, long upToInstance) {
    forward(to -> to.cleaned(group, upToInstance));
  }

  @Override
  public void machineBlocked(int group, int machineId, Duration time) {
    forward(to -> to.machineBlocked(group, machineId, time));
  }

  @Override
  public void clockDiffers(Duration ahead) {
    forward(to -> to.clockDiffers(ahead));
  }
}
