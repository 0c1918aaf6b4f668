package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.DisputeRecord;
import io.github.skywalker.proto.DisputeRecord.Standing;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.GroupMarkers;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The replicas have the files with which 0.8.0 has stored a decision for place 2, which counts 12
 * while the others count 24. The log yields 12. Rule H10.
 */
@VirtualTime
@Tag("extended")
final class FormerDecisionTest {
  private FaultyCounters lab;
  private DisputeRecord.Decided decision;

  @BeforeEach
  void decide(@TempDir Path directory) throws IOException {
    lab = new FaultyCounters(directory, 1000);
    lab.doubling.addAll(List.of(0, 1));
    lab.write("x", 12);
    lab.await(2, State.DISPUTED);
    lab.awaitCounts(24, 24, 12);
    lab.doubling.clear();
    for (int place = 0; place < 3; place++) {
      lab.cluster.node(place).control().local().checkpoint(lab.group).join();
    }
    decision =
        DisputeRecord.Decided.newBuilder()
            .setRound(1)
            .setNode(lab.cluster.id(2))
            .addKeepers(lab.cluster.id(2))
            .setInstance(lab.report(2).checkpointInstance())
            .build();
    for (int place = 0; place < 3; place++) {
      lab.cluster.stop(place);
    }
    store(2, Standing.IN_USE);
    store(0, Standing.OVERRULED);
  }

  @AfterEach
  void close() {
    lab.close();
  }

  private GroupMarkers markers(int place) throws IOException {
    return GroupCheckpoints.open(new FileDisk(), lab.cluster.dataDirectory(place), lab.group)
        .markers();
  }

  private void store(int place, Standing standing) throws IOException {
    GroupMarkers markers = markers(place);
    DisputeRecord stored =
        DisputeRecord.newBuilder().setDecision(decision).setStanding(standing).build();
    markers.differentStates().write(stored.toByteArray());
    if (standing == Standing.OVERRULED) {
      markers.noteDamage("OVERRULED");
    }
  }

  private void start(int... places) throws IOException {
    for (int place : places) {
      lab.start(place);
    }
  }

  @Test
  void theOverruledReplicasFetchTheNamedStateAndKeepTheRoundForARollback() throws IOException {
    store(1, Standing.OVERRULED);

    start(0, 1, 2);

    lab.await(0, State.SERVING);
    lab.await(1, State.SERVING);
    lab.awaitCounts(12, 12, 12);
    lab.cluster.stop(0);
    assertEquals(
        decision, DisputeRecord.parseFrom(markers(0).differentStates().read()).getDecision());
  }

  @Test
  void anOverruledStateCanBeNamedIfTheNamedNodeIsLost() throws IOException {
    store(1, Standing.OVERRULED);
    start(0, 1);
    lab.await(0, State.REBUILDING);

    Wait.seconds(30).until(() -> lab.resolve(0, 0).status(), Status.OK::equals);

    lab.await(1, State.SERVING);
    assertEquals(24, lab.read(1));
  }

  @Test
  void aReplicaThatHasMissedTheDecisionBeginsTheDisputeAgain() throws IOException {
    start(0, 2);
    lab.await(0, State.SERVING);

    start(1);

    lab.await(1, State.DISPUTED);
    assertTrue(lab.report(1).dispute().isPresent());
    assertEquals(Status.OK, lab.resolve(2, 2).status());
    lab.awaitCounts(12, 12, 12);
  }
}
