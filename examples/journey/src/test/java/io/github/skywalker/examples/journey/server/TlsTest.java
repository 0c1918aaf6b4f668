package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.libraries.Programs;
import io.github.skywalker.examples.journey.protocol.Utf8;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests TLS between clients and a server. */
@Tag("extended")
@Tag("real-time")
public class TlsTest {

  private static final int MILLIS = 20_000;
  private static final TestAuthority AUTHORITY = new TestAuthority("authority");
  private static final TestAuthority OTHER_AUTHORITY = new TestAuthority("authority");

  @TempDir Path directory;

  private Server server;

  @BeforeEach
  void start() throws IOException {
    start(ClientAuth.REQUIRE);
  }

  private void start(ClientAuth certificates) throws IOException {
    ServerOptions options =
        ServerOptions.of(
                1,
                List.of("1=127.0.0.1:7001"),
                directory.resolve("data"),
                3,
                FreePorts.find(),
                Duration.ofSeconds(2))
            .withTls(AUTHORITY.issueNode(directory.resolve("server"), "journey-3-groups", 1));
    server =
        Server.start(
            options,
            new ClientOptions("", false, 10, 1 << 20, certificates, Discovery.DEFAULT),
            FakeNode::start);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void aClientWithACertificateIsServed() throws IOException {
    try (Servers.Connection client =
        connect(AUTHORITY.issue(directory.resolve("client"), List.of()))) {
      assertInstanceOf(Answer.Simple.class, call(client, "SET", "k", "v"));
      assertInstanceOf(Answer.Bulk.class, call(client, "GET", "k"));
      // This value needs more than one TLS record.
      assertInstanceOf(Answer.Simple.class, call(client, "SET", "k", "v".repeat(100_000)));
      assertEquals(
          100_000, assertInstanceOf(Answer.Bulk.class, call(client, "GET", "k")).bytes().length);
    }
  }

  @ParameterizedTest
  @CsvSource({"NONE, TLSv1.3", "OPTIONAL, TLSv1.2"})
  void aClientWithoutACertificateIsServedOnlyIfThatIsAllowed(
      ClientAuth certificates, String version) throws IOException {
    assertThrows(IOException.class, () -> pingWithoutCertificate(version));
    server.close();
    start(certificates);
    assertEquals("+PONG", pingWithoutCertificate(version));
  }

  @Test
  void redisCliConnectsWithTls() throws Exception {
    TlsOptions files = AUTHORITY.issue(directory.resolve("client"), List.of());
    assertEquals(
        "1",
        Programs.run(
            String.format(
                Locale.ROOT,
                "redis-cli -p %d --tls --cacert %s --cert %s --key %s incr k",
                server.clientAddress().getPort(),
                files.authority(),
                files.certificate(),
                files.key())));
  }

  private String pingWithoutCertificate(String version) throws IOException {
    Path authority = AUTHORITY.issue(directory.resolve("good"), List.of()).authority();
    var trusting =
        (JdkSslContext) SslContextBuilder.forClient().trustManager(authority.toFile()).build();
    try (var socket = (SSLSocket) trusting.context().getSocketFactory().createSocket()) {
      socket.setEnabledProtocols(new String[] {version});
      socket.connect(server.clientAddress(), MILLIS);
      socket.getOutputStream().write("PING\r\n".getBytes(UTF_8));
      byte[] reply = new byte[5];
      new DataInputStream(socket.getInputStream()).readFully(reply);
      return new String(reply, UTF_8);
    }
  }

  static Stream<String> invalidCertificates() {
    return Stream.of("of an unknown authority", "expired");
  }

  @ParameterizedTest
  @MethodSource("invalidCertificates")
  void aClientWithAnInvalidCertificateIsRefused(String what) throws IOException {
    Instant now = Instant.now();
    TestAuthority by = what.equals("expired") ? AUTHORITY : OTHER_AUTHORITY;
    TlsOptions files =
        by.issue(
            directory.resolve("client"),
            List.of(),
            now.minusSeconds(600),
            what.equals("expired") ? now.minusSeconds(60) : now.plusSeconds(600));
    TlsOptions trusting =
        new TlsOptions(
            files.certificate(),
            files.key(),
            AUTHORITY.issue(directory.resolve("good"), List.of()).authority());
    assertThrows(
        IOException.class,
        () -> {
          try (Servers.Connection client = connect(trusting)) {
            call(client, "SET", "k", "v");
          }
        });
    assertTheKeyIsNotThere();
  }

  @Test
  void aClientWithoutTlsIsRefused() throws IOException {
    try (RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      assertThrows(IOException.class, () -> call(client, "SET", "k", "v"));
    }
    try (Socket socket =
        new Socket(server.clientAddress().getAddress(), server.clientAddress().getPort())) {
      socket
          .getOutputStream()
          .write("SET k v\r\n".getBytes(java.nio.charset.StandardCharsets.UTF_8));
      socket.setSoTimeout(MILLIS);
      assertTrue(socket.getInputStream().readAllBytes().length < 32);
    }
    assertTheKeyIsNotThere();
  }

  @Test
  void aServerWithTheCertificateOfAClientIsRefused() throws Exception {
    TlsFiles client = TlsFiles.read(AUTHORITY.issue(directory.resolve("client"), List.of()));
    try (var port = client.context().getServerSocketFactory().createServerSocket(0)) {
      Thread impostor =
          new Thread(() -> {
            try (Socket accepted = port.accept()) {
              accepted.getInputStream().readAllBytes();
            } catch (IOException refused) {
              // The client refuses the connection.
            }
          });
      impostor.start();
      IOException refused =
          assertThrows(
              IOException.class,
              () ->
                  RedisClient.connector(client)
                      .connect(Addresses.parse("127.0.0.1:" + port.getLocalPort()), MILLIS));
      assertTrue(
          refused.getMessage().contains("not that of a journey server"), refused::getMessage);
      impostor.join();
    }
  }

  @Test
  void aServerWithACertificateOfAnUnknownAuthorityIsRefused() throws IOException {
    TlsOptions files = OTHER_AUTHORITY.issue(directory.resolve("client"), List.of());
    assertThrows(IOException.class, () -> connect(files));
  }

  private Servers.Connection connect(TlsOptions files) throws IOException {
    return RedisClient.connector(TlsFiles.read(files)).connect(server.clientAddress(), MILLIS);
  }

  private void assertTheKeyIsNotThere() throws IOException {
    try (Servers.Connection good = connect(AUTHORITY.issue(directory.resolve("good"), List.of()))) {
      assertInstanceOf(Answer.Nil.class, call(good, "GET", "k"));
    }
  }

  private static Answer call(Servers.Connection client, String... words) throws IOException {
    return client.call(Utf8.words(words), MILLIS);
  }
}
