package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.node.PortCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the choices that a node needs beyond loopback. No test opens a port. */
@Tag("real-time")
final class OpenPortTest {

  @TempDir Path directory;

  private static NodeOptions.Builder at(String host) {
    return NodeOptions.builder().self(new Member(1, host, 7001));
  }

  static Stream<NodeOptions.Builder> beyondLoopback() {
    ManagedOptions.Builder joins = ManagedOptions.builder().join("192.0.2.2:7001");
    return Stream.of(
        at("192.0.2.1"),
        at("2001:db8::1"),
        at("127.0.0.1").listen(new InetSocketAddress(7001)),
        at("127.0.0.1").listen(InetSocketAddress.createUnresolved("later", 7001)),
        NodeOptions.builder().managed(joins.ephemeral(true).build()),
        NodeOptions.builder().managed(joins.ephemeral(false).address("192.0.2.1:7001").build()));
  }

  private NodeOptions build(NodeOptions.Builder node) {
    return node.dataDirectory(directory.resolve("data")).build();
  }

  private String refusal(NodeOptions.Builder node) {
    return assertThrows(IOException.class, () -> PortCheck.checked(build(node))).getMessage();
  }

  private String name(NodeOptions.Builder node) throws IOException {
    return PortCheck.checked(build(node)).clusterName();
  }

  private TlsOptions certificate(String... clusters) {
    return new TestAuthority("authority")
        .issue(directory.resolve("tls"), Stream.of(clusters).map(TlsOptions::nodeUri).toList());
  }

  @ParameterizedTest
  @MethodSource("beyondLoopback")
  void theRefusalNamesAllChoices(NodeOptions.Builder node) {
    String refusal = refusal(node);
    for (String choice :
        List.of("skywalker certificates", "NodeOptions.tls", "--trusted-network", "clusterName")) {
      assertTrue(refusal.contains(choice), refusal);
    }
  }

  @Test
  void aNodeIsRefusedBeforeItWritesAnything() {
    NodeOptions options = build(at("192.0.2.1"));
    String expected = refusal(at("192.0.2.1"));
    assertEquals(
        expected, assertThrows(IOException.class, () -> PaxosNode.start(options)).getMessage());
    assertEquals(
        expected,
        assertThrows(
                IOException.class,
                () -> Visits.beforeStart(options, () -> new byte[0], (node, id) -> {}))
            .getMessage());
    assertFalse(Files.exists(options.dataDirectory()));
  }

  @Test
  void protectionAndANameAreBothNeeded() throws IOException {
    assertFalse(refusal(at("192.0.2.1").trustedNetwork(true)).contains("TLS"));
    assertFalse(refusal(at("192.0.2.1").clusterName("shop")).contains("clusterName"));
    assertEquals("skywalker", name(at("192.0.2.1").trustedNetwork(true).clusterName("skywalker")));
  }

  @Test
  void onLoopbackANodeNeedsNoSetting() throws IOException {
    assertEquals("skywalker", name(at("127.0.0.1")));
    assertEquals("skywalker", name(at("::1")));
    assertEquals(
        "skywalker",
        name(
            at("192.0.2.1").listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 7001))));
  }

  @Test
  void aCertificateGivesItsNameUnlessAnotherOneIsSet() throws IOException {
    assertEquals("a b+", name(at("192.0.2.1").tls(certificate("a b+"))));
    assertEquals("own", name(at("192.0.2.1").tls(certificate("shop")).clusterName("own")));
    assertEquals("skywalker", name(at("127.0.0.1").tls(certificate("old")).tlsClusterName("old")));
    assertTrue(refusal(at("192.0.2.1").tls(certificate("a", "b"))).contains("clusterName"));
  }
}
