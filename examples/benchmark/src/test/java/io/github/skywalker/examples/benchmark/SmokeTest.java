package io.github.skywalker.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.examples.benchmark.failover.FailoverBenchmark;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.load.WorkloadOptions;
import io.github.skywalker.examples.benchmark.system.Deployment;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Performs short runs with real clusters. Each run compares its replicas, and fails if they differ.
 */
@Tag("extended")
@Tag("real-time")
class SmokeTest {

  private static final Duration LIMIT_TIME = Duration.ofMillis(90);
  private static final Path TMPFS = Path.of("/dev/shm");

  @TempDir private Path data;

  private Workload work(
      Workload.Mode mode,
      Workload.ProposeAt at,
      Workload.Storage storage,
      double reads,
      long rate) {
    return new Workload(
        2,
        100,
        16,
        Duration.ZERO,
        Duration.ofMillis(500),
        mode,
        at,
        storage,
        data,
        reads,
        Workload.Consistency.LINEARIZABLE,
        rate);
  }

  /**
   * Performs a run. If nothing was measured because the machine is busy, repeats it with twice the
   * duration.
   */
  private Result run(Workload work) throws IOException {
    PrintStream silent = new PrintStream(PrintStream.nullOutputStream());
    Result result;
    try (Deployment system = Main.deployment()) {
      result = new Run(system, work, LIMIT_TIME, silent).run();
    }
    assertEquals(0, result.sample().errors());
    try (Stream<Path> left = Files.list(data)) {
      assertFalse(left.findAny().isPresent(), "the run has not deleted its files");
    }
    boolean countsProposals = result.sample().proposals().getTotalCount() > 0;
    boolean countsReads = work.reads() == 0 || result.sample().reads().getTotalCount() > 0;
    return countsProposals && countsReads ? result : run(twiceAsLong(work));
  }

  private static Workload twiceAsLong(Workload work) {
    return new Workload(
        work.groups(),
        work.valueBytes(),
        work.window(),
        work.warmup(),
        work.duration().multipliedBy(2),
        work.mode(),
        work.proposeAt(),
        work.storage(),
        work.data(),
        work.reads(),
        work.consistency(),
        work.rate());
  }

  @Test
  void aManagedClusterAnswersAfterAKillAndTakesItsNodeBack() throws IOException {
    List<String> node = new ArrayList<>(JavaProcess.command());
    node.addAll(List.of(Main.class.getName(), "failover", "--managed=true", "node"));
    ByteArrayOutputStream printed = new ByteArrayOutputStream();

    new FailoverBenchmark(node, 1, Duration.ZERO, data)
        .run(
            "managed",
            List.of(FailoverBenchmark.Signal.SIGKILL),
            2,
            new PrintStream(printed, true, StandardCharsets.UTF_8));

    assertTrue(printed.toString(StandardCharsets.UTF_8).matches("(?s).*SIGKILL: median [1-9].*"));
    assertTrue(Files.exists(data.resolve("node-1/cluster")), "the nodes were not managed");
  }

  @Test
  void aClientSendsItsShareOfReads() throws IOException {
    assumeTrue(!Files.getFileStore(data).type().equals("tmpfs"));
    Workload mixed =
        work(Workload.Mode.ONE_JVM, Workload.ProposeAt.CLIENT, Workload.Storage.JOURNAL, 0.5, 0);

    assertTrue(run(mixed).sample().reads().getTotalCount() > 0);
  }

  @Test
  void aRunOnDiskReportsSyncs() throws IOException {
    assumeTrue(!Files.getFileStore(data).type().equals("tmpfs"));
    Result result =
        run(work(Workload.Mode.ONE_JVM, Workload.ProposeAt.MASTER, Workload.Storage.JOURNAL, 0, 0));
    assertTrue(result.json().contains("\"sync\":true"));
    assertTrue(result.limit().sync().p50() > 0);
  }

  @ParameterizedTest
  @CsvSource({"'a 100%p, b.html', <!DOCTYPE html>", "stacks.TXT, ';io/github/skywalker/paxos/'"})
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aRunWritesAFlameGraph(String name, String content) throws IOException {
    Workload work =
        work(Workload.Mode.ONE_JVM, Workload.ProposeAt.MASTER, Workload.Storage.MEMORY, 0, 0);
    while (!flameGraph(work, data.resolve(name)).contains(content)) {
      work = twiceAsLong(work); // A pause of the machine can leave a short run without samples.
      assertTrue(work.duration().toSeconds() < 5, "Runs of several seconds have no samples");
    }
  }

