package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupReport.State;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A skip counts only at one instance, which another value may take first. Rule K3. */
@VirtualTime
final class CompetingSkipTest {
  @TempDir Path directory;

  /** Such an entry would take the instance that the call at another node needs, and so on. */
  @Test
  void aCallWhoseInstanceIsTakenDuringItsSurveyProposesNoEntryForThatInstance() throws IOException {
    try (FaultyCounters lab = new FaultyCounters(directory)) {
      HookedWorld world = lab.hook(0);
      lab.throwing.addAll(List.of(0, 1, 2));
      lab.cluster.node(0).group("g").propose("bad".getBytes(UTF_8)).join();
      List.of(0, 1, 2).forEach(place -> lab.await(place, State.WAITING));
      ClusterControl control = lab.cluster.node(0).control();
      long failed = control.failedCommand(lab.group).join().instance();

      world.drops = Envelope::hasMachinesTold;
      long before = lab.report(0).chosenUpTo();
      CompletableFuture<ControlResult> skip = control.skipCommand(lab.group, failed, 1, Set.of());
      VirtualBed.pass(Duration.ofMillis(50));
      int master = lab.report(0).master().orElseThrow().member().nodeId();
      int successor = lab.cluster.id(master == lab.cluster.id(1) ? 2 : 1);
      assertEquals(Status.OK, control.moveMaster(lab.group, successor).join().status());
      Wait.seconds(1).until(() -> lab.report(0).chosenUpTo() > before);
      VirtualBed.pass(Duration.ofMillis(50));
      long taken = lab.report(0).chosenUpTo();
      assertFalse(skip.isDone());
      world.drops = message -> false;

      assertEquals(
          "command 1 of instance " + failed + " is skipped, by instance " + (taken + 1),
          skip.join().detail());
    }
  }
}
