package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks which edits discard the result of a step of the full run. It needs Git. */
@Tag("lint")
@EnabledOnOs(OS.LINUX)
class StepSourcesTest {

  private static final Path SOURCES = Path.of("../../.ci/sources.sh").toAbsolutePath();

  private static final String JOURNEY = "journey tests name -- -pl examples/journey surefire:test";

  private static final List<String> OF_JOURNEY =
      List.of(
          ".ci/steps.sh",
          "examples/journey/docs/read.md",
          "examples/journey/pom.xml",
          "examples/journey/src/main/java/Server.java",
          "examples/journey/src/test/java/ServerTest.java",
          "examples/service/src/main/java/Launcher.java",
          "paxos/pom.xml",
          "paxos/src/main/java/Node.java",
          "paxos/src/test/java/Cluster.java",
          "paxos/testkit/src/main/java/testkit/disk/CrashDisk.java",
          "paxos/testkit/src/main/java/testkit/sim/world/Scheduler.java");

  private static final List<String> OTHERS =
      List.of(
          ".ci/archives",
          ".ci/passed",
          ".ci/run",
          "docs/read.md",
          "examples/saber/src/main/java/Server.java",
          "examples/service/archive/common.xml",
          "paxos/src/test/java/NodeTest.java",
          "paxos/src/test/model/Lease.tla",
          "paxos/testkit/src/main/java/Simulation.java",
          "paxos/testkit/src/test/resources/seeds.txt");

  @TempDir Path root;

  @BeforeEach
  void writeSources() throws IOException {
    for (List<String> files : List.of(OF_JOURNEY, OTHERS)) {
      for (String file : files) {
        write(file, "");
      }
    }
    write("paxos/pom.xml", "<goal>test-jar</goal>");
    write("examples/journey/pom.xml", "<artifactId>skywalker-service</artifactId>");
    write("examples/journey/src/test/java/ServerTest.java", "@Tag(\"long\") \"docs/read.md\"");
  }

  @Test
  void aStepDependsOnItsTestsOnTheirPagesOnTheLibraryAndOnSharedHelpers() throws Exception {
    assertEquals(OF_JOURNEY, run("sources_of " + JOURNEY + " | cut -f 2").lines().toList());
  }

  @Test
  void aStepDependsOnTheTestKitIfItMayRunATestThatUsesIt() throws Exception {
    useTestKitIn("KitTest.java");

    assertTrue(dependsOnTestKit(""));
    assertTrue(dependsOnTestKit("-Dincluded.tests=extended"));
    assertTrue(dependsOnTestKit("-Dtest=ServerTest,KitTest"));
    assertTrue(dependsOnTestKit("'-Dtest=K*'"));
    assertFalse(dependsOnTestKit("-Dincluded.tests=long"));
    assertFalse(dependsOnTestKit("-Pupgrade"));
    assertFalse(dependsOnTestKit("-Dtest=ServerTest"));
  }

  @Test
  void allStepsOfAModuleDependOnTheTestKitIfAHelperUsesIt() throws Exception {
    useTestKitIn("Helper.java");

    assertTrue(dependsOnTestKit("-Dincluded.tests=long"));
    assertTrue(dependsOnTestKit("-Dtest=ServerTest"));
  }

  @Test
  void theArchivesDependOnTheirScriptOnTheirDescriptorAndOnTestClasses() throws Exception {
    String sources = run("sources_of archives real_time archives .ci/archives");

    for (String file : List.of(".ci/archives", "archive/common.xml", "NodeTest.java")) {
      assertTrue(sources.contains(file), file);
    }
  }

  @Test
  void theTestsOfTheLibraryDependOnNoExampleAndThoseOfTortureOnAllServices() throws Exception {
    write("examples/torture/pom.xml", "");
    String step = "sources_of long-inputs tests name -- -pl ";

    assertFalse(run(step + "paxos surefire:test").contains("examples/"));
    assertTrue(run(step + "examples/torture surefire:test").contains("examples/saber/"));
  }

  @Test
  void aScriptDependsOnlyOnTheExamplesThatItStarts() throws Exception {
    write("examples/reports/typical/pom.xml", "");
    String spring = run("sources_of spring real_time name .ci/spring");
    String torture = run("sources_of torture real_time name .ci/torture");

    assertTrue(spring.contains("examples/reports/"));
    assertFalse(spring.contains("examples/journey/"));
    assertTrue(torture.contains("examples/journey/"));
    assertFalse(torture.contains("examples/reports/"));
  }

  @Test
  void theModelCountsForItsOwnStepButNotForOtherTestsOfItsModule() throws Exception {
    String step = " tests name -- -pl paxos surefire:test";

    assertTrue(run("sources_of model" + step).contains("Lease.tla"));
    assertFalse(run("sources_of library" + step).contains("Lease.tla"));
  }

  @Test
  void aScriptThatUsesPagesDependsOnThemAndOnAllModulesButOnNoTestClass() throws Exception {
    List<String> sources =
        run("sources_of publish check publish .ci/publish | cut -f 2").lines().toList();

    assertTrue(sources.contains("docs/read.md"));
    assertTrue(sources.contains("examples/saber/src/main/java/Server.java"));
    assertFalse(sources.contains("paxos/src/test/java/NodeTest.java"));
  }

  @Test
  void onlyItsSourcesAndItsCommandChangeTheKeyOfAStep() throws Exception {
    String key = run("key_of " + JOURNEY);

    for (String file : OTHERS) {
      write(file, "edited");
    }
    assertEquals(key, run("key_of " + JOURNEY));
    assertNotEquals(key, run("key_of " + JOURNEY + " -Dtest=ServerTest"));

    write("paxos/src/main/java/Node.java", "edited");
    String edited = run("key_of " + JOURNEY);
    assertNotEquals(key, edited);

    assertTrue(root.resolve(".ci/steps.sh").toFile().setExecutable(true));
    assertNotEquals(edited, run("key_of " + JOURNEY));
  }

  private void useTestKitIn(String source) throws IOException {
    write("examples/journey/pom.xml", "<artifactId>skywalker-testkit</artifactId>");
    write(
        "examples/journey/src/test/java/" + source,
        "import io.github.skywalker.testkit.Simulation; @Tag(\"extended\")");
  }

  private boolean dependsOnTestKit(String option) throws Exception {
    return run("sources_of " + JOURNEY + " " + option).contains("/Simulation.java");
  }

  private void write(String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private String run(String command) throws Exception {
    String script =
        "set -euo pipefail; export LC_ALL=C; git init -q 2> /dev/null; git add .; source \"$0\"; ";
    Process bash =
        new ProcessBuilder("bash", "-c", script + command, SOURCES.toString())
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, bash.waitFor(), output);
    return output;
  }
}
