package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.util.FreePorts;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A server with three groups, real sockets and databases, and a {@link FakeNode}. */
final class FakeServer implements AutoCloseable {

  static final int GROUPS = 3;

  /** This port needs no announcement, so the node gets only the proposals of the test. */
  private static final int ASSUMED_PORT = 8001;

  private final Server server;
  private final List<RawClient> clients = new ArrayList<>();
  private RawClient observer;

  private FakeServer(Path directory, ClientOptions options, Server.NodeStarter starter)
      throws IOException {
    server =
        Server.start(
            ServerOptions.of(
                1,
                List.of("1=127.0.0.1:7001"),
                directory,
                GROUPS,
                FreePorts.find(),
                Duration.ofSeconds(2)),
            options,
            starter);
  }

  static FakeServer start(Path directory) throws IOException {
    return start(directory, options("", false, 1000, 256 << 20));
  }

  static FakeServer start(Path directory, ClientOptions options) throws IOException {
    return new FakeServer(directory, options, FakeNode::start);
  }

  /** Starts a server whose keys are not in hash slots, so that it reports no cluster mode. */
  static FakeServer startWithoutSlots(Path directory) throws IOException {
    return new FakeServer(directory, ClientOptions.DEFAULT, FakeNode::startWithoutSlots);
  }

  static FakeServer startLoading(Path directory) throws IOException {
    return new FakeServer(directory, ClientOptions.DEFAULT, FakeNode::startLoading);
  }

  static ClientOptions options(String password, boolean redirect, int maxClients, long maxMemory) {
    return new ClientOptions(
        password,
        redirect,
        maxClients,
        maxMemory,
        ClientAuth.REQUIRE,
        new Discovery("", ASSUMED_PORT, "mymaster", false));
  }

  FakeNode node() {
    return (FakeNode) server.node();
  }

  InetSocketAddress address() {
    return server.clientAddress();
  }

  /** Connects a client, which is closed with the server. */
  RawClient connect() throws IOException {
    RawClient client = new RawClient(address());
    clients.add(client);
    return client;
  }

  /** Returns a number from INFO, which is asked on a connection of its own. */
  long info(String field) throws IOException {
    if (observer == null) {
      observer = connect();
    }
    return observer.info(field);
  }

  @Override
  public void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }
}
