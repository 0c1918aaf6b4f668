package io.github.skywalker.examples.journey;

import static io.github.skywalker.examples.journey.ReleasedSetHaltWriter.CLOSED;
import static io.github.skywalker.examples.journey.ReleasedSetHaltWriter.LIST;
import static io.github.skywalker.examples.journey.ReleasedSetHaltWriter.RESTARTED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.HostedReplicas;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a cluster continues with every write after {@code SET} with {@code GET} has halted it
 * in version 0.4.0. {@link ReleasedSetHaltWriter} describes and writes the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedSetHaltTest {

  @TempDir Path directory;

  /** New addresses, because the stored ones may be in use. */
  private final List<Address> addresses =
      Stream.generate(() -> new Address("127.0.0.1", FreePorts.find())).limit(3).toList();

  private final List<Integer> clientPorts = Stream.generate(FreePorts::find).limit(3).toList();
  private final List<HostedReplicas> replicas = new ArrayList<>();
  private final Closer closer = Closer.create();

  @BeforeEach
  void unpack() throws IOException {
    Releases.unpack(Path.of("src/test/resources/released-set-halt/0.4.0.zip"), directory);
  }

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  @Test
  void theReplicasThatHaveThrownBecomeEqualToTheOneThatHasExecutedTheCommand() throws Exception {
    assertContinues(CLOSED);
  }

  @Test
  void aClusterContinuesAfterTheCommandHasThrownOnAllServers() throws Exception {
    assertContinues(RESTARTED);
  }

  private void assertContinues(String cluster) throws Exception {
    for (int server = 0; server < 3; server++) {
      start(directory.resolve(cluster), server);
    }
    assertAllHoldEveryWrite();
  }

  private void assertAllHoldEveryWrite() throws Exception {
    List<RawClient> clients = List.of(connect(0), connect(1), connect(2));
    for (RawClient client : clients) {
      assertEquals("[0, 1, 2]", client.ask("LRANGE", LIST, "0", "-1").toString());
      assertEquals("new", client.ask("GET", "key").toString());
    }
    // A server answers through the master before it has opened its own replica.
    Await.slowly(60, "open replicas")
        .until(() -> replicas.stream().noneMatch(ofServer -> ofServer.databases().isEmpty()));
    Await.slowly(60, "equal replicas").until(this::digests, digests -> digests.size() == 1);

    String old = "new";
    for (RawClient client : clients) {
      assertEquals(old, client.ask("SET", "key", old + "er", "GET").toString());
      old += "er";
    }
  }

  private Set<String> digests() throws IOException {
    Set<String> digests = new HashSet<>();
    for (HostedReplicas ofServer : replicas) {
      Database database = Iterables.getOnlyElement(ofServer.databases().values());
      try (StateDigest digest = database.stateDigest().orElseThrow()) {
        digests.add(HexFormat.of().formatHex(digest.compute()));
      }
    }
    return digests;
  }

  private void start(Path cluster, int server) throws IOException {
    ServerOptions options =
        ServerOptions.joining(
            addresses.get(server),
            ReleasedSetHaltWriter.dataOf(cluster, server),
            1,
            clientPorts.get(server),
            Duration.ofSeconds(2));
    JoinOptions join = new JoinOptions(addresses, "default", 3, Duration.ofMinutes(5), false);
    Server started =
        Server.join(
            options,
            join,
            ClientOptions.DEFAULT,
            node -> {
              replicas.add(replicasOf(node));
              return PaxosNode.start(node);
            });
    closer.register(started::close);
  }

  private static HostedReplicas replicasOf(NodeOptions node) {
    return (HostedReplicas) node.managed().orElseThrow().groupTypes().get(HostedReplicas.TYPE);
  }

  /** Connects to a server, and waits until it accepts a write. */
  private RawClient connect(int server) throws IOException {
    RawClient client =
        new RawClient(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPorts.get(server)),
            Duration.ofSeconds(60));
    closer.register(client::close);
    Await.slowly(60, "server " + server).until(() -> client.call("SET probe any"), "+OK"::equals);
    return client;
  }
}
