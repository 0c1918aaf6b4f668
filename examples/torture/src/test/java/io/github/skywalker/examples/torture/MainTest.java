package io.github.skywalker.examples.torture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.skywalker.examples.service.process.SystemCommand;
import io.github.skywalker.examples.torture.history.History;
import io.github.skywalker.examples.torture.node.ExitCodes;
import io.github.skywalker.util.Jvm;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the program through its command line. */
@Tag("extended")
@Tag("real-time")
class MainTest {

  private static final Path MOUNTS = Path.of("/proc/mounts");

  @TempDir Path directory;

  private final StringWriter said = new StringWriter();

  private int execute(String... words) {
    return Main.program().setErr(new PrintWriter(said, true)).execute(words);
  }

  private int check(String... lines) throws IOException {
    Path file = Files.write(directory.resolve("history.jsonl"), List.of(lines));
    return execute("check", file.toString());
  }

  private static String line(String type, String f, String value, int time) {
    return "{\"process\":1,\"type\":\"%s\",\"f\":\"%s\",\"key\":\"x\",\"value\":%s,\"time\":%d}"
        .formatted(type, f, value, time);
  }

  @Test
  void anEmptyHistoryIsAnError() throws Exception {
    assertEquals(ExitCodes.REFUSED, check());
    assertTrue(said.toString().contains("history.jsonl is empty"), said::toString);
  }

  @Test
  void aHistoryWithoutAnyAnswerIsAnError() throws Exception {
    assertEquals(ExitCodes.REFUSED, check(line("invoke", "write", "\"w1\"", 1)));
    assertTrue(said.toString().contains("contains no answer"), said::toString);
  }

  @Test
  void aWrongMismatchIsDetected() throws Exception {
    assertEquals(
        1,
        check(
            line("invoke", "write", "\"w1\"", 1),
            line("ok", "write", "\"w1\"", 2),
            line("invoke", "cas", "[\"w1\",\"w2\"]", 3),
            line("mismatch", "cas", "[\"w1\",\"w2\"]", 4)));
  }

  /** Earlier versions wrote "fail" for a mismatch, which gives no information about the value. */
  @Test
  void aHistoryWithFailInsteadOfMismatchIsAccepted() throws Exception {
    assertEquals(
        0,
        check(
            line("invoke", "write", "\"w1\"", 1),
            line("ok", "write", "\"w1\"", 2),
            line("invoke", "cas", "[\"w1\",\"w2\"]", 3),
            line("fail", "cas", "[\"w1\",\"w2\"]", 4)));
  }

