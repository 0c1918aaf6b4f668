package io.github.skywalker.network;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.util.concurrent.ThreadFactory;

/**
 * Creates event loops with one thread each, with Netty 4.1 or 4.2. With Netty 4.1, an error within
 * Netty itself ends the loop.
 */
final class EventLoops {

  private EventLoops() {}

  /**
   * Creates an event loop. Its thread starts with its first task.
   *
   * @param pollNanos for how long the loop polls before it waits; ignored with Netty 4.1
   * @param inline the tasks of other loops; never started with Netty 4.1
   */
  static SingleThreadEventLoop create(ThreadFactory threads, long pollNanos, InlineWork inline) {
    try {
      return ResumingEventLoop.create(threads, pollNanos, inline);
    } catch (NoClassDefFoundError missing) {
      return createWithNetty41(threads);
    }
  }

  /** Creates a group with a single loop, because Netty 4.1 has no loops without a group. */
  @SuppressWarnings("deprecation") // Netty 4.1 has no replacement.
  private static SingleThreadEventLoop createWithNetty41(ThreadFactory threads) {
    if (Epoll.isAvailable()) {
      return loopOf(new EpollEventLoopGroup(1, threads));
    }
    return loopOf(new NioEventLoopGroup(1, threads));
  }

  private static SingleThreadEventLoop loopOf(EventLoopGroup group) {
    return (SingleThreadEventLoop) group.next();
  }
}