  private static String flameGraph(Workload work, Path file) throws IOException {
    PrintStream silent = new PrintStream(PrintStream.nullOutputStream());
    Run run = new Run(new SkywalkerSystem(), work, LIMIT_TIME, silent);
    run.writeFlameGraphTo(file);
    assertEquals(0, run.run().sample().errors());
    return Files.readString(file);
  }

  @Test
  void aRunInMemoryReportsNoSyncs() throws IOException {
    Result result =
        run(
            work(
                Workload.Mode.ONE_JVM, Workload.ProposeAt.ANY, Workload.Storage.MEMORY, 0.5, 2000));
    assertTrue(result.json().contains("\"sync\":false"));
  }

  @Test
  void readsOfEachConsistencyAreMeasuredInTurn() throws IOException {
    Workload work =
        work(Workload.Mode.ONE_JVM, Workload.ProposeAt.MASTER, Workload.Storage.MEMORY, 0, 0);
    while (!measuresReads(work)) {
      work = twiceAsLong(work);
      assertTrue(work.duration().toSeconds() < 5, "Rounds of several seconds have no reads");
    }
  }

  /** Returns false if a round has no reads, as during a pause of the machine. */
  private static boolean measuresReads(Workload work) throws IOException {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    new ReadComparison(new SkywalkerSystem(), work, 1, new PrintStream(printed, false, UTF_8))
        .run();
    List<String> lines = printed.toString(UTF_8).lines().toList();
    assertEquals(
        6, lines.size(), lines::toString); // a warm-up, a round and a median for each consistency
    for (int i = 0; i < 4; i++) {
      String line = lines.get(i);
      assertTrue(line.startsWith(i % 2 == 0 ? "linearizable" : "lease"), line);
      assertTrue(line.endsWith("errors 0"), line);
    }
    if (lines.stream().anyMatch(line -> line.contains(" 0/s"))) {
      return false;
    }
    assertTrue(lines.get(5).endsWith("1.00 of lease"), lines.get(5));
    return true;
  }

  @Test
  void aRunWithAProcessForEachNodeHasResults() throws IOException {
    run(work(Workload.Mode.PROCESSES, Workload.ProposeAt.MASTER, Workload.Storage.MEMORY, 0, 0));
  }

  @Test
  void laterClustersUseTheSameProcessesAndTheFirstOneLeads() throws IOException {
    Workload work = WorkloadOptions.parse(List.of("--mode=processes", "--storage=memory"));
    Set<ProcessHandle> before = Set.copyOf(ProcessHandle.current().children().toList());
    Set<ProcessHandle> used = new HashSet<>();
    try (Deployment system = Main.deployment()) {
      for (String cluster : List.of("first", "second")) {
        List<Endpoint> endpoints = system.start(work, data.resolve(cluster));
        assertEquals(List.of(0), endpoints.get(0).ledGroups());
        ProcessHandle.current()
            .children()
            .filter(child -> !before.contains(child))
            .forEach(used::add);
        Endpoints.close(endpoints);
      }
    }
    assertEquals(3, used.size());
    assertFalse(used.stream().anyMatch(ProcessHandle::isAlive));
  }

  @Test
  @Tag("extended")
  void anOverloadIsMeasuredAndDrawn() throws IOException {
    Workload work =
        work(Workload.Mode.ONE_JVM, Workload.ProposeAt.MASTER, Workload.Storage.MEMORY, 0, 0);
    while (!measuresOverload(work)) {
      work = twiceAsLong(work);
      assertTrue(work.duration().toSeconds() < 5, "Rounds of several seconds have no best rate");
    }
  }

  /** Returns false if no round has answers, as during a pause of the machine. */
  private boolean measuresOverload(Workload work) throws IOException {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Path chart = data.resolve("chart.svg");
    new OverloadBenchmark(work, List.of(0.5, 2.0), 0.25, 1, new PrintStream(printed, false, UTF_8))
        .run(chart);
    String text = printed.toString(UTF_8);
    assertEquals(2, text.lines().filter(line -> line.startsWith("median")).count(), text);
    assertTrue(Files.readString(chart).startsWith("<svg"));
    return text.contains(" 1.00 of the best rate");
  }

  @Test
  void aFileSystemInMemoryIsRefused() throws IOException {
    assumeTrue(Files.isDirectory(TMPFS) && Files.getFileStore(TMPFS).type().equals("tmpfs"));
    Exception refusal =
        assertThrows(IllegalArgumentException.class, () -> LimitMeter.checkIsDisk(TMPFS));
    assertTrue(refusal.getMessage().contains("is on a tmpfs"), refusal.getMessage());
  }
}
