package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator names a state from which no log leads to the present. Rule H9. */
@VirtualTime
@Tag("extended")
final class LaggingStateTest {

  /** No survey can prove that the log is gone, so the call waits for the replica to catch up. */
  @ParameterizedTest
  @ValueSource(strings = {"down", "new disk", "witnesses"})
  void theCallIsRefusedIfOnlyALostMemberOrAWitnessCouldHaveTheLog(
      String others, @TempDir Path directory) throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.write("x", 1);
      lab.awaitCounts(1, 1, 1);
      lab.cluster.stop(0);
      lab.write("x", 100);
      VirtualBed.pass(Duration.ofSeconds(3));
      if (others.equals("witnesses")) {
        lab.startWitness(5);
        lab.startWitness(6);
        lab.cluster.catalog(1).setReplicas("g", 5).join();
        Wait.seconds(15).until(() -> lab.report(1).membership().members().size() == 5);
      }
      lab.beginDispute(2, FaultyCounters.DIGEST_INSTANCES);
      if (!others.equals("witnesses")) {
        lab.cluster.loseDisk(2);
      }
      lab.start(0);
      lab.await(0, State.DISPUTED);
      ControlResult refusal = lab.resolve(1, 0);
      assertEquals(Status.UNAVAILABLE, refusal.status());
      assertTrue(refusal.detail().contains("no member has the log"), refusal.detail());
      if (others.equals("new disk")) {
        lab.start(2);
      }

      Wait.seconds(30)
          .until(
              () -> lab.cluster.node(1).health().warnings().toString(),
              warnings -> warnings.contains("resolve-dispute"));
      assertEquals(Status.OK, lab.resolve(1, 1).status());
      lab.await(1, State.SERVING);
      assertTrue(lab.read(0) >= 111);
    }
  }
}
