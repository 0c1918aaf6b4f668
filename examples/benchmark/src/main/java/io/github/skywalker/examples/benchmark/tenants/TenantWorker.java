package io.github.skywalker.examples.benchmark.tenants;

import io.github.skywalker.examples.benchmark.meter.ProcessorTimes;
import io.github.skywalker.examples.benchmark.meter.ProcessorTimes.Part;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The process with the client of a {@link TenantSystem}. It starts the nodes, and answers each
 * {@link Step} with its figure, or with NaN if the figure is unknown.
 */
public final class TenantWorker {

  /** The steps of a measurement, in their order. */
  public enum Step {
    /** Creates the groups, each with a first write. */
    CREATE("creation, s", "%.1f"),
    IDLE("idle nodes, % of a core", "%.1f"),
    HEAP("heap of a node, MiB", "%,.0f"),
    ALL_GROUPS("writes/s to random groups", "%,.0f"),
    EARLY_COST("  processor time of a write, us", "%,.0f"),
    EARLY_APPLICATION("    application", "%,.0f"),
    EARLY_COLLECTOR("    garbage collector", "%,.0f"),
    EARLY_COMPILERS("    compilers", "%,.0f"),
    WARM("warm writes/s to random groups", "%,.0f"),
    WARM_COST("  processor time of a write, us", "%,.0f"),
    WARM_APPLICATION("    application", "%,.0f"),
    WARM_COLLECTOR("    garbage collector", "%,.0f"),
    WARM_COMPILERS("    compilers", "%,.0f"),
    ONE_GROUP("writes/s to one group", "%,.0f"),
    KILL("writes/s after a kill", "%,.0f"),
    RETURN("writes/s while the node returns", "%,.0f"),
    READY("it is ready after, s", "%.1f"),
    LONGEST("longest write since the kill, s", "%.2f"),
    FAILURES("failed calls", "%,.0f");

    public final String title;
    public final String format;

    Step(String title, String format) {
      this.title = title;
      this.format = format;
    }
  }

  private static final int NODES = 3;

  /** The calls in flight for the creation, and after the kill. */
  private static final int FEW = 64;

  private static final int MANY = 1_024;
  private static final Duration POLL = Duration.ofMillis(200);

  private final TenantSystem system;
  private final Path directory;
  private final int groups;
  private final Duration warmup;
  private final Duration furtherWarmup;
  private final Duration duration;
  private final List<String> addresses =
      FreePorts.find(NODES).stream().map(port -> "127.0.0.1:" + port).toList();
  private final List<TenantNode> nodes = new ArrayList<>();
  private final AtomicLong failures = new AtomicLong();
  private double readySeconds;
  private double longestSeconds;

  // The last measurement of a rate after a warm-up.
  private ProcessorTimes nodeTimes = ProcessorTimes.NONE;
  private long writes;

  private TenantWorker(TenantSystem system, List<String> arguments) {
    this.system = system;
    this.directory = Path.of(arguments.get(0));
    this.groups = Integer.parseInt(arguments.get(1));
    this.warmup = Duration.parse(arguments.get(2));
    this.furtherWarmup = Duration.parse(arguments.get(3));
    this.duration = Duration.parse(arguments.get(4));
  }

  /**
   * Runs this process as a worker or as one of its nodes, until its standard input ends.
   *
   * @param system is the main class of the process
   * @param arguments for a worker: the directory, the number of groups, the warm-up, the further
   *     warm-up and the duration
   */
  public static void serve(TenantSystem system, String[] arguments, PrintStream out)
      throws IOException {
    if (arguments[0].equals(TenantNode.NODE)) {
      TenantNode.serve(system, List.of(arguments), out);
    } else {
      TenantWorker worker = new TenantWorker(system, List.of(arguments));
      try {
        worker.answer(out);
      } catch (IOException failed) {
        out.println(ChildProcess.trouble(failed));
      } finally {
        worker.nodes.forEach(TenantNode::close);
      }
    }
    Runtime.getRuntime().halt(0); // The data is deleted next, so nothing needs an orderly close.
  }

