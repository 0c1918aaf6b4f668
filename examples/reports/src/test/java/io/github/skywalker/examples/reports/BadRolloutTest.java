package io.github.skywalker.examples.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.util.Await;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Releases that throw, rolled out to the processes of the Deployment. */
@Tag("long")
@Tag("real-time")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "It has no SIGTERM")
class BadRolloutTest {
  @TempDir Path directory;

  @Test
  @Timeout(1200)
  void theMapOutlastsABadRolloutItsUndoingAndACorrection() throws Exception {
    try (Store store = new Store(0, new Jobs());
        Pods pods = new Pods(new Manifest("deployment.yaml"), directory, store.port())) {
      try {
        pods.startAll();
        var _ = pods.withMap(map -> map.put("old-key", "1").join());
        stopAndUndoABadRollout(pods);
        correctAReleaseThatFailsLater(pods);

        assertEquals("1", get(pods, "old-key"));
        assertEquals("2", get(pods, "new-key"));
        int runs = store.outcomes().size();
        Await.slowly(60, "further jobs").until(() -> store.outcomes().size() > runs);
      } catch (Exception | AssertionError failure) {
        failure.addSuppressed(new AssertionError(pods.processes.logs()));
        throw failure;
      }
    }
  }

  private void stopAndUndoABadRollout(Pods pods) throws Exception {
    pods.release = FaultyRelease.create(Pods.JAR, directory.resolve("classes"), "old-key");
    int faulty = pods.add();
    Await.slowly(120, "the exception")
        .until(() -> pods.processes.logs().contains("a bug at the key old-key"));
    assertFalse(pods.isReady(faulty));

    pods.terminate(faulty);
    assertEquals("1", get(pods, "old-key"));
  }

  /** The old pods close only when all new ones are ready, as after a long shutdown hook. */
  private void correctAReleaseThatFailsLater(Pods pods) throws Exception {
    pods.release = FaultyRelease.create(Pods.JAR, directory.resolve("classes"), "new-key");
    pods.rollOutAtOnce();
    assertThrows(
        CompletionException.class, () -> pods.withMap(map -> map.put("new-key", "2").join()));

    pods.release = Pods.BUILT_RELEASE;
    pods.rollOutAtOnce();
  }

  private static String get(Pods pods, String key) throws Exception {
    return pods.withMap(map -> map.get(key).join().orElseThrow().value());
  }
}
