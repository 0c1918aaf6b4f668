package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Some machines of a managed group throw at a command that another replica executes. Rule K2. */
@VirtualTime
@Tag("extended")
final class OwnStateRetryTest {
  @TempDir Path directory;

  @Test
  void twoReplicasKeepTheirStatesAndContinueWhenTheFaultHasPassed() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.write("x", 60);
      lab.throwing.addAll(List.of(0, 1));
      lab.write("bad", 1);
      lab.write("x", 60);
      lab.await(0, State.WAITING);
      lab.await(1, State.WAITING);
      Wait.seconds(10).until(() -> !lab.cluster.node(0).health().isReady());

      lab.throwing.clear();
      lab.awaitCounts(121, 121, 121);
      lab.await(0, State.SERVING);
      assertEquals(0, lab.repairs(0) + lab.repairs(1));
    }
  }

  @Test
  void aReleaseThatThrowsAtItsLogPassesTheCommandOnlyByADecision() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.write("bad", 1);
      lab.write("x", 3);
      lab.awaitCounts(4, 4, 4);
      lab.cluster.stop(0);
      lab.write("x", 96); // The others delete the values that it lacks.
      lab.throwing.add(0);
      lab.start(0);
      lab.await(0, State.WAITING);
      Wait.seconds(30)
          .until(() -> lab.report(0).haltReason().orElseThrow().contains("resolve-dispute"));
      lab.write("x", 100);
      assertEquals(0, lab.report(0).checkpointInstance());
      assertFalse(lab.cluster.node(0).health().isReady());

      assertEquals(Status.OK, lab.resolve(1, 1).status());
      lab.awaitCounts(200, 200, 200);
      lab.cluster.node(0).ready().join();
    }
  }
}
