package io.github.skywalker.paxos.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection. It serves a single request, which makes the limits simple: the client has ten
 * seconds to send the request, and as long to read the answer.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {

  private static final long TRANSFER_SECONDS = 10;

  /**
   * Allows the page to load its own files only, and no other site to embed it. A script in a text
   * that is shown would not run.
   */
  private static final Map<String, String> PROTECTION =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "X-Frame-Options",
          "DENY",
          "Referrer-Policy",
          "no-referrer",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Cross-Origin-Opener-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  private final Routes routes;
  private @Nullable ScheduledFuture<?> deadline;

  RequestHandler(Routes routes) {
    this.routes = routes;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    startDeadline(context);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stopDeadline();
  }

  private void startDeadline(ChannelHandlerContext context) {
    deadline =
        context
            .executor()
            .schedule(
                () -> {
                  var unused = context.close();
                },
                TRANSFER_SECONDS,
                TimeUnit.SECONDS);
  }

  private void stopDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    stopDeadline();
    if (request.decoderResult().isFailure()) {
      write(context, Response.text(HttpResponseStatus.BAD_REQUEST, "The request is malformed."));
      return;
    }
    context.channel().config().setAutoRead(false); // There is only one request.
    var unused =
        routes
            .answer(request, caller(context))
            .thenAcceptAsync(response -> write(context, response), context.executor());
  }

  private static String caller(ChannelHandlerContext context) {
    return context.channel().remoteAddress() instanceof InetSocketAddress address
        ? NetUtil.toAddressString(address.getAddress())
        : "an unknown address";
  }

  private void write(ChannelHandlerContext context, Response response) {
    DefaultFullHttpResponse out =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, response.status(), Unpooled.wrappedBuffer(response.content()));
    HttpHeaders headers = out.headers();
    headers.set(HttpHeaderNames.CONTENT_TYPE, response.type());
    headers.setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().length);
    headers.set(HttpHeaderNames.CONNECTION, "close");
    PROTECTION.forEach(headers::set);
    startDeadline(context);
    var unused = context.writeAndFlush(out).addListener(ChannelFutureListener.CLOSE);
  }

  /** Closes the connection, for example because the client has closed it. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var unused = context.close();
  }
}
