package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollout adds a feed to a machine that has executed commands. Rule O19. */
@NullMarked
@VirtualTime
final class AddedFeedTest {

  private enum Release {
    WITHOUT_FEED,
    WITHOUT_VERSION,
    CORRECT
  }

  private static final class Machine extends EchoMachine {
    private final Release release;

    Machine(Release release) {
      this.release = release;
    }

    @Override
    public int version() {
      return release == Release.CORRECT ? 1 : 0;
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(OPTIONS.withSinceVersion(version()))
          .filter(_ -> release != Release.WITHOUT_FEED);
    }

    @Override
    public byte[] execute(Execution execution) {
      return release == Release.WITHOUT_FEED
          ? bytes(Long.toString(++count))
          : super.execute(execution);
    }
  }

  private static void install(ManagedCluster cluster, Release release) {
    cluster.managedOptions =
        managed ->
            managed.groupType(EchoMachine.TYPE, group -> group.machine(() -> new Machine(release)));
  }

  @Test
  void aRolloutThatRemovesAFeedStopsNoReplica(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      install(cluster, Release.WITHOUT_VERSION);
      int id = cluster.startFirst(3).catalog(0).createGroup("a", EchoMachine.TYPE, 3).join();
      assertEquals(Status.OK, cluster.node(0).propose(id, bytes("old")).join().status());
      cluster.stop(0);
      install(cluster, Release.WITHOUT_FEED);
      cluster.start(0).ready().join();
      Wait.seconds(30)
          .until(() ->
              cluster.node(1).control().moveMaster(id, cluster.id(0)).join().status() == Status.OK);

      assertEquals(Status.OK, cluster.node(0).propose(id, bytes("new")).join().status());
      LocalReplica other = LocalReplica.of(cluster.node(1), id);
      var _ = other.readBarrier(ReadConsistency.LINEARIZABLE).join();
      assertEquals(Optional.empty(), other.report().haltReason());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFeedWithoutAVersionStopsItsReplicaUntilItHasOne(
      boolean isInCheckpoint, @TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      install(cluster, Release.WITHOUT_FEED);
      int id = cluster.startFirst(3).catalog(0).createGroup("a", EchoMachine.TYPE, 3).join();
      assertEquals(Status.OK, cluster.node(0).propose(id, bytes("old")).join().status());
      if (isInCheckpoint) {
        var _ = cluster.node(0).control().local().checkpoint(id).join();
      }

      cluster.stop(0);
      install(cluster, Release.WITHOUT_VERSION);
      var node = cluster.start(0);
      String reason =
          Wait.seconds(30)
              .until(
                  () -> node.replica(id).flatMap(own -> own.report().haltReason()),
                  Optional::isPresent)
              .orElseThrow();
      assertTrue(reason.contains("withSinceVersion"), reason);
      assertEquals(Status.OK, cluster.node(1).propose(id, bytes("served")).join().status());

      install(cluster, Release.CORRECT);
      for (int place = 0; place < 3; place++) {
        cluster.stop(place);
        cluster.start(place).ready().join();
      }
      GroupHandle group = cluster.node(0).group("a");
      assertEquals(0, group.feed().status().join().newest().number());
      assertEquals("3", ManagedCluster.text(group.propose(bytes("new")).join().outputBytes()));
      assertEquals(1, group.feed().status().join().newest().number());
      assertEquals(Optional.empty(), LocalReplica.of(cluster.node(0), id).report().haltReason());
    }
  }
}
