package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Tuning;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.sites.Layout;
import io.github.skywalker.examples.benchmark.sites.SitesReport;
import io.github.skywalker.examples.benchmark.sites.SkywalkerSite;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code sites}. */
@Command(
    name = "sites",
    mixinStandardHelpOptions = true,
    description =
        "Measures proposals and linearizable reads of one group whose links are delayed, at the"
            + " master and at another member. Prints Markdown tables; the progress goes to standard"
            + " error.")
final class SitesCommand implements Callable<Integer> {

  private static final Map<String, String> PEERS =
      Map.of("sofajraft", "JRaftSite", "etcd", "EtcdSite");

  private static final int MAX_MEMBERS = 9;
  private static final long MAX_RATE = 1_000_000;
  private static final Duration MAX_ROUND_TRIP = Duration.ofMillis(500);

  /** The duration of each load in the first warm-up. */
  private static final Duration WARM_UP_TURN = Duration.ofSeconds(1);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ComparedPrograms programs = new ComparedPrograms();

  @Option(names = "--peers-only", description = "measure only the systems of --peer")
  boolean peersOnly;

  @Option(names = "--managed", description = "the library uses the groups of a managed cluster")
  boolean managed;

  @Option(
      names = "--round-trips",
      paramLabel = "TIME",
      split = ",",
      defaultValue = "2ms,30ms,100ms",
      description = "round trips between the members; default ${DEFAULT-VALUE}")
  List<Duration> roundTrips = List.of();

  @Option(
      names = "--members",
      paramLabel = "N",
      split = ",",
      defaultValue = "3,5",
      description = "numbers of members; default ${DEFAULT-VALUE}")
  List<Integer> members = List.of();

  @Option(
      names = "--rates",
      paramLabel = "N",
      split = ",",
      defaultValue = "20,5000",
      description = "calls per second; default ${DEFAULT-VALUE}")
  List<Long> rates = List.of();

  @Option(
      names = "--window",
      paramLabel = "N",
      description = "proposals in flight for the throughput; default ${DEFAULT-VALUE}")
  int window = 8000;

  @Option(
      names = "--client",
      description = "a client at its own site makes these proposals; default: the master does")
  boolean client;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "size of each value; default ${DEFAULT-VALUE}")
  int valueBytes = 100;

  @Option(
      names = "--first-warmup",
      paramLabel = "TIME",
      description = "load that each system gets once, before all measurements; default 30s")
  Duration firstWarmup = Duration.ofSeconds(30);

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "time before each measurement; default 1s")
  Duration warmup = Duration.ofSeconds(1);

  @Option(
      names = "--window-warmup",
      paramLabel = "TIME",
      description = "time with a full window before the throughput is measured; default: --warmup")
  @Nullable Duration windowWarmup;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description = "duration of each measurement; default 3s")
  Duration duration = Duration.ofSeconds(3);

  @Override
  public Integer call() throws IOException {
    checkOptions();
    Workload work = workload(warmup, duration);
    Map<String, List<String>> systems = programs.commands(SkywalkerSite.class, PEERS);
    if (client && systems.size() > 1) {
      throw new IllegalArgumentException("--client measures only the library; omit --peer");
    }
    if (peersOnly) {
      systems.remove(ComparedPrograms.LIBRARY);
    }
    if (systems.isEmpty()) {
      throw new IllegalArgumentException("--peers-only needs --peer");
    }
    Files.createDirectories(work.data());
    LimitMeter.checkIsDisk(work.data());
    SitesReport report = new SitesReport(rates, window, client);
    try {
      for (Map.Entry<String, List<String>> system : systems.entrySet()) {
        measure(system.getKey(), system.getValue(), work, report);
      }
    } finally {
      // After a failure, the tables have the layouts that were completed.
      report.print(spec.commandLine().getOut());
    }
    return CommandLine.ExitCode.OK;
  }

  private void measure(String system, List<String> command, Workload work, SitesReport report)
      throws IOException {
    try (SitesBenchmark benchmark =
        new SitesBenchmark(system, command, rates, spec.commandLine().getErr())) {
      if (!firstWarmup.isZero()) {
        Layout busiest = new Layout(Collections.max(members), Collections.min(roundTrips));
        benchmark.warmUp(busiest, workload(Duration.ZERO, WARM_UP_TURN), firstWarmup);
      }
      for (int count : members) {
        for (Duration roundTrip : roundTrips) {
          report.add(
              benchmark.measure(
                  new Layout(count, roundTrip),
                  work,
                  windowWarmup != null ? windowWarmup : warmup));
        }
      }
    }
  }

  private void checkOptions() {
    if (client && !managed) {
      throw new IllegalArgumentException("--client needs --managed");
    }
    checkEach("--members", members, 2, MAX_MEMBERS, "");
    checkEach("--rates", rates, 1, MAX_RATE, "");
    List<Long> millis = roundTrips.stream().map(Duration::toMillis).toList();
    checkEach("--round-trips", millis, 1, MAX_ROUND_TRIP.toMillis(), "ms");
  }

  private static void checkEach(
      String option, List<? extends Number> values, long least, long most, String unit) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException(option + " needs at least one value");
    }
    for (Number value : values) {
      if (value.longValue() < least || value.longValue() > most) {
        throw new IllegalArgumentException(
            option
                + " must be between "
                + least
                + unit
                + " and "
                + most
                + unit
                + "; got "
                + value
                + unit);
      }
    }
  }

  private Workload workload(Duration before, Duration measured) {
    Tuning tuning = new Tuning();
    tuning.managed = managed;
    return new Workload(
        1,
        valueBytes,
        window,
        before,
        measured,
        Workload.Mode.PROCESSES,
        client ? Workload.ProposeAt.CLIENT : Workload.ProposeAt.MASTER,
        Workload.Storage.JOURNAL,
        programs.data.toAbsolutePath().normalize(),
        0,
        Workload.Consistency.LINEARIZABLE,
        0,
        tuning);
  }
}
