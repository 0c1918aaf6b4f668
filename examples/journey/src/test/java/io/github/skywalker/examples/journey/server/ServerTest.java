package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.protocol.Utf8;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests a complete server with a fake node. */
@Tag("real-time")
class ServerTest {

  private static final int MILLIS = 20_000;

  @TempDir Path directory;

  private final List<FakeNode> nodes = new ArrayList<>();
  private final List<NodeOptions> given = new ArrayList<>();

  @Test
  void keysExistAfterARestart() throws IOException {
    try (Server server = start(FreePorts.find());
        RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      for (int i = 0; i < 30; i++) {
        assertInstanceOf(Answer.Simple.class, call(client, "SET", "k" + i, "v" + i));
      }
    }
    try (Server server = start(FreePorts.find());
        RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      for (int i = 0; i < 30; i++) {
        Answer.Bulk value = (Answer.Bulk) call(client, "GET", "k" + i);
        assertArrayEquals(Utf8.bytes("v" + i), value.bytes());
      }
    }
    assertTrue(nodes.stream().allMatch(FakeNode::isClosed));
  }

  @Test
  void aDirectoryInUseIsRefusedAndNotDamaged() throws IOException {
    try (Server server = start(FreePorts.find());
        RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      call(client, "SET", "k", "v");
      IOException refused = assertThrows(IOException.class, () -> start(FreePorts.find()));
      assertTrue(refused.getMessage().startsWith("Another process uses"), refused.getMessage());
      assertInstanceOf(Answer.Bulk.class, call(client, "GET", "k"));
    }
  }

  @Test
  void aPortInUseIsRefusedAndAllResourcesAreClosed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      IOException refused = assertThrows(IOException.class, () -> start(taken.getLocalPort()));
      assertTrue(
          refused.getMessage().startsWith("Cannot listen for clients on 127.0.0.1:"),
          refused.getMessage());
    }
    assertTrue(nodes.get(0).isClosed());
    start(FreePorts.find()).close();
  }

  /** The library logs each halt. */
  @Test
  void aHaltIsNotLoggedAgain() throws IOException {
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    Logger log = (Logger) LoggerFactory.getLogger(Server.class);
    logged.start();
    log.addAppender(logged);
    try {
      start(FreePorts.find()).close();
      for (GroupOptions group : given.get(0).groups()) {
        group.groupListeners().forEach(listener -> listener.halted(group.id(), "a test"));
      }
    } finally {
      log.detachAppender(logged);
    }
    assertEquals(List.of(), logged.list);
  }

  /** The advertised address, 192.0.2.1, belongs to no computer. */
  @Test
  void aServerListensOnAnotherAddressThanItAdvertises() throws IOException {
    ServerOptions options =
        ServerOptions.of(
                1,
                List.of("1=192.0.2.1:7001"),
                directory,
                3,
                FreePorts.find(),
                Duration.ofSeconds(2))
            .withListen("127.0.0.1:7002");
    try (Server server = start(options);
        RedisClient client = RedisClient.connect(server.clientAddress(), MILLIS)) {
      assertInstanceOf(Answer.Simple.class, call(client, "SET", "k", "v"));
    }
    assertEquals(new Member(1, "192.0.2.1", 7_001), given.get(0).self());
    assertEquals(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 7_002), given.get(0).listen());
  }

  private Server start(int clientPort) throws IOException {
    ServerOptions options =
        ServerOptions.of(
            1, List.of("1=127.0.0.1:7001"), directory, 3, clientPort, Duration.ofSeconds(2));
    return start(options);
  }

  private Server start(ServerOptions options) throws IOException {
    return Server.start(
        options,
        nodeOptions -> {
          given.add(nodeOptions);
          FakeNode node = FakeNode.start(nodeOptions);
          nodes.add(node);
          return node;
        });
  }

  private static Answer call(RedisClient client, String... words) throws IOException {
    return client.call(Utf8.words(words), MILLIS);
  }
}
