package io.github.skywalker.examples.architecture;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code .ci/explore} with small jobs. A job that fails is not drawn again, so most of these
 * runs end long before their time.
 */
@EnabledOnOs(OS.LINUX)
@Tag("lint")
@Tag("real-time")
class ExploreTest {

  private static final String SEEDS = "paxos/testkit/src/test/resources/seeds.txt";

  private CiSandbox ci;
  private String release;

  @BeforeEach
  void replaceTheBuild(@TempDir Path root) throws Exception {
    ci = new CiSandbox(root);
    release = ci.commit();
    ci.write(".ci/released-build", "last_release=" + release + " # a version\n");
    ci.write(".ci/programs", "");
    ci.write(SEEDS, "");
    ci.write("bin/mvn", "echo \"$*\" >> calls\n");
  }

  /** Each job has the fields of {@code .ci/jobs}, separated by bars. */
  private void jobs(String... jobs) throws IOException {
    ci.write(".ci/jobs", "cat << 'END'\n" + String.join("\n", jobs).replace('|', '\t') + "\nEND\n");
  }

  private static String failing(String name) {
    return name + "|1|-|echo " + name + " >> ran; false";
  }

  private void explore(String arguments, int status) throws Exception {
    assertEquals(status, ci.run(".ci/explore " + arguments), ci.output());
  }

  @Test
  void aFailureIsRecordedWithItsCommitAndTheCommandWithItsSeed() throws Exception {
    jobs("programs/a|1|-|echo SEED > ran; false");

    explore("10", 1);

    String seed = ci.lines("ran").get(0);
    assertTrue(seed.matches("\\d+"), seed);
    String command = "mvn -DskipTests install && echo " + seed + " > ran; false";
    assertEquals(List.of(command + " # " + release + ": programs/a failed"), ci.openFailures());
  }

  @Test
  void aTestThatDoesNotRunIsAFailureAndItsCommandBuildsTheModules() throws Exception {
    String command = "mvn -pl module -am package -Dtest='Missing#a*'";
    jobs("extended/a|1|-|" + command);

    explore("10", 1);

    assertTrue(ci.lines("calls").get(1).contains("-pl module surefire:test -Dtest=Missing#a* "));
    assertEquals(List.of(command + " # " + release + ": extended/a failed"), ci.openFailures());
  }

  @Test
  void anOpenFailureFailsLaterRunsUntilItsLineIsDeleted() throws Exception {
    jobs("model/a|1|subject|true");
    ci.write(".ci/open-failures.txt", "# A comment\nmvn verify # 1234567: failed\n");
    explore("10 model", 1);
    assertTrue(ci.output().contains("mvn verify # 1234567"), ci.output());

    ci.write(".ci/open-failures.txt", "# A comment\n\n");
    explore("10 model", 0);
  }

  @Test
  void theJobsThatHaveNotRunForLongestGoFirst() throws Exception {
    jobs(failing("long/a"), failing("long/b"), failing("long/c"), failing("long/d"));
    ci.write("cache/explored.tsv", "long/a\t300\t1\t-\nlong/b\t100\t1\t-\nlong/d\t200\t1\t-\n");

    explore("10", 1);

    assertEquals(List.of("long/c", "long/b", "long/d", "long/a"), ci.lines("ran"));
  }

  @Test
  void theKindsGetTheirSharesOfTheTimeWhateverTheirJobsTake() throws Exception {
    List<String> drawn = drawsFrom("seeds/a 74", "long/b 19");

    // The weights 75 and 5 give four of the first job for each of the second. The deviation is 6.
    int longJobs = Collections.frequency(drawn, "long/b");
    assertTrue(longJobs > 15 && longJobs < 85, longJobs + " of 250");
  }

  @Test
  void theScenariosGetTheTimeByTheirRecentFindings() throws Exception {
    ci.write(
        SEEDS,
        "old 1 # a\n".repeat(99)
            + "# A remark\n"
            + "mixed 2 # b\n".repeat(40)
            + "3 # c\n".repeat(10));

    List<String> drawn = drawsFrom("seeds/old 9", "seeds/mixed 9", "seeds/swarm 9");

    int swarm = Collections.frequency(drawn, "seeds/swarm");
    assertTrue(swarm > 15 && swarm < 85, swarm + " of 250");
    assertTrue(Collections.frequency(drawn, "seeds/old") < 12, drawn::toString);
  }

