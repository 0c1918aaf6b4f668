package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A witness executes nothing, and counts for the majority of a skip. Rule K3. */
@VirtualTime
final class SkipWithWitnessTest {
  @TempDir Path directory;

  @Test
  void halfOfTheFullMembersAndTheWitnessSkipACommand() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      lab.start(3);
      lab.cluster.node(3).ready().join();
      lab.startWitness(4);
      lab.cluster.node(4).ready().join();
      lab.cluster.catalog(0).setReplicas("g", 5).join();
      Wait.seconds(90).until(() -> lab.report(0).membership().members().size() == 5);
      lab.await(3, State.SERVING);
      lab.write("x", 3);

      lab.throwing.addAll(List.of(0, 1, 2, 3));
      lab.cluster.node(0).group("g").propose("bad".getBytes(UTF_8)).join();
      List.of(0, 1, 2, 3).forEach(place -> lab.await(place, State.WAITING));
      Set<Integer> down = Set.of(lab.cluster.id(2), lab.cluster.id(3));
      lab.cluster.stop(2);
      lab.cluster.stop(3);

      ClusterControl control = lab.cluster.node(0).control();
      long failed = control.failedCommand(lab.group).join().instance();
      ControlResult skip = control.skipCommand(lab.group, failed, 1, down).join();

      assertEquals(Status.OK, skip.status(), skip::detail);
      lab.await(0, State.SERVING);
      lab.write("x", 1);
      assertEquals(4, lab.read(0));
    }
  }
}
