package io.github.skywalker.examples.torture;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.cluster.Service;
import io.github.skywalker.examples.torture.cluster.ServiceSettings;
import io.github.skywalker.examples.torture.fault.FaultInjector;
import io.github.skywalker.examples.torture.fault.LedgerRestarts;
import io.github.skywalker.examples.torture.fault.NodeRecovery;
import io.github.skywalker.examples.torture.history.History;
import io.github.skywalker.examples.torture.history.HistoryCheck;
import io.github.skywalker.examples.torture.history.Linearizability;
import io.github.skywalker.examples.torture.service.LibraryService;
import io.github.skywalker.examples.torture.service.journey.GrowthService;
import io.github.skywalker.examples.torture.service.journey.JourneyService;
import io.github.skywalker.examples.torture.service.ledger.LedgerService;
import io.github.skywalker.examples.torture.service.ledger.LedgerWork;
import io.github.skywalker.examples.torture.service.managed.ManagedService;
import io.github.skywalker.examples.torture.service.saber.SaberService;
import io.github.skywalker.examples.torture.workload.Keys;
import io.github.skywalker.examples.torture.workload.Workload;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One run of the torture test: starts a cluster, causes faults, ends them, and checks the results.
 */
final class Torture {

  /** The file in the directory of a run that contains the history of all clients. */
  static final String HISTORY = "history.jsonl";

  private static final int PROGRESS_SECONDS = 5;
  private static final int AFTER_HEALING_MILLIS = 3000;

  private final RunSettings settings;
  private final PrintStream out;
  private final Results results;
  private final History history = new History();
  private final Keys keys;
  private final Predicate<Results> isEnough;
  private volatile boolean passed;
  private boolean ended;

  Torture(RunSettings settings, PrintStream out) {
    this(settings, out, results -> false);
  }

  /** Creates a run whose faults end early if its results fulfil a condition. */
  Torture(RunSettings settings, PrintStream out, Predicate<Results> isEnough) {
    this.isEnough = isEnough;
    this.settings = settings;
    this.out = out;
    this.results = new Results(out);
    this.keys = new Keys(settings.groups());
  }

  /**
   * Performs the run. The data of the nodes and the history are deleted only if the run passes.
   * They are also kept if the run ends with an exception, or if the process is told to exit.
   *
   * @return the results
   */
  Results run() throws IOException, InterruptedException {
    Files.createDirectories(settings.directory());
    long began = System.nanoTime();
    if (settings.service().kind() == ServiceSettings.Kind.LEDGER) {
      Addresses.resolveInThisJvm(settings.directory());
    }
    Addresses addresses = Addresses.find();
    Cluster cluster = new Cluster(settings, addresses, service(addresses), results);
    Thread hook = new Thread(() -> interrupted(cluster), "interrupted");
    Runtime.getRuntime().addShutdownHook(hook);
    boolean over = false;
    try {
      run(cluster);
      over = true;
      passed = results.passed();
    } finally {
      try {
        end(cluster);
      } finally {
        removeHook(hook);
      }
      if (!over) {
        out.println("aborted; everything is kept in " + settings.directory());
      }
    }
    results.note(
        String.format(
            Locale.ROOT,
            "%d masterships; network: %d pieces corrupted, %d repeated, %d cut",
            cluster.masterships().count(),
            cluster.proxy.corrupted.sum(),
            cluster.proxy.repeated.sum(),
            cluster.proxy.cut.sum()));
    printSummary((System.nanoTime() - began) / 1e9);
    return results;
  }

  private Service service(Addresses addresses) throws IOException {
    return switch (settings.service().kind()) {
      case LIBRARY -> new LibraryService(settings, addresses);
      case MANAGED -> new ManagedService(settings, addresses);
      case JOURNEY -> new JourneyService(settings, addresses, results);
      case GROWTH -> new GrowthService(settings, addresses);
      case LEDGER -> new LedgerService(settings, addresses);
      case SABER -> new SaberService(settings, addresses);
    };
  }

  /** Stops the nodes and writes the history, on the first call only. */
  private synchronized void end(Cluster cluster) throws IOException {
    if (!ended) {
      ended = true;
      try {
        history.write(settings.directory().resolve(HISTORY));
      } finally {
        cluster.end(isKept());
      }
    }
  }

  private boolean isKept() {
    return settings.keep() || !passed;
  }

  /** Called when the process receives SIGINT or SIGTERM. */
  private void interrupted(Cluster cluster) {
    results.ignoreErrors();
    try {
      end(cluster);
    } catch (IOException failed) {
      System.err.println(failed.getMessage());
    }
    if (isKept()) {
      out.println("interrupted; everything is kept in " + settings.directory());
    }
  }

