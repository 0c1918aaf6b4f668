package io.github.skywalker.paxos.admin.http;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.LocalAddress;
import io.github.skywalker.paxos.operations.Request;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A listening port with its daemon threads, its connections and its certificate. Thread: any. */
public final class HttpPort implements AutoCloseable {
  private static final long CLOSE_MILLIS = 2000;

  /** The time after which a changed file takes effect. */
  private static final long REFRESH_SECONDS = 2;

  private final String name;
  private final int maxConnections;
  private final EventLoopGroup loops;
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private volatile @Nullable Channel listener;

  /**
   * Creates a port that does not listen yet.
   *
   * @param name for messages, such as "the gateway"
   */
  @SuppressWarnings("deprecation") // Netty 4.1 has no replacement.
  public HttpPort(String name, String threadName, int threads, int maxConnections) {
    this.name = name;
    this.maxConnections = maxConnections;
    this.loops = new NioEventLoopGroup(threads, new DefaultThreadFactory(threadName, true));
  }

  /** Returns one of the threads. */
  public ScheduledExecutorService thread() {
    return loops.next();
  }

  /** Runs a task that reads files again every two seconds, until the port is closed. */
  public void repeat(Runnable task) {
    var _ = loops.scheduleWithFixedDelay(task, 0, REFRESH_SECONDS, TimeUnit.SECONDS);
  }

  /** Runs a task when the threads have ended. */
  public void afterClose(Runnable task) {
    var _ = loops.terminationFuture().addListener(_ -> task.run());
  }

  /**
   * Begins to listen. After a failure, the port is closed.
   *
   * @param handlers adds the handlers of a new connection
   * @throws IOException if the address or the files for TLS cannot be used
   */
  public void open(
      InetSocketAddress address, @Nullable TlsOptions tls, Consumer<ChannelPipeline> handlers)
      throws IOException {
    try {
      PortCertificate certificate =
          tls == null ? null : new PortCertificate(name, TlsFiles.read(tls), connections);
      if (certificate != null) {
        repeat(certificate::refresh);
      }
      var bound =
          new ServerBootstrap()
              .group(loops)
              .channel(NioServerSocketChannel.class)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                      accept(connection, certificate, handlers);
                    }
                  })
              .bind(LocalAddress.refresh(address))
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException(
            "Cannot listen for %s on %s: %s. Is another server running there? Choose another port."
                .formatted(
                    name, NetUtil.toSocketAddressString(address), Request.reason(bound.cause())),
            bound.cause());
      }
      listener = bound.channel();
    } catch (IOException | RuntimeException failed) {
      close();
      throw failed;
    }
  }

  private void accept(
      Channel connection,
      @Nullable PortCertificate certificate,
      Consumer<ChannelPipeline> handlers) {
    if (connections.size() >= maxConnections) {
      var _ = connection.close();
      return;
    }
    connections.add(connection);
    if (certificate != null) {
      certificate.encrypt(connection);
    }
    handlers.accept(connection.pipeline());
  }

  /** Returns the address of the open port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) Objects.requireNonNull(listener).localAddress();
  }

  /** Ends the connections and the threads. A second call does nothing. */
  @Override
  public void close() {
    Channel open = listener;
    if (open != null) {
      open.close().awaitUninterruptibly(CLOSE_MILLIS);
    }
    loops
        .shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(2 * CLOSE_MILLIS);
  }
}
