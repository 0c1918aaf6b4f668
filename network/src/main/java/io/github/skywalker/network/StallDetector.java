package io.github.skywalker.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection on which a transfer has stalled: waiting frames are not sent because the
 * other end has stopped reading, or the rest of a received frame does not arrive.
 *
 * <p>It checks the position of the transfer periodically, so a large frame on a slow connection
 * does not count as stalled. It uses no timer while nothing is being transferred. Thread: network
 * loop.
 */
final class StallDetector extends ChannelDuplexHandler {

  private static final Logger log = LoggerFactory.getLogger(StallDetector.class);

  /** The number of checks without progress after which a transfer counts as stalled. */
  private static final int MAX_CHECKS = 5;

  /**
   * The position of a transfer.
   *
   * @param frame identifies the frame: equal in two checks if both find the same frame
   * @param bytes the number of bytes of the frame that were transferred
   */
  private record Progress(Object frame, long bytes) {}

  private final Channel channel;
  private final Supplier<@Nullable Progress> progress;
  private final long periodMillis;
  private final Runnable stalled;
  private @Nullable Progress last;
  private @Nullable Future<?> nextCheck;
  private int checksWithoutProgress;

  private StallDetector(
      Channel channel, Supplier<@Nullable Progress> progress, int stallMillis, Runnable stalled) {
    this.channel = channel;
    this.progress = progress;
    this.periodMillis = Math.max(1, stallMillis / MAX_CHECKS);
    this.stalled = stalled;
  }

  /** Watches the sending of frames until the channel is closed. */
  static void watchSending(Channel channel, int stallMillis, Runnable stalled) {
    new StallDetector(channel, () -> sending(channel), stallMillis, stalled).begin();
  }

  /** Watches the receiving of frames until the channel is closed. */
  static void watchReceiving(
      Channel channel, FrameDecoder frames, int stallMillis, Runnable stalled) {
    new StallDetector(channel, () -> receiving(frames), stallMillis, stalled).begin();
  }

  /** Closes a channel on which nothing arrives, although it is being read. */
  static void watchInflow(Channel channel, FrameDecoder frames, int stallMillis) {
    Supplier<@Nullable Progress> inflow =
        () ->
            new Progress(
                channel.config().isAutoRead() ? frames : new Object(), frames.receivedBytes());
    Runnable close =
        () -> {
          var _ = channel.close();
        };
    new StallDetector(channel, inflow, stallMillis, close).begin();
  }

  private void begin() {
    channel.pipeline().addLast(this);
    startChecks();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    startChecks();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete();
    startChecks();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (nextCheck != null) {
      nextCheck.cancel(false);
    }
  }

  /** Starts the periodic checks if a transfer is in progress. */
  private void startChecks() {
    if (nextCheck == null) {
      last = progress.get();
      checksWithoutProgress = 0;
      scheduleCheck();
    }
  }

  private void scheduleCheck() {
    nextCheck =
        last == null
            ? null
            : channel.eventLoop().schedule(this::check, periodMillis, TimeUnit.MILLISECONDS);
  }

  private static @Nullable Progress sending(Channel channel) {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    Object first = waiting == null ? null : waiting.current();
    return first == null || waiting == null
        ? null
        : new Progress(new Same(first), waiting.currentProgress());
  }

  private static @Nullable Progress receiving(FrameDecoder frames) {
    int bytes = frames.bytesOfNext();
    return bytes == 0 ? null : new Progress(frames.frames(), bytes);
  }

  /** Compares objects by identity. The {@code equals} method of buffers compares their contents. */
  private record Same(Object object) {
    @Override
    @SuppressWarnings("ReferenceEquality") // The identity is meant.
    public boolean equals(@Nullable Object other) {
      return other instanceof Same that && that.object == object;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(object);
    }
  }

  private void check() {
    Progress now = progress.get();
    checksWithoutProgress = now != null && now.equals(last) ? checksWithoutProgress + 1 : 0;
    last = now;
    if (checksWithoutProgress >= MAX_CHECKS) {
      log.info("Closing {}, because a transfer on it has stalled.", channel);
      stalled.run();
      return;
    }
    scheduleCheck();
  }
}
