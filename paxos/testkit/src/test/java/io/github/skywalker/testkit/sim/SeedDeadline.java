package io.github.skywalker.testkit.sim;

import io.github.skywalker.simulation.Draws;
import io.github.skywalker.testkit.sim.scenarios.Scenarios;
import io.github.skywalker.testkit.sim.scenarios.SimulatedRun;
import io.github.skywalker.testkit.sim.world.Seed;
import io.github.skywalker.testkit.sim.world.Subjects;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs each seed on a thread of its own, and fails it if it does not end in time. The simulator's
 * limit of events misses a task that loops or blocks. Thread: any.
 */
final class SeedDeadline {

  /** The number of seeds that run at the same time. */
  static final int WORKERS = Runtime.getRuntime().availableProcessors();

  static final SeedDeadline OF_SIMULATOR =
      new SeedDeadline(
          Duration.ofSeconds(Long.getLong("seedSeconds", 180)), seed -> Scenarios.run(seed, false));

  private final Duration limit;
  private final Function<Seed, SimulatedRun.Result> simulator;

  /** The threads that have missed their deadlines. Java cannot end them. */
  private final List<Thread> overdue = new CopyOnWriteArrayList<>();

  SeedDeadline(Duration limit, Function<Seed, SimulatedRun.Result> simulator) {
    this.limit = limit;
    this.simulator = simulator;
  }

  /** Whether overdue seeds occupy all processors, so that no further one is run. */
  boolean isExhausted() {
    return overdue.stream().filter(Thread::isAlive).count() >= WORKERS;
  }

  /** Also returns an exception of the simulator as a failure. */
  SimulatedRun.Result run(Seed seed) {
    if (isExhausted()) {
      return late(seed, "not run, because earlier seeds do not end");
    }
    FutureTask<SimulatedRun.Result> run = new FutureTask<>(() -> simulator.apply(seed));
    Thread thread = new Thread(run, "seed " + seed);
    thread.setDaemon(true);
    thread.start();
    try {
      return run.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException thrown) {
      thrown.getCause().printStackTrace();
      return broken(seed, thrown.getCause());
    } catch (TimeoutException late) {
      overdue.add(thread);
      String stack =
          Stream.of(thread.getStackTrace())
              .map(frame -> "\n    at " + frame)
              .collect(Collectors.joining());
      return late(seed, "no end within " + limit.toSeconds() + " s (-DseedSeconds)" + stack);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted", e);
    }
  }

  private static SimulatedRun.Result late(Seed seed, String problem) {
    return broken(seed, new TimeoutException(problem));
  }

  /** The result of a run in which the simulator itself has thrown an exception. */
  private static SimulatedRun.Result broken(Seed seed, Throwable fault) {
    return new SimulatedRun.Result(
        seed,
        Subjects.swarmOf(new Draws(seed.number()), seed).toString(),
        "the simulator failed: " + fault,
        0,
        "",
        new TreeMap<>());
  }
}
