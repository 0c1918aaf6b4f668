package io.github.skywalker.examples.benchmark;

import com.google.protobuf.ByteString;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** gRPC calls on one connection over loopback. Concurrent calls share writes. Thread: any. */
final class GrpcConnection implements Closeable {
  static final String HOST = "127.0.0.1";

  /** Each message follows a flag for compression and its length. */
  private static final int PREFIX_BYTES = 1 + Integer.BYTES;

  private static final int MAX_COMBINED_FLUSHES = 256;

  /** Large enough that flow control does not slow the server. */
  private static final int WINDOW_BYTES = 16 << 20;

  /**
   * With Netty's default marks, etcd resets the connection when thousands of calls start at once.
   * The callers bound the buffered bytes instead.
   */
  private static final WriteBufferWaterMark ALWAYS_WRITABLE =
      new WriteBufferWaterMark(Integer.MAX_VALUE, Integer.MAX_VALUE);

  private final EventLoopGroup loop = new NioEventLoopGroup(1);
  private final Channel connection;

  GrpcConnection(int port) throws IOException {
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, ALWAYS_WRITABLE)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new FlushConsolidationHandler(MAX_COMBINED_FLUSHES, true),
                            Http2FrameCodecBuilder.forClient()
                                .initialSettings(
                                    Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
                                .build(),
                            new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                  }
                })
            .connect(HOST, port)
            .awaitUninterruptibly();
    connection = connected.channel();
    if (!connected.isSuccess()) {
      close();
      throw new IOException("Cannot connect to port " + port, connected.cause());
    }
  }

  CompletableFuture<ByteString> call(String path, ByteString request) {
    List<ByteString> answers = new ArrayList<>(1);
    return open(new Call(path, request, true, answers::add)).thenApply(done -> answers.get(0));
  }

  /** Sends one request, and passes on each answer. The future completes when the stream ends. */
  CompletableFuture<Void> stream(String path, ByteString request, Consumer<ByteString> answers) {
    return open(new Call(path, request, false, answers));
  }

  private CompletableFuture<Void> open(Call call) {
    var _ =
        new Http2StreamChannelBootstrap(connection)
            .handler(call)
            .open()
            .addListener(
                opened -> {
                  if (!opened.isSuccess()) {
                    call.ended.completeExceptionally(opened.cause());
                  }
                });
    return call.ended;
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private static final class Call extends SimpleChannelInboundHandler<Object> {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final String path;
    private final ByteString request;
    private final boolean isUnary;
    private final Consumer<ByteString> answers;
    private ByteString received = ByteString.EMPTY;

    Call(String path, ByteString request, boolean isUnary, Consumer<ByteString> answers) {
      this.path = path;
      this.request = request;
      this.isUnary = isUnary;
      this.answers = answers;
    }

    @Override
    public void channelActive(ChannelHandlerContext stream) {
      ChannelFutureListener failIfUnsent =
          written -> {
            if (!written.isSuccess()) {
              ended.completeExceptionally(written.cause());
              var _ = stream.close();
            }
          };
      stream
          .write(
              new DefaultHttp2HeadersFrame(
                  new DefaultHttp2Headers()
                      .method("POST")
                      .scheme("http")
                      .authority(HOST)
                      .path(path)
                      .add("content-type", "application/grpc")))
          .addListener(failIfUnsent);
      ByteBuf body = stream.alloc().buffer(PREFIX_BYTES + request.size());
      body.writeBoolean(false).writeInt(request.size()).writeBytes(request.toByteArray());
      stream.writeAndFlush(new DefaultHttp2DataFrame(body, isUnary)).addListener(failIfUnsent);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext stream, Object frame) {
      if (frame instanceof Http2DataFrame data) {
        received = received.concat(ByteString.copyFrom(data.content().nioBuffer()));
        passOnAnswers();
      } else if (frame instanceof Http2HeadersFrame last && last.isEndStream()) {
        if (last.headers().contains("grpc-status", "0")) {
          ended.complete(null);
        } else {
          ended.completeExceptionally(new IOException(path + " has answered " + last.headers()));
        }
      }
    }

    private void passOnAnswers() {
      while (received.size() >= PREFIX_BYTES) {
        int end =
            PREFIX_BYTES + received.substring(1, PREFIX_BYTES).asReadOnlyByteBuffer().getInt();
        if (received.size() < end) {
          return;
        }
        answers.accept(received.substring(PREFIX_BYTES, end));
        received = received.substring(end);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext stream, Throwable cause) {
      ended.completeExceptionally(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext stream) {
      if (!ended.isDone()) {
        ended.completeExceptionally(new IOException(path + " has ended without an answer"));
      }
    }
  }
}
