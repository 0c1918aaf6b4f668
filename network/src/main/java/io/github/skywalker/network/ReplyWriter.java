package io.github.skywalker.network;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.ReplyQueue;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replies to one client. The buffers of the connection get large outputs only as fast as
 * the client reads them, so that a client takes little memory whatever their size is. Rule Q13.
 *
 * <p>Thread: the loop of the connection, unless a method says otherwise.
 */
final class ReplyWriter implements ReplyQueue.Outlet {
  /** The most bytes of one output that are written at once, and the window for smaller outputs. */
  static final int PIECE_BYTES = Batches.MAX_BYTES;

  /** Replies that are sent together. */
  private record Part(List<GroupReply> replies, long reservedBytes) {}

  private final Channel channel;
  private final Executor loop;
  private final long maxEventBytes;
  private final Runnable afterReplies;
  private final Consumer<String> fail;

  /** The size of the large outputs that have their room, and are not in the socket yet. */
  private long reservedBytes;

  /** The size of the replies to polls that are not in the socket yet. */
  private long eventBytes;

  private @Nullable Runnable waitsForRoom;

  /** The replies behind a frame that is partly written; null if there is no such frame. */
  private @Nullable List<Part> deferred;

  private int deferredReplies;

  /**
   * Creates the writer of a connection.
   *
   * @param maxEventBytes the limit for a client that polls again before it has read its events
   * @param fail closes the connection for a reason
   */
  ReplyWriter(
      Channel channel,
      Executor loop,
      long maxEventBytes,
      Runnable afterReplies,
      Consumer<String> fail) {
    this.channel = channel;
    this.loop = loop;
    this.maxEventBytes = maxEventBytes;
    this.afterReplies = afterReplies;
    this.fail = fail;
  }

  /** Whether so many small replies wait that no further requests should be read. */
  boolean isCongested() {
    return !channel.isWritable() || deferredReplies >= Batches.MAX_ITEMS;
  }

  @Override
  public boolean reserve(int bytes, Runnable retry) {
    if (reservedBytes >= PIECE_BYTES) {
      waitsForRoom = retry;
      return false;
    }
    reservedBytes += bytes;
    return true;
  }

  private void free(long bytes) {
    reservedBytes -= bytes;
    if (waitsForRoom != null && reservedBytes < PIECE_BYTES) {
      loop.execute(waitsForRoom);
      waitsForRoom = null;
    }
  }

  @Override
  public void send(List<GroupReply> replies, long reserved) {
    long events = eventBytesOf(replies);
    if (events > 0 && eventBytes > maxEventBytes) {
      fail.accept("it asks for events before it has read the earlier ones");
      return;
    }
    eventBytes += events;
    if (deferred == null) {
      write(replies, reserved, events);
    } else {
      deferred.add(new Part(replies, reserved));
      deferredReplies += replies.size();
    }
  }

  private static long eventBytesOf(List<GroupReply> replies) {
    long bytes = 0;
    for (GroupReply reply : replies) {
      bytes += reply.hasPolled() ? reply.getSerializedSize() : 0;
    }
    return bytes;
  }

  private void write(List<GroupReply> replies, long reserved, long events) {
    if (!channel.isActive()) {
      return;
    }
    Batches.split(
        replies,
        part -> {
          GroupReplies frame = GroupReplies.newBuilder().addAllReplies(part).build();
          var _ = channel.writeAndFlush(Frames.of(channel.alloc(), frame), channel.voidPromise());
        });
    if (reserved > 0 || events > 0) {
      writeThen(
          Unpooled.EMPTY_BUFFER,
          () -> {
            eventBytes -= events;
            free(reserved);
          });
    }
  }

  /** Runs a task when some bytes and all earlier ones are in the socket, or it is closed. */
  private void writeThen(ByteBuf bytes, Runnable then) {
    channel
        .writeAndFlush(bytes)
        .addListener(written -> {
          if (!written.isSuccess()) {
            var _ = channel.close();
          }
          loop.execute(then);
        });
  }

  @Override
  public void afterReplies() {
    afterReplies.run();
  }

  @Override
  public boolean sendInPieces(OutgoingReply reply, Runnable then) {
    if (reply.outputBytes() <= PIECE_BYTES) {
      return false;
    }
    LargeFrame frame = new LargeFrame(reply, then);
    frame.output.reader().execute(frame::prepare);
    return true;
  }

  /** A frame with one reply, whose output is written in pieces. */
  private final class LargeFrame {
    final OutgoingReply reply;
    final HeldBytes output;
    final Runnable then;

    LargeFrame(OutgoingReply reply, Runnable then) {
      this.reply = reply;
      this.output = requireNonNull(reply.output());
      this.then = then;
    }

    /** Reads the whole output once, for the checksum in the header. Thread: its reader. */
    void prepare() {
      try {
        byte[] start = startOfPayload();
        byte[] header = Frames.header(start, output.read());
        loop.execute(() -> {
          deferred = new ArrayList<>();
          writeThen(Unpooled.wrappedBuffer(header, start), () -> continueAt(0));
        });
      } catch (IOException lost) {
        loop.execute(() -> {
          send(List.of(reply.withoutOutput(lost)), 0);
          end();
        });
      }
    }

    /** Encodes {@link GroupReplies} up to the bytes of the output, which is its last field. */
    private byte[] startOfPayload() throws IOException {
      GroupReply message = reply.message();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      CodedOutputStream out = CodedOutputStream.newInstance(bytes);
      out.writeTag(GroupReplies.REPLIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(
          message.getSerializedSize()
              + CodedOutputStream.computeUInt32Size(GroupReply.OUTPUT_FIELD_NUMBER, output.length())
              + output.length());
      message.writeTo(out);
      out.writeTag(GroupReply.OUTPUT_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(output.length());
      out.flush();
      return bytes.toByteArray();
    }

    private void continueAt(int offset) {
      if (offset == output.length() || !channel.isActive()) {
        end();
      } else {
        output.reader().execute(() -> readPiece(offset));
      }
    }

    /** Thread: the reader of the output. */
    private void readPiece(int offset) {
      try {
        byte[] piece = output.read(offset, Math.min(PIECE_BYTES, output.length() - offset));
        loop.execute(() ->
            writeThen(Unpooled.wrappedBuffer(piece), () -> continueAt(offset + piece.length)));
      } catch (IOException lost) {
        loop.execute(() -> {
          fail.accept("the rest of a reply cannot be read from the disk: " + lost);
          end();
        });
      }
    }

    private void end() {
      List<Part> behind = deferred == null ? List.of() : deferred;
      deferred = null;
      deferredReplies = 0;
      behind.forEach(part -> write(part.replies, part.reservedBytes, eventBytesOf(part.replies)));
      free(output.length());
      then.run();
    }
  }
}
