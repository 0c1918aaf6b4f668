package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.examples.benchmark.store.SteadyLoads.Beside;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Loads all keys into a store, and then overwrites them at a fixed rate: alone, beside a reader of
 * ranges, and while a killed member returns.
 *
 * @param warmup the seconds of puts between the load and the first phase
 * @param seconds the duration of each phase
 */
public record SteadyComparison(DataSet data, int rate, int warmup, int seconds, PrintStream out) {

  /** The names of the phases. */
  public static final List<String> PHASES = List.of("alone", "beside ranges", "member returns");

  /** The option of the JVM with which the library's machine drops its puts. */
  public static final String STORES_NOTHING = "-D" + StoreMachine.STORES_NOTHING + "=true";

  /** The member stays down for this fraction of a phase. */
  private static final int OUTAGE = 3;

  /**
   * Measures one store, and prints its figures.
   *
   * @param program the command that starts its {@link StoreWorker}
   * @return the 99th percentile of each second of the phases, in milliseconds
   */
  public List<Double> run(String name, List<String> program, Path directory) throws IOException {
    out.printf(
        Locale.ROOT, "%s: starting three servers, and writing %,d keys%n", name, data.keys());
    List<String> command = new ArrayList<>(program);
    command.addAll(StoreWorker.arguments(directory, data, 1));
    try (ChildProcess worker = ChildProcess.start(command)) {
      long[] load =
          Stream.of(worker.ask(SteadyLoads.LOAD).split(" ", -1))
              .mapToLong(Long::parseLong)
              .toArray();
      out.printf(
          Locale.ROOT,
          "%-15s%-15s %,.0f keys/s, longest %,.0f ms, %d failed%n",
          name,
          "load",
          data.keys() * 1e9 / load[0],
          load[1] / 1e6,
          load[2]);
      worker.ask(SteadyLoads.request(Beside.NOTHING, rate, warmup));
      List<Double> course = new ArrayList<>(measure(name, 0, Beside.NOTHING, worker));
      if (!program.contains(STORES_NOTHING)) {
        course.addAll(measure(name, 1, Beside.RANGES, worker));
        worker.ask(SteadyLoads.request(Beside.KILL, rate, Math.max(1, seconds / OUTAGE)));
        course.addAll(measure(name, 2, Beside.RESTART, worker));
        worker.ask(StoreWorker.CHECK);
      }
      return course;
    }
  }

  private List<Double> measure(String name, int number, Beside beside, ChildProcess worker)
      throws IOException {
    SteadyPhase phase = SteadyPhase.parse(worker.ask(SteadyLoads.request(beside, rate, seconds)));
    out.printf(
        Locale.ROOT,
        "%-15s%-15s p50 %.1f ms, p99 %.1f ms, longest %,.0f ms, %d failed%n",
        name,
        PHASES.get(number),
        phase.median(),
        phase.p99(),
        phase.longest(),
        phase.failures());
    return phase.bySecond();
  }
}
