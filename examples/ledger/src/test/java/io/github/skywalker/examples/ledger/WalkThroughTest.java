package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Types the commands of README.md and of docs/rollout.md, with free ports, and compares their
 * output with the page. The nodes are real processes. The commands of the second terminal run in
 * this JVM.
 */
@Tag("extended")
@Tag("real-time")
final class WalkThroughTest {
  private static final int NODES = 7;
  private static final int PATIENCE_SECONDS = 90;
  private static final Pattern STEP = Pattern.compile("(?m)^([$>]) (.*)\\n((?:[^$>`].*\\n)*)");
  private static final Pattern LOOP = Pattern.compile("for tenant in (.*); do (.*); done");
  private static final Pattern INSTANCE = Pattern.compile("(?<=instance |-command acme )\\d+");

  /** The commands that a reader repeats until the cluster has settled. */
  private static final Pattern REPEATED =
      Pattern.compile(
          "skywalker (zones|placement|versions|failed-command).*|ledger balance (birch|cedar)");

  @TempDir Path directory;

  private final int basePort =
      FreePorts.findBase(
          IntStream.range(0, NODES)
              .flatMap(i -> IntStream.of(i, i + AdminPages.PORT_OFFSET))
              .toArray());
  private Process cluster;

  private final List<Process> watches = new ArrayList<>();

  /** The number of characters in the first terminal that were compared. */
  private int compared;

  /** The instance that the output of a command has named last. It differs between runs. */
  private String instance = "";

  /** Whether the page shows nodes in the order of their random ids, or any one of them. */
  private boolean hasRandomNodes;

  private record Result(int exitCode, String output) {}

  @AfterEach
  void stopTheNodes() throws InterruptedException {
    for (Process watch : watches) {
      watch.destroyForcibly().waitFor();
    }
    if (cluster != null) {
      cluster.destroy();
      cluster.waitFor();
    }
  }

  @Test
  void thePageIsTrue() throws Exception {
    String page = Files.readString(Path.of("README.md"));
    List<String> counted = new ArrayList<>();
    for (String section : withOwnPorts(page).split("\n## ", -1)) {
      follow(section);
      String title = section.substring(0, section.indexOf('\n'));
      for (String row :
          page.lines().filter(line -> line.startsWith("| " + title + " |")).toList()) {
        Await.slowly(PATIENCE_SECONDS, title)
            .until(() -> "| " + title + " | " + tenantsOfNodes() + " |", row::equals);
        counted.add(title);
      }
    }
    assertEquals(List.of("Create tenants", "Add a node", "Kill a node", "Drain a node"), counted);

    checkWatches(page);

    assertRefused("ledger watch nobody", "nobody");
    assertRefused("ledger watch acme carol", "there is no account carol");
    assertRefused("ledger open nobody alice", "nobody");
    assertRefused("ledger balance nobody", "nobody");
    assertRefused("ledger balance acme carol", "there is no account carol");
    type(">", "kill 13", "Type \"start N\" or \"kill N\", with N from 1 to 12, or \"exit\".\n");
    type(">", "kill 2", "Node 2 does not run.\n");
    type(">", "start 1", "Node 1 runs already.\n");

    List<ProcessHandle> nodes = cluster.children().toList();
    assertEquals(5, nodes.size());
    type(">", "exit", "");
    assertEquals(0, cluster.waitFor());
    assertTrue(nodes.stream().noneMatch(ProcessHandle::isAlive));
  }

  @Test
  void theRolloutPageIsTrue() throws Exception {
    hasRandomNodes = true;
    follow(withOwnPorts(Files.readString(Path.of("docs/rollout.md"))));
    assertEquals("alice 70\nbob 30\n", run("ledger balance acme").output());

    String help =
        "Type \"deploy N RELEASE\", with N from 1 to 12, and the release 1.0, 2.0 or 2.1.\n";
    type(">", "deploy 1 3.0", help);
    type(">", "deploy 13 2.1", help);
    type(">", "exit", "");
    assertEquals(0, cluster.waitFor());
  }

