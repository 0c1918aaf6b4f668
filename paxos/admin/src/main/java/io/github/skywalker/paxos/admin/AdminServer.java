package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.LocalAddress;
import io.github.skywalker.paxos.operations.Request;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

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
  private static final long CLOSE_MILLIS = 2000;

  private final EventLoopGroup loop;
  private final Channel listener;

  private AdminServer(EventLoopGroup loop, Channel listener) {
    this.loop = loop;
    this.listener = listener;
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
    EventLoopGroup loop = loop("skywalker-" + node.self().nodeId() + "-admin");
    try {
      ChannelGroup clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
      PortCertificate tls =
          options.tls() == null ? null : readAndRefresh(options.tls(), clients, loop);
      RequestGuard guard = new RequestGuard(options, node.self().host());
      ClusterWatch watch = new ClusterWatch(node, options.token() != null, loop.next());
      Routes routes = new Routes(node, guard, new Tokens(options), watch);
      var _ = loop.terminationFuture().addListener(_ -> routes.close());
      var bound =
          new ServerBootstrap()
              .group(loop)
              .channel(NioServerSocketChannel.class)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                      addHandlers(client, clients, routes, tls);
                    }
                  })
              .bind(LocalAddress.refresh(options.address()))
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException(
            "Cannot listen for the admin page on "
                + NetUtil.toSocketAddressString(options.address())
                + ": "
                + Request.reason(bound.cause())
                + ". Is another server running there? Choose another port.",
            bound.cause());
      }
      watch.start();
      return new AdminServer(loop, bound.channel());
    } catch (IOException | RuntimeException failed) {
      stop(loop);
      throw failed;
    }
  }

  private static PortCertificate readAndRefresh(
      TlsOptions options, ChannelGroup clients, EventLoopGroup loop) throws IOException {
    PortCertificate certificate = new PortCertificate(TlsFiles.read(options), clients);
    var _ =
        loop.scheduleWithFixedDelay(
            certificate::refresh, 0, PortCertificate.REFRESH_SECONDS, TimeUnit.SECONDS);
    return certificate;
  }

  /** Creates a group with one thread, with Netty 4.1 or 4.2. */
  @SuppressWarnings("deprecation") // Netty 4.1 has no replacement.
  private static EventLoopGroup loop(String threadName) {
    return new NioEventLoopGroup(1, new DefaultThreadFactory(threadName, true));
  }

  private static void addHandlers(
      Channel client, ChannelGroup clients, Routes routes, @Nullable PortCertificate tls) {
    if (clients.size() >= MAX_CONNECTIONS) {
      var _ = client.close();
      return;
    }
    clients.add(client);
    if (tls != null) {
      tls.encrypt(client);
    }
    client
        .pipeline()
        .addLast(
            new HttpServerCodec(MAX_LINE, MAX_HEADERS, MAX_CHUNK),
            new BodyLimit(routes),
            new HttpObjectAggregator(MAX_BODY, true),
            new RequestHandler(routes));
  }

  /** Returns the address on which the server listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** Stops the server. The node continues to run. A second call does nothing. */
  @Override
  public void close() {
    listener.close().awaitUninterruptibly(CLOSE_MILLIS);
    stop(loop);
  }

  private static void stop(EventLoopGroup loop) {
    loop.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(2 * CLOSE_MILLIS);
  }
}
