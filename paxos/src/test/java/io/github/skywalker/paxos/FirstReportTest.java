package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.proto.Envelope;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new node is ready only when the planner knows its replicas. Rule J17. */
@VirtualTime
@Tag("extended")
final class FirstReportTest {
  private static final int NEW = 6;

  private HookedWorld world;
  private FaultyCounters lab;

  @TempDir Path directory;

  @AfterEach
  void close() {
    lab.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewNodeIsUnreadyUntilItsReportIsAcknowledged(boolean isEphemeral) throws IOException {
    lab = isEphemeral ? FaultyCounters.ephemeral(directory) : new FaultyCounters(directory, 1000);

    Node node = startWithoutReports();
    Wait.slowly(10, "an unready node").throughout(() -> !node.health().isReady());

    sendReports();
    awaitReady(node);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatIsReadyTakesTheReplicaOfOneThatClosesAtOnce(boolean besideFaultyNode)
      throws IOException {
    lab = FaultyCounters.ephemeral(directory);
    lab.write("bad", 1);
    if (besideFaultyNode) {
      lab.throwing.add(3);
      lab.start(3);
      lab.await(3, GroupReport.State.WAITING);
    }
    Node node = startWithoutReports();
    sendReports();
    node.ready().join();

    lab.cluster.stop(0);

    assertTrue(group().hasMember(lab.cluster.id(NEW)), group().toString());
  }

  @Test
  void aGroupShrinksAndGrowsAgainIfAMemberClosesBeforeTheReport() throws IOException {
    lab = FaultyCounters.ephemeral(directory);
    lab.write("x", 5);
    startWithoutReports();

    int closing = lab.cluster.id(0);
    lab.cluster.stop(0);
    assertFalse(group().hasMember(closing), group().toString());
    lab.write("x", 1);

    sendReports();
    Wait.seconds(30).until(this::group, group -> group.hasMember(lab.cluster.id(NEW)));
    assertEquals(6, lab.read(NEW));
  }

  @Test
  void aMemberOfTheCatalogThatGetsNoReportOnlyDelaysTheNewNode() throws IOException {
    lab = new FaultyCounters(directory);
    int follower =
        IntStream.range(0, 3)
            .filter(place -> !LocalReplica.of(lab.cluster.node(place), Catalog.GROUP).isMaster())
            .findFirst()
            .orElseThrow();
    lab.cluster.stop(follower);

    lab.start(NEW);
    Node node = lab.cluster.node(NEW);

    awaitReportProblem(node);
    awaitReady(node);
  }

  private Node startWithoutReports() throws IOException {
    world = new HookedWorld();
    world.alters = message -> message.hasHeartbeat() ? withoutGroups(message) : message;
    lab.cluster.worlds.put(NEW, world);
    lab.start(NEW);
    Node node = lab.cluster.node(NEW);
    awaitReportProblem(node);
    return node;
  }

  private void sendReports() {
    world.alters = message -> message;
  }

  private static Envelope withoutGroups(Envelope heartbeat) {
    Envelope.Builder copy = heartbeat.toBuilder();
    copy.getHeartbeatBuilder().clearMarks().setDigest(Heartbeats.WITHHELD);
    return copy.build();
  }

  private static void awaitReportProblem(Node node) {
    Wait.seconds(30).until(node::health, health -> health.toString().contains("first report"));
  }

  private static void awaitReady(Node node) {
    Wait.seconds(10).until(node::health, health -> health.isReady());
  }

  private Layout.Group group() {
    return lab.cluster.catalog(1).layout().group("g").orElseThrow();
  }
}