  /** The watch of the page has run during all moves, the kill and the drain. */
  private void checkWatches(String page) throws Exception {
    String all = "ledger watch birch";
    String shown = "carol 100\n" + page.split("```text\n", -1)[1].split("```", -1)[0];
    String one = "ledger watch birch carol";
    type("$", one, "carol 60\n");
    type("$", "ledger open birch caroline", "caroline 0\n");
    type("$", "ledger transfer birch carol birch/caroline 1", "carol 59 outgoing 1\n");
    awaitWatched(all, shown + "caroline 0\ncarol 59 outgoing 1\ncaroline 1\ncarol 59\n");
    awaitWatched(one, "carol 60\ncarol 59 outgoing 1\ncarol 59\n");

    assertEquals(0, run("skywalker delete-group birch --yes").exitCode());
    for (Process watch : watches) {
      assertTrue(watch.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS));
      assertEquals(1, watch.exitValue());
    }
  }

  private void startWatch(String line) throws IOException {
    List<String> words = List.of((line + " --nodes=" + addressOf(1)).split(" ", -1));
    watches.add(
        Jvm.of(Main.class)
            .arguments(words.subList(1, words.size()))
            .builder()
            .redirectOutput(directory.resolve(line).toFile())
            .redirectError(directory.resolve(line + " errors").toFile())
            .start());
  }

  private void awaitWatched(String line, String expected) {
    Await.slowly(PATIENCE_SECONDS, line)
        .untilAsserted(() ->
            assertEquals(
                expected,
                Files.readString(directory.resolve(line)),
                Files.readString(directory.resolve(line + " errors"))));
  }

  private void follow(String text) throws Exception {
    for (MatchResult step : STEP.matcher(text).results().toList()) {
      type(step.group(1), step.group(2), step.group(3));
    }
  }

  private String withOwnPorts(String page) {
    return Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+")
        .matcher(page)
        .replaceAll(port -> Integer.toString(Integer.parseInt(port.group()) - 7501 + basePort));
  }

  private void type(String prompt, String line, String expected) throws Exception {
    Matcher loop = LOOP.matcher(line);
    if (line.startsWith("ledger cluster")) {
      startCluster(line);
      awaitInFirstTerminal(expected);
    } else if (line.startsWith("ledger watch")) {
      startWatch(line);
      awaitWatched(line, expected);
    } else if (prompt.equals(">")) {
      cluster.getOutputStream().write((line + "\n").getBytes(UTF_8));
      cluster.getOutputStream().flush();
      awaitInFirstTerminal(expected);
    } else if (loop.matches()) {
      StringBuilder output = new StringBuilder();
      for (String tenant : loop.group(1).split(" ", -1)) {
        output.append(run(loop.group(2).replace("$tenant", tenant)).output());
      }
      assertEquals(expected, stable(output.toString()));
    } else if (REPEATED.matcher(line).matches()) {
      UnaryOperator<String> form =
          line.startsWith("skywalker versions") ? this::sorted : this::stable;
      Await.slowly(PATIENCE_SECONDS, line)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> form.apply(run(line).output()), form.apply(expected)::equals);
    } else {
      Result result = run(INSTANCE.matcher(line).replaceAll(instance));
      assertEquals(stable(expected), stable(result.output()), line);
      assertEquals(exitCodeOf(expected), result.exitCode(), line);
    }
  }

  private static int exitCodeOf(String output) {
    if (output.startsWith("The result is unknown")) {
      return 3;
    }
    return (output.startsWith(TextFormat.REFUSED) || output.startsWith("Not executed")) ? 1 : 0;
  }

  /** Returns the stable form of a table whose rows are in the order of random ids. */
  private String sorted(String output) {
    return stable(output).lines().sorted().collect(Collectors.joining("\n"));
  }

  /** Removes the parts of an output that differ between runs: ids, counts and progress. */
  private String stable(String output) {
    return INSTANCE
        .matcher(hasRandomNodes ? output.replaceAll("127\\.0\\.0\\.1:\\d+", "ADDRESS") : output)
        .replaceAll("N")
        .replaceAll(" +", " ")
        .replaceAll("\\b\\d{9}\\b", "ID")
        .replaceAll("(?m)( \\d+){4}$", "")
        .replaceAll("(?m)^(replicas left: |\\S+ has been running for ).*\\n", "");
  }

  private void startCluster(String line) throws IOException {
    List<String> words = List.of((line + " --base-port=" + basePort).split(" ", -1));
    ProcessBuilder builder =
        new ProcessBuilder(LaunchCommand.command(words.subList(1, words.size())))
            .directory(directory.toFile())
            .redirectOutput(directory.resolve("terminal").toFile())
            .redirectError(directory.resolve("errors").toFile());
    // The first option saves processor time. Killed nodes leave their temporary files behind.
    builder
        .environment()
        .put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 '-Djava.io.tmpdir=" + directory + "'");
    cluster = builder.start();
  }

  private void awaitInFirstTerminal(String expected) throws IOException {
    Callable<String> printed =
        () -> Files.readString(directory.resolve("terminal")).substring(compared);
    String output =
        Await.slowly(PATIENCE_SECONDS, expected)
            .until(printed, text -> text.length() >= expected.length() || !cluster.isAlive());
    assertEquals(expected, output, Files.readString(directory.resolve("errors")));
    compared += output.length();
  }

  private Result run(String line) throws ReflectiveOperationException {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    CommandLine program;
    if (words.remove(0).equals("ledger")) {
      program = Main.program();
      words.add("--nodes=" + String.join(",", addressOf(1), addressOf(2), addressOf(3)));
    } else {
      program = skywalker();
      words.add("--admin=127.0.0.1:" + (basePort + AdminPages.PORT_OFFSET));
      words.add("--admin-token-file=" + directory.resolve("ledger-data/admin-token"));
    }
    StringWriter output = new StringWriter();
    PrintWriter terminal = new PrintWriter(output, true);
    int exitCode = program.setOut(terminal).setErr(terminal).execute(words.toArray(String[]::new));
    INSTANCE.matcher(output.toString()).results().forEach(named -> instance = named.group());
    return new Result(exitCode, output.toString());
  }

  /** The public entry of the tool would end this JVM. */
  private static CommandLine skywalker() throws ReflectiveOperationException {
    Method program =
        io.github.skywalker.paxos.tool.Main.class.getDeclaredMethod("program", UnaryOperator.class);
    program.setAccessible(true);
    return (CommandLine) program.invoke(null, new Object[] {null});
  }

  private String addressOf(int node) {
    return "127.0.0.1:" + (basePort + node - 1);
  }

  /** Returns the cells of a row in the table of the page. */
  private String tenantsOfNodes() throws ReflectiveOperationException {
    List<String> tenants =
        run("skywalker placement")
            .output()
            .lines()
            .filter(line -> line.contains(" ledger "))
            .toList();
    return IntStream.rangeClosed(1, NODES)
        .mapToObj(node ->
            Long.toString(
                tenants.stream().filter(line -> line.contains(addressOf(node) + " (")).count()))
        .collect(Collectors.joining(" | "));
  }

  private void assertRefused(String line, String reason) throws ReflectiveOperationException {
    Result result = run(line);
    assertEquals(1, result.exitCode(), result.output());
    assertTrue(result.output().contains(reason), result.output());
  }
}
