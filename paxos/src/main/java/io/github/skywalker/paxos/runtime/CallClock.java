package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * The timers and waits of the calls of operators, in the {@link World} of a node. They also work
 * after the node is closed. Thread: any.
 */
public final class CallClock {

  /**
   * The control of a node, or the source of a backup, that has a clock. Their public interfaces
   * cannot name this internal class.
   */
  public interface Owner {
    CallClock callClock();
  }

  private static final CallClock SYSTEM = new CallClock(new SystemWorld(), "skywalker-calls");

  private final World world;
  private final RunLoop loop;

  /** Creates a clock whose timers run on a loop with the given name. */
  public CallClock(World world, String loopName) {
    this.world = world;
    this.loop = world.onDemandLoop(loopName);
  }

  /** Returns the clock of an {@link Owner}, and that of this computer for any other object. */
  public static CallClock of(Object controlOrSource) {
    return GuardedControl.targetOf(controlOrSource) instanceof Owner owner
        ? owner.callClock()
        : SYSTEM;
  }

  /** Returns the loop that runs the timers. */
  public RunLoop loop() {
    return loop;
  }

  /** Returns the time of {@link World#clock}. */
  public long nanos() {
    return world.clock().nanos();
  }

  /** Like {@link CompletableFuture#completeOnTimeout}. */
  public <T> CompletableFuture<T> completeAfter(
      Duration time, CompletableFuture<T> future, T value) {
    if (!future.isDone()) {
      RunLoop.Timer timer = loop.at(nanos() + time.toNanos(), () -> future.complete(value));
      var _ = future.whenComplete((result, failure) -> timer.cancel());
    }
    return future;
  }

  /** See {@link World#await}. */
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    return world.await(future, nanos);
  }

  /** Blocks the calling thread, which must not belong to the node. */
  public void sleep(long nanos) throws InterruptedException {
    if (nanos > 0) {
      var _ = world.await(new CompletableFuture<Void>(), nanos);
    }
  }

  /** Returns a random number that differs between nodes and between moments. */
  public long randomId() {
    return new SplittableRandom(world.seed() ^ nanos()).nextLong();
  }
}
