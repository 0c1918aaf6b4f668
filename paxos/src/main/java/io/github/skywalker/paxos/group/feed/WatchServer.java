package io.github.skywalker.paxos.group.feed;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.network.requests.Batcher;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the polls of all subscribers of a node, and wakes their watches when a replica has new
 * events. Rule O4. Thread: the loop of the heartbeats, unless a method says otherwise.
 */
public final class WatchServer {
  /** The reason for which the calls and polls of clients are refused. */
  public static final String NOT_ALLOWED =
      "the node does not let clients use feeds. Set ManagedOptions.clientsMaySubscribe on all"
          + " nodes";

  /** The reason for which a watch of a client is sent to another node. */
  static final String FULL =
      "the clients of the node follow too many groups. Raise NodeOptions.maxPendingBytes, or add"
          + " nodes";

  private static final Logger log = LoggerFactory.getLogger(WatchServer.class);

  private static final long TICK_NANOS = 1_000_000_000;

  /** A client is known by its connection, so that it has only one line. */
  private record Subscriber(boolean isClient, Object id) {}

  final RunLoop loop;
  final Executor background;
  final WatchedGroups groups;
  final int maxResultBytes;
  final boolean allowsClients;

  private final Clock clock;
  private final Map<Subscriber, WatchLine> lines = new LinkedHashMap<>();

  /** The watches that wait for the next event of each replica. */
  private final Map<FeedState, Set<Runnable>> waiting = new LinkedHashMap<>();

  /** Thread: any. */
  private volatile boolean ticks;

  private long additions;

  /** The memory that is left for the watches of clients, in bytes. */
  private long freeBytes;

  private boolean hasWarned;

  /** Creates a server, which does nothing before the first poll. */
  public WatchServer(NodeResources resources, WatchedGroups groups) {
    this.loop = resources.loops().ofHeartbeats();
    this.background = resources.loops().background();
    this.clock = resources.clock();
    this.groups = groups;
    this.freeBytes = resources.options().maxPendingBytes();
    this.maxResultBytes = resources.options().maxFrameBytes() / 2;
    // A witness has no feeds, and only names another node.
    this.allowsClients =
        resources.options().witness()
            || resources
                .options()
                .managed()
                .filter(ManagedOptions::clientsMaySubscribe)
                .isPresent();
  }

  /** Takes a poll. Thread: any. */
  public void received(Requester from, GroupRequest poll) {
    loop.execute(() -> serve(from, poll));
  }

  private void serve(Requester from, GroupRequest poll) {
    Subscriber key =
        new Subscriber(from.isClient(), from.isClient() ? from.connection() : poll.getSession());
    WatchLine line = lines.get(key);
    if (poll.getSequence() == 1 && (line == null || line.id != poll.getAttempt())) {
      if (line != null) {
        line.end();
      }
      line = new WatchLine(this, poll.getAttempt(), from);
      lines.put(key, line);
      tickLater();
    }
    if (line == null || !line.take(from, poll)) {
      from.reply(Replies.to(poll, GroupReply.Kind.RETRY).build());
    }
  }

  /** Takes the memory for a watch of a client, if all clients together keep their bound. */
  boolean reserve(int bytes) {
    if (bytes <= freeBytes) {
      freeBytes -= bytes;
      return true;
    }
    if (!hasWarned) {
      hasWarned = true;
      log.warn("Subscribers must use other nodes, or wait: {}.", FULL);
    }
    return false;
  }

  void release(int bytes) {
    freeBytes += bytes;
  }

  /** Returns the set of the tasks that run after each new event of a replica. */
  Set<Runnable> waitersOf(FeedState feed) {
    return waiting.computeIfAbsent(
        feed,
        first -> {
          Set<Runnable> waiters = new LinkedHashSet<>();
          Batcher<FeedState> changes = new Batcher<>(loop, all -> waiters.forEach(Runnable::run));
          feed.onEvents(() -> changes.add(feed));
          return waiters;
        });
  }

  /** Answers the watches for new groups, if there is one. Thread: any. */
  public void checkAdditions() {
    if (ticks) {
      loop.execute(() -> {
        long before = additions;
        additions = groups.additions();
        if (additions != before) {
          lines.values().forEach(WatchLine::groupsChanged);
        }
      });
    }
  }

  private void tickLater() {
    if (!ticks) {
      ticks = true;
      loop.at(clock.nanos() + TICK_NANOS, this::tick);
    }
  }

  private void tick() {
    ticks = false;
    lines.values().removeIf(line -> !line.tick());
    waiting.forEach((feed, waiters) -> {
      if (waiters.isEmpty()) {
        feed.onEvents(() -> {});
      }
    });
    waiting.values().removeIf(Set::isEmpty);
    if (!lines.isEmpty()) {
      tickLater();
    }
  }
}
