package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The reports of a managed node mark the exceptions of a type, so that the admin port hides them.
 */
@VirtualTime
final class HiddenExceptionsTest {
  @TempDir Path directory;

  @Test
  void proposalsAndQueriesOfTheApplicationFailWithoutMarks() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed ->
              managed.groupType("fragile", group -> group.machine(FailedCommandTest.fragile()));
      cluster.startFirst(3).catalog(0).createGroup("a", "fragile", 3).join();
      var group = cluster.node(0).group("a");

      String proposal = group.propose("bad".getBytes(UTF_8)).join().detail();
      var answer = group.query(new byte[0], ReadConsistency.LINEARIZABLE);
      String query = assertThrows(CompletionException.class, answer::join).getMessage();

      for (String text : List.of(proposal, query)) {
        assertTrue(text.contains("told to fail"), text);
        assertFalse(text.contains("[["), text);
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
}
