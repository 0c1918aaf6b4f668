package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the number of groups of servers that are started without {@code --groups}. */
@Tag("real-time")
class GroupCountTest {

  private static final int OFFSET = Addresses.CLIENT_PORT_OFFSET;
  private static final Duration LEASE = Duration.ofSeconds(1);

  @TempDir Path directory;

  private final int port = FreePorts.findBase(0, 1, OFFSET, OFFSET + 1);
  private final String first = "1=127.0.0.1:" + port;
  private final String second = "2=127.0.0.1:" + (port + 1);

  @Test
  void aNewClusterHasOneGroupUnlessItRedirects() throws IOException {
    assertEquals(1, GroupCount.of(founder(1, 1, first, second), clients("", false)));
    assertEquals(3, GroupCount.of(founder(1, 1, first, second), clients("", true)));
  }

  @Test
  void aFollowerThatReachesNoServerHasTheGroupsOfTheLastRelease() throws IOException {
    assertEquals(3, GroupCount.of(follower(), clients("", false)));
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aDirectoryKeepsItsNumberAndNewServersLearnIt(int groups) throws IOException {
    ClientOptions clients = clients("secret", groups == 1);
    try (Server running =
        Server.start(founder(1, groups, first, second), clients, PaxosNode::start)) {
      assertEquals(groups, running.node().groups().size());
      assertEquals(groups, GroupCount.of(follower(), clients));
      assertEquals(groups, GroupCount.of(founder(2, 2, first, second), clients));
    }
    assertEquals(groups, GroupCount.of(founder(1, 2, first, second), clients));
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(strings = {"journey-3-groups", "journey-1-groups"})
  void serversWithOneGroupAcceptCertificatesForTheFormerName(String name) throws Exception {
    TlsOptions tls =
        new TestAuthority("ca")
            .issue(
                directory.resolve("tls"),
                List.of(TlsOptions.nodeUri(name, 1), TlsOptions.nodeUri(name, 2)));
    try (Server one = Server.start(founder(1, 1, first, second).withTls(tls), PaxosNode::start)) {
      assertEquals(1, GroupCount.of(follower().withTls(tls), clients("", false)));
      try (Server two = Server.start(founder(2, 1, first, second).withTls(tls), PaxosNode::start)) {
        one.node().ready().get(60, TimeUnit.SECONDS);
        two.node().ready().get(60, TimeUnit.SECONDS);
      }
    }
  }

  @Test
  void aCertificateOfAnotherClusterDoesNotChangeTheName() throws IOException {
    TlsOptions tls = new TestAuthority("ca").issueNode(directory, "journey-3-groups-other", 1);
    X509Certificate certificate = TlsFiles.read(tls).certificate();

    assertEquals(new ClusterName(1, ""), new ClusterName(1, "").in(certificate));
    assertEquals(new ClusterName(3, "other"), new ClusterName(1, "other").in(certificate));
  }

  @Tag("extended")
  @Test
  void aNewServerBehavesLikeOneRedis() throws Exception {
    try (ProgramRun server =
        ProgramRun.start(directory, "server --id 1 --data 1 --members " + first)) {
      server.awaitOutput("listens for clients");
      try (RawClient client =
          new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + OFFSET))) {
        Conditions.await("a write", () -> client.call("SET a 1").equals("+OK"));
        assertEquals("+OK", client.call("MSET a 1 b 2"));
        assertEquals(0, client.info("cluster_enabled"));
        assertTrue(client.call("HELLO").contains("standalone"));
      }
    }
  }

  @Tag("extended")
  @Test
  void aConvertedDirectoryWithOneGroupKeepsReportingClusterMode() throws Exception {
    ServerOptions options = founder(1, 1, first);
    Server.start(options, PaxosNode::start).close();
    Files.createFile(options.data().resolve("journey").resolve("converted"));
    try (Server server = Server.start(options, PaxosNode::start);
        RawClient client = new RawClient(server.clientAddress())) {
      Conditions.await("cluster mode", () -> client.info("cluster_enabled") == 1);
    }
  }

  @Tag("extended")
  @Test
  void oldCommandLinesStartAndJoinAClusterWithThreeGroups() throws Exception {
    try (Server founded = Server.start(founder(1, 3, first), PaxosNode::start)) {
      founded.node().ready().get(60, TimeUnit.SECONDS);
    }
    String join = " --address 127.0.0.1:" + (port + 1) + " --follow " + first;
    try (ProgramRun one =
        ProgramRun.start(directory, "server --id 1 --data 1 --members " + first)) {
      one.awaitOutput("listens for clients");
      try (ProgramRun two = ProgramRun.start(directory, "server --id 2 --data 2" + join)) {
        two.awaitOutput("listens for clients");
        try (RawClient founder =
                new RawClient(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port + OFFSET));
            RawClient joined =
                new RawClient(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 1 + OFFSET))) {
          Conditions.await("a write", () -> founder.call("SET a 1").equals("+OK"));
          assertTrue(founder.call("MSET a 1 b 2").startsWith("-CROSSSLOT"));
          Conditions.await(
              "the key on the new server", () -> joined.call("INFO").contains("db0:keys=1,"));
        }
      }
    }
  }

  private ServerOptions founder(int id, int groups, String... members) {
    return ServerOptions.of(id, List.of(members), directory.resolve("" + id), groups, 0, LEASE);
  }

  private ServerOptions follower() {
    return ServerOptions.following(
        Member.parse(second), List.of(first), directory.resolve("2"), 2, 0, LEASE);
  }

  private static ClientOptions clients(String password, boolean redirect) {
    return new ClientOptions(
        password, redirect, 10, 1 << 20, ClientAuth.REQUIRE, Discovery.DEFAULT);
  }
}
