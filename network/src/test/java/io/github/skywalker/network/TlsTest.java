package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.LogLines;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests connections with valid certificates, with invalid ones and without any. */
@ExtendWith(NoLeaks.class)
@Tag("extended")
@Tag("real-time")
class TlsTest {

  private static final TestAuthority AUTHORITY = new TestAuthority("authority");

  /** An authority with the same name as the trusted one and another key. */
  private static final TestAuthority IMPOSTOR = new TestAuthority("authority");

  private static final TestAuthority SECOND = new TestAuthority("second");

  @TempDir Path directory;

  private final AtomicInteger admissions = new AtomicInteger();

  private TlsOptions files(int node) {
    return AUTHORITY.issueNode(directory.resolve("node-" + node), Messages.CLUSTER, node);
  }

  private TestNode.Setup setup(int id) {
    return new TestNode.Setup(id)
        .options(o -> o.tls(files(id)))
        .timeouts(new Timeouts(2_000, 5_000, 10_000, 20))
        .admission(hello -> {
          admissions.incrementAndGet();
          return CompletableFuture.completedFuture(Admission.Verdict.ADMITTED);
        });
  }

  @Test
  void nodesWithCertificatesTalk() {
    try (TestNode a = setup(1).start();
        TestNode b = setup(2).start()) {
      TestNode.join(a, b);
      Envelope large = Messages.value(new byte[3 << 20]);
      a.send(b, large);
      b.awaitReceived(1);
      assertEquals(new TestNode.Received(1, 1, large), b.received.element());
      for (int i = 0; i < 1_000; i++) {
        b.send(a, Messages.number(i));
      }
      a.awaitReceived(1_000);
      assertEquals(999, Messages.numberOf(List.copyOf(a.received).get(999).message()));
      a.network.send(2, Network.Lane.BULK, Messages.number(7));
      b.awaitReceived(2);
      assertEquals(0, a.refused.size() + b.refused.size());
    }
  }

  static Stream<Arguments> intruders() {
    Instant now = Instant.now();
    List<String> ofNode2 = List.of(TlsOptions.nodeUri(Messages.CLUSTER, 2));
    Instant yesterday = now.minus(Duration.ofDays(1));
    Instant tomorrow = now.plus(Duration.ofDays(1));
    return Stream.of(
        Arguments.of(
            "of an unknown authority", IMPOSTOR, ofNode2, yesterday, tomorrow, "untrusted"),
        Arguments.of("expired", AUTHORITY, ofNode2, yesterday, now.minusSeconds(60), "expired"),
        Arguments.of("not valid yet", AUTHORITY, ofNode2, now.plusSeconds(600), tomorrow, "yet"),
        Arguments.of(
            "of another node",
            AUTHORITY,
            List.of(TlsOptions.nodeUri(Messages.CLUSTER, 3), TlsOptions.nodeUri("else", 2)),
            yesterday,
            tomorrow,
            "does not name node 2"),
        Arguments.of("of a client", AUTHORITY, List.of(), yesterday, tomorrow, "does not name"));
  }

