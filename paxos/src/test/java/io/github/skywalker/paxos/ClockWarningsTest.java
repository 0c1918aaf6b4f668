package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warnings of {@code ClockWatch}, and the refusal of request ids. Rule T2. */
@VirtualTime
final class ClockWarningsTest {
  private static final int NODES = 3;
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final String NO_MAJORITY = "no majority of the clocks agrees";

  @TempDir Path directory;

  private ManagedCluster cluster;
  private int group;

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, NODES);
    for (int place = 0; place < NODES; place++) {
      cluster.worlds.put(place, new HookedWorld());
    }
    group = cluster.startFirst(NODES).node(0).group("orders").create("list", NODES).join();
    assertEquals(Status.OK, proposeWithId().status());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theWarningFollowsAnInexactCorrection() {
    setClock(0, 30_000);
    awaitWarning(0, "ahead of the clocks of the other nodes");
    setClock(0, -10_000);
    awaitWarning(0, "behind the clocks of the other nodes");
    assertEquals("[]", warningsOf(1));
  }

  @Test
  void allNodesWarnIfNoTwoClocksAgree() {
    setClock(0, 10_000);
    setClock(1, 20_000);
    for (int place = 0; place < NODES; place++) {
      awaitWarning(place, NO_MAJORITY);
    }
    setClock(0, 0);
    setClock(1, 0);
    awaitNoClockWarning(0, 1, 2);
  }

  @Test
  void twoNodesWithDifferentClocksFollowTheEarlierOneWhoeverLeads() throws IOException {
    restartTwoWithOneClockAhead(HOUR);

    for (int master : new int[] {0, 2}) {
      awaitWarning(master, NO_MAJORITY);
      Wait.seconds(10)
          .until(
              () -> cluster.node(2).control().moveMaster(group, cluster.id(master)).join(),
              moved -> moved.status() == Status.OK);
      // An id is refused if the group is two seconds behind it, or ten minutes ahead.
      assertEquals(Status.OK, proposeWithId().status());
    }
  }

  @Test
  void twoNodesWithDifferentClocksWarnUntilTheOperatorHasSetTheLateOne() throws IOException {
    restartTwoWithOneClockAhead(-HOUR);
    awaitWarning(0, NO_MAJORITY);
    awaitWarning(2, NO_MAJORITY);
    ProposeResult refused = proposeWithId();
    assertEquals(Status.CANCELLED, refused.status());
    assertTrue(refused.detail().contains("the clocks of the nodes"), refused::detail);

    setClock(0, 0);
    awaitNoClockWarning(0, 2);
    Wait.seconds(10).until(this::proposeWithId, result -> result.status() == Status.OK);
  }

  @Test
  void aNodeThatIsBehindItsOnlyPeerDoesNotBlameTheGroup() throws IOException {
    restartTwoWithOneClockAhead(-HOUR);
    awaitWarning(0, NO_MAJORITY);
    assertEquals(-1, warningsOf(0).indexOf("the time of the group is"), warningsOf(0));
  }

  private void restartTwoWithOneClockAhead(long millis) throws IOException {
    for (int place = 0; place < NODES; place++) {
      cluster.stop(place);
      cluster.worlds.put(place, new HookedWorld());
    }
    VirtualBed.pass(Duration.ofSeconds(10));
    setClock(0, millis);
    cluster.start(0);
    cluster.start(2).ready().join();
  }

  private ProposeResult proposeWithId() {
    try (VirtualClient client = VirtualClient.connect(cluster.address(2))) {
      ProposeOptions how = ProposeOptions.DEFAULT.withRequestId(TestBed.current().requestId());
      return client.handle("orders").propose("a".getBytes(UTF_8), how).join();
    }
  }

  private void setClock(int place, long aheadMillis) {
    cluster.worlds.get(place).wallAheadMillis = aheadMillis;
  }

  private String warningsOf(int place) {
    return cluster.node(place).health().warnings().toString();
  }

  private void awaitWarning(int place, String text) {
    Wait.seconds(10).until(() -> warningsOf(place), all -> all.contains(text));
  }

  private void awaitNoClockWarning(int... places) {
    for (int place : places) {
      Wait.seconds(10).until(() -> warningsOf(place), all -> !all.contains("clock"));
    }
  }
}
