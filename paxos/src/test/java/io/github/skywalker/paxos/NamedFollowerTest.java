package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A decision names a replica that its node is about to delete. Rules H9, I6. */
@VirtualTime
@Tag("extended")
final class NamedFollowerTest {

  @TempDir Path directory;

  @Test
  void aSurveyFromBeforeTheDecisionAllowsNoDeletion() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld former = lab.hook(0);
      lab.start(3);
      lab.cluster.node(3).ready().join();
      lab.moveMasterTo(1);
      lab.write("x", 1);
      List<Runnable> late = new ArrayList<>();
      boolean[] hasAsked = {false};
      former.loses =
          message -> {
            hasAsked[0] |=
                message.hasMachinesAsked()
                    && !lab.report(0).membership().contains(lab.cluster.id(0));
            return false;
          };
      former.diverts = (loop, task) -> hasAsked[0] && loop.contains("manage") && late.add(task);
      lab.cluster.catalog(1).moveReplica("g", lab.cluster.id(0), lab.cluster.id(3)).join();
      Wait.seconds(30).until(() -> hasAsked[0]);
      VirtualBed.pass(Duration.ofMillis(100)); // The members have answered.

      lab.doubling.add(0);
      lab.write("x", FaultyCounters.DIGEST_INSTANCES);
      Wait.seconds(30).until(() -> lab.report(2).dispute().isPresent());
      former.loses = message -> message.hasPiece();
      assertEquals(Status.OK, lab.resolve(2, 0).status());
      assertTrue(lab.cluster.node(0).groups().contains(lab.group));
      former.diverts = (_, _) -> false;
      late.forEach(Runnable::run);
      VirtualBed.pass(Duration.ofSeconds(2));

      assertTrue(lab.cluster.node(0).groups().contains(lab.group));
      former.loses = _ -> false;
      lab.await(1, State.SERVING);
      assertEquals(21, lab.read(1));
    }
  }
}
