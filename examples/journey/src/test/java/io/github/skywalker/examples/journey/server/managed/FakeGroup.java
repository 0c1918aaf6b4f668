package io.github.skywalker.examples.journey.server.managed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.store.EmittedEvents;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.io.IOException;
import java.util.ArrayList;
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
      closed.add(this);
      end.complete(null);
    }
  }

  private final ManagedReplica replica;
  private final EmittedEvents events = new EmittedEvents();
  private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
  private final List<Subscription> closed = new ArrayList<>();
  int version;
  int questions;

  /** The last instance, as heartbeats report it. */
  long chosenUpTo;

  /** If false, only a single replica answers. */
  boolean hasMajority = true;

  FakeGroup(ManagedReplica replica, int version) {
    this.replica = replica;
    this.version = version;
  }

  byte[] execute(byte[] value) throws IOException {
    chosenUpTo++;
    return events.execute(replica, value, 1_000_000, version);
  }

  int subscriptions() {
    return subscriptions.size();
  }

  void push() throws Exception {
    push(subscriptions);
  }

  /** Makes the calls that were on their way when their subscriptions were closed. */
  void pushLate() throws Exception {
    push(closed);
  }

  private void push(List<Subscription> receivers) throws Exception {
    for (Subscription each : receivers) {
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

  private CompletableFuture<byte[]> answer(Object question, Object consistency) throws IOException {
    questions++;
    return hasMajority || consistency == ReadConsistency.LOCAL
        ? completedFuture(replica.query((byte[]) question))
        : CompletableFuture.failedFuture(new IllegalStateException("no majority"));
  }

  Node node() {
    return Reflection.newProxy(
        Node.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "feeds" ->
                  Reflection.newProxy(Feeds.class, (feeds, group, id) -> feed(null, null));
              case "query" -> answer(arguments[1], arguments[2]);
              case "propose" -> // A node refuses a command for a later version before the log.
                  ((ProposeOptions) arguments[2]).requiredVersion() > version
                      ? null
                      : execute((byte[]) arguments[1]);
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
                      : answer(arguments[0], arguments[1])
                          .thenApply(value -> new GroupFeed.Answer(value, events.end()));
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }
}
