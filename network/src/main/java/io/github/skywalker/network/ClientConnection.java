package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.network.FrameDecoder.Payload;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.ClientBacklog;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.ReplyQueue;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.network.requests.Silence;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Clock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The connection of one client to this node. It reads no further requests while many wait, or while
 * the client does not read its replies. Thread: the loop of the connection, unless a method says
 * otherwise.
 */
final class ClientConnection extends SimpleChannelInboundHandler<Payload> {
  /** The period of the checks whether requests have become overdue, while the backlog is full. */
  private static final long RECHECK_NANOS = ClientBacklog.OVERDUE_NANOS / 5;

  /** Shows that the connection works, and names no node. */
  private static final GroupReply SIGN_OF_LIFE =
      GroupReply.newBuilder().setKind(GroupReply.Kind.RUNNING_NODES).build();

  private static final long SIGN_NANOS = 2 * Silence.TICK_NANOS;

  /** Large outputs alone stay below these marks, so that probes and other requests are read. */
  private static final WriteBufferWaterMark HELD_BYTES =
      new WriteBufferWaterMark(3 * ReplyWriter.PIECE_BYTES, 4 * ReplyWriter.PIECE_BYTES);

  /** The sender of the requests of one frame. */
  private final class Frame implements Requester, Consumer<GroupReply> {
    final ClientBacklog.Frame counted;

    Frame(ClientBacklog.Frame counted) {
      this.counted = counted;
    }

    @Override
    public String clientName() {
      return certifiedName;
    }

    @Override
    public long owner() {
      return owner;
    }

    @Override
    public boolean isGone() {
      return !channel.isActive();
    }

    @Override
    public void reply(GroupReply reply) {
      replies.add(new OutgoingReply(reply, null, this));
    }

    @Override
    public void replyWhenRoom(OutgoingReply reply) {
      replies.add(new OutgoingReply(reply.message(), reply.output(), reply.onEnd().andThen(this)));
    }

    /** Notes that a reply has left the queue. */
    @Override
    public void accept(GroupReply reply) {
      backlog.answered(counted, Runs.count(reply));
    }
  }

  private final Channel channel;
  private final String name;
  private final String certifiedName;
  private final long owner;
  private final Visitors visitors;
  private final Reporter reporter;
  private final int maxValueBytes;
  private final ReplyWriter writer;
  private final ReplyQueue replies;
  private final ClientBacklog backlog = new ClientBacklog();
  private final Clock clock;

  private boolean isRecheckDue;

  /** When the last sign of life was sent, or else the connection was opened. */
  private long signAt;

  ClientConnection(
      Channel channel,
      String name,
      String certifiedName,
      Visitors visitors,
      Reporter reporter,
      Clock clock,
      int maxValueBytes,
      long maxOutgoingBytes) {
    this.channel = channel;
    this.name = name;
    this.certifiedName = certifiedName;
    this.owner = ownerOf(channel);
    this.visitors = visitors;
    this.reporter = reporter;
    this.clock = clock;
    this.signAt = clock.nanos();
    this.maxValueBytes = maxValueBytes;
    Executor loop = task -> Dialer.executeUnlessClosed(channel.eventLoop(), task);
    this.writer =
        new ReplyWriter(channel, loop, maxOutgoingBytes, this::considerReading, this::fail);
    this.replies = new ReplyQueue(loop, writer);
    channel.config().setWriteBufferWaterMark(HELD_BYTES);
  }

  private static long ownerOf(Channel channel) {
    // The address is missing if the connection has just ended.
    return channel.remoteAddress() instanceof InetSocketAddress client
        ? (long) client.getAddress().hashCode() << Integer.SIZE
            | (client.getAddress() instanceof Inet6Address ? 1 << Short.SIZE : 0)
            | client.getPort()
        : 1;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Payload payload)
      throws InvalidProtocolBufferException {
    if (!channel.isActive()) {
      return;
    }
    List<GroupRequest> requests = new ArrayList<>();
    Frames.read(
        payload.bytes(),
        payload.offset(),
        payload.length(),
        (bytes, offset, length) -> {
          if (requests.size() == Batches.MAX_ITEMS) {
            throw new InvalidProtocolBufferException("too many requests");
          }
          requests.add(GroupRequest.parser().parseFrom(bytes, offset, length));
        });
    if (requests.isEmpty()) {
      return;
    }
    int count = 0;
    for (GroupRequest request : requests) {
      count += Runs.count(request);
    }
    if (count > Batches.MAX_ITEMS) {
      throw new InvalidProtocolBufferException("too many requests");
    }
    Frame sender = new Frame(backlog.add(count, payload.length(), clock.nanos()));
    visitors.received(sender, Replies.refuseTooLarge(sender::reply, requests, maxValueBytes));
    considerReading();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    FrameDecoder frames = channel.pipeline().get(FrameDecoder.class);
    if (frames != null && frames.bytesOfNext() > 0) {
      showLife();
    }
    context.fireChannelReadComplete();
  }

  /** Tells a client that its questions only wait behind other requests. Rule B4. */
  private void showLife() {
    long now = clock.nanos();
    if (now - signAt >= SIGN_NANOS && !writer.isCongested()) {
      signAt = now;
      replies.add(OutgoingReply.of(SIGN_OF_LIFE));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    replies.close();
    context.fireChannelInactive();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    considerReading();
    context.fireChannelWritabilityChanged();
  }

  private void considerReading() {
    boolean hasRoom = backlog.hasRoom(clock.nanos());
    channel.config().setAutoRead(!writer.isCongested() && hasRoom);
    if (!hasRoom && !isRecheckDue && channel.isActive()) {
      isRecheckDue = true;
      var _ = channel.eventLoop().schedule(this::recheck, RECHECK_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private void recheck() {
    isRecheckDue = false;
    showLife();
    considerReading();
  }

  /** Called if the rest of a frame has not arrived for long. */
  void stalledInFrame() {
    fail(
        channel.config().isAutoRead()
            ? "it stopped in the middle of a frame"
            : "its requests have waited for too long");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof InvalidProtocolBufferException) {
      fail("a frame cannot be parsed");
    } else if (cause instanceof IOException) {
      var _ = channel.close();
    } else {
      fail(String.valueOf(cause.getMessage()));
    }
  }

  void fail(String reason) {
    if (channel.isActive()) {
      reporter.refused(Party.of(name), reason);
      var _ = channel.close();
    }
  }
}
