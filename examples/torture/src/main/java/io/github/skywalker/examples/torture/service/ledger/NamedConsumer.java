package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * A named consumer whose program runs for a few seconds at a time, each time with a new client. It
 * must always continue at its last commit. Thread: one at a time.
 */
final class NamedConsumer {
  private static final int MAX_LIFE_MILLIS = 6000;

  private final String name;
  private final Function<Feeds, Feed> selection;
  private final ClientStarter starter;
  private final Map<String, ConsumerBooks> books = new HashMap<>();
  private final Random random;
  private int runs;

  /**
   * Creates a consumer.
   *
   * @param selection returns the feed that has the events of {@code tenants}
   */
  NamedConsumer(
      String name,
      List<String> tenants,
      Function<Feeds, Feed> selection,
      ClientStarter starter,
      long seed) {
    this.name = name;
    this.selection = selection;
    this.starter = starter;
    this.random = new Random(seed);
    tenants.forEach(tenant -> books.put(tenant, new ConsumerBooks(name, tenant)));
  }

  /** Adds the consumer to tenants that had commands before their feeds. */
  void register(Feeds feeds) throws IOException {
    for (String tenant : books.keySet()) {
      FeedPosition oldest = await(tenant, feeds.group(tenant).status()).oldest();
      var _ = await(tenant, feeds.group(tenant).commit(name, oldest));
    }
  }

  private static <T> T await(String tenant, CompletableFuture<T> call) throws IOException {
    try {
      return call.join();
    } catch (CompletionException failed) {
      throw new IOException(tenant + ": " + failed.getMessage(), failed);
    }
  }

  /** Runs the program once, for a random time. */
  void run() throws IOException, InterruptedException {
    try (Client client = starter.start();
        Run run = new Run(client.feeds())) {
      Thread.sleep(random.nextInt(MAX_LIFE_MILLIS));
      run.requireActive();
    }
  }

  /** Runs the program until it has committed the newest events, and the tenants show that. */
  void audit() throws IOException, InterruptedException {
    try (Client client = starter.start();
        Run run = new Run(client.feeds())) {
      for (String tenant : books.keySet()) {
        Retry.untilDone("commit the last event of " + tenant, () -> run.requireAtEnd(tenant));
      }
    }
  }

  private ConsumerBooks booksOf(String tenant) {
    return Objects.requireNonNull(books.get(tenant));
  }

  /** One subscription. Its calls after the close are ignored, as after a crash of the program. */
  private final class Run implements FeedListener, AutoCloseable {
    private final Feeds feeds;
    private final FeedSubscription subscription;

    /** The last position of each tenant that was to be committed. Guarded by {@code this}. */
    private final Map<String, FeedPosition> progress = new HashMap<>();

    /** Guarded by {@code this}. */
    private boolean isClosed;

    Run(Feeds feeds) {
      this.feeds = feeds;
      runs++;
      books.values().forEach(ConsumerBooks::subscribe);
      this.subscription = selection.apply(feeds).forConsumer(name).listen(this);
    }

    @Override
    public synchronized void onEvent(FeedEvent event) {
      if (!isClosed) {
        booksOf(event.group()).receive(event.position());
      }
    }

    @Override
    public synchronized void onProgress(String tenant, FeedPosition position) {
      if (!isClosed) {
        booksOf(tenant).offer(position);
        progress.put(tenant, position);
        // A commit may fail during a fault. A later one replaces it.
        var _ = commit(tenant, position);
      }
    }

    private CompletableFuture<Void> commit(String tenant, FeedPosition position) {
      return feeds
          .group(tenant)
          .commit(name, position)
          .thenRun(() -> booksOf(tenant).acknowledge(position));
    }

    void requireActive() {
      if (subscription.ended().isDone()) {
        throw new BrokenCluster(
            "the subscription of the consumer "
                + name
                + " has ended: "
                + subscription.ended().handle((none, cause) -> cause).join());
      }
    }

    void requireAtEnd(String tenant) throws IOException {
      requireActive();
      FeedPosition newest = await(tenant, feeds.group(tenant).status()).newest();
      synchronized (this) {
        if (!newest.equals(progress.get(tenant))) {
          throw new IOException(name + " is at " + progress.get(tenant) + " of " + newest);
        }
      }
      var _ = await(tenant, commit(tenant, newest));
      FeedStatus status = await(tenant, feeds.group(tenant).status());
      FeedPosition stored = status.consumers().get(name);
      if (stored == null || stored.number() < newest.number()) {
        throw new BrokenCluster(
            "the consumer %s has committed %s, but %s has %s"
                .formatted(name, newest, tenant, stored));
      }
    }

    @Override
    public void close() {
      synchronized (this) {
        isClosed = true;
      }
      subscription.close();
    }
  }

  @Override
  public String toString() {
    return "the consumer %s has committed %d events in %d runs"
        .formatted(
            name, books.values().stream().mapToLong(ConsumerBooks::acknowledged).sum(), runs);
  }
}
