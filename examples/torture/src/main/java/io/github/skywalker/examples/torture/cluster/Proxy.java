package io.github.skywalker.examples.torture.cluster;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A proxy between all nodes. Every connection from one node to another passes through it, and is
 * disturbed as the {@link Disturbance} between the two nodes defines. Runs on a single thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing a closed channel is harmless
public final class Proxy implements AutoCloseable {

  /** A direction of the network: from one node to another. */
  record Pair(int from, int to) {}

  private final Addresses addresses;
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Map<Pair, Disturbance> disturbances = new ConcurrentHashMap<>();
  private final Set<Integer> nodes = new HashSet<>();

  /** Thread: the event loop of the proxy. */
  private final Set<Pipe> pipes = new HashSet<>();

  private final Random random;

  /** This counter and the next two count the disturbed pieces; see {@link Disturbance}. */
  public final LongAdder corrupted = new LongAdder();

  public final LongAdder repeated = new LongAdder();
  public final LongAdder cut = new LongAdder();

  Proxy(Addresses addresses, long seed) {
    this.addresses = addresses;
    this.random = new Random(seed);
  }

  /** Listens for connections between a new node and all earlier ones. */
  void add(int node) throws IOException {
    for (int other : nodes) {
      listen(new Pair(node, other));
      listen(new Pair(other, node));
    }
    nodes.add(node);
  }

  private void listen(Pair pair) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel accepted) {
                    join(accepted, pair);
                  }
                })
            .bind(addresses.proxy(pair.from(), pair.to()))
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "The proxy cannot listen on " + addresses.proxy(pair.from(), pair.to()), bound.cause());
    }
  }

  private void join(Channel accepted, Pair pair) {
    new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.TCP_NODELAY, true)
        .handler(new ChannelInboundHandlerAdapter())
        .connect(addresses.node(pair.to()))
        .addListener(
            (ChannelFutureListener)
                connected -> {
                  if (connected.isSuccess()) {
                    pipe(accepted, connected.channel(), pair);
                    pipe(connected.channel(), accepted, new Pair(pair.to(), pair.from()));
                  } else {
                    accepted.close();
                  }
                });
  }

  private void pipe(Channel from, Channel to, Pair pair) {
    Pipe pipe = new Pipe(this, pair, from, to, random);
    pipes.add(pipe);
    from.pipeline().addLast(pipe);
    // The pipe must continue when the channel that it writes to accepts more bytes.
    to.pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelWritabilityChanged(ChannelHandlerContext context) {
                pipe.pump();
                context.fireChannelWritabilityChanged();
              }
            });
    from.config().setAutoRead(true);
    if (!from.isActive()) {
      pipe.end();
    }
  }

  Disturbance disturbance(Pair pair) {
    return disturbances.getOrDefault(pair, Disturbance.CLEAR);
  }

  void ended(Pipe pipe) {
    pipes.remove(pipe);
  }

  /** Sets how messages from one node to another are disturbed. */
  public void set(int from, int to, Disturbance disturbance) {
    disturbances.put(new Pair(from, to), disturbance);
    pumpAll();
  }

  /** Ends all disturbances. */
  public void clear() {
    disturbances.clear();
    pumpAll();
  }

  /** Closes every connection in one direction, and discards the bytes in transit. */
  public void reset(int from, int to) {
    Pair pair = new Pair(from, to);
    loop.execute(
        () -> Set.copyOf(pipes).stream().filter(pipe -> pipe.is(pair)).forEach(Pipe::reset));
  }

  private void pumpAll() {
    loop.execute(() -> Set.copyOf(pipes).forEach(Pipe::pump));
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
