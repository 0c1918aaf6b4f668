package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.controllers.health.CertificateCheck;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that connect only to nodes with a certificate for their id. */
@Tag("real-time")
final class SecureNodeTest {

  private static final String CLUSTER = "skywalker";
  private static final TestAuthority AUTHORITY = new TestAuthority("authority");

  @TempDir Path directory;

  private final Map<String, Integer> refused = new ConcurrentHashMap<>();

  private TestCluster cluster() throws IOException {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.nodeOptions =
        options -> {
          int id = options.build().self().nodeId();
          return TestCluster.withLongLease(options)
              .tls(AUTHORITY.issueNode(directory.resolve("tls-" + id), CLUSTER, id))
              .observer(
                  new NodeObserver() {
                    @Override
                    public void refused(String peer, String reason) {
                      refused.merge(reason, 1, Integer::sum);
                    }
                  });
        };
    return cluster;
  }

  @Test
  @Tag("extended")
  void aClusterWithCertificatesWorksAndRefusesConnectionsWithoutThem() throws Exception {
    try (TestCluster cluster = cluster().startFounders()) {
      // At the master, because a forwarded proposal may be repeated and take a further instance.
      assertEquals(Status.OK, cluster.propose(cluster.master(), "before").status());
      cluster.catchUp(1);
      GroupReport before = LocalReplica.of(cluster.node(1), 0).report();

      // A process with the key of node 3 can pass neither for node 2 nor for a new node.
      TlsFiles stolen =
          TlsFiles.read(
              new TlsOptions(
                  directory.resolve("tls-3").resolve("cert.pem"),
                  directory.resolve("tls-3").resolve("key.pem"),
                  directory.resolve("tls-3").resolve("authority.pem")));
      for (int claimed : List.of(2, 9)) {
        try (Stranger stranger = Stranger.at(cluster.member(1), stolen)) {
          String refusal = stranger.greet(Stranger.hello(claimed, 1).build());
          assertTrue(refusal.contains("does not name node " + claimed), refusal);
        }
      }
      // A process without a certificate gets no reason for its refusal.
      try (Stranger stranger = Stranger.at(cluster.member(1))) {
        assertThrows(Exception.class, () -> stranger.greet(Stranger.hello(2, 1).build()));
      }
      TestCluster.await(() -> refused.containsKey("it does not speak TLS"));

      GroupReport after = LocalReplica.of(cluster.node(1), 0).report();
      assertEquals(before.promised(), after.promised());
      assertEquals(before.chosenUpTo(), after.chosenUpTo());
      assertEquals(before.master(), after.master());
      // The refused connection must not have recorded a data id for node 9, as the true node 9
      // would then be refused.
      try (Stranger ninth =
          Stranger.at(
              cluster.member(1),
              TlsFiles.read(AUTHORITY.issueNode(directory.resolve("tls-9"), CLUSTER, 9)))) {
        String refusal =
            ninth.greet(
                Stranger.hello(9, 1)
                    .setDataId(com.google.protobuf.ByteString.copyFromUtf8("true"))
                    .build());
        assertEquals("", refusal);
      }
      assertEquals(Status.OK, cluster.propose(2, "after").status());
    }
  }

  @Test
  @Tag("extended")
  void aCertificateThatExpiresSoonIsReportedUntilItIsRenewed() throws Exception {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    List<String> names = List.of(TlsOptions.nodeUri(CLUSTER, 1));
    Instant from = Instant.now().minus(Duration.ofDays(300)).truncatedTo(ChronoUnit.SECONDS);
    Instant end = from.plus(Duration.ofDays(320));
    NodeOptions options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory.resolve("data"))
            .segmentBytes(4 << 20)
            .diskReserveBytes(1 << 20)
            .tls(AUTHORITY.issue(directory.resolve("tls"), names, from, end))
            .build();
    try (LogLines lines = new LogLines(CertificateCheck.class);
        Node node = PaxosNode.start(options)) {
      TestCluster.await(() -> lines.count("WARN", "expires at " + end) == 1);
      assertEquals(Optional.of(end), node.statistics().certificateExpiry());
      List<String> shown =
          node.control().report(1, ClusterControl.GroupSelection.NONE).join().warnings();
      assertTrue(shown.get(0).contains("expires at " + end), shown::toString);

      AUTHORITY.issue(directory.resolve("tls"), names, from, end.plus(Duration.ofDays(300)));
      TestCluster.await(() -> node.health().warnings().isEmpty());
    }
  }
}
