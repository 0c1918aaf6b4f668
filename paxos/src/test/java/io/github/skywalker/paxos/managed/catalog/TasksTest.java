package io.github.skywalker.paxos.managed.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.VirtualLoop;
import io.github.skywalker.util.Labels;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TasksTest {

  @Test
  void aStepIsReportedFromThirtySecondsUntilItsEnd() {
    VirtualLoop loop = new VirtualLoop();
    Tasks tasks = new Tasks(loop, loop, Duration.ofSeconds(1), () -> {}, Labels.NONE);
    CompletableFuture<Void> step = new CompletableFuture<>();
    tasks.run(7, "Opening the replica", () -> step);

    loop.advanceMillis(30_000);
    assertEquals(Map.of(), tasks.slow());
    loop.advanceMillis(1);
    assertEquals(Set.of(7), tasks.slow().keySet());
    assertTrue(tasks.slow().get(7).startsWith("Opening the replica has not ended within 30 s"));

    step.complete(null);
    loop.advanceMillis(0);
    assertEquals(Map.of(), tasks.slow());
    assertFalse(tasks.isBusy(7));
  }
}
