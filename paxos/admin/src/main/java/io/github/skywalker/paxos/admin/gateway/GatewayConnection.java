package io.github.skywalker.paxos.admin.gateway;

import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_MAX_AGE;
import static io.netty.handler.codec.http.HttpHeaderNames.ALLOW;
import static io.netty.handler.codec.http.HttpHeaderNames.CACHE_CONTROL;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_TYPE;
import static io.netty.handler.codec.http.HttpHeaderNames.RETRY_AFTER;
import static io.netty.handler.codec.http.HttpHeaderNames.WWW_AUTHENTICATE;
import static io.netty.handler.codec.http.HttpHeaderValues.APPLICATION_JSON;
import static io.netty.handler.codec.http.HttpHeaderValues.NO_STORE;
import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.paxos.admin.gateway.GatewayCalls.Answer;
import io.github.skywalker.paxos.admin.gateway.GatewayCalls.JsonAnswer;
import io.github.skywalker.paxos.admin.gateway.GatewayCalls.StreamAnswer;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a gateway. It serves its requests one after the other. A request is admitted by
 * its headers, so a refused one takes no memory for its body.
 *
 * <p>Thread: the loop of the connection, unless a method says otherwise.
 */
final class GatewayConnection extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(GatewayConnection.class);

  static final String FEED_POSITION = "Feed-Position";

  private static final String LIVE = "/health/live";

  /** The lenient decoder puts this character in the place of malformed bytes. */
  private static final char REPLACEMENT = 0xFFFD;

  /** The time in which a caller must send its next request, or read an answer. */
  private static final long PATIENCE_SECONDS = 60;

  /**
   * The time for which the body of a refused request is read and dropped. An earlier close could
   * reset the connection before the caller has read the answer.
   */
  private static final long LINGER_SECONDS = 2;

  /** The period in which a connection is checked, and in which a stream shows that it lives. */
  private static final long CHECK_SECONDS = 2;

  private enum Phase {
    /** The connection waits for the headers of a request. */
    IDLE,
    READING,
    /** The cluster has the request. Later ones wait. */
    WORKING,
    WRITING,
    STREAMING,
    /** All input is dropped. */
    CLOSING
  }

  private final Doorway doorway;
  private final GatewayCalls calls;
  private final TransitBytes transit;
  private final int maxBodyBytes;

  /** The parts of requests that have arrived before the answer to an earlier one. */
  private final Queue<HttpObject> early = new ArrayDeque<>(1);

  private Phase phase = Phase.IDLE;
  private long deadline;
  private @Nullable Future<?> checks;
  private @Nullable OpenRequest open;
  private @Nullable EventStream stream;
  private @Nullable FeedSubscription subscription;

  /** The part of {@link #transit} that this connection holds. */
  private long heldBytes;

  /** A request from its headers until its answer. */
  private static final class OpenRequest {
    final HttpRequest head;
    final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    @Nullable String origin;
    @Nullable Endpoint endpoint;
    String client = "";

    /** Whether the headers of a stream were sent. */
    volatile boolean hasBegun;

    /** The number of times that its stream was checked. */
    int checks;

    OpenRequest(HttpRequest head) {
      this.head = head;
    }
  }

  GatewayConnection(Doorway doorway, GatewayCalls calls, TransitBytes transit, int maxBodyBytes) {
    this.doorway = doorway;
    this.calls = calls;
    this.transit = transit;
    this.maxBodyBytes = maxBodyBytes;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    enter(Phase.IDLE, PATIENCE_SECONDS);
    checks =
        context
            .executor()
            .scheduleWithFixedDelay(
                () -> check(context), CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (phase != Phase.WORKING) { // Otherwise the cluster still has the bytes.
      hold(-heldBytes);
    }
    phase = Phase.CLOSING;
    dropEarly();
    if (checks != null) {
      checks.cancel(false);
    }
    if (subscription != null) {
      subscription.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    log.debug("A connection to the gateway has failed.", failure);
    var _ = context.close();
  }

  private void enter(Phase next, long seconds) {
    phase = next;
    deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  private boolean hold(long bytes) {
    heldBytes += bytes;
    return transit.add(bytes);
  }

  private void dropEarly() {
    early.forEach(ReferenceCountUtil::release);
    early.clear();
  }

  private void check(ChannelHandlerContext context) {
    if (phase == Phase.STREAMING && open != null && stream != null) {
      checkStream(context, open, stream);
    } else if (phase != Phase.WORKING && System.nanoTime() - deadline > 0) {
      var _ = context.close();
    }
  }

  /* Requests. */

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (phase == Phase.CLOSING || !(message instanceof HttpObject part)) {
      ReferenceCountUtil.release(message);
    } else if (phase == Phase.IDLE || phase == Phase.READING) {
      read(context, part);
    } else {
      early.add(part);
      context.channel().config().setAutoRead(false);
    }
  }

  private void read(ChannelHandlerContext context, HttpObject part) {
    boolean isLast = part instanceof LastHttpContent;
    try {
      if (part instanceof HttpRequest head) {
        open = new OpenRequest(head);
        enter(Phase.READING, PATIENCE_SECONDS);
      }
      if (open == null || part.decoderResult().isFailure()) {
        isLast = false; // The decoder reads no further request.
        throw new HttpProblem(
            Kind.INVALID, "The request is malformed, or its headers are too long.");
      }
      if (part instanceof HttpRequest) {
        admit(context, open);
      }
      if (part instanceof HttpContent content) {
        append(open, content.content());
      }
      if (isLast) {
        serve(context, open);
      }
    } catch (RuntimeException failure) {
      fail(context, HttpProblem.of(failure), isLast);
    } finally {
      ReferenceCountUtil.release(part);
    }
  }

  private void admit(ChannelHandlerContext context, OpenRequest request) {
    HttpRequest head = request.head;
    long length = HttpUtil.getContentLength(head, 0L);
    checkSize(length);
    if (head.uri().equals(LIVE)) {
      return;
    }
    request.origin = doorway.checkSite(head.headers());
    if (request.origin != null && head.method().equals(HttpMethod.OPTIONS)) {
      return; // A browser sends no token with this question.
    }
    request.client = doorway.clientOf(head.headers());
    request.endpoint = Endpoint.parse(head.uri());
    HttpMethod method = request.endpoint.verb().method;
    if (!head.method().equals(method)) {
      throw new HttpProblem(Kind.WRONG_METHOD, "Use " + method + ".");
    }
    if ((length > 0 || HttpUtil.isTransferEncodingChunked(head))
        && !AsciiString.contentEqualsIgnoreCase(APPLICATION_JSON, HttpUtil.getMimeType(head))) {
      throw new HttpProblem(
          Kind.NOT_JSON,
          "Send the header \"Content-Type: application/json\", as curl --json does.");
    }
    if (HttpUtil.is100ContinueExpected(head)) {
      var _ =
          context.writeAndFlush(new DefaultFullHttpResponse(HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private void checkSize(long bytes) {
    if (bytes > maxBodyBytes) {
      throw new HttpProblem(Kind.TOO_LARGE, "A body has at most " + maxBodyBytes + " bytes.");
    }
  }

  private void append(OpenRequest request, ByteBuf bytes) {
    checkSize((long) request.body.size() + bytes.readableBytes());
    if (request.endpoint == null) {
      return; // The caller has shown no token, and the answer needs no body.
    }
    if (!hold(bytes.readableBytes())) {
      throw new HttpProblem(
          Kind.OVERLOADED,
          "The gateway holds " + (TransitBytes.LIMIT >> 20) + " MiB of requests and answers.");
    }
    request.body.writeBytes(ByteBufUtil.getBytes(bytes));
  }

  private void serve(ChannelHandlerContext context, OpenRequest request) {
    if (request.endpoint == null) {
      FullHttpResponse empty = response(HttpResponseStatus.NO_CONTENT, "", "");
      empty
          .headers()
          .set(
              ACCESS_CONTROL_ALLOW_HEADERS,
              "Authorization, Content-Type, Idempotency-Key, Last-Event-ID, traceparent,"
                  + " tracestate")
          .set(ACCESS_CONTROL_MAX_AGE, 600);
      write(context, empty, true);
      return;
    }
    HttpCall call =
        new HttpCall(
            request.endpoint,
            request.client,
            request.head.headers(),
            textOf(request.body),
            context.executor());
    var answer = calls.answer(call);
    phase = Phase.WORKING;
    var _ =
        answer.whenComplete((found, failure) -> {
          if (context.executor().inEventLoop()) {
            answered(context, request, found, failure);
          } else {
            context.executor().execute(() -> answered(context, request, found, failure));
          }
        });
  }

  private static String textOf(ByteArrayOutputStream body) {
    String text = body.toString(UTF_8);
    if (text.indexOf(REPLACEMENT) < 0) {
      return text; // The strict decoder is several times slower.
    }
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(body.toByteArray())).toString();
    } catch (CharacterCodingException malformed) {
      throw new HttpProblem(Kind.INVALID, "The body is not in UTF-8.");
    }
  }

  /* Answers. */

  private void answered(
      ChannelHandlerContext context,
      OpenRequest request,
      @Nullable Answer answer,
      @Nullable Throwable failure) {
    hold(-heldBytes);
    if (phase != Phase.WORKING) {
      return; // The caller has closed the connection.
    } else if (failure != null) {
      fail(context, HttpProblem.of(failure), true);
    } else if (answer instanceof StreamAnswer events) {
      beginStream(context, request, events.stream());
    } else if (answer instanceof JsonAnswer(String json, var position)) {
      HttpResponseStatus status =
          json.isEmpty() ? HttpResponseStatus.NO_CONTENT : HttpResponseStatus.OK;
      FullHttpResponse response = response(status, APPLICATION_JSON, json);
      position.ifPresent(text -> response.headers().set(FEED_POSITION, text));
      write(context, response, true);
    }
  }

  private void fail(ChannelHandlerContext context, HttpProblem problem, boolean isRead) {
    FullHttpResponse response =
        response(problem.kind.status, HttpProblem.MEDIA_TYPE, problem.json());
    if (problem.kind == Kind.OVERLOADED || problem.kind == Kind.UNAVAILABLE) {
      response.headers().set(RETRY_AFTER, 1);
    } else if (problem.kind == Kind.UNAUTHORIZED) {
      response.headers().set(WWW_AUTHENTICATE, "Bearer");
    } else if (problem.kind == Kind.WRONG_METHOD && open != null && open.endpoint != null) {
      response.headers().set(ALLOW, open.endpoint.verb().method.name());
    }
    write(context, response, isRead);
  }

  private FullHttpResponse response(HttpResponseStatus status, CharSequence type, String body) {
    if (body.isEmpty()) {
      return withCommonHeaders(
          new DefaultFullHttpResponse(HTTP_1_1, status, Unpooled.EMPTY_BUFFER));
    }
    ByteBuf bytes = Unpooled.wrappedBuffer(body.getBytes(UTF_8));
    FullHttpResponse response = new DefaultFullHttpResponse(HTTP_1_1, status, bytes);
    response.headers().set(CONTENT_TYPE, type).setInt(CONTENT_LENGTH, bytes.readableBytes());
    return withCommonHeaders(response);
  }

  private <R extends HttpResponse> R withCommonHeaders(R response) {
    response.headers().set(CACHE_CONTROL, NO_STORE);
    if (open != null && open.origin != null) {
      response
          .headers()
          .set(ACCESS_CONTROL_ALLOW_ORIGIN, open.origin)
          .set(ACCESS_CONTROL_EXPOSE_HEADERS, FEED_POSITION + ", Retry-After");
    }
    return response;
  }

  /**
   * Sends an answer.
   *
   * @param isRead whether the request was read to its end, so that another one can follow
   */
  private void write(ChannelHandlerContext context, FullHttpResponse response, boolean isRead) {
    boolean continues = isRead && open != null && HttpUtil.isKeepAlive(open.head);
    HttpUtil.setKeepAlive(
        response.headers(), open == null ? HTTP_1_1 : open.head.protocolVersion(), continues);
    open = null;
    hold(response.content().readableBytes() - heldBytes);
    enter(isRead ? Phase.WRITING : Phase.CLOSING, isRead ? PATIENCE_SECONDS : LINGER_SECONDS);
    context
        .writeAndFlush(response)
        .addListener(written -> {
          hold(-heldBytes);
          if (written.isSuccess() && continues) {
            awaitNext(context);
          } else if (isRead) {
            var _ = context.close();
          }
        });
    if (!isRead) {
      dropEarly();
      context.channel().config().setAutoRead(true);
    }
  }

  private void awaitNext(ChannelHandlerContext context) {
    if (early.isEmpty()) {
      enter(Phase.IDLE, PATIENCE_SECONDS);
      context.channel().config().setAutoRead(true);
    } else {
      context
          .executor()
          .execute(() -> readEarly(context)); // A direct call would nest for each one.
    }
  }

  private void readEarly(ChannelHandlerContext context) {
    if (phase == Phase.WRITING) {
      enter(Phase.IDLE, PATIENCE_SECONDS);
    }
    while (phase == Phase.IDLE || phase == Phase.READING) {
      if (early.isEmpty()) {
        context.channel().config().setAutoRead(true);
        return;
      }
      read(context, early.remove());
    }
  }

  /* Streams of events. */

  private void beginStream(ChannelHandlerContext context, OpenRequest request, EventStream events) {
    enter(Phase.STREAMING, PATIENCE_SECONDS);
    stream = events;
    FeedSubscription started =
        events.start((text, flushes) -> sendEvents(context, request, text, flushes));
    subscription = started;
    var _ =
        started
            .ended()
            .whenCompleteAsync(
                (_, failure) -> {
                  if (failure != null) {
                    endStream(context, request, HttpProblem.of(failure));
                  }
                },
                context.executor());
  }

  /** Thread: that of the subscription. It waits for the caller while the connection is full. */
  private void sendEvents(
      ChannelHandlerContext context, OpenRequest request, String text, boolean flushes)
      throws InterruptedException {
    ByteBuf bytes = Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    if (!request.hasBegun) {
      context.executor().submit(() -> sendHeadersOfStream(context, request)).await();
    }
    ChannelFuture written = context.write(new DefaultHttpContent(bytes));
    boolean isFull = !context.channel().isWritable();
    if (flushes || isFull) {
      context.flush();
    }
    if (isFull && !written.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      var _ = context.close();
    }
  }

  private void sendHeadersOfStream(ChannelHandlerContext context, OpenRequest request) {
    if (phase == Phase.STREAMING && !request.hasBegun) {
      HttpResponse start =
          withCommonHeaders(new DefaultHttpResponse(HTTP_1_1, HttpResponseStatus.OK));
      start.headers().set(CONTENT_TYPE, "text/event-stream");
      start.headers().set("X-Accel-Buffering", "no"); // Otherwise nginx holds the events back.
      HttpUtil.setTransferEncodingChunked(start, true);
      HttpUtil.setKeepAlive(start, false);
      var _ = context.write(start);
      request.hasBegun = true;
    }
  }

  /** Ends a stream whose caller has lost its token or its right, or whose group does not answer. */
  private void checkStream(ChannelHandlerContext context, OpenRequest request, EventStream events) {
    try {
      if (!doorway.clientOf(request.head.headers()).equals(request.client)) {
        throw new HttpProblem(Kind.UNAUTHORIZED, "The token now belongs to another client.");
      }
      events.checkRight();
      if (!request.hasBegun && System.nanoTime() - deadline > 0) {
        throw new HttpProblem(Kind.UNAVAILABLE, "The group has not answered for a minute.");
      }
    } catch (HttpProblem problem) {
      endStream(context, request, problem);
      return;
    }
    // A browser stops to connect again only after a status, so a refusal gets a period to arrive.
    if (++request.checks > 1 && subscription != null && subscription.started().isDone()) {
      sendHeadersOfStream(context, request);
    }
    if (request.hasBegun && context.channel().isWritable()) {
      var _ = context.writeAndFlush(new DefaultHttpContent(Unpooled.copiedBuffer(":\n\n", UTF_8)));
    }
  }

  private void endStream(ChannelHandlerContext context, OpenRequest request, HttpProblem problem) {
    if (phase != Phase.STREAMING) {
      return;
    }
    if (subscription != null) {
      subscription.close();
    }
    if (!request.hasBegun) {
      fail(context, problem, false);
      return;
    }
    enter(Phase.CLOSING, PATIENCE_SECONDS);
    ByteBuf last = Unpooled.copiedBuffer("event: problem\ndata: " + problem.json() + "\n\n", UTF_8);
    context
        .writeAndFlush(new DefaultLastHttpContent(last))
        .addListener(ChannelFutureListener.CLOSE);
  }
}
