package io.github.skywalker.network.feed;

import static io.github.skywalker.util.PrintableCopy.printable;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Mirror;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a selection of events to listeners and to subscribers of {@link Flow}. Immutable. */
class SelectedFeed implements Feed {
  private static final Logger log = LoggerFactory.getLogger(SelectedFeed.class);

  final RoutedFeeds feeds;
  private final Selection selection;
  private final Executor executor;

  SelectedFeed(RoutedFeeds feeds, @Nullable GroupFinder group, String type) {
    this(feeds, new Selection(group, type, ByteString.EMPTY, Selection.End.NEWEST), feeds.threads);
  }

  private SelectedFeed(RoutedFeeds feeds, Selection selection, Executor executor) {
    this.feeds = feeds;
    this.selection = selection;
    this.executor = executor;
  }

  @Override
  public Feed withPrefix(byte[] prefix) {
    if (prefix.length > MAX_PREFIX_BYTES) {
      throw new IllegalArgumentException(
          "A prefix has at most " + MAX_PREFIX_BYTES + " bytes; got " + prefix.length);
    }
    return with(ByteString.copyFrom(prefix), selection.start());
  }

  @Override
  public Feed fromOldest() {
    return from(Selection.End.OLDEST);
  }

  @Override
  public Feed after(Map<String, FeedPosition> positions) {
    return from(new Selection.After(new TreeMap<>(Map.copyOf(positions)), FeedPosition.START));
  }

  @Override
  public Feed forConsumer(String name) {
    return from(new Selection.OfConsumer(checkConsumer(name)));
  }

  static String checkConsumer(String name) {
    return Catalog.checkName("the name of a consumer", name);
  }

  Feed from(Selection.Start start) {
    return with(selection.prefix(), start);
  }

  private Feed with(ByteString prefix, Selection.Start start) {
    return new SelectedFeed(
        feeds, new Selection(selection.group(), selection.type(), prefix, start), executor);
  }

  @Override
  public Feed deliverOn(Executor other) {
    return new SelectedFeed(feeds, selection, requireNonNull(other, "executor"));
  }

  @Override
  public void subscribe(Flow.Subscriber<? super FeedEvent> subscriber) {
    SubscriberQueue queue =
        new SubscriberQueue(requireNonNull(subscriber, "subscriber")::onNext, executor);
    var _ =
        queue.ended.whenComplete((nothing, failure) -> {
          try {
            if (failure != null) {
              subscriber.onError(failure);
            }
          } catch (RuntimeException fault) {
            log.error("The method onError of a subscriber has failed.", printable(fault));
          }
        });
    queue.begin(() -> subscriber.onSubscribe(queue));
    feeds.start(selection, queue, new CompletableFuture<>());
  }

  @Override
  public FeedSubscription listen(FeedListener listener) {
    SubscriberQueue queue = new SubscriberQueue(requireNonNull(listener, "listener"), executor);
    CompletableFuture<Void> started = new CompletableFuture<>();
    AtomicBoolean isEndObserved = new AtomicBoolean();
    var _ =
        queue.ended.whenComplete((nothing, failure) -> {
          if (failure instanceof FeedException end) {
            // A program that handles the end may be waiting for the creation of the group.
            boolean isExpected =
                end.reason() == FeedException.Reason.NO_GROUP && isEndObserved.get();
            if (end.reason() != FeedException.Reason.CLOSED && !isExpected) {
              log.warn("{}", end.getMessage());
            }
          } else if (failure != null) {
            log.error(
                "A subscription has ended, because its listener has failed.", printable(failure));
          }
          started.completeExceptionally(
              failure != null
                  ? failure
                  : new FeedException(
                      FeedException.Reason.CLOSED, "", "The subscription was closed"));
        });
    queue.request(Long.MAX_VALUE);
    feeds.start(selection, queue, started);
    return new Handle(queue, started, queue.ended.copy(), isEndObserved);
  }

  @Override
  public FeedSubscription mirror(Mirror mirror) {
    return from(new Selection.OfMirror(requireNonNull(mirror, "mirror"))).listen(mirror);
  }

  private record Handle(
      SubscriberQueue queue,
      CompletableFuture<Void> started,
      CompletableFuture<Void> end,
      AtomicBoolean isEndObserved)
      implements FeedSubscription {
    @Override
    public CompletableFuture<Void> ended() {
      isEndObserved.set(true);
      return end;
    }

    @Override
    public void close() {
      queue.cancel();
    }
  }
}
