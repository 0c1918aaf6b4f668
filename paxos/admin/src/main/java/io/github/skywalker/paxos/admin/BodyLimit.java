package io.github.skywalker.paxos.admin;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;

/** Raises the limit of the body for imports and data. Thread: the one of the server. */
final class BodyLimit extends ChannelInboundHandlerAdapter {
  private static final int MAX_STEP_BYTES = 2 << 20;

  private final Routes routes;

  BodyLimit(Routes routes) {
    this.routes = routes;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request && routes.mayBeLarge(request)) {
      context
          .pipeline()
          .replace(
              HttpObjectAggregator.class, "steps", new HttpObjectAggregator(MAX_STEP_BYTES, true));
    }
    context.fireChannelRead(message);
  }
}
