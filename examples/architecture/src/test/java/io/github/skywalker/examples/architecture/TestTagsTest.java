package io.github.skywalker.examples.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks that the tags leave no test outside the commands in {@code .ci}. */
@EnabledOnOs(OS.LINUX)
@Tag("lint")
class TestTagsTest {

  /** The options of Maven with which a job runs the tests of each slow tag. */
  private static final Map<String, String> OPTIONS =
      Map.of(
          "extended", "-P(extended|model)",
          "upgrade", "-Pextended",
          "long", "-Plong",
          "model", "-Pmodel");

  private static final Set<String> OTHER_TAGS = Set.of("real-time", "lint");

  private record Use(String source, String line) {

    String tag() {
      return line.replaceAll(".*\"(.+)\".*", "$1");
    }

    String module() {
      return source.substring(0, source.indexOf("/src/"));
    }

    String className() {
      return source.replaceAll(".*/|\\.java$", "");
    }
  }

  @Test
  void aJobRunsEachSlowTest() throws Exception {
    List<String> jobs = outputOf(".ci/jobs");

    List<Use> left =
        uses().stream()
            .filter(use -> !OTHER_TAGS.contains(use.tag()))
            .filter(use -> jobs.stream().noneMatch(job -> runs(job, use)))
            .toList();

    assertEquals(List.of(), left, "Use a known tag in a class …Test, or add a job to .ci/jobs");
  }

  private static boolean runs(String job, Use use) {
    return OPTIONS.containsKey(use.tag())
        && job.matches(".*-pl " + use.module() + "[ ,].*")
        && job.matches(".* " + OPTIONS.get(use.tag()) + "\\b.*")
        && (!job.contains("-Dtest=")
            || job.matches(".* -Dtest=(\\w+,)*" + use.className() + "([ ,].*)?"));
  }

  /** {@code MutantTest} fails if it gets no variant to run. */
  @Test
  void eachJobOfVariantsHasOneWithSeeds() throws Exception {
    List<String> files =
        outputOf(".ci/jobs").stream()
            .filter(job -> job.startsWith("variants/"))
            .map(job -> job.replaceAll(".*-Dmutants.file=", ""))
            .toList();

    assertFalse(files.isEmpty());
    for (String file : files) {
      Path variants = Builds.ROOT.resolve("paxos/testkit/src/test/resources/mutants").resolve(file);
      assertTrue(Files.readString(variants).contains("\nseeds: "), file);
    }
  }

  /** The steps look for the tag in the source of a class, and keep one report for each class. */
  @Test
  void onlyWholeTestClassesHaveTheTagOfRealTime() throws Exception {
    List<Use> tagged = uses().stream().filter(use -> use.tag().equals("real-time")).toList();

    assertFalse(tagged.isEmpty());
    for (Use use : tagged) {
      assertTrue(use.line().startsWith("@") && use.className().endsWith("Test"), use::toString);
    }
  }

  private static List<Use> uses() throws IOException, InterruptedException {
    return outputOf("git", "grep", "--untracked", "-E", "^ *@Tag\\(\"", "--", "*.java").stream()
        .map(found -> found.split(":", 2))
        .map(parts -> new Use(parts[0], parts[1]))
        .toList();
  }

  private static List<String> outputOf(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .directory(Builds.ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.lines().toList();
  }
}
