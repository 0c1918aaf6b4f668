package io.github.skywalker.examples.saber.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.examples.saber.testing.TestStores;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Makes TLS handshakes in memory, with the engines that the settings give. */
@Tag("extended")
class KeyStoresTest {

  private static final InetSocketAddress NAMED = InetSocketAddress.createUnresolved("localhost", 1);
  private static final InetSocketAddress UNNAMED =
      InetSocketAddress.createUnresolved("127.0.0.1", 1);

  @TempDir Path directory;

  private final TestAuthority authority = new TestAuthority("test");
  private ConfigFile file;

  private Settings read(String text) throws IOException {
    file = new ConfigFile();
    file.load(Files.writeString(directory.resolve("zoo.cfg"), text + "\ndataDir=" + directory));
    return Settings.of(file);
  }

  private KeyStores quorum(TestAuthority issuer, String name, String more) throws Exception {
    String stores = TestStores.settings("ssl.quorum.", issuer, directory.resolve(name), "PEM");
    return read("sslQuorum=true\n" + stores + more).quorumTls().orElseThrow();
  }

  /** Whether the server accepts a client that comes from the given address. */
  private static boolean accepts(KeyStores server, KeyStores client, InetSocketAddress from) {
    SslHandler accepting = new SslHandler(server.engine(false, from));
    EmbeddedChannel one = new EmbeddedChannel(accepting);
    EmbeddedChannel other = new EmbeddedChannel(new SslHandler(client.engine(true, NAMED)));
    try {
      while (!one.outboundMessages().isEmpty() || !other.outboundMessages().isEmpty()) {
        pass(other, one);
        pass(one, other);
      }
      return accepting.handshakeFuture().isSuccess();
    } catch (DecoderException refused) {
      return false;
    } finally {
      one.finishAndReleaseAll();
      other.finishAndReleaseAll();
    }
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty()) {
      to.writeInbound(from.<Object>readOutbound());
    }
  }

  @Test
  void aServerChecksTheHostNameOfAnotherUnlessThatIsTurnedOff() throws Exception {
    KeyStores peer = quorum(authority, "peer", "");
    KeyStores strict = quorum(authority, "strict", "ssl.quorum.allowReverseDnsLookup=false");
    assertTrue(accepts(peer, peer, NAMED));
    assertFalse(accepts(strict, peer, UNNAMED));
    String off = "ssl.quorum.allowReverseDnsLookup=false\nssl.quorum.hostnameVerification=false";
    assertTrue(accepts(quorum(authority, "lenient", off), peer, UNNAMED));
  }

  @Test
  void protocolsAndCipherSuitesAreRestricted() throws Exception {
    KeyStores old = quorum(authority, "old", "ssl.quorum.protocol=TLSv1.2");
    assertTrue(accepts(quorum(authority, "a", ""), old, NAMED));
    assertFalse(accepts(quorum(authority, "b", "ssl.quorum.enabledProtocols=TLSv1.3"), old, NAMED));
    assertFalse(
        accepts(
            quorum(authority, "c", "ssl.quorum.ciphersuites=TLS_AES_128_GCM_SHA256"), old, NAMED));
  }

  @Test
  void changedStoresAreUsedAndDamagedOnesAreNot() throws Exception {
    TestAuthority next = new TestAuthority("next");
    KeyStores server = quorum(authority, "server", "");
    KeyStores renewed = quorum(next, "renewed", "");
    assertFalse(accepts(server, renewed, NAMED));
    Path keys = directory.resolve("server/keys");
    TestStores.settings("", next, directory.resolve("server"), "PEM");
    Files.setLastModifiedTime(keys, FileTime.fromMillis(1000));
    assertTrue(accepts(server, renewed, NAMED));
    Files.writeString(keys, "damaged");
    assertTrue(accepts(server, renewed, NAMED));
  }

  @Test
  void aFileWithOnlyTheSecurePortOpensNoOther() throws Exception {
    String stores = TestStores.settings("ssl.", authority, directory, "PEM");
    Settings settings = read("secureClientPort=2281\nssl.clientAuth=none\n" + stores);
    assertEquals(Optional.empty(), settings.clientAddresses().plain());
    assertFalse(settings.clientTls().orElseThrow().engine(false, NAMED).getNeedClientAuth());
  }

  @Test
  void aMissingTrustStoreGivesAWarning() throws Exception {
    String stores = TestStores.settings("ssl.quorum.", authority, directory, "PEM");
    read("sslQuorum=true\n" + stores.replaceAll(".*trustStore.*", ""));
    assertTrue(file.warnings().get(0).startsWith("Without ssl.quorum.trustStore.location"));
  }

  @ParameterizedTest
  @CsvSource({
    "ssl.keyStore.password=wrong, password",
    "ssl.trustStore.location=missing.jks, missing.jks",
    "ssl.ciphersuites=none, ssl.ciphersuites",
    "ssl.clientAuth=yes, must be need"
  })
  void unusableStoresStopTheStart(String line, String expected) throws Exception {
    String text =
        "secureClientPort=2281\n" + TestStores.settings("ssl.", authority, directory, "JKS");
    String message = assertThrows(Exception.class, () -> read(text + line)).getMessage();
    assertTrue(message.contains(expected), message);
  }
}
