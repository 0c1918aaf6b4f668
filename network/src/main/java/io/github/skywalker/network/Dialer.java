package io.github.skywalker.network;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.network.FrameDecoder.Payload;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.ClientTransport;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.GroupRequests;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to nodes whose ids are unknown: for a client, or to exchange cards.
 *
 * <p>Thread: the loop, unless a method says otherwise.
 */
public final class Dialer implements ClientTransport, AutoCloseable {
  /** The largest frame that a node can be configured to send. */
  private static final int MAX_REPLY_BYTES = 256 << 20;

  private static final int MAX_FAILED_NAMES = 256;

  private final TcpTransport transport;
  private final String clusterName;

  private final Set<SocketLine> lines = new LinkedHashSet<>();

  /**
   * The number of failed connections of a client to each name, so that it tries all addresses of
   * the name in turn. Rule J6.
   */
  private final SequencedMap<Address, Integer> failures = new LinkedHashMap<>();

  Dialer(TcpTransport transport, String clusterName) {
    this.transport = transport;
    this.clusterName = clusterName;
  }

  /**
   * Creates the dialer of a client. Thread: any.
   *
   * @throws IOException if the TLS files cannot be used
   */
  public static Dialer ofClient(SocketLoop loop, String clusterName, @Nullable TlsOptions files)
      throws IOException {
    Tls tls = files == null ? null : Tls.ofClient(files, clusterName);
    Resolver resolver = new Resolver("skywalker-client-resolver");
    TcpTransport transport = new TcpTransport(loop, Timeouts.DEFAULT, true, resolver, tls);
    transport.watchTls();
    return new Dialer(transport, clusterName);
  }

  @Override
  public Line connect(Address node, Listener listener) {
    return dial(
        node,
        hello().setClient(true).setKeepsAlive(true).setReadsQuotations(true).build(),
        listener);
  }

  /** Exchanges cards with a node. */
  void visit(Address node, NodeCard own, CompletableFuture<NodeCard> answer) {
    Line line =
        dial(
            node,
            hello().setCard(own).build(),
            new Listener() {
              @Override
              public void opened(Hello theirs) {
                answer.complete(theirs.getCard());
              }

              @Override
              public void received(List<GroupReply> replies) {}

              @Override
              public void closed(String reason) {
                answer.completeExceptionally(new IOException(reason));
              }
            });
    var _ = answer.thenRun(() -> line.close("the visit is over"));
  }

  private Hello.Builder hello() {
    return Handshake.versions().setClusterName(clusterName);
  }

  private SocketLine dial(Address node, Hello hello, Listener listener) {
    SocketLine line = new SocketLine(node, hello, listener);
    int turn = failures.getOrDefault(node, 0);
    lines.add(line);
    executeUnlessClosed(transport.loop, () -> line.connect(turn));
    return line;
  }

  /** Runs a task on an event loop, unless that has ended. Thread: any. */
  static void executeUnlessClosed(Executor loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException closed) {
      // The connections of the loop are closed, too.
    }
  }

  /** Closes all connections, and ends the threads for host names and TLS. */
  @Override
  public void close() {
    List.copyOf(lines).forEach(line -> line.close("the connection was closed"));
    transport.close();
  }

  private final class SocketLine implements Line {
    private final Address node;
    private final Hello hello;
    private final Listener listener;
    private final Future<?> timeout;
    private @Nullable Channel channel;
    private boolean isOpen;

    private SocketLine(Address node, Hello hello, Listener listener) {
      this.node = node;
      this.hello = hello;
      this.listener = listener;
      int millis = transport.timeouts.handshakeMillis();
      Runnable late = () -> close("it has not answered within " + millis + " ms");
      this.timeout = transport.loop.schedule(late, millis, TimeUnit.MILLISECONDS);
    }

    private void connect(int turn) {
      BooleanSupplier isWanted = () -> lines.contains(this);
      transport.connect(node, turn, Handshake.MAX_CARD_BYTES, new Handler(), isWanted, this::close);
    }

    @Override
    public void send(List<GroupRequest> requests) {
      Batches.split(
          requests, part -> write(GroupRequests.newBuilder().addAllRequests(part).build()));
    }

    @Override
    public boolean hasRoom(long maxBytes) {
      return channel != null && channel.bytesBeforeWritable() < maxBytes;
    }

    @Override
    public long progressOfFrame() {
      FrameDecoder frames = channel == null ? null : channel.pipeline().get(FrameDecoder.class);
      return frames == null || frames.bytesOfNext() == 0
          ? 0
          : frames.frames() << Integer.SIZE | frames.bytesOfNext();
    }

    private void write(MessageLite message) {
      if (channel != null && channel.isActive()) {
        var _ = channel.writeAndFlush(Frames.of(channel.alloc(), message), channel.voidPromise());
      }
    }

    @Override
    public void close(String reason) {
      if (lines.remove(this)) {
        timeout.cancel(false);
        if (hello.getClient() && !isOpen) {
          failures.merge(node, 1, Integer::sum);
          if (failures.size() > MAX_FAILED_NAMES) {
            failures.pollFirstEntry();
          }
        }
        if (channel != null && channel.isRegistered()) {
          var _ = channel.close();
        }
        listener.closed(reason);
      }
    }

    private void greeted(Channel open, Hello answer) {
      if (!answer.getRefusal().isEmpty()) {
        close("it refuses the connection: " + Reporter.printable(answer.getRefusal()));
        return;
      }
      isOpen = true;
      timeout.cancel(false);
      open.pipeline().get(FrameDecoder.class).limit(MAX_REPLY_BYTES);
      StallDetector.watchSending(
          open, transport.timeouts.stallMillis(), () -> close("it does not read the requests"));
      listener.opened(answer);
    }

    private final class Handler extends SimpleChannelInboundHandler<Payload> {
      private final @Nullable Tls tls = transport.tls;

      @Override
      public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
      }

      @Override
      public void channelActive(ChannelHandlerContext context) {
        if (tls == null || tls.isPlain(context.channel())) {
          write(hello);
        }
      }

      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent done && tls != null) {
          String flaw =
              done.isSuccess() ? tls.flawOfAnyNode(context.channel()) : reasonOf(done.cause());
          if (flaw == null) {
            write(hello);
          } else {
            close(flaw);
          }
        }
      }

      @Override
      protected void channelRead0(ChannelHandlerContext context, Payload payload)
          throws InvalidProtocolBufferException {
        if (lines.contains(SocketLine.this) && isOpen) {
          listener.received(payload.parse(GroupReplies.parser()).getRepliesList());
        } else if (lines.contains(SocketLine.this)) {
          greeted(context.channel(), payload.parse(Hello.parser()));
        }
      }

      @Override
      public void channelInactive(ChannelHandlerContext context) {
        close(
            isOpen
                ? "it has closed the connection"
                : "it has closed the connection without an answer. Unless it is still starting,"
                    + " check whether both ends use TLS, or neither");
      }

      @Override
      public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close(reasonOf(cause));
      }

      private String reasonOf(Throwable cause) {
        return Objects.requireNonNullElse(Tls.reason(cause), TcpTransport.reason(cause));
      }
    }
  }
}