  private void answer(PrintStream out) throws IOException {
    out.println(ChildProcess.READY);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    TenantSystem.Tenants client = null;
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      client = client == null ? start() : client; // Within the time limit of the first step.
      out.println(run(Step.valueOf(line), client));
    }
  }

  private TenantSystem.Tenants start() throws IOException {
    while (nodes.size() < NODES) {
      nodes.add(startNode(nodes.size()));
    }
    for (TenantNode node : nodes) {
      awaitReady(node);
    }
    return system.connect(addresses);
  }

  private TenantNode startNode(int index) throws IOException {
    return new TenantNode(system.getClass(), index, addresses, directory.resolve("node-" + index));
  }

  private static void awaitReady(TenantNode node) throws IOException {
    while (!node.isReady()) {
      pause(POLL);
    }
  }

  private double run(Step step, TenantSystem.Tenants client) throws IOException {
    return switch (step) {
      case CREATE -> create(client);
      case IDLE -> idle();
      case HEAP -> nodes.get(0).heapBytes() / (double) (1 << 20);
      case ALL_GROUPS -> afterWarmup(client, groups, warmup);
      case WARM -> afterWarmup(client, groups, furtherWarmup);
      case EARLY_COST, WARM_COST -> microsPerWrite((double) nodeTimes.totalNanos());
      case EARLY_APPLICATION, WARM_APPLICATION -> microsPerWrite(nodeTimes.nanos(Part.APPLICATION));
      case EARLY_COLLECTOR, WARM_COLLECTOR -> microsPerWrite(nodeTimes.nanos(Part.COLLECTOR));
      case EARLY_COMPILERS, WARM_COMPILERS -> microsPerWrite(nodeTimes.nanos(Part.COMPILERS));
      case ONE_GROUP -> afterWarmup(client, 1, duration);
      case KILL -> kill(client);
      case RETURN -> restart(client);
      case READY -> readySeconds;
      case LONGEST -> longestSeconds;
      case FAILURES -> failures.get();
    };
  }

  private double create(TenantSystem.Tenants client) throws IOException {
    Semaphore window = new Semaphore(FEW);
    Consumer<Boolean> done =
        isExecuted -> {
          failures.addAndGet(isExecuted ? 0 : 1);
          window.release();
        };
    long began = System.nanoTime();
    for (int i = 0; i < groups; i++) {
      int group = i;
      window.acquireUninterruptibly();
      var _ =
          client
              .create(group)
              .thenAccept(exists -> {
                if (exists) {
                  client.propose(group, new byte[TenantLoad.VALUE_BYTES], done);
                } else {
                  done.accept(false);
                }
              });
      if (i > 0 && i % 10_000 == 0) {
        System.err.printf(Locale.ROOT, "%,d groups after %.0f s%n", i, secondsSince(began));
      }
      if (failures.get() > 0) {
        throw new IOException(
            String.format(Locale.ROOT, "a creation has failed after %,d groups", i));
      }
    }
    window.acquireUninterruptibly(FEW);
    return secondsSince(began);
  }

  private double idle() throws IOException {
    pause(warmup.dividedBy(2));
    var _ = processorLap();
    long began = System.nanoTime();
    pause(duration);
    return 100.0 * processorLap().totalNanos() / (System.nanoTime() - began);
  }

  /** Returns the processor time of all nodes since the last call. */
  private ProcessorTimes processorLap() throws IOException {
    ProcessorTimes sum = ProcessorTimes.NONE;
    for (TenantNode node : nodes) {
      sum = sum.plus(node.processorLap());
    }
    return sum;
  }

  private double afterWarmup(TenantSystem.Tenants client, int targets, Duration time)
      throws IOException {
    var _ = write(client, targets, MANY, time);
    var _ = processorLap();
    TenantLoad.Figures figures = write(client, targets, MANY, duration);
    nodeTimes = processorLap();
    writes = figures.executed();
    return figures.perSecond();
  }

  private double microsPerWrite(double nanos) {
    return writes == 0 ? Double.NaN : nanos / 1e3 / writes;
  }

  private TenantLoad.Figures write(
      TenantSystem.Tenants client, int targets, int inFlight, Duration time) {
    TenantLoad load = new TenantLoad(client, targets, inFlight);
    pause(time);
    return end(load);
  }

  private TenantLoad.Figures end(TenantLoad load) {
    TenantLoad.Figures figures = load.end();
    failures.addAndGet(figures.failures());
    return figures;
  }

  private double kill(TenantSystem.Tenants client) {
    nodes.remove(NODES - 1).close();
    TenantLoad.Figures figures = write(client, groups, FEW, duration);
    longestSeconds = figures.longestSeconds();
    return figures.perSecond();
  }

  /** The load lasts until the node is ready, and at least as long as the other ones. */
  private double restart(TenantSystem.Tenants client) throws IOException {
    long began = System.nanoTime();
    TenantLoad load = new TenantLoad(client, groups, FEW);
    nodes.add(startNode(NODES - 1));
    awaitReady(nodes.get(NODES - 1));
    readySeconds = secondsSince(began);
    pause(duration.minusNanos(System.nanoTime() - began));
    TenantLoad.Figures figures = end(load);
    longestSeconds = Math.max(longestSeconds, figures.longestSeconds());
    return figures.perSecond();
  }

  private static double secondsSince(long began) {
    return (System.nanoTime() - began) / 1e9;
  }

  private static void pause(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (end - System.nanoTime() > 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