  @Test
  void aDirectoryThatIsNotEmptyIsRefusedAndNotChanged() throws Exception {
    Path file = Files.writeString(directory.resolve("letter"), "dear");
    assertEquals(ExitCodes.REFUSED, execute("run", "--directory", directory.toString()));
    assertTrue(said.toString().contains(directory + " is not empty"), said::toString);
    assertEquals(ExitCodes.REFUSED, execute("run", "--directory", file.toString()));
    assertTrue(said.toString().contains(file + " is not a directory"), said::toString);
    assertEquals(Set.of("letter"), entries(directory));
    assertEquals("dear", Files.readString(file));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aRunWithoutAnySupportedFaultIsRefused() {
    assertEquals(
        ExitCodes.REFUSED,
        execute("run", "--faults=sync_error", "--no-lose-unsynced", "--directory=" + directory));
    assertTrue(said.toString().contains("None of the selected faults"), said::toString);
  }

  @Test
  void faultsAndSizesThatDoNotFitTheServiceAreRefused() {
    assertEquals(ExitCodes.REFUSED, execute("run", "--faults=lose_zone"));
    assertEquals(ExitCodes.REFUSED, execute("run", "--service=managed", "--faults=replace"));
    assertEquals(ExitCodes.REFUSED, execute("run", "--service=managed", "--nodes=3"));
    assertEquals(
        List.of(
            "--faults: lose zone is not possible with --service library",
            "--faults: replace is not possible with --service managed",
            "--nodes of managed must be between 6 and 9; got 3"),
        said.toString().lines().toList());
  }

  private static Set<String> entries(Path where) throws IOException {
    try (Stream<Path> entries = Files.list(where)) {
      return entries.map(each -> each.getFileName().toString()).collect(Collectors.toSet());
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aRunThatPassesLeavesItsDirectoryEmpty() throws Exception {
    Path beside = Files.createDirectory(directory.resolve("beside"));
    Path empty = Files.createDirectory(directory.resolve("empty"));
    assertEquals(0, execute(run(1, empty).toArray(String[]::new)));
    assertEquals(Set.of(), entries(empty));
    assertTrue(Files.exists(beside));
  }

  private static List<String> run(int seconds, Path where) {
    return List.of(
        "run",
        "--nodes=1",
        "--groups=1",
        "--faults=retire",
        "--seconds=" + seconds,
        "--directory=" + where);
  }

  /** A run in a separate process. */
  private static final class Run implements AutoCloseable {
    final Process process;
    final BufferedReader out;
    final List<String> lines = new ArrayList<>();

    Run(int seconds, Path where) throws IOException {
      process =
          Jvm.of(Main.class)
              .arguments(run(seconds, where))
              .builder()
              .redirectError(new File(where + ".errors"))
              .start();
      out = process.inputReader(UTF_8);
    }

    /** Reads the output until it reports the first answers. */
    void awaitAnswers() throws IOException {
      readUntil(line -> line.matches(".* [1-9][0-9]* ok, .*"));
    }

    /** Reads the output until a line matches, or until the end. */
    void readUntil(Predicate<String> last) throws IOException {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        lines.add(line);
        if (last.test(line)) {
          return;
        }
      }
    }

    /**
     * Kills the nodes, and no other child such as umount. A new child has the executable of its
     * parent until it has loaded its own program, so only the arguments identify a node.
     */
    void killNodes() {
      process.children().filter(Run::isNode).forEach(ProcessHandle::destroyForcibly);
    }

    private static boolean isNode(ProcessHandle child) {
      // ProcessHandle.info() omits the arguments behind a long class path.
      try {
        return Files.readString(Path.of("/proc/" + child.pid() + "/cmdline")).contains("--self=");
      } catch (IOException exited) {
        return false;
      }
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @CsvSource({"INT, 130", "TERM, 143"})
  @EnabledOnOs(OS.LINUX)
  void aRunThatIsInterruptedKeepsTheDataOfItsNodesAndTheHistory(String signal, int code)
      throws Exception {
    assumeFalse(
        signal.equals("INT") && ignoresInterrupts(),
        "SIGINT is ignored, because a shell has started the tests in the background");
    Path where = directory.resolve("run");
    try (Run run = new Run(600, where)) {
      run.awaitAnswers();
      List<ProcessHandle> nodes = run.process.children().toList();
      assertEquals(1, nodes.size());
      SystemCommand.run("kill", "-" + signal, Long.toString(run.process.pid()));
      run.readUntil(line -> false);
      assertEquals(code, run.process.waitFor(), run.lines::toString);
      assertTrue(
          run.lines.contains("interrupted; everything is kept in " + where), () -> "" + run.lines);
      assertFalse(nodes.get(0).isAlive());
    }
    assertKept(where);
  }

  /**
   * Whether this process ignores SIGINT. A shell starts background processes in this way, and their
   * children inherit it.
   */
  private static boolean ignoresInterrupts() throws IOException {
    String ignored =
        Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(line -> line.startsWith("SigIgn:"))
            .findFirst()
            .orElseThrow();
    return (Long.parseUnsignedLong(ignored.substring(7).trim(), 16) & 2) != 0;
  }

  /**
   * The test kills the node after the last fault, so that the run must report an unexpected exit.
   */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aRunThatFailsKeepsTheDataOfItsNodesAndTheHistory() throws Exception {
    Path where = directory.resolve("run");
    try (Run run = new Run(2, where)) {
      run.readUntil(line -> line.startsWith("the faults have ended"));
      run.killNodes();
      run.readUntil(line -> false);
      assertEquals(1, run.process.waitFor(), run.lines::toString);
      String last = run.lines.get(run.lines.size() - 1);
      assertTrue(last.contains("FAILED") && last.endsWith("kept in " + where), last);
      assertTrue(run.lines.stream().anyMatch(line -> line.contains("has exited unexpectedly")));
    }
    assertKept(where);
  }

  /** The test kills each new process of the node. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aRunEndsEarlyIfANodeKeepsCrashing() throws Exception {
    Path where = directory.resolve("run");
    try (Run run = new Run(600, where)) {
      run.awaitAnswers();
      while (!run.process.waitFor(20, TimeUnit.MILLISECONDS)) {
        run.killNodes();
      }
      run.readUntil(line -> false);
      assertEquals(1, run.process.waitFor(), run.lines::toString);
      assertEquals(3, run.lines.stream().filter(line -> line.contains("with code 137")).count());
      assertTrue(
          run.lines.contains("WRONG: node 1 has exited unexpectedly 3 times; the run ends early"),
          run.lines::toString);
      assertTrue(run.lines.stream().anyMatch(line -> line.endsWith("keys checked")));
    }
    assertKept(where);
  }

  /**
   * Checks that the files are in the directory itself, and not on a disk that was mounted there.
   */
  private static void assertKept(Path where) throws IOException {
    assertTrue(Files.exists(where.resolve("node-1/data/node.meta")));
    assertTrue(Files.size(where.resolve("node-1/data/node.meta")) > 0);
    assertTrue(History.read(where.resolve(Torture.HISTORY)).holdsAnswers());
    assertFalse(Files.readString(MOUNTS).contains(where.toString()));
  }
}
