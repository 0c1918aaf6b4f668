package io.github.skywalker.network;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Address;
import io.github.skywalker.util.ExceptionText;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the sockets of a network: epoll sockets if the operating system supports them, otherwise
 * those of the JDK. All of them belong to one loop.
 */
final class TcpTransport {
  private static final Logger log = LoggerFactory.getLogger(TcpTransport.class);
  private static final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * A connection that buffers more bytes than the upper limit accepts no frames until it buffers
   * fewer than the lower limit.
   */
  private static final WriteBufferWaterMark HELD_BYTES =
      new WriteBufferWaterMark(256 << 10, 1 << 20);

  /** The time without data after which an incoming connection is tested. */
  private static final int KEEPALIVE_SECONDS = 30;

  /** The number of unanswered tests after which the connection is closed. */
  private static final int KEEPALIVE_PROBES = 3;

  /** The part of an error message that names the system call and the number of the error. */
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("^\\S+ failed with error\\(-?\\d+\\): ");

  private final boolean epoll = Epoll.isAvailable();
  private final boolean tcpNoDelay;
  final EventLoop loop;
  final Timeouts timeouts;
  final Resolver resolver;
  final @Nullable Tls tls;

  TcpTransport(
      SocketLoop loop,
      Timeouts timeouts,
      boolean tcpNoDelay,
      Resolver resolver,
      @Nullable Tls tls) {
    this.loop = loop.events();
    this.timeouts = timeouts;
    this.tcpNoDelay = tcpNoDelay;
    this.resolver = resolver;
    this.tls = tls;
  }

  /** Warns once in a process if a node on Linux has only the sockets of the JDK. */
  static void warnIfLimited() {
    Throwable cause = Epoll.unavailabilityCause();
    if (cause != null
        && System.getProperty("os.name", "").equals("Linux")
        && !hasWarned.getAndSet(true)) {
      log.warn(
          "Netty's native epoll library is not loaded, so the node is slower, and can take 15"
              + " minutes or more to drop a connection to a computer that is gone. Netty must write"
              + " and run that library in the temporary directory: if /tmp is read-only or mounted"
              + " with noexec, name another directory with -Dio.netty.native.workdir. Also keep the"
              + " dependency netty-transport-native-epoll, and do not relocate Netty. On the module"
              + " path, add --add-modules ALL-MODULE-PATH. Reason: {}",
          cause.toString());
    }
  }

  /** Begins to follow the changes of the TLS files. */
  void watchTls() {
    if (tls != null) {
      tls.watch(loop, timeouts.tlsRefreshMillis());
    }
  }

  /**
   * Resolves a host name, and connects to it.
   *
   * @param turn selects one of the addresses of the name
   * @param handler gets the frames, of which the first has at most {@code maxFrameBytes}
   * @param isWanted is asked before each step
   * @param failed gets the reason if no connection can be established
   */
  void connect(
      Address to,
      int turn,
      int maxFrameBytes,
      ChannelHandler handler,
      BooleanSupplier isWanted,
      Consumer<String> failed) {
    BiConsumer<InetSocketAddress, Boolean> open =
        (address, isEncrypted) -> {
          if (isWanted.getAsBoolean()) {
            ChannelFuture opened =
                open(address, isEncrypted, new FrameDecoder(maxFrameBytes), handler);
            opened.addListener(done ->
                Optional.ofNullable(done.cause()).map(TcpTransport::reason).ifPresent(failed));
          }
        };
    Consumer<InetSocketAddress> resolved =
        address -> {
          if (!isWanted.getAsBoolean()) {
            return;
          } else if (address.isUnresolved()) {
            failed.accept("the host name cannot be resolved");
          } else if (tls == null || tls.plain == null) {
            open.accept(address, tls != null);
          } else {
            PlainConnections.probe(this, address, lacksTls -> open.accept(address, !lacksTls));
          }
        };
    resolver.resolve(to.host(), to.port(), turn, loop, resolved);
  }

  /** Returns for example "Connection refused: db2/10.0.0.2:7001". */
  static String reason(Throwable failure) {
    return SYSTEM_CALL.matcher(ExceptionText.rawMessage(failure)).replaceFirst("");
  }

  /** Begins to connect a channel with these handlers, behind the one for its encryption. */
  ChannelFuture open(InetSocketAddress address, boolean isEncrypted, ChannelHandler... handlers) {
    ChannelHandler pipeline =
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            if (isEncrypted) {
              channel.pipeline().addLast(requireNonNull(tls).handler(channel, true, address));
            }
            channel.pipeline().addLast(handlers);
          }
        };
    return client().handler(pipeline).connect(address);
  }

  /** Returns the settings for outgoing connections. */
  private Bootstrap client() {
    Bootstrap client =
        new Bootstrap()
            .group(loop)
            .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeouts.connectMillis())
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, HELD_BYTES)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.TCP_NODELAY, tcpNoDelay);
    if (epoll) {
      // Closes the connection if the other computer stops acknowledging data. The default is about
      // 15 minutes. StallDetector does not detect this while only small messages are sent, because
      // they still fit into the buffer of the socket.
      client.option(EpollChannelOption.TCP_USER_TIMEOUT, timeouts.stallMillis());
    }
    return client;
  }

  /** Returns the settings for incoming connections. */
  ServerBootstrap server() {
    ServerBootstrap server =
        new ServerBootstrap()
            .group(loop)
            .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.TCP_NODELAY, tcpNoDelay);
    if (epoll) {
      // Closes the connection if the other computer is gone. The default is more than two hours.
      server
          .childOption(EpollChannelOption.TCP_KEEPIDLE, KEEPALIVE_SECONDS)
          .childOption(EpollChannelOption.TCP_KEEPINTVL, KEEPALIVE_SECONDS / KEEPALIVE_PROBES)
          .childOption(EpollChannelOption.TCP_KEEPCNT, KEEPALIVE_PROBES);
    }
    return server;
  }

  /** Ends the threads for host names and TLS. */
  void close() {
    resolver.close();
    if (tls != null) {
      tls.close();
    }
  }
}
