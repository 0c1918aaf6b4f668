package io.github.skywalker.examples.benchmark;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the command line refuses options. */
class MainTest {

  private static void assertRefused(String sentence, String... words) {
    StringWriter err = new StringWriter();
    assertEquals(1, Main.program().setErr(new PrintWriter(err, true)).execute(words));
    assertEquals(sentence, err.toString().strip());
  }

  @Test
  void theClassPathOfAnotherSystemNeedsItsMainClass() {
    assertRefused(
        "--peer-class-path needs --peer", "table", "--peer-class-path=x.jar", "--rounds=0");
  }

  @Test
  void aFlameGraphThatCannotBeRecordedIsRefusedBeforeTheRun() {
    assertRefused(
        "--flame-graph samples only this JVM; use --mode 1jvm",
        "run",
        "--mode=processes",
        "--flame-graph=graph.html");
    assertRefused(
        "--flame-graph must name a file in a directory that exists; got .",
        "run",
        "--flame-graph=.");
  }

  @ParameterizedTest
  @CsvSource({"ycsb, 90s", "tables, 90s", "queries, 90s", "shards, 70s"})
  void theHelpShowsEachDefaultOnce(String command, String warmup) {
    String help = requireNonNull(Main.program().getSubcommands().get(command)).getUsageMessage();

    assertEquals(1, Pattern.compile("benchmark-\\s*data").matcher(help).results().count(), help);
    assertEquals(1, Pattern.compile(warmup).matcher(help).results().count(), help);
  }

  @Test
  void aSweepOfOneAndSeveralValuesIsRefused() {
    assertRefused(
        "Give either --window or --each-window", "sweep", "--window=1", "--each-window=1,64");
  }

  @Test
  void wrongSystemsOfATableAreRefusedBeforeAnyIsStarted() {
    assertRefused(
        "Two systems are named other; give each its own name with NAME=",
        "table",
        "--other=a.jar",
        "--other=b.jar");
    assertRefused(
        "--variant: expected NAME=OPTIONS, such as one-loop=--group-loops=1; got fast",
        "table",
        "--variant=fast");
    assertRefused("Unknown option: '--quick'", "table", "--variant=fast=--quick");
    assertRefused(
        "--peer: expected sofajraft, aeron-parking, aeron-yielding or a class; got aeron",
        "table",
        "--peer=aeron");
  }
}
