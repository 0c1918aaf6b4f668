package io.github.skywalker.examples.journey.server;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The connections that the kernel has established, and that the client port has not set up yet. The
 * kernel also takes connections and their commands while the process is paused. Thread: any.
 */
final class AcceptQueue {
  private volatile @Nullable EventLoopGroup loops;

  /** Called for each connection that the client port sets up. */
  void accepted(Channel client) {
    loops = client.eventLoop().parent();
  }

  /**
   * Waits until all earlier connections are set up. The queue keeps its order, so this method
   * appends a connection of its own. The port must close all new connections meanwhile.
   */
  void awaitAccepted(InetSocketAddress port, Duration timeout)
      throws IOException, InterruptedException {
    InetAddress host =
        port.getAddress().isAnyLocalAddress()
            ? InetAddress.getLoopbackAddress()
            : port.getAddress();
    try (Socket last = new Socket()) {
      last.connect(new InetSocketAddress(host, port.getPort()), (int) timeout.toMillis());
      last.setSoTimeout((int) timeout.toMillis());
      var _ = last.getInputStream().readAllBytes();
    }
    // Earlier connections may still wait for other event loops.
    EventLoopGroup all = loops;
    if (all != null) {
      for (EventExecutor loop : all) {
        loop.submit(() -> {}).await();
      }
    }
  }
}
