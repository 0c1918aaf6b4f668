package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Lobby;
import io.github.skywalker.examples.service.net.ClientPort;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The protocol of the client port before the server has a node. It answers probes, because an
 * orchestrator may start the next founder only after this one has answered {@code ruok}.
 */
record WaitingRoom(Settings settings, Lobby lobby)
    implements ClientPort.Protocol, CommandPort.Commands {

  @Override
  public List<String> names() {
    return List.of();
  }

  @Override
  public Optional<Map<String, @Nullable Object>> run(String name) {
    String error = lobby.obstacle().orElse(name.equals("ruok") ? null : Monitor.NOT_SERVING);
    return Optional.of(HttpCommands.answer(name, Map.of(), error));
  }

  @Override
  public int maxConnections() {
    return settings.maxConnections();
  }

  @Override
  public void accept(Channel client) {
    client.pipeline().addLast(new FrameDecoder(settings.maxRequestBytes()), new Answerer());
  }

  private String answer(String word) {
    return switch (word) {
      case "ruok" -> lobby.obstacle().orElse("imok");
      case "isro" -> "null";
      default -> Monitor.NOT_SERVING + "\n";
    };
  }

  private final class Answerer extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      String text = message instanceof String word ? answer(word) : "";
      context
          .writeAndFlush(Unpooled.copiedBuffer(text, UTF_8))
          .addListener(ChannelFutureListener.CLOSE);
    }

    /** The client has sent a malformed frame, or its connection has failed. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LoggerFactory.getLogger(WaitingRoom.class).debug("Closing a connection", cause);
      var _ = context.close();
    }
  }
}
