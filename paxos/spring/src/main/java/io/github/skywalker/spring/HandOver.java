package io.github.skywalker.spring;

import io.github.skywalker.coordination.Coordination;
import org.springframework.context.SmartLifecycle;

/**
 * Hands over the leaderships and locks when the application stops. That happens after the web
 * server and the scheduler have finished their work, which may hold locks. It happens before any
 * bean is destroyed, so the tasks of leaders still have their beans, and the node still runs.
 *
 * <p>Thread: any.
 */
final class HandOver implements SmartLifecycle {
  /** Higher phases stop earlier. A plain {@code Lifecycle} bean has the phase 0. */
  private static final int PHASE = -1;

  private final Coordination coordination;
  private volatile boolean isRunning;

  HandOver(Coordination coordination) {
    this.coordination = coordination;
  }

  @Override
  public void start() {
    isRunning = true;
  }

  @Override
  public void stop() {
    isRunning = false;
    coordination.close();
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Tests pause and reuse their contexts, and a closed coordination cannot start again. */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
