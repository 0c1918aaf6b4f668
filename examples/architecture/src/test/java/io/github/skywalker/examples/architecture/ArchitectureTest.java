package io.github.skywalker.examples.architecture;

import static io.github.skywalker.examples.architecture.Rules.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies the {@link Rules} to the classes of all modules, and to samples that break them. */
@Tag("lint")
class ArchitectureTest {

  /** A package, and a member that is forbidden in it. */
  private static final String FORBIDDEN =
      """
      api           | io.github.skywalker.util.Clock field;
      api           | Object call = com.google.common.collect.ImmutableList.of();
      util          | int constant = io.github.skywalker.api.StateMachine.FIRST_USER_MACHINE_ID;
      util          | Object cast(Object o) { return (io.netty.channel.Channel) o; }
      util          | void local() { io.netty.channel.Channel unused = null; }
      storage       | java.util.List<io.github.skywalker.api.Member> argument;
      storage       | com.google.protobuf.ByteString[] array;
      storage       | com.sun.management.ThreadMXBean field;
      network       | io.github.skywalker.storage.LogStore field;
      network       | @picocli.CommandLine.Option(names = "-a") int annotated;
      machine       | io.github.skywalker.paxos.protocol.core.Replica field;
      machine       | org.rocksdb.RocksDB field;
      machine.rocksdb   | io.github.skywalker.paxos.protocol.space.VolumePlan field;
      machine.rocksdb   | io.github.skywalker.machine.Applier field;
      paxos         | io.github.skywalker.machine.rocksdb.RocksMachine.Row field;
      machine.tables    | io.github.skywalker.machine.Applier field;
      paxos         | org.springframework.context.Lifecycle field;
      paxos         | ch.qos.logback.classic.Logger field;
      paxos.protocol.core | io.github.skywalker.paxos.PaxosNode field;
      paxos.protocol.core | io.github.skywalker.api.Node field;
      paxos.protocol.core | io.github.skywalker.util.ThreadLoop field;
      paxos.protocol.core | io.github.skywalker.machine.Applier field;
      paxos.protocol.core | org.slf4j.Logger field;
      paxos.protocol.core | java.sql.Connection field;
      paxos.protocol.core | void call(io.github.skywalker.api.ProposeCallback c) { c.done(null); }
      paxos.protocol.core | long call = System.nanoTime();
      paxos.protocol.core | java.util.function.LongSupplier reference = System::nanoTime;
      paxos.protocol.core | Runnable lambda = () -> java.util.Set.of(1, 2);
      paxos.protocol.core | Object inherited = java.util.List.of().parallelStream();
      paxos.protocol.heartbeats | io.github.skywalker.paxos.protocol.core.Replica field;
      paxos.protocol.heartbeats | Object created = new java.util.Random();
      machine       | Object file = java.nio.file.Path.of("a");
      network       | Object now = java.time.Instant.now();
      storage       | String uptime = "/proc/uptime";
      examples.echo | io.github.skywalker.storage.LogStore field;
      examples.echo | io.github.skywalker.paxos.protocol.core.Replica field;
      examples.saber   | Object world = new io.github.skywalker.paxos.runtime.SystemWorld();
      examples.service | io.github.skywalker.paxos.tool.logging.LogSetup field;
      examples.ledger  | io.github.skywalker.examples.journey.server.Server field;
      """;

  private static final Map<Path, String> MODULES = new HashMap<>();
  private static JavaClasses classes;
  private static Rules rules;

  @BeforeAll
  static void importAllModules() throws IOException {
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    Builds.modules().forEach(module -> MODULES.put(Builds.classes(module), module));
    classes = new ClassFileImporter().importPaths(MODULES.keySet());
    rules = new Rules(classes);
  }

  @Test
  void eachModuleIsCheckedAndKeepsToItsPackage() {
    MODULES.forEach((folder, module) -> {
      List<JavaClass> own =
          classes.stream()
              .filter(type -> Path.of(type.getSource().orElseThrow().getUri()).startsWith(folder))
              .toList();
      assertFalse(own.isEmpty(), module);
      assertNotNull(
          getClass().getResource("/" + own.get(0).getName().replace('.', '/') + ".class"),
          "Add " + module + " to the dependencies of this module");
      String home =
          module
              .replace("paxos/testkit", "testkit")
              .replace("util/simulation", "simulation")
              .replace("network/client", "client")
              .replace("api/coordination", "coordination")
              .replace("paxos/spring", "spring")
              .replace('/', '.');
      own.forEach(type -> assertEquals(home, Rules.moduleOf(type.getName()), type.getName()));
    });
  }

  @Test
  void eachModuleUsesOnlyTheAllowedModulesAndLibraries() {
    rules.modules().check(classes);
  }

  @Test
  void thePackagesOfPaxosUseEachOtherInOneDirection() {
    rules.layers().check(classes);
  }

  @ParameterizedTest
  @CsvSource({
    "controllers.sample, managed.catalog.ClusterView",
    "runtime.sample, group.Group",
    "node, PaxosNode",
    "unlisted, protocol.core.Replica"
  })
  void aUseOfAnEarlierPackageOrAnUnlistedPackageIsFound(
      String from, String to, @TempDir Path directory) throws IOException {
    String used = ROOT + "paxos." + to;
    Builds.compile(
        directory, Map.of(ROOT + "paxos." + from, "class Sample { " + used + " field; }"));
    JavaClasses sample = new ClassFileImporter().importPath(directory);

    String report = new Rules(sample).layers().evaluate(sample).getFailureReport().toString();

    assertTrue(report.contains(".Sample uses " + used), report);
  }

