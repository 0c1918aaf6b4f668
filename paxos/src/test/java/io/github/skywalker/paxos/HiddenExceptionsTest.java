package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Health;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The reports of a managed node mark the exceptions of a type, so that the admin port hides them.
 */
@VirtualTime
final class HiddenExceptionsTest {
  @TempDir Path directory;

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
