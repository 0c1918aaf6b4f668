package io.github.skywalker.coordination;

/** Runs one call of the group at a time: on demand, or after a delay. Thread: the loop. */
final class Repetition {
  static final long NEVER = Long.MAX_VALUE;

  private final Environment environment;
  private final Runnable call;
  private Environment.Timer timer = () -> {};
  private boolean hasBegun;
  private boolean isRunning;
  private boolean isWanted;
  private boolean isStopped;

  /** Creates a repetition of a call, which must end with {@link #succeeded} or {@link #failed}. */
  Repetition(Environment environment, Runnable call) {
    this.environment = environment;
    this.call = call;
  }

  /** Makes the call now, or after the one that is running. */
  void soon() {
    isWanted = isRunning;
    if (!isRunning && !isStopped) {
      timer.cancel();
      hasBegun = true;
      isRunning = true;
      call.run();
    }
  }

  void succeeded(long nextNanos) {
    isRunning = false;
    if (isWanted) {
      soon();
    } else if (nextNanos != NEVER && !isStopped) {
      timer = environment.schedule(Math.max(0, nextNanos), this::soon);
    }
  }

  /** The pause counts as a part of the call, so that no demand shortens it. */
  void failed(long pauseNanos) {
    timer = environment.schedule(pauseNanos, () -> succeeded(0));
  }

  boolean hasBegun() {
    return hasBegun;
  }

  void stop() {
    isStopped = true;
    timer.cancel();
  }
}
