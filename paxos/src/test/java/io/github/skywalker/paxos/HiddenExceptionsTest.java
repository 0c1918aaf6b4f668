package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The reports of a managed node quote the exceptions of a type, so that the admin port hides them.
 */
@VirtualTime
final class HiddenExceptionsTest {
  @TempDir Path directory;

  @Test
  void proposalsAndQueriesOfTheApplicationQuoteTheException() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "fragile",
                  group -> group.machine(FailedCommandTest.fragile()).skipFailedCommands(false));
      cluster.startFirst(3).catalog(0).createGroup("a", "fragile", 3).join();
      var group = cluster.node(0).group("a");

      String proposal = group.propose("bad".getBytes(UTF_8)).join().detail();
      var answer = group.query(new byte[0], ReadConsistency.LINEARIZABLE);
      String query = assertThrows(CompletionException.class, answer::join).getMessage();

      for (String text : List.of(proposal, query)) {
        assertTrue(text.contains("told to fail"), text);
        assertFalse(text.contains("[["), text);
        assertFalse(MachineExceptions.hide(text).contains("told to fail"), text);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neitherAProblemNorAWarningShowsTheMessageOfAType(boolean isChecked) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "broken",
                  group -> {
                    throw isChecked
                        ? new IOException("secret")
                        : new IllegalStateException("secret");
                  });
      cluster.startFirst(1).catalog(0).createGroup("a", "broken", 1).join();

      Health health =
          Wait.seconds(60)
              .until(cluster.node(0)::health, now -> now.warnings().toString().contains("secret"));

      String hidden = MachineExceptions.hide(health.problems() + " " + health.warnings());
      assertFalse(hidden.contains("secret"), hidden);
      assertTrue(hidden.contains(isChecked ? "IOException" : "IllegalStateException"), hidden);
    }
  }

  @Test
  void noReportOrLogLineHasMarksAndEachMessageCanBeHidden() throws IOException {
    try (LogLines log = new LogLines("io.github.skywalker");
        ManagedCluster cluster = new ManagedCluster(directory, 4)) {
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "fragile",
                  group -> group.machine(FailedCommandTest.fragile()).skipFailedCommands(false));
      cluster.startFirst(4).catalog(0).createGroup("a", "fragile", 3).join();
      for (int place = 0; place < 4; place++) {
        cluster.awaitSettled(place, layout -> layout.group("a").isPresent());
      }
      List<String> texts = new ArrayList<>();
      for (Node node : cluster.runningNodes()) { // One of them has no replica.
        texts.add(node.group("a").propose("bad".getBytes(UTF_8)).join().detail());
        Wait.seconds(60)
            .until(
                () ->
                    cluster.runningNodes().stream()
                        .filter(each -> !each.health().waitingGroups().isEmpty())
                        .count(),
                waiting -> waiting == 3);
        for (String words : List.of("status", "health", "report", "failed-command a")) {
          List<String> all = List.of(words.split(" ", -1));
          Request request =
              new Request(Operations.named(all.get(0)), all.subList(1, all.size()), 0);
          var report = request.runThrough(node);
          Wait.seconds(60).until(report::isDone, isDone -> isDone);
          texts.add(request.show(report.join()));
        }
      }

      for (String text : texts) {
        assertTrue(MachineExceptions.show(text).contains("Exception: told to fail"), text);
        assertFalse(MachineExceptions.hide(text).contains("told to fail"), text);
        assertFalse(text.contains("[["), text);
      }
      assertTrue(log.all().stream().anyMatch(line -> line.contains("told to fail")));
      log.all().forEach(line -> assertFalse(line.contains("[["), line));
    }
  }
}
