package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.github.skywalker.examples.saber.config.AccessRules;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.net.ClientPort;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP port for {@link HttpCommands}. It answers one request on each connection. */
final class CommandPort implements ClientPort.Protocol {

  /** The commands of a port. Thread: that of the port. */
  interface Commands {
    List<String> names();

    /** Returns the four-letter word of a command; the name itself if it has none. */
    default String word(String name) {
      return name;
    }

    /** Runs a command. Returns nothing if no command has this name. */
    Optional<Map<String, @Nullable Object>> run(String name);
  }

  private static final Logger LOG = LoggerFactory.getLogger(CommandPort.class);

  private static final int MAX_CONNECTIONS = 64;
  private static final int TIMEOUT_SECONDS = 30;
  private static final CharMatcher SLASH = CharMatcher.is('/');
  private static final Gson JSON = new GsonBuilder().serializeNulls().setPrettyPrinting().create();

  private final Commands commands;
  private final AccessRules access;
  private final Strangers strangers;

  /** The setting {@code admin.commandURL}, with a slash at both ends. */
  private final String prefix;

  CommandPort(Settings settings, Commands commands) {
    this.access = settings.access();
    this.strangers = new Strangers(settings);
    this.commands = commands;
    this.prefix = SLASH.collapseFrom("/" + settings.commandUrl() + "/", '/');
  }

  /** Opens the port, if the settings ask for it. */
  static Optional<ClientPort> open(Settings settings, Commands commands) throws IOException {
    InetSocketAddress address = settings.adminServer().orElse(null);
    if (address == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(ClientPort.open(address, new CommandPort(settings, commands), null));
    } catch (IOException failure) {
      Throwable cause = failure.getCause();
      throw new IOException(
          "Cannot listen for HTTP commands on "
              + Addresses.show(address)
              + ": "
              + (cause == null ? "the host name does not resolve" : cause.getMessage())
              + ". Change admin.serverAddress or admin.serverPort, or set"
              + " admin.enableServer=false.",
          failure);
    }
  }

  @Override
  public int maxConnections() {
    return MAX_CONNECTIONS;
  }

  @Override
  public void accept(Channel client) {
    client
        .pipeline()
        .addLast(new ReadTimeoutHandler(TIMEOUT_SECONDS), new HttpServerCodec(), new Handler());
  }

  private FullHttpResponse answer(HttpRequest request, Channel caller) {
    if (request.decoderResult().isFailure()) {
      return error(HttpResponseStatus.BAD_REQUEST, "The request is not valid HTTP.");
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      return error(HttpResponseStatus.METHOD_NOT_ALLOWED, "Use GET.");
    }
    String path = SLASH.trimTrailingFrom(new QueryStringDecoder(request.uri()).rawPath()) + "/";
    if (path.equals(prefix)) {
      return json(HttpResponseStatus.OK, Map.of("commands", commands.names()));
    }
    String name = path.startsWith(prefix) ? SLASH.trimFrom(path.substring(prefix.length())) : "";
    String word = commands.word(name);
    if (strangers.isStranger(caller) && !access.isPublic(word)) {
      return error(HttpResponseStatus.FORBIDDEN, Strangers.refusalOf(word));
    }
    return commands
        .run(name)
        .map(values -> json(HttpResponseStatus.OK, values))
        .orElseGet(() ->
            error(HttpResponseStatus.NOT_FOUND, "Unknown command. " + prefix + " lists all."));
  }

  private static FullHttpResponse error(HttpResponseStatus status, String text) {
    return json(status, Map.of("error", text));
  }

  private static FullHttpResponse json(HttpResponseStatus status, Object value) {
    // ZooKeeper has a space before each colon, and probes search for "error" : null.
    String text = JSON.toJson(value).replaceAll("(?m)^( *\"(?:[^\"\\\\]++|\\\\.)*+\"): ", "$1 : ");
    byte[] body = (text + "\n").getBytes(UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    return response;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The channel is closed in any case.
  private final class Handler extends SimpleChannelInboundHandler<Object> {
    private boolean hasAnswered;

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request && !hasAnswered) {
        hasAnswered = true;
        context
            .writeAndFlush(answer(request, context.channel()))
            .addListener(ChannelFutureListener.CLOSE);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      if (failure instanceof IOException || failure instanceof ReadTimeoutException) {
        LOG.debug("An HTTP connection has failed", failure);
      } else {
        LOG.error("Cannot answer an HTTP command", failure);
      }
      context.close();
    }
  }
}
