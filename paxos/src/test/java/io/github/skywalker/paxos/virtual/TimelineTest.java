package io.github.skywalker.paxos.virtual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ManagedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Virtual time repeats itself, and fails the tests that leave it. */
@Tag("real-time")
final class TimelineTest {
  private static final Duration PATIENT = Duration.ofMinutes(1);

  private final Timeline timeline = new Timeline(1);

  @Test
  void aSeedDeterminesAllEvents(@TempDir Path directory) throws Throwable {
    String first = traceOfARestart(1, directory.resolve("first"));
    assertEquals(first, traceOfARestart(1, directory.resolve("again")));
    assertNotEquals(
        first, traceOfARestart(2, directory.resolve("other")).replace("seed 2", "seed 1"));
  }

  private static String traceOfARestart(long seed, Path directory) throws Throwable {
    Timeline run = new Timeline(seed);
    VirtualBed.enter(run);
    try {
      run.runAlone(() -> restartAManagedNode(directory), PATIENT);
    } finally {
      VirtualBed.leave();
    }
    return run.toString();
  }

  private static void restartAManagedNode(Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      int group = cluster.startFirst(3).catalog(0).createGroup("a", ManagedCluster.TYPE, 3).join();
      cluster.stop(1);
      assertEquals(Status.OK, cluster.start(1).propose(group, new byte[1]).join().status());
    }
  }

  @Test
  void aWaitEndsAtItsLimitInVirtualTime() throws Throwable {
    CompletableFuture<Void> never = AwaitableFuture.of(new CompletableFuture<>(), timeline);
    long begun = timeline.nanos();
    timeline.runAlone(
        () -> assertThrows(TimeoutException.class, () -> never.get(1, TimeUnit.DAYS)), PATIENT);
    assertEquals(TimeUnit.DAYS.toNanos(1), timeline.nanos() - begun);
    assertFails("No result within", PATIENT, never::join);
  }

  @Test
  void aWaitThatBlocksTheThreadFails() {
    CompletableFuture<Void> real = new CompletableFuture<>();
    try {
      assertFails("blocks the only thread", Duration.ofMillis(40), real::join);
    } finally {
      real.complete(null);
    }
  }

  @Test
  void aTaskThatWaitsFailsTheTest() {
    assertFails("Only the test can wait", PATIENT, () -> runTask(() -> timeline.advance(1)));
  }

  @Test
  void aTaskThatThrowsFailsTheTest() {
    Runnable throwing =
        () -> {
          throw new IllegalStateException("told to fail");
        };
    assertFails("told to fail", PATIENT, () -> runTask(throwing));
  }

  private void runTask(Runnable task) {
    timeline.loop("test").execute(task);
    timeline.runOneEvent();
  }

  @Test
  void aCallFromAnotherThreadFailsTheTest() {
    timeline.loop("test").execute(() -> {});
    assertFails("calls a node in virtual time", PATIENT, () -> {});
  }

  private void assertFails(String reason, Duration patience, Executable method) {
    String message =
        assertThrows(AssertionError.class, () -> timeline.runAlone(method, patience)).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
