package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.admin.http.HttpPort;
import io.github.skywalker.paxos.admin.http.RequestGuard;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A web server with a page that shows and controls the whole cluster, the operations of the command
 * {@code skywalker} as JSON, metrics for Prometheus, and probes. This line starts it beside a node,
 * for this computer only:
 *
 * <pre>{@code
 * AdminServer admin = AdminServer.start(node, 9001);
 * }</pre>
 *
 * <p>The page is the same on every node. {@link AdminOptions} says who may read it, and who may
 * act.
 *
 * <p>The server uses Netty, because its limits for connections, headers and time apply to this
 * server alone. Those of the JDK's own server are properties of the whole process.
 *
 * <p>Thread: any. The server has one thread, a daemon.
 */
public final class AdminServer implements AutoCloseable {

  private static final int MAX_CONNECTIONS = 64;
  private static final int MAX_LINE = 4096;
  private static final int MAX_HEADERS = 16 << 10;
  private static final int MAX_BODY = 1024;
  private static final int MAX_CHUNK = 64 << 10;

  private final HttpPort port;

  private AdminServer(HttpPort port) {
    this.port = port;
  }

  /**
   * Starts the server on the loopback address, without actions.
   *
   * @param node the node; the caller closes it
   * @param port the port; 0 for any free one
   * @throws IOException if the port cannot be used; the message gives the reason
   */
  public static AdminServer start(Node node, int port) throws IOException {
    return start(node, AdminOptions.onLoopback(port));
  }

  /**
   * Starts the server.
   *
   * @param node the node; the caller closes it
   * @throws IOException if the address or the files for TLS cannot be used; the message gives the
   *     reason
   */
  public static AdminServer start(Node node, AdminOptions options) throws IOException {
    HttpPort port =
        new HttpPort(
            "the admin port", "skywalker-" + node.self().nodeId() + "-admin", 1, MAX_CONNECTIONS);
    try {
      RequestGuard guard =
          new RequestGuard(
              options.hostNames(), node.self().host(), options.address().getHostString());
      ClusterWatch watch = new ClusterWatch(node, options.token() != null, port.thread());
      Routes routes = new Routes(node, guard, new Tokens(options), watch);
      port.afterClose(routes::close);
      port.open(
          options.address(),
          options.tls(),
          pipeline ->
              pipeline.addLast(
                  new HttpServerCodec(MAX_LINE, MAX_HEADERS, MAX_CHUNK),
                  new BodyLimit(routes),
                  new HttpObjectAggregator(MAX_BODY, true),
                  new RequestHandler(routes)));
      watch.start();
      return new AdminServer(port);
    } catch (IOException | RuntimeException failed) {
      port.close();
      throw failed;
    }
  }

  /** Returns the address on which the server listens. */
  public InetSocketAddress address() {
    return port.address();
  }

  /** Stops the server. The node continues to run. A second call does nothing. */
  @Override
  public void close() {
    port.close();
  }
}
