package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings {@code timeout} and {@code tcp-keepalive}. */
@Tag("extended")
@Tag("real-time")
final class IdleClientsTest {
  @TempDir Path directory;

  @Test
  void theTimeoutClosesOnlyClientsThatWaitForNothing() throws IOException {
    try (FakeServer server = FakeServer.start(directory)) {
      RawClient subscriber = server.connect();
      subscriber.call("SUBSCRIBE news");
      RawClient monitor = server.connect();
      assertEquals("+OK", monitor.call("MONITOR"));
      RawClient worker = server.connect();
      worker.send("BLPOP jobs 0\r\n");
      RawClient earlier = server.connect();
      assertEquals("+OK", earlier.call("CONFIG SET timeout 1"));

      earlier.expectEnd();
      long connectedAt = System.nanoTime();
      server.connect().expectEnd();
      assertTrue(System.nanoTime() - connectedAt >= 1_000_000_000);

      RawClient later = server.connect();
      assertEquals("+OK", later.call("CONFIG SET timeout 0"));
      assertEquals(4, later.info("connected_clients"));
      assertEquals(":1", later.call("PUBLISH news hello"));
      later.call("RPUSH jobs first");
      assertTrue(worker.read().contains("first"));
    }
  }

  @Test
  void aCommandChangesAllItsSettingsOrNone() throws IOException {
    try (FakeServer server = FakeServer.start(directory)) {
      RawClient client = server.connect();
      String defaults = client.call("CONFIG GET tcp-keepalive timeout");
      assertTrue(defaults.matches(".*tcp-keepalive.* 300 .*timeout.* 0"), defaults);

      for (String refused :
          List.of(
              "timeout -1",
              "timeout x",
              "timeout 2147483648",
              "port 1",
              "maxmemory 1",
              "tcp-keepalive 7")) {
        String reply = client.call("CONFIG SET tcp-keepalive 60 " + refused);
        assertTrue(reply.startsWith("-ERR CONFIG SET failed"), reply);
      }
      assertEquals(defaults, client.call("CONFIG GET tcp-keepalive timeout"));

      assertEquals("+OK", client.call("CONFIG SET tcp-keepalive 60 TIMEOUT 500"));
      String changed = client.call("CONFIG GET tcp-keepalive timeout");
      assertTrue(changed.matches(".*tcp-keepalive.* 60 .*timeout.* 500"), changed);
    }
  }

  @ParameterizedTest
  @CsvSource({"300, 300, 100", "2, 2, 1", "2147483647, 32767, 10922"})
  void theKernelProbesAtTheIntervalsOfRedis(int seconds, int idle, int interval) {
    assumeTrue(Epoll.isAvailable());
    EpollSocketChannel socket = new EpollSocketChannel();
    try {
      Keepalive.set(socket, 0);
      assertFalse(isProbed(socket));

      Keepalive.set(socket, seconds);
      assertTrue(isProbed(socket));
      assertEquals(idle, socket.config().getTcpKeepIdle());
      assertEquals(interval, socket.config().getTcpKeepIntvl());
      assertEquals(3, socket.config().getTcpKeepCnt());
    } finally {
      socket.unsafe().closeForcibly();
    }
  }

  private static boolean isProbed(Channel socket) {
    return socket.config().getOption(ChannelOption.SO_KEEPALIVE);
  }
}