  @Test
  void promisedTypesNameOnlyPromisedTypes() {
    assertEquals(
        List.of(),
        PromisedApi.PACKAGES.stream().filter(name -> !classes.containPackage(name)).toList());
    rules.signatures().check(classes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "public Clock field;",
        "protected void call(java.util.List<? extends Clock[]> clocks) {}",
        "public <T extends Clock> void call() {}",
        "public interface Nested extends Clock {}",
        "static class Hidden {} public Hidden field;",
        "static class Hidden extends Exception {} public void call() throws Hidden {}"
      })
  void anInternalTypeInASignatureIsFound(String member, @TempDir Path directory)
      throws IOException {
    String source = "import io.github.skywalker.util.Clock; public class Sample { " + member + " }";
    JavaClasses sample =
        new ClassFileImporter().importPath(Builds.compile(directory, Map.of(ROOT + "api", source)));

    String report = new Rules(sample).signatures().evaluate(sample).getFailureReport().toString();

    assertTrue(report.contains(" exposes "), report);
  }

  @Test
  void theCoreUsesOnlyPureTypes() {
    rules.core().check(classes);
  }

  @Test
  void theCoreAndTheMachinesCallNothingThatDiffersBetweenRuns() {
    rules.determinism().check(classes);
  }

  @Test
  void onlyTwoClassesReadTheTimeOfDay() {
    rules.timeOfDay().check(classes);
  }

  @Test
  void controllersJudgeReplicasOnlyByTheirFacts() {
    rules.facts().check(classes);
    rules.contact().check(classes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "boolean isUp(io.github.skywalker.paxos.protocol.heartbeats.Grants g) { return g.hears(1,"
            + " 0); }",
        "boolean works(io.github.skywalker.paxos.controllers.health.HostedReplica r) { return"
            + " !r.state().machinesStopped(); }"
      })
  void aPrivateFormulaInAControllerIsFound(String member, @TempDir Path directory)
      throws IOException {
    Builds.compile(
        directory, Map.of(ROOT + "paxos.managed.sample", "class Sample { " + member + " }"));
    JavaClasses sample = new ClassFileImporter().importPath(directory);

    Rules ofSample = new Rules(sample);
    assertTrue(
        ofSample.facts().evaluate(sample).hasViolation()
            || ofSample.contact().evaluate(sample).hasViolation());
  }

  @Test
  void onlyTheProtocolComputesMajorities() throws IOException {
    List<String> found = new ArrayList<>();
    Path sources = Builds.ROOT.resolve("paxos/src/main/java/io/github/skywalker/paxos");
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(sources.resolve("protocol"))) {
          Rules.majoritiesIn(Files.readString(file))
              .forEach(text -> found.add(file.getFileName() + ": " + text));
        }
      }
    }
    assertEquals(List.of(), found, "Use Majority, or GroupFacts.most");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return 2 * votes > members.size();",
        "return 2\n * row.stream().filter(up).count()\n <= row.getMembersCount();",
        "return members.size() < 2 * votes;",
        "int needed = (row.getMembersCount() - 1) / 2 + 1;",
        "return up > members / 2;"
      })
  void aMajorityThatIsComputedByHandIsFound(String statement) {
    assertEquals(1, Rules.majoritiesIn(statement).size());
  }

  @Test
  void noPackagesUseEachOtherInACycle() {
    assertEquals(List.of(), rules.cycles());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".life",
        ".log",
        ".loop",
        ".proposals",
        ".reads",
        ".services",
        ".status",
        ".survey",
        ".versions"
      })
  void thePartsOfAGroupUseEachOtherInNoCycle(String part) {
    assertTrue(classes.containPackage(ROOT + "paxos.group" + part));
    assertEquals(List.of(), rules.cyclesOfClassesIn(ROOT + "paxos.group" + part));
  }

  @Test
  void aCycleOfClassesThroughANestedOneIsFound(@TempDir Path directory) throws IOException {
    Builds.compile(
        directory,
        Map.of("a", "class Sample { class Inner { Part part; } } class Part { Sample owner; }"));

    assertEquals(
        List.of(List.of("a.Part", "a.Sample")),
        new Rules(new ClassFileImporter().importPath(directory)).cyclesOfClassesIn("a"));
  }

  @Test
  void eachViolationIsFound(@TempDir Path directory) throws IOException {
    Map<String, String> sources = new HashMap<>();
    for (String row : FORBIDDEN.lines().toList()) {
      String[] cells = row.split(" +\\| ", 2);
      sources.put(
          ROOT + cells[0] + ".sample" + sources.size(), "class Sample { " + cells[1] + " }");
    }
    JavaClasses samples =
        new ClassFileImporter()
            .importPaths(
                Builds.compile(directory, sources),
                Builds.classes("api"),
                Builds.classes("machine"));
    Rules broken = new Rules(samples);

    String report =
        Stream.of(broken.modules(), broken.core(), broken.determinism(), broken.timeOfDay())
            .map(rule -> rule.evaluate(samples).getFailureReport().toString())
            .collect(Collectors.joining());

    sources.keySet().removeIf(name -> report.contains(name + ".Sample"));
    assertEquals(Map.of(), sources);
  }

  @Test
  void aCycleThroughAConstantIsFound(@TempDir Path directory) throws IOException {
    Builds.compile(
        directory,
        Map.of(
            "a", "public class Sample { public static final int ONE = 1; b.Sample next; }",
            "b", "public class Sample { c.Sample next; }",
            "c", "public class Sample { int one = a.Sample.ONE; }"));

    assertEquals(
        List.of(List.of("a", "b", "c")),
        new Rules(new ClassFileImporter().importPath(directory)).cycles());
  }
}