  /** Returns the names of 250 drawn jobs. Each given job is a name and its seconds. */
  private List<String> drawsFrom(String... jobs) throws Exception {
    ci.write("history", (String.join(" - - 0 -\n", jobs) + " - - 0 -\n").replace(' ', '\t'));
    String draws =
        """
        eval "$(sed -n '/^weights=/p; /^\\(draw\\|findings\\)()/,/^}/p' .ci/explore)"
        with_history() { cat history; }
        RANDOM=1
        for _ in {1..250}; do draw 100; done | cut -f 1 > drawn
        """;
    assertEquals(0, ci.run(draws), ci.output());
    return ci.lines("drawn");
  }

  @Test
  void patternsSelectJobsInAnyCaseAndAWrongOneIsRefusedBeforeTheBuild() throws Exception {
    jobs(failing("seeds/feeds"), failing("extended/FeedTest"), failing("seeds/zones"));

    explore("10 feed nothing", 2);
    assertTrue(ci.output().contains("\"nothing\""), ci.output());
    assertEquals(List.of(), ci.lines("calls"));

    explore("10 feed", 1);
    assertEquals(
        List.of("extended/FeedTest", "seeds/feeds"), ci.lines("ran").stream().sorted().toList());
  }

  @Test
  void aJobWithASubjectRunsOnceAfterEachChangeOfIt() throws Exception {
    jobs("model/a|1|subject|echo model >> ran", failing("seeds/a"));
    explore("10", 1);
    assertFalse(ci.lines("ran").contains("model"));

    ci.write("subject", "second");
    ci.commit();
    explore("10", 1);
    explore("10", 1);

    assertEquals(List.of("seeds/a", "model", "seeds/a", "seeds/a"), ci.lines("ran"));
  }

  @Test
  void aJobThatIsTooLongDoesNotBeginAndTheOutputSaysHowToRunIt() throws Exception {
    jobs("long/a|1200|-|touch ran", "model/b|1|subject|true");

    explore("10 long model", 0);

    assertTrue(ci.output().contains(".ci/explore 26 '^long/a$'"), ci.output());
    assertEquals(List.of(), ci.lines("ran"));
  }

  @Test
  void aClassThatSkipsAllItsTestsIsNamedAndIsNoFailure() throws Exception {
    jobs("long/a|1|-|mvn -pl module -am package -Dtest=SkippedTest");
    ci.write(
        "module/target/skipped/SkippedTest.txt",
        "Tests run: 2, Failures: 0, Errors: 0, Skipped: 2\n");
    ci.write(
        "bin/mvn",
        "mkdir -p module/target/reports; cp -rT module/target/{skipped,reports/1-long-a}\n");

    explore("10", 0);

    assertTrue(ci.output().contains("long/a has skipped all its tests"), ci.output());
  }

  @Test
  void theEndOfTheTimeStopsAJobAlsoIfItsProcessesIgnoreSigterm() throws Exception {
    jobs("long/a|1|-|(trap '' TERM; exec tail -f /dev/null) & echo $! > child; wait");

    explore("0.05", 1);

    assertTrue(ci.output().contains("FAILED: no job has ended"), ci.output());
    assertEquals(List.of(), ci.openFailures());
    assertTrue(ci.output().contains("long/a had not ended when the time was up"), ci.output());
    Path workingDirectory = Path.of("/proc", ci.lines("child").get(0), "cwd");
    await().until(() -> !Files.exists(workingDirectory));
  }

  @Test
  void aReleaseRefusesSourcesThatDifferFromTheCommit() throws Exception {
    ci.write("subject", "second");

    assertEquals(2, ci.run(".ci/release"), ci.output());

    assertTrue(ci.output().contains("M subject"), ci.output());
    assertEquals(List.of(), ci.lines("calls"));
  }
}
