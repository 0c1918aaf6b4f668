package io.github.skywalker.examples.journey.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/** Sets the TCP keepalive of a connection, with the intervals of Redis. */
final class Keepalive {
  private static final int PROBES = 3;

  /** Linux refuses longer times. */
  private static final int MAX_SECONDS = 32_767;

  private Keepalive() {}

  /** Lets the kernel probe a connection that has been idle for a time; 0 for never. */
  static void set(Channel channel, int seconds) {
    if (seconds == 0) {
      return;
    }
    int idle = Math.min(seconds, MAX_SECONDS);
    int interval = Math.max(1, idle / PROBES);
    ChannelConfig config = channel.config();
    if (channel instanceof EpollSocketChannel) {
      config.setOption(EpollChannelOption.TCP_KEEPIDLE, idle);
      config.setOption(EpollChannelOption.TCP_KEEPINTVL, interval);
      config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
    } else { // A system without these options keeps its own times.
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idle);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), interval);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
  }
}
