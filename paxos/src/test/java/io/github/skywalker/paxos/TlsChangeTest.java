package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes change to TLS, and to new certificates, while a client calls them. */
@Tag("extended")
@Tag("real-time")
final class TlsChangeTest {

  private static final TestAuthority AUTHORITY = new TestAuthority("authority");
  private static final List<String> OF_NODE = List.of(TlsOptions.nodeUri("skywalker"));
  private static final List<String> OF_CLIENT = List.of(TlsOptions.clientUri("skywalker"));

  @TempDir Path directory;
  private ManagedCluster cluster;
  private TlsOptions ofNodes;
  private TlsOptions ofClient;

  /** The number of acknowledged proposals. */
  private final AtomicInteger written = new AtomicInteger();

  @BeforeEach
  void prepare() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    ofNodes = AUTHORITY.issue(directory.resolve("nodes"), OF_NODE);
    ofClient = AUTHORITY.issue(directory.resolve("client"), OF_CLIENT);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start() throws IOException {
    cluster.startFirst(3).catalog(0).createGroup("a", TYPE, 3).join();
  }

  private Client.Builder client() {
    return Client.builder(cluster.address(0), cluster.address(1), cluster.address(2));
  }

  /** A client that proposes and queries without a pause. Each value must be executed once. */
  private final class Load implements AutoCloseable {
    private final Client client;
    private final CompletableFuture<Void> calls;
    private volatile boolean isStopped;

    Load(Client.Builder options) throws IOException {
      client = options.connect();
      calls = CompletableFuture.runAsync(this::call, task -> new Thread(task, "load").start());
      awaitProgress();
    }

    private void call() {
      RemoteGroup group = client.group("a");
      while (!isStopped) {
        ProposeResult result = group.propose(bytes("x")).join();
        assertEquals(Status.OK, result.status(), result::toString);
        int count = written.incrementAndGet();
        assertEquals(Integer.toString(count), text(result.output()));
        assertEquals(2 * count - 1, group.query(new byte[0]).join().length);
      }
    }

    void awaitProgress() {
      int goal = written.get() + 20;
      Await.seconds(60).until(() -> written.get() >= goal || calls.isDone());
      calls.getNow(null);
    }

    @Override
    public void close() {
      isStopped = true;
      try (client) {
        calls.join();
      }
    }
  }

  private void restartAll(Load load, UnaryOperator<NodeOptions.Builder> options)
      throws IOException {
    cluster.nodeOptions = options;
    for (int place = 0; place < 3; place++) {
      int next = place;
      Await.seconds(60)
          .until(() -> cluster.node(next).control().checkStop(cluster.id(next)).join().isSafe());
      cluster.stop(place);
      cluster.start(place).ready().join();
      cluster.awaitLayout(place, layout -> layout.nodes().stream().allMatch(Layout.Host::isUp));
      load.awaitProgress();
    }
  }

  private boolean someNodeWarns(String words) {
    return cluster.runningNodes().stream()
        .anyMatch(node -> node.health().warnings().toString().contains(words));
  }

  @Test
  void aClusterChangesToTlsByRollingRestartsWithoutAFailedCall() throws IOException {
    start();
    try (Load plain = new Load(client())) {
      restartAll(plain, node -> node.tls(ofNodes).tlsAllowPlain(true));
      Await.seconds(30).until(() -> someNodeWarns("Some are open, from 127.0.0.1"));
    }
    try (Load secure = new Load(client().tls(ofClient))) {
      assertTrue(someNodeWarns("also accepts connections without TLS"));
      restartAll(secure, node -> node.tls(ofNodes));
      Await.seconds(30).until(() -> !someNodeWarns("without TLS"));
    }
    assertThrows(IOException.class, client().timeout(Duration.ofSeconds(2))::connect);
  }

  @Test
  void renewedCertificatesFailNoCall() throws IOException {
    Instant from = Instant.now().minusSeconds(60).truncatedTo(ChronoUnit.SECONDS);
    Instant end = from.plus(Duration.ofDays(90));
    cluster.nodeOptions = node -> node.tls(ofNodes);
    start();
    try (Load load = new Load(client().tls(ofClient))) {
      AUTHORITY.issue(directory.resolve("client"), OF_CLIENT, from, end);
      // All nodes have the same files, so all connections end within one period.
      AUTHORITY.issue(directory.resolve("nodes"), OF_NODE, from, end);
      Await.seconds(30)
          .until(() ->
              cluster.runningNodes().stream()
                  .allMatch(
                      node -> node.statistics().certificateExpiry().equals(Optional.of(end))));
      load.awaitProgress();
    }
  }
}
