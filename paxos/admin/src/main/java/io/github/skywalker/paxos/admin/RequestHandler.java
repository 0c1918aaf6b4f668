package io.github.skywalker.paxos.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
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
 *
 * <p>The tool asks for signs of life with the header {@link #KEEP_ALIVE}, so that it can tell a
 * long operation from a silent connection (Rule B5). An answer that is not ready soon then begins
 * with the status 200. Its body has a line feed for each period, the three digits of the true
 * status, and the content. The interim answers of HTTP would not do: the client of the JDK does not
 * report them.
 */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {

  private static final long TRANSFER_SECONDS = 10;
  private static final long SIGN_SECONDS = 2;
  private static final String KEEP_ALIVE = "Skywalker-Keep-Alive";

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
  private @Nullable ScheduledFuture<?> signs;

  /** Whether the headers were sent before the answer was ready. */
  private boolean isDelayed;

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
    stopSigns();
  }

  private void startDeadline(ChannelHandlerContext context) {
    deadline =
        context
            .executor()
            .schedule(
                () -> {
                  var _ = context.close();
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
    if (request.headers().contains(KEEP_ALIVE)) {
      signs =
          context
              .executor()
              .scheduleWithFixedDelay(
                  () -> showLife(context), SIGN_SECONDS, SIGN_SECONDS, TimeUnit.SECONDS);
    }
    var _ =
        routes
            .answer(request, caller(context), context.executor())
            .thenAccept(response -> write(context, response));
  }

  private static String caller(ChannelHandlerContext context) {
    return context.channel().remoteAddress() instanceof InetSocketAddress address
        ? NetUtil.toAddressString(address.getAddress())
        : "an unknown address";
  }

  private void showLife(ChannelHandlerContext context) {
    if (!isDelayed) {
      isDelayed = true;
      DefaultHttpResponse start =
          new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      HttpUtil.setTransferEncodingChunked(start, true);
      setHeaders(start.headers(), "application/octet-stream", "delayed");
      start.headers().set("X-Accel-Buffering", "no"); // Otherwise nginx holds the signs back.
      var _ = context.write(start);
    }
    var _ =
        context
            .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[] {'\n'})))
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private void stopSigns() {
    if (signs != null) {
      signs.cancel(false);
    }
  }

  private void write(ChannelHandlerContext context, Response response) {
    stopSigns();
    startDeadline(context);
    var _ =
        context
            .writeAndFlush(isDelayed ? rest(response) : whole(response))
            .addListener(ChannelFutureListener.CLOSE);
  }

  private static HttpContent rest(Response response) {
    byte[] status = response.status().codeAsText().toByteArray();
    return new DefaultLastHttpContent(Unpooled.wrappedBuffer(status, response.content()));
  }

  private static HttpContent whole(Response response) {
    DefaultFullHttpResponse out =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, response.status(), Unpooled.wrappedBuffer(response.content()));
    setHeaders(out.headers(), response.type(), "known");
    out.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().length);
    return out;
  }

  private static void setHeaders(HttpHeaders headers, String type, String keepAlive) {
    headers.set(HttpHeaderNames.CONTENT_TYPE, type);
    headers.set(KEEP_ALIVE, keepAlive);
    headers.set(HttpHeaderNames.CONNECTION, "close");
    PROTECTION.forEach(headers::set);
  }

  /** Closes the connection, for example because the client has closed it. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
