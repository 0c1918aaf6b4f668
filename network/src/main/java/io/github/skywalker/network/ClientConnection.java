package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.network.requests.Batcher;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The connection of one client to this node. It reads no further requests while many wait, or while
 * the client does not read its replies. Thread: network loop, unless a method says otherwise.
 */
final class ClientConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private static final int MAX_WAITING = 8_192;
  private static final int MAX_WAITING_BYTES = 8 << 20;

  /** The sender of the requests of one frame, whose bytes count until all of them are answered. */
  private final class Frame implements Requester {
    final int bytes;
    int unanswered;

    Frame(int bytes, int requests) {
      this.bytes = bytes;
      this.unanswered = requests;
    }

    @Override
    public boolean isClient() {
      return true;
    }

    @Override
    public long owner() {
      return owner;
    }

    @Override
    public void reply(GroupReply reply) {
      replies.add(new Answer(this, reply));
    }
  }

  private record Answer(Frame frame, GroupReply reply) {}

  private final Channel channel;
  private final String name;
  private final long owner;
  private final Visitors visitors;
  private final Reporter reporter;
  private final int maxValueBytes;
  private final long maxOutgoingBytes;
  private final Batcher<Answer> replies;

  private int waiting;
  private long waitingBytes;

  ClientConnection(
      Channel channel,
      String name,
      Visitors visitors,
      Reporter reporter,
      int maxValueBytes,
      long maxOutgoingBytes) {
    this.channel = channel;
    this.name = name;
    this.owner = ownerOf(channel);
    this.visitors = visitors;
    this.reporter = reporter;
    this.maxValueBytes = maxValueBytes;
    this.maxOutgoingBytes = maxOutgoingBytes;
    this.replies =
        new Batcher<>(task -> Dialer.executeUnlessClosed(channel.eventLoop(), task), this::write);
  }

  private static long ownerOf(Channel channel) {
    // The address is missing if the connection has just ended.
    return channel.remoteAddress() instanceof InetSocketAddress client
        ? (long) client.getAddress().hashCode() << Integer.SIZE | client.getPort()
        : 1;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf payload)
      throws InvalidProtocolBufferException {
    if (!channel.isActive()) {
      return;
    }
    byte[] frame = ByteBufUtil.getBytes(payload);
    List<GroupRequest> requests = new ArrayList<>();
    Frames.read(
        frame,
        0,
        frame.length,
        (bytes, offset, length) -> {
          if (requests.size() == Batches.MAX_ITEMS) {
            throw new InvalidProtocolBufferException("too many requests");
          }
          requests.add(GroupRequest.parser().parseFrom(bytes, offset, length));
        });
    waiting += requests.size();
    waitingBytes += requests.isEmpty() ? 0 : frame.length;
    Frame sender = new Frame(frame.length, requests.size());
    List<GroupRequest> accepted = new ArrayList<>(requests.size());
    for (GroupRequest request : requests) {
      GroupReply refusal = Replies.tooLarge(request, maxValueBytes, Dialer.VALUE_OPTION);
      if (refusal == null) {
        accepted.add(request);
      } else {
        sender.reply(refusal);
      }
    }
    visitors.received(sender, accepted);
    considerReading();
  }

  private void write(List<Answer> answers) {
    List<GroupReply> all = new ArrayList<>(answers.size());
    for (Answer answer : answers) {
      all.add(answer.reply());
      if (--answer.frame().unanswered == 0) {
        waitingBytes -= answer.frame().bytes;
      }
    }
    waiting -= all.size();
    Batches.split(
        all,
        part -> {
          if (channel.isActive() && channel.bytesBeforeWritable() > maxOutgoingBytes) {
            fail("more than " + maxOutgoingBytes + " bytes of replies wait for it");
          } else if (channel.isActive()) {
            var unused =
                channel.writeAndFlush(
                    Frames.of(
                        channel.alloc(), GroupReplies.newBuilder().addAllReplies(part).build()),
                    channel.voidPromise());
          }
        });
    considerReading();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    considerReading();
    context.fireChannelWritabilityChanged();
  }

  private void considerReading() {
    channel
        .config()
        .setAutoRead(
            channel.isWritable() && waiting < MAX_WAITING && waitingBytes < MAX_WAITING_BYTES);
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
      var unused = channel.close();
    } else {
      fail(String.valueOf(cause.getMessage()));
    }
  }

  void fail(String reason) {
    if (channel.isActive()) {
      reporter.refused(name, reason);
      var unused = channel.close();
    }
  }
}
