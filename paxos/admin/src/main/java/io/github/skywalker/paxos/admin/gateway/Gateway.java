package io.github.skywalker.paxos.admin.gateway;

import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.admin.http.HttpPort;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;

/**
 * An HTTP server for the commands, queries and events of all services with records in a managed
 * cluster. It needs none of their classes.
 *
 * <pre>{@code
 * Gateway gateway = Gateway.start(node, GatewayOptions.onLoopback(8080));
 * }</pre>
 *
 * <p>The addresses begin with {@code /groups/NAME} or {@code /shards/NAME}. Below each of them,
 * {@code /openapi.json} describes the others.
 *
 * <p>A gateway has at most 4,096 connections, and refuses requests while it holds 64 MiB of others
 * and of answers. It closes a connection that has not sent its next request, or read its answer, in
 * a minute.
 *
 * <p>Thread: any. The threads of the gateway are daemons.
 */
public final class Gateway implements AutoCloseable {
  private static final int MAX_CONNECTIONS = 4096;
  private static final int MAX_LINE = 8 << 10;
  private static final int MAX_HEADERS = 16 << 10;
  private static final int MAX_CHUNK = 64 << 10;

  private final HttpPort port;

  private Gateway(HttpPort port) {
    this.port = port;
  }

  /**
   * Starts a gateway in a node. Its callers are clients: it follows the node's {@link
   * ManagedOptions#clientPolicy} and {@link ManagedOptions#clientsMaySubscribe}.
   *
   * @param node the caller closes it
   * @throws IllegalArgumentException if the node is not managed, or the options lack a protection
   * @throws IOException if the address or a file cannot be used
   */
  public static Gateway start(Node node, GatewayOptions options) throws IOException {
    NodeOptions own = node.control().options();
    ManagedOptions managed =
        own.managed()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "A gateway serves managed groups. Set NodeOptions.managed"));
    options.requireProtection(own.tls().isPresent() || own.tlsProvider().isPresent());
    return start(
        node, new CallerRights(managed.clientPolicy(), managed.clientsMaySubscribe()), options);
  }

  /**
   * Starts a gateway beside a client. Its callers have the rights that the nodes give that client.
   *
   * @param client the caller closes it
   * @throws IllegalArgumentException if the options lack a protection, or have tokens with names
   * @throws IOException if the address or a file cannot be used
   */
  public static Gateway start(Client client, GatewayOptions options) throws IOException {
    options.requireProtection(client.hasTls());
    return start(client, CallerRights.CHECKED_BY_NODES, options);
  }

  private static Gateway start(GroupAccess cluster, CallerRights rights, GatewayOptions options)
      throws IOException {
    if (rights.policy().isEmpty() && !Set.of("").containsAll(options.tokenFiles.keySet())) {
      throw new IllegalArgumentException(
          "Tokens with the names of clients need a gateway in a node with a ClientPolicy. Without"
              + " one, all callers would have the same rights");
    }
    Doorway doorway = new Doorway(options);
    Descriptions descriptions = new Descriptions(cluster, rights, options.timeout);
    GatewayCalls calls = new GatewayCalls(descriptions, rights, doorway.hasTokens());
    TransitBytes transit = new TransitBytes();
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    HttpPort port = new HttpPort("the gateway", "skywalker-gateway", threads, MAX_CONNECTIONS);
    port.open(
        options.address,
        options.tls,
        pipeline ->
            pipeline.addLast(
                new HttpServerCodec(MAX_LINE, MAX_HEADERS, MAX_CHUNK),
                new GatewayConnection(doorway, calls, transit, options.maxBodyBytes)));
    port.repeat(doorway::readTokens);
    return new Gateway(port);
  }

  /** Returns the address on which the gateway listens. */
  public InetSocketAddress address() {
    return port.address();
  }

  /**
   * Closes all connections. The outcome of a command in progress is unknown to its caller. A second
   * call does nothing.
   */
  @Override
  public void close() {
    port.close();
  }
}
