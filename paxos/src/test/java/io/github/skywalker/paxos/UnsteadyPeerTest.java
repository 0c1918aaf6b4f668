package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The master of an idle group while members pause, fall silent and restart. */
@VirtualTime
final class UnsteadyPeerTest {
  private final Multimap<Integer, Optional<Master>> notices = ArrayListMultimap.create();
  private TestCluster cluster;
  private int master;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    cluster = new TestCluster(directory, 3, 3);
    cluster.groups = 2;
    cluster.nodeOptions =
        node -> node.lease(Duration.ofSeconds(2)).heartbeatPeriod(Duration.ofMillis(400));
    cluster.groupOptions = group -> group.onMaster(notices::put);
    List.of(1, 2, 3).forEach(cluster::freshWorld);
    cluster.startFounders();
    VirtualBed.pass(Duration.ofSeconds(10));
    master = cluster.master();
    notices.clear();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 1_200})
  void aLeaseSurvivesIfOneMemberReturnsAfterTheOtherHasFallenSilent(int millis) throws IOException {
    int returning = master % 3 + 1;
    int silent = returning % 3 + 1;
    cluster.stop(returning);
    VirtualBed.pass(Duration.ofSeconds(3));
    cluster.world(silent).losesTo = node -> true;
    VirtualBed.pass(Duration.ofMillis(millis));

    cluster.start(returning);
    VirtualBed.pass(Duration.ofSeconds(5));

    assertTrue(LocalReplica.of(cluster.node(master), 0).isMaster());
    assertFalse(notices.containsEntry(0, Optional.empty()), notices::toString);
  }

  @Test
  void aCutLinkMovesAMasterToANodeThatStillCatchesUpInAnotherGroup() throws IOException {
    int returning = master % 3 + 1;
    int cutOff = returning % 3 + 1;
    cluster.stop(returning);
    assertEquals(Status.OK, cluster.node(master).propose(1, new byte[2_000]).join().status());
    cluster.freshWorld(returning).drops = message -> message.getGroup() == 1;
    cluster.start(returning);
    VirtualBed.pass(Duration.ofSeconds(10));
    assertFalse(LocalReplica.of(cluster.node(returning), 0).isMaster());

    cluster.world(master).losesTo = node -> node == cutOff;
    cluster.world(cutOff).losesTo = node -> node == master;
    VirtualBed.pass(Duration.ofSeconds(6));

    assertTrue(LocalReplica.of(cluster.node(returning), 0).isMaster());
  }

  @ParameterizedTest
  @CsvSource({"1400, 900", "1200, 700"})
  void aNodeThatPausesForMostOfTheTimeHandsOver(int pauseMillis, int runMillis) {
    int leading = 0;
    for (int i = 0; i < 20; i++) {
      cluster
          .world(master)
          .loopNamed("skywalker-" + master + "-groups-0")
          .execute(() -> VirtualBed.work(Duration.ofMillis(pauseMillis)));
      VirtualBed.pass(Duration.ofMillis(pauseMillis + runMillis));
      leading += i >= 10 && LocalReplica.of(cluster.node(master), 0).isMaster() ? 1 : 0;
    }

    assertEquals(0, leading);
  }
}
