package io.github.skywalker.examples.torture.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * One direction of one connection through the {@link Proxy}. Thread: the event loop of the proxy.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write to a closed channel may fail
final class Pipe extends ChannelInboundHandlerAdapter {

  private static final int MILLION = 1_000_000;

  /** The number of waiting bytes at which reading stops. */
  private static final int MAX_WAITING_BYTES = 1 << 20;

  private record Piece(ByteBuf bytes, long dueNanos) {}

  private final Proxy proxy;
  private final Proxy.Pair pair;
  private final Channel from;
  private final Channel to;
  private final Random random;
  private final Queue<Piece> waiting = new ArrayDeque<>();
  private int waitingBytes;
  private long lastDue = System.nanoTime();
  private boolean ended;

  Pipe(Proxy proxy, Proxy.Pair pair, Channel from, Channel to, Random random) {
    this.proxy = proxy;
    this.pair = pair;
    this.from = from;
    this.to = to;
    this.random = random;
  }

  boolean is(Proxy.Pair other) {
    return pair.equals(other);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    Disturbance disturbance = proxy.disturbance(pair);
    if (happens(disturbance.corrupt())) {
      int place = bytes.readerIndex() + random.nextInt(bytes.readableBytes());
      bytes.setByte(place, bytes.getByte(place) ^ 1 << random.nextInt(8));
      proxy.corrupted.increment();
    }
    add(bytes, disturbance);
    if (happens(disturbance.repeat())) {
      add(bytes.copy(), disturbance);
      proxy.repeated.increment();
    }
    if (happens(disturbance.cut())) {
      bytes.writerIndex(bytes.readerIndex() + random.nextInt(bytes.readableBytes()));
      proxy.cut.increment();
      pump();
      reset();
    }
    pump();
  }

  private boolean happens(int inAMillion) {
    return inAMillion > 0 && random.nextInt(MILLION) < inAMillion;
  }

  /** Adds bytes to the queue. The delay never changes the order of bytes. */
  private void add(ByteBuf bytes, Disturbance disturbance) {
    int late =
        disturbance.delayMillis()
            + (disturbance.jitterMillis() > 0 ? random.nextInt(disturbance.jitterMillis()) : 0);
    long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(late);
    lastDue = Math.max(lastDue, due);
    waiting.add(new Piece(bytes, lastDue));
    waitingBytes += bytes.readableBytes();
  }

  /** Sends the bytes whose delay has passed, unless this direction is blocked. */
  void pump() {
    long now = System.nanoTime();
    boolean wrote = false;
    while (!waiting.isEmpty() && !proxy.disturbance(pair).blocked() && to.isWritable()) {
      Piece head = waiting.element();
      if (head.dueNanos() > now) {
        to.eventLoop().schedule(this::pump, head.dueNanos() - now, TimeUnit.NANOSECONDS);
        break;
      }
      waiting.remove();
      waitingBytes -= head.bytes().readableBytes();
      to.write(head.bytes());
      wrote = true;
    }
    if (wrote) {
      to.flush();
    }
    from.config().setAutoRead(waitingBytes < MAX_WAITING_BYTES && to.isWritable());
    if (ended && waiting.isEmpty() && !proxy.disturbance(pair).blocked()) {
      to.close();
      proxy.ended(this);
    }
  }

  /** Ends the connection after the remaining bytes have been sent. */
  void end() {
    ended = true;
    pump();
  }

  /** Closes the connection at once, and discards the remaining bytes. */
  void reset() {
    waiting.forEach(piece -> ReferenceCountUtil.release(piece.bytes()));
    waiting.clear();
    waitingBytes = 0;
    from.close();
    to.close();
    proxy.ended(this);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end();
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close(); // Connection resets are expected here.
  }
}