  /**
   * Removes the shutdown hook. If the process is already exiting, blocks forever while the hook
   * cleans up.
   */
  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException processEnds) {
      while (true) {
        LockSupport.park();
      }
    }
  }

  private void run(Cluster cluster) throws IOException, InterruptedException {
    Workload workload = new Workload(cluster, settings, history, keys, results);
    try {
      judge(cluster, causeFaultsAndCheck(cluster, workload));
    } catch (BrokenCluster broken) {
      results.wrong(String.valueOf(broken.getMessage()));
      workload.stop();
      judge(cluster, Map.of());
    }
  }

  /** Returns the last values of the keys to which clients only appended. */
  private Map<String, String> causeFaultsAndCheck(Cluster cluster, Workload workload)
      throws IOException, InterruptedException {
    Background background = cluster.service.background(cluster, results);
    MembershipClient membership = new MembershipClient(cluster, settings);
    NodeRecovery recovery = new NodeRecovery(cluster, membership, results, settings.seed());
    FinalChecks checks = new FinalChecks(settings, cluster, membership, recovery, results);
    out.printf("seed %d, in %s%n", settings.seed(), settings.directory());
    cluster.createFoundingMembers();
    FaultInjector injector =
        new FaultInjector(settings, cluster, workload, membership, recovery, results);
    for (int node = 1; node <= settings.nodes(); node++) {
      recovery.start(node);
    }
    recovery.restart(cluster.nodes());
    long began = System.nanoTime();
    background.prepare();
    checks.awaitCommandsOnAllNodes(System.nanoTime());
    double started = (System.nanoTime() - began) / 1e9;
    out.printf(Locale.ROOT, "all nodes are ready after %.1f s%n", started);
    Resources before = checks.measure();
    workload.start(background.activities());

    long faultsBegan = System.nanoTime();
    Thread progressThread = startProgress(workload, injector, faultsBegan);
    try {
      if (cluster.service instanceof GrowthService growing) {
        new Growth(cluster, recovery, injector, out).run(growing);
      }
      if (cluster.service instanceof LedgerService ledger
          && background instanceof LedgerWork work) {
        new LedgerRestarts(cluster, ledger, recovery).rollOut(injector, out);
        work.useNewVersion();
      }
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(settings.seconds());
      injector.run(() -> System.nanoTime() - end >= 0 || isEnough.test(results));
      heal(recovery, checks);
      workload.stop();
    } finally {
      progressThread.interrupt();
      progressThread.join();
    }
    printProgress(workload, injector, faultsBegan);
    recovery.restart(cluster.nodes());
    recovery.awaitRepairs();
    checks.awaitEqual();
    Map<String, String> last = checks.readAll(workload, keys.all());
    checks.compare(before);
    try {
      background.check();
    } catch (IOException failed) {
      results.wrong("the final check of the service has failed: " + failed.getMessage());
    }
    for (int node : cluster.nodes()) {
      cluster.stop(node);
    }
    return last;
  }

  /** Ends all faults, and lets the clients use the repaired cluster for a while. */
  private void heal(NodeRecovery recovery, FinalChecks checks)
      throws IOException, InterruptedException {
    recovery.heal();
    long healed = System.nanoTime();
    if (!settings.service().kind().isManaged()) {
      checks.correctMembership();
    }
    double back = checks.awaitCommandsOnAllNodes(healed);
    results.note(
        String.format(Locale.ROOT, "all nodes execute commands %.1f s after the last fault", back));
    out.println("the faults have ended; the clients continue before the final checks");
    Thread.sleep(AFTER_HEALING_MILLIS);
  }

  private Thread startProgress(Workload workload, FaultInjector injector, long beganNanos) {
    Thread progressThread =
        new Thread(
            () -> {
              try {
                while (true) {
                  TimeUnit.SECONDS.sleep(PROGRESS_SECONDS);
                  printProgress(workload, injector, beganNanos);
                }
              } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
              }
            },
            "progress");
    progressThread.setDaemon(true);
    progressThread.start();
    return progressThread;
  }

  private void printProgress(Workload workload, FaultInjector injector, long beganNanos) {
    out.printf(
        "%5d s: %d ok, %d refused, %d unknown; now: %s%s%n",
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos),
        workload.ok.sum(),
        workload.refused.sum(),
        workload.unknown.sum(),
        injector.now(),
        results.wrong().isEmpty() ? "" : "; WRONG: " + results.wrong().size());
  }

  private void judge(Cluster cluster, Map<String, String> last) {
    cluster.masterships().overlaps().forEach(results::wrong);
    HistoryCheck.wrongAppends(history, last).forEach(results::wrong);
    HistoryCheck.Verdict verdict = HistoryCheck.judge(history, Linearizability.MAX_REMEMBERED);
    verdict.wrong().forEach(results::wrong);
    verdict.undecided().forEach(results::undecided);
    if (!history.holdsAnswers()) {
      results.wrong("no client received an answer");
    }
    results.note(verdict.operations() + " operations on " + verdict.keys() + " keys checked");
  }

  private void printSummary(double seconds) {
    results.notes().forEach(note -> out.println("  " + note));
    results.halts().forEach(halt -> out.println("  " + halt));
    out.println(
        "  faults: "
            + results.faults().entrySet().stream()
                .map(each -> each.getValue() + " x " + each.getKey().words())
                .collect(Collectors.joining(", ")));
    results.undecided().forEach(what -> out.println("UNDECIDED: " + what));
    Path directory = settings.directory();
    out.printf(
        Locale.ROOT,
        "seed %d %s after %.0f s%s%n",
        settings.seed(),
        passed ? "passed" : results.wrong().isEmpty() ? "is undecided" : "FAILED",
        seconds,
        isKept() ? "; everything is kept in " + directory : "");
  }
}
