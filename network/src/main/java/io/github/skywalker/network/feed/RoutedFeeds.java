package io.github.skywalker.network.feed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Shard;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The feeds of a node or a client, and its subscriptions. Thread: any. */
public final class RoutedFeeds implements Feeds {
  final RunLoop loop;
  final Clock clock;
  final FeedCalls calls;
  final Watches<?> watches;
  final Executor threads;
  final ConsumerClaims claims = new ConsumerClaims();

  // Guarded by `this`.
  private final Map<SubscriberQueue, FeedReader> readers = new LinkedHashMap<>();
  private @Nullable String closed;

  /**
   * Creates the feeds, which use no thread and send nothing before the first call.
   *
   * @param loop the loop of the watches
   */
  public RoutedFeeds(RunLoop loop, Clock clock, FeedCalls calls, Watches<?> watches) {
    this(loop, clock, calls, watches, new SubscriberThreads(clock));
  }

  public RoutedFeeds(
      RunLoop loop, Clock clock, FeedCalls calls, Watches<?> watches, Executor threads) {
    this.loop = loop;
    this.clock = clock;
    this.calls = calls;
    this.watches = watches;
    this.threads = threads;
  }

  @Override
  public GroupFeed group(String name) {
    return group(
        new GroupFinder.Fixed(GroupKey.of(Catalog.checkName("the name of a group", name))));
  }

  @Override
  public GroupFeed group(int id) {
    return group(new GroupFinder.Fixed(GroupKey.of(id)));
  }

  /** Returns the feed of a key of shards. Each call and each subscription finds its group first. */
  public GroupFeed ofKey(byte[] key, Supplier<CompletableFuture<GroupKey>> lookup) {
    return group(new GroupFinder.OfKey(ownerOf(key), Shard.hashOf(key), lookup));
  }

  /** Groups store the result, so the function must never change. The result is never 0. */
  private static long ownerOf(byte[] key) {
    return ByteBuffer.wrap(Checksum.sha256().digest(key)).getLong() | 1;
  }

  private GroupFeed group(GroupFinder group) {
    return new RoutedGroupFeed(this, group);
  }

  @Override
  public Feed type(String type) {
    return new SelectedFeed(this, null, Catalog.checkName("the type of a group", type));
  }

  @Override
  public CompletableFuture<List<Listed>> groups() {
    return calls
        .list("")
        .thenApply(all ->
            all.getGroupsList().stream()
                .map(group -> new Listed(group.getId(), group.getName(), group.getType()))
                .toList());
  }

  void start(Selection selection, SubscriberQueue queue, CompletableFuture<Void> started) {
    FeedReader reader = new FeedReader(this, selection, queue, started);
    String refusal;
    synchronized (this) {
      refusal = closed;
      readers.put(queue, reader);
      onLoop(reader::start);
    }
    var _ = queue.ended.whenComplete((nothing, failure) -> forget(queue));
    if (refusal != null) {
      abort(queue, refusal);
    }
  }

  private synchronized void forget(SubscriberQueue queue) {
    onLoop(requireNonNull(readers.remove(queue))::end);
  }

  /** Runs a task on the loop, unless the feeds are closed. */
  synchronized void onLoop(Runnable task) {
    if (closed == null) {
      loop.execute(task);
    }
  }

  /** Ends all subscriptions, and refuses later ones. Does not wait for subscribers. */
  public void close(String why) {
    List<SubscriberQueue> open;
    synchronized (this) {
      readers.values().forEach(reader -> onLoop(reader::end));
      closed = why;
      open = List.copyOf(readers.keySet());
    }
    open.forEach(queue -> abort(queue, why));
  }

  private static void abort(SubscriberQueue queue, String why) {
    queue.abort(
        new FeedException(FeedException.Reason.CLOSED, "", "The subscription has ended: " + why));
  }
}
