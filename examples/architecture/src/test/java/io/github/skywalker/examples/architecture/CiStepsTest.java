package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the steps of the CI with a substitute for Maven, which writes reports as Surefire does. */
@EnabledOnOs(OS.LINUX)
class CiStepsTest {

  private static final Path STEPS = Path.of("../../.ci/steps.sh").toAbsolutePath();

  private static final String REAL_TIME = "@Tag(\"real-time\")";

  /** Each call notes its arguments, and runs the next line of the file "script". */
  private static final String MAVEN =
      """
      report() { # arguments: class, number of failures
        mkdir -p "module/target/$reports"
        echo "Tests run: 3, Failures: $2, Errors: 0, Skipped: 0" > "module/target/$reports/p.$1.txt"
      }
      passes() { report "$1" 0; }
      fails() { # arguments: class, rest of the name
        report "$1" 1
        printf 'p.%s%s -- Time elapsed: 1.5 s <<< FAILURE!\\nthe cause\\n' "$1" "$2" \\
          >> "module/target/$reports/p.$1.txt"
        echo "the log" > "module/target/$reports/p.$1-output.txt"
      }
      mvn() {
        echo "$*" >> calls
        reports="$(sed -E 's/.*-Dtest.reports=([^ ]*).*/\\1/' <<< "$*")"
        eval "$(sed -n "$(wc -l < calls)p" script)"
      }
      """;

  @TempDir Path root;

  private String output;

  @BeforeEach
  void writeSources() throws IOException {
    Path sources = Files.createDirectories(root.resolve("module/src/test/java/p"));
    Files.writeString(sources.resolve("TimedTest.java"), REAL_TIME);
    Files.writeString(sources.resolve("PureTest.java"), "");
  }

  @Test
  void passedTestsAreCounted() throws Exception {
    assertTrue(runTests("passes TimedTest; passes PureTest"), output);

    assertTrue(output.endsWith("6 passed, 0 failed, 0 skipped\n"), output);
    assertEquals(1, calls().size());
  }

  @Test
  void aTestWithRealTimeIsRepeatedAloneAndNamedInTheLastLines() throws Exception {
    assertTrue(runTests("fails TimedTest '.waits(int)[2]'", "passes TimedTest"), output);

    assertTrue(
        calls().get(1).endsWith("-Poption -pl ./module surefire:test -Dtest=p.TimedTest#waits"),
        calls().get(1));
    String lastLines = output.substring(output.indexOf(" passed, 0 failed"));
    assertTrue(lastLines.contains("p.TimedTest#waits passed only when it was repeated"), output);
    assertTrue(lastLines.contains("the cause"), output);
    String kept = lastLines.replaceAll("(?s).*output is in (\\S+),.*", "$1");
    assertEquals("the log\n", Files.readString(root.resolve(kept).resolve("output.txt")));
  }

  @ParameterizedTest
  @ValueSource(strings = {".initializationError", ".executionError"})
  void aFailureOutsideTheMethodsRepeatsTheClass(String name) throws Exception {
    assertTrue(runTests("fails TimedTest " + name, "passes TimedTest"), output);

    assertTrue(calls().get(1).endsWith("-Dtest=p.TimedTest"), calls().get(1));
  }

  @Test
  void aVirtualTestIsRepeatedIfItsStepUsesRealTime() throws Exception {
    Files.write(root.resolve("script"), List.of("fails PureTest .a", "passes PureTest"));

    assertTrue(run("tests step -DrealTime=true -- verify"), output);
  }

  /**
   * The build and the steps look for the tag in the source of a test class. Two runs of a class
   * would also write the same report, so that the second one could hide a failure of the first.
   */
  @Test
  void onlyWholeTestClassesHaveTheTagOfRealTime() throws IOException {
    List<Path> tagged = new ArrayList<>();
    List<Path> misplaced = new ArrayList<>();
    for (Path source : testSources()) {
      for (String line : Files.readAllLines(source)) {
        if (line.contains(REAL_TIME)) {
          boolean isOfClass = line.equals(REAL_TIME) && source.toString().endsWith("Test.java");
          (isOfClass ? tagged : misplaced).add(source);
        }
      }
    }

    assertEquals(List.of(), misplaced);
    assertFalse(tagged.isEmpty());
  }

  private static List<Path> testSources() throws IOException {
    List<String> modules = new ArrayList<>(Builds.modules());
    modules.addAll(List.of("examples/architecture", "examples/versions"));
    List<Path> sources = new ArrayList<>();
    for (String module : modules) {
      Path folder = Builds.ROOT.resolve(module).resolve("src/test/java");
      if (Files.exists(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          files.filter(Files::isRegularFile).forEach(sources::add);
        }
      }
    }
    return sources;
  }

  @Test
  void aTestIsRepeatedOnlyOnce() throws Exception {
    assertFalse(runTests("fails TimedTest .a", "fails TimedTest .a", "passes TimedTest"), output);

    assertEquals(2, calls().size());
  }

  @Test
  void aDeterministicTestIsNeverRepeated() throws Exception {
    assertFalse(runTests("fails PureTest .a", "passes PureTest"), output);

    assertEquals(1, calls().size());
    assertTrue(output.endsWith("FAILED: step: p.PureTest#a\n"), output);
  }

  @Test
  void aRepetitionDoesNotHideAFailureOfMaven() throws Exception {
    assertFalse(runTests("fails TimedTest .a; false", "passes TimedTest"), output);
  }

  @Test
  void aFailureWithoutANameFailsTheRun() throws Exception {
    assertFalse(runTests("fails TimedTest .a; report PureTest 1", "passes TimedTest"), output);
  }

  @Test
  void aStepOrARepetitionThatRunsNoTestFails() throws Exception {
    assertFalse(runTests("true"), output);
    assertFalse(runTests("fails TimedTest .a", "true"), output);
  }

  @Test
  void aScriptIsRepeatedOnlyIfItUsesRealTime() throws Exception {
    String failsOnce = " step bash -c 'test -f mark || ! touch mark'";

    assertFalse(run("check" + failsOnce), output);
    assertTrue(run("real_time" + failsOnce), output);
    assertTrue(output.contains("step passed only when it was repeated"), output);
  }

  private boolean runTests(String... callsOfMaven) throws Exception {
    Files.write(root.resolve("script"), List.of(callsOfMaven));
    return run("tests step -Poption -- verify");
  }

  private boolean run(String step) throws Exception {
    String script =
        String.join(
            "\n",
            "set -euo pipefail; results=$PWD/results; rm -rf results calls mark",
            "source \"$0\"",
            MAVEN,
            step,
            "repeat_alone");
    Process bash =
        new ProcessBuilder("bash", "-c", script, STEPS.toString())
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    return bash.waitFor() == 0;
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(root.resolve("calls"));
  }
}
