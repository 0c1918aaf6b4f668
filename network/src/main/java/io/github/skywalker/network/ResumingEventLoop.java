package io.github.skywalker.network;

import io.github.skywalker.util.FaultReport;
import io.github.skywalker.util.NotInlined;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that continues after an error. Its superclass exists only since Netty 4.2, so only
 * {@link EventLoops} may use this class.
 */
final class ResumingEventLoop extends SingleThreadIoEventLoop implements InlineWork.Loop {

  private static final Logger log = LoggerFactory.getLogger(ResumingEventLoop.class);

  /** The longest time between two checks of the sockets, even if tasks are waiting. */
  private static final long MAX_MILLIS_BETWEEN_SOCKETS = 1;

  private final long pollNanos;
  private final InlineWork inline;

  /** When the loop has last begun to run its tasks. */
  private long tasksSince = System.nanoTime();

  /** Whether the loop must not wait for its sockets at present. */
  private boolean polls;

  /** Whether the last pass has left the sockets out. Two passes in a row never do. */
  private boolean hasSkippedSockets;

  ResumingEventLoop(
      ThreadFactory threads, IoHandlerFactory sockets, long pollNanos, InlineWork inline) {
    super(
        null,
        threads,
        sockets,
        Integer.MAX_VALUE,
        RejectedExecutionHandlers.reject(),
        MAX_MILLIS_BETWEEN_SOCKETS);
    this.pollNanos = pollNanos;
    this.inline = inline;
  }

  /**
   * Creates an event loop.
   *
   * @throws NoClassDefFoundError with Netty 4.1
   */
  static SingleThreadEventLoop create(ThreadFactory threads, long pollNanos, InlineWork inline) {
    IoHandlerFactory sockets =
        Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    return new ResumingEventLoop(threads, sockets, pollNanos, inline);
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return inline.isRunner(thread);
  }

  /** Runs a guest if the loop is idle, and then serves the sockets. */
  @Override
  protected int runIo() {
    inline.worked(System.nanoTime() - tasksSince);
    if (hasTasks()) {
      inline.wakeGuests();
    }
    boolean hadGuests = inline.hasGuests();
    boolean hasGuests = hadGuests && inline.runGuest();
    // The result of a guest, such as a vote or a reply, leaves before the next look at the sockets.
    hasSkippedSockets = hadGuests && !hasSkippedSockets && hasTasks();
    int handled = 0;
    if (!hasSkippedSockets) {
      // The standby thread may have taken the wake-up for a shutdown.
      handled = hasGuests || isShuttingDown() ? checkSockets() : serveSockets();
    }
    tasksSince = System.nanoTime();
    return handled;
  }

  /** Polls for work for a while before it waits. Other threads may use the processor meanwhile. */
  @SuppressWarnings("ThreadPriorityCheck") // The yield only improves speed.
  @NotInlined
  private int serveSockets() {
    if (pollNanos > 0) {
      long end = System.nanoTime() + pollNanos;
      do {
        int handled = checkSockets();
        if (handled > 0 || hasTasks() || hasScheduledTasks() || isShuttingDown()) {
          return handled;
        }
        Thread.yield();
      } while (System.nanoTime() - end < 0);
    }
    return super.runIo();
  }

  @NotInlined
  private int checkSockets() {
    polls = true;
    try {
      return super.runIo();
    } finally {
      polls = false;
    }
  }

  /** Netty waits for the sockets only if there are no tasks. */
  @Override
  protected boolean hasTasks() {
    return polls || super.hasTasks();
  }

  /** Continues after an error. Otherwise, the thread would end and leave all sockets open. */
  @Override
  protected void run() {
    try {
      inline.start(this);
    } catch (RuntimeException | Error fault) {
      FaultReport.report(log, fault); // The loop continues without guests.
    }
    while (true) {
      try {
        super.run();
        inline.end();
        return;
      } catch (RuntimeException | Error fault) {
        FaultReport.report(log, fault);
      }
    }
  }

  @Override
  public boolean serve() {
    try {
      if (!isShuttingDown()) {
        var _ = super.runIo();
      }
      if (isShuttingDown()) {
        ioHandler().prepareToDestroy();
      }
      runAllTasks(TimeUnit.MILLISECONDS.toNanos(MAX_MILLIS_BETWEEN_SOCKETS));
      if (!confirmShutdown()) {
        return true;
      }
      var _ = checkSockets(); // NIO frees the ports of closed sockets only now.
      return false;
    } catch (RuntimeException | Error fault) {
      FaultReport.report(log, fault);
      return true;
    }
  }

  @Override
  public void wake() {
    execute(() -> {});
  }
}
