package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node owns its address before it serves connections there. */
@ExtendWith(NoLeaks.class)
@Tag("real-time")
class BoundAddressTest {

  private static final Admission ALL =
      hello -> CompletableFuture.completedFuture(Admission.Verdict.ADMITTED);

  private static final Network.Receiver NOBODY =
      new Network.Receiver() {
        @Override
        public void received(int node, int boot, Envelope message) {}

        @Override
        public void connected(Member peer, int boot) {}

        @Override
        public void disconnected(int node) {}
      };

  private final Member self = new Member(71, "127.0.0.1", FreePorts.find());
  private final SocketLoop loop = new SocketLoop("skywalker-network-71", Clock.SYSTEM);

  @AfterEach
  void closeLoop() {
    loop.close();
  }

  @Test
  void connectionsAreClosedUntilTheAddressIsOpened() throws Exception {
    BoundAddress address = NettyAddress.bind(loop, options());
    try (RawNode early = RawNode.to(self)) {
      assertTrue(early.isClosedByOther());
    }
    assertThrows(IOException.class, () -> NettyAddress.bind(loop, options()));
    Network network = address.open(Messages.dataId(71), 5, ALL, NOBODY);
    address.close(); // Has no effect, because the network owns the address now.
    try (RawNode later = RawNode.greeting(self, Messages.hello(4, 71).build())) {
      assertEquals(5, later.readHello().getBoot());
    }
    network.close();
    assertFree();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPeerDoesNotRefuseANodeThatStillReadsItsLog(boolean hasTls, @TempDir Path directory)
      throws Exception {
    TestNode.Setup setup = new TestNode.Setup(1);
    if (hasTls) {
      TlsOptions files = new TestAuthority("authority").issueNode(directory, Messages.CLUSTER, 1);
      setup.options(options -> options.tls(files));
    }
    BoundAddress starting = NettyAddress.bind(loop, options());
    try (starting;
        TestNode peer = setup.start()) {
      peer.network.setMembers(List.of(self));
      Await.until("an attempt has failed", () -> peer.network.failure(71).isPresent());

      assertEquals(Map.of(), peer.refused);
      String failure = peer.network.failure(71).orElseThrow();
      assertTrue(failure.contains("it has closed the connection"), failure);
    }
  }

  @Test
  void aPeerWarnsOfAnAddressThatAcceptsAndStaysSilent() throws Exception {
    try (LogLines lines = new LogLines(Reporter.class);
        RawServer silent = new RawServer(2);
        TestNode peer =
            new TestNode.Setup(1).timeouts(new Timeouts(2_000, 200, 10_000, 5_000)).start()) {
      peer.network.know(silent.member);
      peer.awaitRefused("node 2: the handshake took longer");
      assertEquals(1, lines.count("WARN", "node 2: the handshake took longer"));
    }
  }

  @Test
  void anAddressThatIsNotOpenedIsFreedByClosingIt() throws Exception {
    BoundAddress address = NettyAddress.bind(loop, options());
    assertThrows(IOException.class, this::assertFree);
    address.close();
    address.close();
    assertFree();
    assertThrows(
        IllegalStateException.class, () -> address.open(Messages.dataId(71), 1, ALL, NOBODY));
  }

  private void assertFree() throws IOException {
    new ServerSocket(self.port(), 1, InetAddress.getLoopbackAddress()).close();
  }

  private NodeOptions options() {
    return NodeOptions.builder()
        .self(self)
        .dataDirectory(Path.of("nowhere"))
        .clusterName(Messages.CLUSTER)
        .build();
  }
}
