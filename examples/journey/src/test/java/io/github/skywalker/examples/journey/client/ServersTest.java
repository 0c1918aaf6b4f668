package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how a client finds the servers of a cluster. The client ports are 9001, 9002 and 9003. */
class ServersTest {

  private static final String MEMBERS =
      "group=0 member=1=127.0.0.1:7001 member=2=127.0.0.1:7002 member=3=127.0.0.1:7003";

  private static Servers.Connection connect(InetSocketAddress address, int timeoutMillis)
      throws IOException {
    if (address.getPort() < 9001) {
      throw new IOException("Connection refused");
    }
    return new Servers.Connection() {
      @Override
      public Answer call(List<byte[]> words, int timeout) {
        String last = new String(words.get(words.size() - 1), UTF_8);
        String line = last.equals("MEMBERS") ? MEMBERS : "node=" + (address.getPort() - 9000);
        return new Answer.Many(List.of(new Answer.Bulk(line.getBytes(UTF_8))));
      }

      @Override
      public void close() {}
    };
  }

  private static List<InetSocketAddress> addresses(String... texts) {
    return Stream.of(texts).map(Addresses::parse).toList();
  }

  @Test
  void aNodeWithAKnownClientPortIsNotExpectedAtTheDefaultPort() {
    List<InetSocketAddress> given = addresses("127.0.0.1:9001", "127.0.0.1:9002", "127.0.0.1:9003");
    try (Servers servers = new Servers(given, ServersTest::connect)) {
      servers.findNewServers();
      assertEquals(given, servers.all());
    }
  }

  @Test
  void aPausedServerThatAcceptsConnectionsCostsOneTimeout() {
    List<String> unanswered = new ArrayList<>();
    Servers.Connection silent =
        new Servers.Connection() {
          @Override
          public Answer call(List<byte[]> words, int timeout) throws IOException {
            unanswered.add(new String(words.get(words.size() - 1), UTF_8));
            throw new SocketTimeoutException("Read timed out");
          }

          @Override
          public void close() {}
        };
    List<InetSocketAddress> given = addresses("127.0.0.1:9001");
    try (Servers servers = new Servers(given, (address, timeout) -> silent)) {
      servers.findNewServers();
      assertEquals(List.of("NODE"), unanswered);
      assertEquals("Read timed out", servers.failure(given.get(0)));
    }
  }

  @Test
  void aNodeWithAnUnknownClientPortIsExpectedAtTheDefaultPort() {
    try (Servers servers = new Servers(addresses("127.0.0.1:9002"), ServersTest::connect)) {
      servers.findNewServers();
      assertEquals(addresses("127.0.0.1:9002", "127.0.0.1:8001", "127.0.0.1:8003"), servers.all());
    }
  }
}
