package io.github.skywalker.examples.journey.server.managed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.store.EmittedEvents;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stands for the library around one replica. Subscribers get events only in {@link #push}. */
final class FakeGroup {

  private final class Subscription implements FeedSubscription {
    final CompletableFuture<Void> end = new CompletableFuture<>();
    final FeedListener listener;
    final byte[] prefix;
    FeedPosition position;

    Subscription(FeedListener listener, byte[] prefix, FeedPosition position) {
      this.listener = listener;
      this.prefix = prefix;
      this.position = position;
      subscriptions.add(this);
    }

    @Override
    public CompletableFuture<Void> started() {
      return completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> ended() {
      return end;
    }

    @Override
    public void close() {
      subscriptions.remove(this);
      end.complete(null);
    }
  }

  private final ManagedReplica replica;
  private final EmittedEvents events = new EmittedEvents();
  private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
  int version;
  int questions;

  FakeGroup(ManagedReplica replica, int version) {
    this.replica = replica;
    this.version = version;
  }

  byte[] execute(byte[] value) throws IOException {
    return events.execute(replica, value, 1_000_000, version);
  }

  int subscriptions() {
    return subscriptions.size();
  }

  void push() throws Exception {
    for (Subscription each : subscriptions) {
      for (FeedEvent event : events.after(each.position)) {
        if (event.key()[0] == each.prefix[0]) {
          each.listener.onEvent(event);
        }
      }
      each.position = events.end();
      each.listener.onProgress("", each.position);
    }
  }

  void endSubscriptions(FeedException.Reason reason) {
    subscriptions.forEach(
        each -> each.end.completeExceptionally(new FeedException(reason, "", "ended by the test")));
  }

  private byte[] answer(Object question) throws IOException {
    questions++;
    return replica.query((byte[]) question);
  }

  Node node() {
    return Reflection.newProxy(
        Node.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "formats" -> new Formats(3 + version, 4, version > 0);
              case "feeds" ->
                  Reflection.newProxy(Feeds.class, (feeds, group, id) -> feed(null, null));
              case "query" -> completedFuture(answer(arguments[1]));
              case "propose" -> execute((byte[]) arguments[1]);
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }

  private GroupFeed feed(FeedPosition after, byte[] prefix) {
    return Reflection.newProxy(
        GroupFeed.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "after" -> feed((FeedPosition) arguments[0], prefix);
              case "withPrefix" -> feed(after, (byte[]) arguments[0]);
              case "listen" -> new Subscription((FeedListener) arguments[0], prefix, after);
              case "query" ->
                  version < ManagedReplica.FEED_VERSION
                      ? CompletableFuture.failedFuture(new IllegalStateException("no feed"))
                      : completedFuture(new GroupFeed.Answer(answer(arguments[0]), events.end()));
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }
}
