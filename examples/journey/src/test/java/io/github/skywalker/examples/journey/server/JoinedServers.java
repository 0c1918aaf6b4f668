package io.github.skywalker.examples.journey.server;

import com.google.common.io.Closer;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Servers of a managed cluster in this process, with real sockets and disks. */
public final class JoinedServers implements AutoCloseable {

  private final Path directory;
  private final int groups;
  private final ClientOptions clientOptions;
  private final JoinOptions join;
  private final Server.NodeStarter starter;
  private final List<Address> addresses = new ArrayList<>();
  private final List<Integer> clientPorts = new ArrayList<>();
  private final SortedMap<Integer, Server> running = new TreeMap<>();

  /** Starts the founders, which are the servers from 0. */
  public JoinedServers(Path directory, int founders, int groups, boolean redirects)
      throws IOException {
    this(directory, founders, groups, redirects, PaxosNode::start);
  }

  public JoinedServers(
      Path directory, int founders, int groups, boolean redirects, Server.NodeStarter starter)
      throws IOException {
    this.starter = starter;
    ClientOptions usual = ClientOptions.DEFAULT;
    this.directory = directory;
    this.groups = groups;
    this.clientOptions =
        new ClientOptions(
            usual.password(),
            redirects,
            usual.maxClients(),
            usual.maxMemory(),
            usual.certificates(),
            Discovery.DEFAULT);
    for (int i = 0; i < founders; i++) {
      choosePorts();
    }
    this.join = new JoinOptions(addresses, "default", founders, Duration.ofMinutes(5), true);
    for (int i = 0; i < founders; i++) {
      start(i);
    }
  }

  private void choosePorts() throws IOException {
    addresses.add(new Address("127.0.0.1", FreePorts.find()));
    clientPorts.add(FreePorts.find());
  }

  /** Starts another server, and returns its number. */
  public int add() throws IOException {
    choosePorts();
    start(addresses.size() - 1);
    return addresses.size() - 1;
  }

  public void start(int server) throws IOException {
    ServerOptions options =
        ServerOptions.joining(
            addresses.get(server),
            directory.resolve("server-" + server),
            groups,
            clientPorts.get(server),
            Duration.ofSeconds(2));
    running.put(server, Server.join(options, join, clientOptions, starter));
  }

  public void stop(int server) throws IOException {
    running.remove(server).close();
  }

  public InetSocketAddress address(int server) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPorts.get(server));
  }

  public Node node(int server) {
    return running.get(server).node();
  }

  /** Connects to a server when it executes commands. */
  public RawClient connect(int server) throws Exception {
    RawClient client = new RawClient(address(server), Duration.ofSeconds(60));
    Conditions.await("server " + server, () -> client.call("EVAL return 0").equals("$-1"));
    return client;
  }

  /** Changes the number of groups, and waits for the end. */
  public void reshard(int count) throws Exception {
    try (RawClient client = connect(running.firstKey())) {
      Await.slowly(180, count + " groups")
          .pollInterval(Duration.ofMillis(50))
          .until(
              () -> client.call("JOURNEY RESHARD " + count),
              reply -> reply.contains("The cluster has " + count));
    }
  }

  @Override
  public void close() throws IOException {
    try (Closer closer = Closer.create()) {
      running.values().forEach(server -> closer.register(server::close));
    }
  }
}
