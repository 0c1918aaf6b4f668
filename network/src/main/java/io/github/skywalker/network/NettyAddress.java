package io.github.skywalker.network;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.ExceptionText;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A bound TCP address. The socket already listens, because otherwise another process could bind the
 * same port.
 *
 * <p>Until {@link #open} is called, each connection is closed at once. A node reads its log
 * meanwhile, which can take longer than a handshake may. Peers treat a closed connection like an
 * address at which nothing listens, but they warn of a silent one.
 */
public final class NettyAddress implements BoundAddress {

  private final NodeOptions options;
  private final TcpTransport transport;

  private final Reporter reporter;

  private final ConnectionLoops loops;
  private final Channel socket;
  private final AtomicBoolean taken = new AtomicBoolean();

  /** Handles accepted connections; null until {@link #open} is called. */
  private volatile @Nullable ChannelHandler incomingConnections;

  private NettyAddress(NodeOptions options, TcpTransport transport, Reporter reporter)
      throws IOException {
    this.options = options;
    this.transport = transport;
    this.reporter = reporter;
    TcpTransport.warnIfLimited();
    InetSocketAddress address = OwnName.awaitLocal(options.listen(), OwnName.FORMER_ADDRESS_TIME);
    this.loops = new ConnectionLoops(transport.loop, options);
    try {
      this.socket = bind(address);
    } catch (IOException | RuntimeException failed) {
      loops.close();
      throw failed;
    }
  }

  /**
   * Binds the address that a node listens on. Waits until its host name resolves to this computer.
   *
   * @param loop the loop that serves the connections and calls the receiver. The caller must close
   *     it, after the network.
   * @param options the identity, address and limits of the node
   * @throws IOException if the address cannot be bound, or the TLS files cannot be used
   */
  public static NettyAddress bind(SocketLoop loop, NodeOptions options) throws IOException {
    return bind(loop, options, Timeouts.DEFAULT);
  }

  static NettyAddress bind(SocketLoop loop, NodeOptions options, Timeouts timeouts)
      throws IOException {
    Reporter reporter = new Reporter(options.observer());
    Tls tls = Tls.start(options, reporter);
    Resolver resolver = new Resolver("skywalker-resolver-" + options.self().nodeId());
    TcpTransport transport = new TcpTransport(loop, timeouts, options.tcpNoDelay(), resolver, tls);
    try {
      return new NettyAddress(options, transport, reporter);
    } catch (IOException | RuntimeException failed) {
      transport.close();
      throw failed;
    }
  }

  private Channel bind(InetSocketAddress address) throws IOException {
    ChannelFuture bound =
        transport
            .server()
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    ChannelHandler handler = incomingConnections;
                    if (handler == null) {
                      var _ = connection.close();
                    } else {
                      connection.pipeline().addLast(handler);
                    }
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (bound.cause() != null) {
      IOException failure =
          new BindException(
              String.format(
                  "Cannot listen on %s: %s. Choose a port that is free, and that this user may"
                      + " open",
                  address, ExceptionText.rawMessage(bound.cause())));
      failure.initCause(bound.cause());
      throw Descriptors.explain(address, failure);
    }
    return bound.channel();
  }

  @Override
  public NettyNetwork open(
      byte[] dataId, int boot, Admission admission, Network.Receiver receiver) {
    if (dataId.length < 1 || dataId.length > Handshake.MAX_DATA_ID_BYTES) {
      throw new IllegalArgumentException(
          "A data id must have 1 to "
              + Handshake.MAX_DATA_ID_BYTES
              + " bytes; got "
              + dataId.length);
    }
    if (taken.getAndSet(true)) {
      throw new IllegalStateException(
          "The address " + socket.localAddress() + " was already opened or closed");
    }
    Identity self = new Identity(options.self(), ByteString.copyFrom(dataId), boot);
    reporter.labels = admission.labels();
    Handshake handshake = new Handshake(self, options.clusterName(), admission);
    GuardedReceiver guarded = new GuardedReceiver(receiver, admission.labels());
    NetworkContext node =
        new NetworkContext(options, transport, loops, handshake, reporter, guarded);
    NettyNetwork network = new NettyNetwork(socket, node);
    incomingConnections = network.incomingConnections;
    return network;
  }

  @Override
  public Optional<TlsFiles> tlsFiles() {
    return Optional.ofNullable(transport.tls).map(tls -> tls.files);
  }

  @Override
  public Optional<String> plainWarning() {
    return Optional.ofNullable(transport.tls).flatMap(Tls::plainWarning);
  }

  @Override
  public void close() {
    if (!taken.getAndSet(true)) {
      socket.close().awaitUninterruptibly();
      loops.close();
      transport.close();
    }
  }
}