  /** Issues a certificate for an intruder who trusts the certificates of the nodes. */
  private TlsOptions intruder(TestAuthority by, List<String> names, Instant from, Instant until) {
    TlsOptions files = by.issue(directory.resolve("intruder"), names, from, until);
    TlsOptions good = AUTHORITY.issueNode(directory.resolve("good"), Messages.CLUSTER, 9);
    return new TlsOptions(files.certificate(), files.key(), good.authority());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("intruders")
  void aClientWithAnInvalidCertificateIsRefusedBeforeItsMessageIsRead(
      String fault,
      TestAuthority by,
      List<String> names,
      Instant from,
      Instant until,
      String reason)
      throws IOException {
    TlsFiles files = TlsFiles.read(intruder(by, names, from, until));
    try (LogLines lines = new LogLines(Reporter.class);
        TestNode node = setup(1).start()) {
      for (int i = 1; i <= 2; i++) {
        try (RawNode raw = new RawNode(connect(files, node.self))) {
          raw.send(RawNode.frame(Messages.hello(2, 1).build()));
          assertTrue(raw.isClosedByOther());
        } catch (IOException refusedAlready) {
          // The node has closed the connection before the message was written.
        }
        int count = i;
        Await.until("the refusal is counted", () -> node.refusals(reason) == count);
      }
      assertUntouched(node);
      assertEquals(1, lines.texts().size(), () -> "" + lines.texts());
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("intruders")
  void aServerWithAnInvalidCertificateReceivesNothing(
      String fault,
      TestAuthority by,
      List<String> names,
      Instant from,
      Instant until,
      String reason)
      throws IOException {
    TlsFiles files = TlsFiles.read(intruder(by, names, from, until));
    try (TestNode node = setup(1).start();
        SSLServerSocket server =
            (SSLServerSocket) files.context().getServerSocketFactory().createServerSocket(0)) {
      server.setSoTimeout(Await.SECONDS * 1_000);
      node.network.know(new Member(2, "127.0.0.1", server.getLocalPort()));
      try (Socket accepted = server.accept()) {
        assertEquals(0, readAll(accepted));
      }
      node.awaitRefused(reason);
      assertUntouched(node);
    }
  }

  private static int readAll(Socket socket) {
    try {
      return socket.getInputStream().readAllBytes().length;
    } catch (IOException refused) {
      return 0;
    }
  }

  @Test
  void plaintextIsRefusedAndCountedByBothEnds() throws IOException {
    try (LogLines lines = new LogLines(Reporter.class);
        TestNode secure = setup(1).start();
        TestNode plain = TestNode.start(2)) {
      secure.network.know(plain.self);
      plain.network.know(secure.self);
      secure.awaitRefused(Tls.PLAINTEXT);
      plain.awaitRefused("a frame has an invalid length");
      for (int i = 0; i < 2; i++) {
        try (RawNode raw = RawNode.greeting(secure.self, Messages.hello(2, 1).build())) {
          assertTrue(raw.isClosedByOther());
        }
      }
      Await.until(
          "each refusal is counted",
          () -> secure.refusals("a connection from 127.0.0.1: it does") >= 2);
      assertUntouched(secure);
      assertTrue(plain.events.isEmpty());
      long logged =
          lines.texts().stream().filter(line -> line.contains("from 127.0.0.1: it does")).count();
      assertEquals(1, logged, () -> "" + lines.texts());
    }
  }

  @Test
  void clientsWithoutACertificateOrWithAnOlderProtocolAreRefused() throws IOException {
    TlsFiles good = TlsFiles.read(files(2));
    try (TestNode node = setup(1).start()) {
      try (SSLSocket older = connect(good, node.self)) {
        older.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThrows(IOException.class, older::startHandshake);
      }
      node.awaitRefused("the TLS handshake failed");
      assertThrows(IOException.class, () -> withoutCertificate(node.self));
      Await.until("both are counted", () -> node.refusals("the TLS handshake failed") == 2);
      assertUntouched(node);
    }
  }

  /** Connects with a client that trusts the node and has no certificate. */
  private void withoutCertificate(Member node) throws Exception {
    java.security.KeyStore trusted = java.security.KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (var in = Files.newInputStream(files(2).authority())) {
      trusted.setCertificateEntry(
          "a", java.security.cert.CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    var trust = javax.net.ssl.TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    var context = javax.net.ssl.SSLContext.getInstance("TLSv1.3");
    context.init(null, trust.getTrustManagers(), null);
    try (Socket socket = context.getSocketFactory().createSocket(node.host(), node.port())) {
      socket.getOutputStream().write(1);
      socket.getInputStream().read();
    }
  }

  @Test
  void anIncompleteTlsHandshakeTimesOut() throws IOException {
    try (TestNode node = setup(1).timeouts(new Timeouts(2_000, 300, 10_000, 5_000)).start();
        RawNode raw = RawNode.to(node.self)) {
      raw.send(new byte[] {22, 3, 1, 2, 0, 1, 0});
      assertTrue(raw.isClosedByOther());
      node.awaitRefused("handshake took longer");
      assertUntouched(node);
    }
  }

  @Test
  void aDamagedTlsHandshakeClosesOnlyItsOwnConnection() throws IOException {
    try (TestNode node = setup(1).start();
        TestNode other = setup(3).start();
        RawNode raw = RawNode.to(node.self)) {
      TestNode.join(node, other);
      raw.send(new byte[] {22, 3, 1, 0, 4, 1, 2, 3, 4, 5, 6, 7, 8});
      assertTrue(raw.isClosedByOther());
      other.send(node, Messages.number(1));
      node.awaitReceived(1);
      assertEquals(1, other.events.size(), () -> "" + other.events);
    }
  }

  @Test
  void changedFilesAreUsedAndARenewalReplacesTheOpenConnections() throws Exception {
    TlsFiles intruder =
        TlsFiles.read(
            intruder(
                SECOND,
                List.of(TlsOptions.nodeUri(Messages.CLUSTER, 2)),
                Instant.now().minusSeconds(60),
                Instant.now().plusSeconds(600)));
    try (TestNode node = setup(1).start();
        TestNode other = setup(3).start()) {
      TestNode.join(node, other);
      assertTrue(isRefused(intruder, node));

      // The authority of the intruder is added to the trusted ones.
      Files.writeString(
          directory.resolve("node-1").resolve("authority.pem"),
          Files.readString(directory.resolve("intruder").resolve("authority.pem")),
          StandardOpenOption.APPEND);
      Await.until("the intruder is accepted", () -> !isRefused(intruder, node));

      assertEquals(1, other.events.size(), () -> "" + other.events);

      // The certificate of the node is renewed. For a moment, the key does not belong to it.
      Certificate before = certificateOf(intruder, node);
      Path renewed = directory.resolve("renewed");
      AUTHORITY.issueNode(renewed, Messages.CLUSTER, 1);
      for (String name : List.of("cert.pem", "key.pem")) {
        Files.writeString(
            directory.resolve("node-1").resolve(name), Files.readString(renewed.resolve(name)));
      }
      Await.until(
          "the new certificate is used", () -> !before.equals(certificateOf(intruder, node)));

      Await.until(
          "the connections are replaced",
          () -> other.events.size() >= 3 && other.connected.containsKey(1));
      assertEquals(0, other.refused.size(), () -> "" + other.refused);
    }
  }

  @Test
  void anOpenConnectionEndsWhenItsAuthorityIsNoLongerTrusted() throws Exception {
    Path trusted = directory.resolve("node-1").resolve("authority.pem");
    TlsOptions second = SECOND.issueNode(directory.resolve("second"), Messages.CLUSTER, 2);
    try (TestNode node = setup(1).start();
        RawNode raw = greet(TlsFiles.read(files(2)), node)) {
      Files.writeString(trusted, Files.readString(second.authority()));
      assertTrue(raw.isClosedByOther());
      node.awaitRefused("the open connection with 127.0.0.1: " + Tls.UNKNOWN_AUTHORITY);
    }
  }

  @Test
  void anOpenConnectionEndsWhenItsCertificateExpires() throws Exception {
    List<String> names = List.of(TlsOptions.nodeUri(Messages.CLUSTER, 2));
    try (TestNode node = setup(1).start()) {
      Instant now = Instant.now();
      TlsOptions brief = intruder(AUTHORITY, names, now.minusSeconds(60), now.plusSeconds(8));
      try (RawNode raw = greet(TlsFiles.read(brief), node)) {
        node.awaitRefused("the open connection with 127.0.0.1: " + Tls.EXPIRED);
        assertTrue(raw.isClosedByOther());
      }
    }
  }

  private static RawNode greet(TlsFiles files, TestNode node) throws IOException {
    RawNode raw = new RawNode(connect(files, node.self));
    raw.send(RawNode.frame(Messages.hello(2, 1).build()));
    assertEquals("", raw.readHello().getRefusal());
    return raw;
  }

  @Test
  void aNodeThatAllowsPlainConnectionsTalksWithBothKindsOfPeers() {
    try (TestNode both = setup(1).options(o -> o.tls(files(1)).tlsAllowPlain(true)).start();
        TestNode plain = TestNode.start(2);
        TestNode secure = setup(4).start()) {
      for (TestNode peer : List.of(plain, secure)) {
        TestNode.join(both, peer);
        both.network.send(peer.self.nodeId(), Network.Lane.BULK, Messages.number(1));
        peer.awaitReceived(1);
        peer.send(both, Messages.number(2));
      }
      both.awaitReceived(2);
      assertEquals(0, both.refused.size() + secure.refused.size());
    }
  }

  @Test
  void aBadCertificateIsNoReasonToConnectWithoutTls() {
    TlsOptions foreign = SECOND.issueNode(directory.resolve("second"), Messages.CLUSTER, 2);
    try (TestNode node = setup(1).options(o -> o.tls(files(1)).tlsAllowPlain(true)).start();
        TestNode other = setup(2).options(o -> o.tls(foreign).tlsAllowPlain(true)).start()) {
      node.network.know(other.self);
      Await.until("several attempts have failed", () -> node.refusals(Tls.UNKNOWN_AUTHORITY) >= 3);
      assertUntouched(other);
    }
  }

  @Test
  void invalidNewFilesAreLoggedOnceAndNotUsed() throws Exception {
    TlsFiles good = TlsFiles.read(files(2));
    try (LogLines lines = new LogLines(Reporter.class);
        TestNode node = setup(1).start()) {
      // A file that is overwritten is empty at first, which would be logged as another fault.
      Files.move(
          Files.writeString(directory.resolve("invalid.pem"), "nothing"),
          directory.resolve("node-1").resolve("cert.pem"),
          StandardCopyOption.ATOMIC_MOVE);
      Await.until("the fault is logged", () -> !lines.texts().isEmpty());
      Certificate used = certificateOf(good, node);
      assertNotEquals(null, used);
      assertEquals(1, lines.texts().size());
      assertTrue(lines.texts().get(0).contains("cert.pem"), () -> "" + lines.texts());
    }
  }

  @Test
  void aNodeDoesNotStartWithTheCertificateOfAnotherOne() {
    TestNode.Setup wrong = new TestNode.Setup(1).options(o -> o.tls(files(2)));
    Exception refused = assertThrows(RuntimeException.class, wrong::start);
    assertTrue(refused.getMessage().contains("cert.pem"), refused::getMessage);
    assertTrue(refused.getMessage().contains("skywalker://test/node/1"), refused::getMessage);
  }

  @Test
  void aCertificateForServersOnlyIsReportedByBothNodes() {
    TlsOptions files = AUTHORITY.issueServer(directory.resolve("server"), Messages.CLUSTER, 2);
    try (LogLines lines = new LogLines(Reporter.class);
        TestNode node = setup(1).start();
        TestNode restricted = setup(2).options(o -> o.tls(files)).start()) {
      assertEquals(1, lines.texts().size(), () -> "" + lines.texts());
      String own = lines.texts().get(0);
      assertTrue(own.contains(files.certificate().toString()), own);
      assertTrue(own.contains("does not allow both serverAuth and clientAuth"), own);

      restricted.network.know(node.self);
      node.awaitRefused("Extended key usage does not permit use for TLS client authentication");
      assertEquals(0, node.refusals("authority"));
      assertUntouched(node);
    }
  }

  @Test
  void withoutTlsANodeListensOnlyOnItsConfiguredAddress() throws IOException {
    Platform.assumeLoopbackAddress("127.0.0.2");
    try (TestNode node = TestNode.start(1)) {
      RawNode.to(node.self).close();
      Member elsewhere = new Member(1, "127.0.0.2", node.self.port());
      assertThrows(IOException.class, () -> RawNode.to(elsewhere).close());
    }
  }

  private static SSLSocket connect(TlsFiles files, Member node) throws IOException {
    return (SSLSocket) files.context().getSocketFactory().createSocket(node.host(), node.port());
  }

  private static boolean isRefused(TlsFiles files, TestNode node) {
    try (RawNode raw = new RawNode(connect(files, node.self))) {
      raw.send(RawNode.frame(Messages.hello(2, 1).build()));
      return !raw.readHello().getRefusal().isEmpty();
    } catch (IOException refused) {
      return true;
    }
  }

  private static Certificate certificateOf(TlsFiles files, TestNode node) {
    try (SSLSocket socket = connect(files, node.self)) {
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }

  /**
   * Checks that the refused program had no effect: no admission check, no message and no connection
   * event.
   */
  private void assertUntouched(TestNode node) {
    assertEquals(0, admissions.get());
    assertTrue(node.events.isEmpty() && node.received.isEmpty());
  }
}
