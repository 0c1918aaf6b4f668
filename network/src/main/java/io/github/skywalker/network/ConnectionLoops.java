package io.github.skywalker.network;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.ExceptionText;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The loops that take connections over from the network loop after their handshakes; see {@link
 * NodeOptions#connectionLoops}. Without such loops, the connections stay on the network loop.
 *
 * <p>Thread: network loop, unless a method says otherwise.
 */
final class ConnectionLoops implements AutoCloseable {

  /** The kinds of connections. Each kind is spread evenly, because their loads differ. */
  enum Use {
    PROMPT,
    BULK,
    CLIENT;

    static Use of(Network.Lane lane) {
      return lane == Network.Lane.BULK ? BULK : PROMPT;
    }
  }

  private record Share(SocketLoop loop, Use use) {}

  private static final int FLUSH_SECONDS = 2;

  private final EventLoop network;
  private final List<SocketLoop> loops = new ArrayList<>();

  /** The number of open connections of each kind on each loop. */
  private final Map<Share, Integer> counts = new HashMap<>();

  /** Creates the loops. Each thread starts with its first connection. Thread: any. */
  ConnectionLoops(EventLoop network, NodeOptions options) throws IOException {
    this.network = network;
    String name = "skywalker-" + options.self().nodeId() + "-network-";
    try {
      for (int i = 0; i < options.connectionLoops(); i++) {
        loops.add(new SocketLoop(name + i, Clock.SYSTEM, options.polling(), guest -> false));
      }
    } catch (RuntimeException e) { // Usually a lack of file descriptors.
      close();
      throw Descriptors.explain(
          "A connection loop", new IOException(ExceptionText.rawMessage(e), e));
    }
  }

  /**
   * Moves a connection to its loop. Neither end may send until then.
   *
   * @param then runs on the new loop, unless the connection is closed before
   */
  void adopt(Channel channel, Use use, Runnable then) {
    if (loops.isEmpty()) {
      then.run();
      return;
    }
    Share share =
        Collections.min(
            loops.stream().map(loop -> new Share(loop, use)).toList(),
            Comparator.comparing(each -> counts.getOrDefault(each, 0)));
    counts.merge(share, 1, Integer::sum);
    channel
        .closeFuture()
        .addListener(closed -> onNetworkLoop(() -> counts.merge(share, -1, Integer::sum)));
    channel.deregister().addListener(left -> register(channel, share.loop, then));
  }

  private static void register(Channel channel, SocketLoop loop, Runnable then) {
    if (channel.isOpen()) {
      loop.events()
          .register(channel)
          .addListener(registered -> {
            if (registered.isSuccess()) {
              then.run();
            }
          });
    }
  }

  /** Runs a task on the network loop; at once if the caller is that loop. Thread: any. */
  void onNetworkLoop(Runnable task) {
    if (network.inEventLoop()) {
      task.run();
    } else {
      Dialer.executeUnlessClosed(network, task);
    }
  }

  /** Ends the threads, after they have closed their connections. Thread: any. */
  @Override
  public void close() {
    for (SocketLoop loop : loops) {
      // A loop that ends would close its connections before it has written their last frames.
      if (!loop.inLoop() && !loop.events().isShuttingDown()) {
        loop.events().submit(() -> {}).awaitUninterruptibly(FLUSH_SECONDS, TimeUnit.SECONDS);
      }
      loop.close();
    }
  }
}
