package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options of clusters and servers, and the messages for wrong options. */
class ClusterPlanTest {

  @TempDir Path directory;

  @Test
  void theOptionsOfAClusterCannotBeChanged() throws IOException {
    ClusterPlan founded = plan(OptionalInt.of(5), OptionalInt.of(2), OptionalInt.of(9001));
    assertEquals(founded, plan(OptionalInt.empty(), OptionalInt.empty(), OptionalInt.empty()));
    assertEquals(founded, plan(OptionalInt.of(5), OptionalInt.empty(), OptionalInt.of(9001)));

    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> plan(OptionalInt.of(3), OptionalInt.empty(), OptionalInt.empty()));
    assertTrue(
        refused.getMessage().contains("was founded with --nodes 5; got 3"), refused.getMessage());
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 3"})
  void aNewClusterHasShardsOnlyWithRedirectAndKeepsItsNumber(boolean redirect, int groups)
      throws IOException {
    OptionalInt none = OptionalInt.empty();

    assertEquals(
        groups, JourneyCluster.plan(directory, none, none, none, redirect, false, null).groups());
    assertEquals(
        groups, JourneyCluster.plan(directory, none, none, none, !redirect, false, null).groups());
  }

  @Test
  void anInvalidPropertiesFileIsRefused() throws IOException {
    Files.writeString(directory.resolve("cluster.properties"), "nodes=many\n");
    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> plan(OptionalInt.empty(), OptionalInt.empty(), OptionalInt.empty()));
    assertTrue(refused.getMessage().contains("has no number for nodes"), refused.getMessage());
  }

  @Test
  void aNewClusterIsManagedAndEachFounderHoldsAllGroups() throws IOException {
    ClusterPlan plan = plan(OptionalInt.of(2), OptionalInt.empty(), OptionalInt.empty());

    assertEquals(
        "server --join 127.0.0.1:7001,127.0.0.1:7002 --address 127.0.0.1:7002 --found-at-once"
            + " --replicas 2 --data "
            + directory.resolve("node-2")
            + " --groups 1",
        String.join(" ", JourneyCluster.requiredArguments(plan, 2)));
  }

  @ParameterizedTest
  @CsvSource({
    "journey-managed/node, 256, true",
    "journey-managed/node, 257, false",
    "journey-3-groups/node/1, 1, false"
  })
  void aNewClusterIsStaticIfItsOptionsNeedThat(String name, int groups, boolean isManaged)
      throws IOException {
    TlsFiles files =
        TlsFiles.read(
            new TestAuthority("authority")
                .issue(directory.resolve("tls"), List.of("skywalker://" + name)));
    OptionalInt none = OptionalInt.empty();

    ClusterPlan plan =
        JourneyCluster.plan(directory, none, OptionalInt.of(groups), none, false, false, files);

    assertEquals(isManaged, plan.isManaged());
  }

  @Test
  void anOptionMakesANewClusterStaticButNotAnExistingOne() throws IOException {
    OptionalInt none = OptionalInt.empty();
    Path fixed = directory.resolve("static");
    assertFalse(JourneyCluster.plan(fixed, none, none, none, false, true, null).isManaged());
    assertFalse(JourneyCluster.plan(fixed, none, none, none, false, false, null).isManaged());

    assertTrue(plan(none, none, none).isManaged());
    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> JourneyCluster.plan(directory, none, none, none, false, true, null));
    assertTrue(refused.getMessage().contains("founded without --static"), refused.getMessage());
  }

  @Test
  void onlyTheServersOfANewClusterGetTheirNumbersAsIds() throws IOException {
    ClusterPlan plan = plan(OptionalInt.of(2), OptionalInt.empty(), OptionalInt.empty());
    Path second = DataDirectory.of(plan.dataOf(2)).node();
    JourneyCluster.assignIds(plan, "");
    assertEquals(2, DataPaths.nodeId(second));

    Files.move(plan.dataOf(2), directory.resolve("lost"));
    JourneyCluster.assignIds(plan, "");
    assertEquals(0, DataPaths.nodeId(second));
  }

  @Test
  void theDirectoryOfAReleaseStartsAsAStaticCluster() throws IOException {
    Files.writeString(
        directory.resolve("cluster.properties"), "nodes=3\ngroups=2\nbase-port=7001\n");
    List<String> words =
        JourneyCluster.requiredArguments(
            plan(OptionalInt.of(3), OptionalInt.of(2), OptionalInt.empty()), 2);
    assertEquals(
        List.of(
            "server",
            "--id",
            "2",
            "--members",
            "1=127.0.0.1:7001,2=127.0.0.1:7002,3=127.0.0.1:7003",
            "--data",
            directory.resolve("node-2").toString(),
            "--groups",
            "2"),
        words);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 100})
  void anInvalidNumberOfNodesIsRefused(int nodes) {
    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () -> plan(OptionalInt.of(nodes), OptionalInt.empty(), OptionalInt.empty()));
    assertEquals("--nodes must be between 1 and 99; got " + nodes, refused.getMessage());
  }

  @Test
  void theDefaultClientPortIsHigherThanThePortForNodes() {
    ServerOptions options = server(2, 3, 0);
    assertEquals(new Member(2, "b", 7002), options.self());
    assertEquals(8002, options.clientPort());
    assertEquals(9999, server(2, 3, 9999).clientPort());
  }

  @Test
  void invalidOptionsOfAServerAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> server(3, 3, 0));
    assertThrows(IllegalArgumentException.class, () -> server(1, 0, 0));
    assertThrows(IllegalArgumentException.class, () -> server(1, 3, 65_536));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "host", "host:", ":1", "host:0", "host:65536", "host:x"})
  void anInvalidAddressIsRefused(String text) {
    assertThrows(IllegalArgumentException.class, () -> Addresses.parse(text));
  }

  @Test
  void anIpv6AddressIsWrittenInBrackets() {
    assertEquals("[::1]:8001", Addresses.show(Addresses.parse("[::1]:8001")));
    assertEquals("::1", Addresses.parse("[::1]:8001").getHostString());
  }

  private ClusterPlan plan(OptionalInt nodes, OptionalInt groups, OptionalInt basePort)
      throws IOException {
    return JourneyCluster.plan(directory, nodes, groups, basePort, false, false, null);
  }

  private ServerOptions server(int id, int groups, int clientPort) {
    return ServerOptions.of(
        id, List.of("1=a:7001", "2=b:7002"), directory, groups, clientPort, Duration.ofSeconds(2));
  }
}
