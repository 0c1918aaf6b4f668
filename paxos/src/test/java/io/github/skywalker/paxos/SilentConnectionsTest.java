package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.io.Closer;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Relay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes and a client with real sockets, behind proxies. Rules B1, B2, B4. */
@Tag("extended")
@Tag("real-time")
final class SilentConnectionsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String HOST = "127.0.0.1";

  private final Closer closer = Closer.create();
  private final List<Node> nodes = new ArrayList<>();
  private final List<Relay> proxies = new ArrayList<>();
  private GroupHandle group;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    List<Integer> ports = Stream.generate(FreePorts::find).limit(3).toList();
    String[] addresses = ports.stream().map(port -> HOST + ":" + port).toArray(String[]::new);
    for (int port : ports) {
      InetSocketAddress own = new InetSocketAddress(LOOPBACK, FreePorts.find());
      proxies.add(closer.register(new Relay(new InetSocketAddress(LOOPBACK, port), own)));
      Node node =
          PaxosNode.start(
              NodeOptions.builder()
                  .dataDirectory(directory.resolve("node-" + port))
                  .segmentBytes(4 << 20)
                  .diskReserveBytes(1 << 20)
                  .listen(own)
                  .managed(
                      ManagedOptions.builder()
                          .address(HOST + ":" + port)
                          .join(addresses)
                          .foundingDelay(Duration.ZERO)
                          .maxClients(10)
                          .groupType("type", options -> options.machine(execution -> null))
                          .build())
                  .build());
      closer.register(node::close);
      nodes.add(node);
    }
    for (Node node : nodes) {
      node.ready().get(60, TimeUnit.SECONDS);
    }
    nodes.get(0).group("group").create("type", 3).get();
    Client client = Client.connect(addresses);
    closer.register(client::close);
    group = client.group("group");
    assertEquals(Status.OK, group.propose(new byte[1]).get().status());
  }

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  private boolean isServing(GroupHandle handle) {
    for (Node node : nodes) {
      assertFalse(node.health().toString().contains("recover-"), node.health()::toString);
    }
    return handle.propose(new byte[1]).join().status() == Status.OK;
  }

  @Test
  void nodesAndClientsReplaceAllTheirConnections() {
    proxies.forEach(Relay::silenceOpenConnections);

    Wait.seconds(40).until(() -> isServing(group));
  }

  @Test
  void theOtherNodesReplaceTheConnectionsToOneNode() {
    proxies.get(0).silenceOpenConnections();

    Wait.seconds(10).until(() -> !nodes.get(0).health().isReady());
    Wait.seconds(40).until(() -> isServing(nodes.get(0).group("group")));
  }
}
