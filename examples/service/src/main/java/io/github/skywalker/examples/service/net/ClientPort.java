package io.github.skywalker.examples.service.net;

import io.github.skywalker.paxos.LocalAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The port on which a service listens for clients. */
public final class ClientPort implements AutoCloseable {

  private static final int CLOSE_MILLIS = 2000;

  private final EventLoopGroup loops;
  private final Channel listener;
  private final ChannelGroup clients;

  /** The protocol that a service speaks with its clients. Thread: the loop of the connection. */
  public interface Protocol {

    /** Returns the number of connections beyond which new ones are refused. */
    int maxConnections();

    /** Adds the handlers of a new connection. The handler for TLS is already in the pipeline. */
    void accept(Channel client);

    /** Returns the bytes that a refused connection without TLS receives before it is closed. */
    default byte[] refusal() {
      return new byte[0];
    }
  }

  private ClientPort(EventLoopGroup loops, Channel listener, ChannelGroup clients) {
    this.loops = loops;
    this.listener = listener;
    this.clients = clients;
  }

  /**
   * Opens the port.
   *
   * @param tls the TLS settings; null for connections without TLS
   * @throws IOException if the server cannot listen on the address
   */
  public static ClientPort open(
      InetSocketAddress address, Protocol protocol, @Nullable ClientTls tls) throws IOException {
    if (address.isUnresolved()) {
      throw new IOException(
          "Cannot listen for clients on "
              + Addresses.show(address)
              + ": the host name does not resolve.");
    }
    EventLoopGroup loops =
        new MultiThreadIoEventLoopGroup(
            threads(),
            new DefaultThreadFactory("clients", true),
            Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    ChannelGroup clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    var bound =
        new ServerBootstrap()
            .group(loops)
            .channel(
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(initializer(protocol, tls, clients))
            .bind(LocalAddress.refresh(address))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      stop(loops);
      throw new IOException(
          "Cannot listen for clients on "
              + Addresses.show(address)
              + ": "
              + bound.cause().getMessage()
              + ". Is another server running there? Choose another port with --client-port.",
          bound.cause());
    }
    return new ClientPort(loops, bound.channel(), clients);
  }

  private static int threads() {
    return Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  private static ChannelHandler initializer(
      Protocol protocol, @Nullable ClientTls tls, ChannelGroup clients) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel client) {
        if (clients.size() >= protocol.maxConnections()) {
          refuse(client, protocol, tls);
          return;
        }
        clients.add(client);
        if (tls != null) {
          client.pipeline().addLast(tls.handler());
        }
        protocol.accept(client);
      }
    };
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the channel is closed in any case
  private static void refuse(Channel client, Protocol protocol, @Nullable ClientTls tls) {
    if (tls != null) {
      client.close();
      return;
    }
    client
        .writeAndFlush(Unpooled.wrappedBuffer(protocol.refusal()))
        .addListener(ChannelFutureListener.CLOSE);
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** Accepts no more clients. Clients that are connected can still receive answers. */
  public void stopListening() {
    listener.close().awaitUninterruptibly(CLOSE_MILLIS);
  }

  /** Closes all connections, and stops the threads. */
  @Override
  public void close() {
    stopListening();
    clients.close().awaitUninterruptibly(CLOSE_MILLIS);
    stop(loops);
  }

  private static void stop(EventLoopGroup loops) {
    loops
        .shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(2L * CLOSE_MILLIS);
  }
}
