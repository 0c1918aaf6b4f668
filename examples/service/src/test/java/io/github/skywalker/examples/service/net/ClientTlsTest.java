package io.github.skywalker.examples.service.net;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientTlsTest {
  @TempDir Path directory;

  private final TestAuthority authority = new TestAuthority("authority");

  private TlsOptions issue(String name) {
    return authority.issue(directory.resolve(name), List.of());
  }

  /** Returns the server's end of a connection whose handshake is complete. */
  private EmbeddedChannel connect(ClientTls tls) throws IOException {
    EmbeddedChannel server = new EmbeddedChannel(tls.handler());
    EmbeddedChannel client =
        new EmbeddedChannel(new SslHandler(TlsFiles.read(issue("client")).engine(true)));
    while (!client.outboundMessages().isEmpty() || !server.outboundMessages().isEmpty()) {
      pass(client, server);
      pass(server, client);
    }
    assertTrue(server.pipeline().get(SslHandler.class).handshakeFuture().isSuccess());
    return server;
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  private void distrustClients(TlsOptions server) throws IOException {
    TlsOptions other = new TestAuthority("other").issue(directory.resolve("other"), List.of());
    Files.copy(other.certificate(), server.certificate(), REPLACE_EXISTING);
    Files.copy(other.key(), server.key(), REPLACE_EXISTING);
    Files.copy(other.authority(), server.authority(), REPLACE_EXISTING);
  }

  @Test
  void aConnectionEndsWhenTheCertificateOfItsClientIsNoLongerValid() throws IOException {
    TlsOptions files = issue("server");
    try (ClientTls tls = ClientTls.start(files)) {
      EmbeddedChannel connection = connect(tls);
      var _ = issue("server");
      tls.refresh();
      assertTrue(connection.isOpen(), "A renewal of the server's certificate interrupts no call");

      distrustClients(files);
      tls.refresh();
      assertFalse(connection.isOpen());
    }
  }

  @Test
  void aClientThatNeedsNoCertificateStays() throws IOException {
    TlsOptions files = issue("server");
    try (ClientTls tls = ClientTls.start(files, ClientAuth.NONE)) {
      EmbeddedChannel connection = connect(tls);
      distrustClients(files);
      tls.refresh();
      assertTrue(connection.isOpen());
    }
  }
}
