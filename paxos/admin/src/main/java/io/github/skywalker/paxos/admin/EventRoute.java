package io.github.skywalker.paxos.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the events of a feed. Each request subscribes for one batch, so the caller can continue at
 * any node. Thread: any.
 */
final class EventRoute {
  /** The most requests that wait. The other connections of the server stay free for probes. */
  static final int MAX_WAITING = 16;

  private static final long WAIT_SECONDS = 5;
  private static final List<String> PARAMETERS = List.of("group", "after", "prefix");

  private final Node node;
  private final Semaphore places = new Semaphore(MAX_WAITING);

  EventRoute(Node node) {
    this.node = node;
  }

  /** Answers with the next events, or without events after some seconds. */
  CompletableFuture<Response> next(Parameters given) {
    Feed feed = select(given);
    if (!places.tryAcquire()) {
      return CompletableFuture.completedFuture(
          Response.error(
              SERVICE_UNAVAILABLE,
              "This admin port serves "
                  + MAX_WAITING
                  + " watchers already. End one, or use another node."));
    }
    return CompletableFuture.completedFuture(new Batch(given.has("after")))
        .thenCompose(batch -> batch.readFrom(feed))
        .exceptionally(EventRoute::refusal)
        .whenComplete((response, failure) -> places.release());
  }

  private Feed select(Parameters given) {
    // A misspelled "after" would skip events.
    if (!given.has("group") || !PARAMETERS.containsAll(given.query().parameters().keySet())) {
      throw new IllegalArgumentException(
          "Expected the parameter group, and optionally after and prefix; got "
              + given.query().parameters().keySet());
    }
    GroupFeed group = Operations.feedOf(node, given.text("group"));
    Feed feed = group;
    if (given.has("after")) {
      String after = given.text("after");
      feed = after.equals("oldest") ? group.fromOldest() : group.after(FeedPosition.parse(after));
    }
    return feed.withPrefix(given.bytes("prefix"));
  }

  private static Response refusal(Throwable failure) {
    if (ClusterWatch.cause(failure) instanceof FeedException ended) {
      return Response.json(
          ended.reason() == FeedException.Reason.CLOSED ? SERVICE_UNAVAILABLE : CONFLICT,
          Map.of(
              "ok", false, "error", String.valueOf(ended.getMessage()), "reason", ended.reason()));
    }
    return Response.error(CONFLICT, Request.reason(failure));
  }

  private static Map<String, Object> json(FeedEvent event) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("position", event.position());
    json.put("instance", event.instance());
    json.put("time", event.time());
    json.put("key", Base64.getEncoder().encodeToString(event.key()));
    json.put("value", Base64.getEncoder().encodeToString(event.value()));
    return json;
  }

  /** The events for one answer. The fields are guarded by {@code this}. */
  private static final class Batch implements FeedListener {
    private final boolean waitsForEvents;
    private final CompletableFuture<Boolean> isDue = new CompletableFuture<>();
    private final List<Map<String, Object>> events = new ArrayList<>();
    private @Nullable FeedPosition upTo;

    Batch(boolean waitsForEvents) {
      this.waitsForEvents = waitsForEvents;
    }

    CompletableFuture<Response> readFrom(Feed feed) {
      FeedSubscription subscription = feed.listen(this);
      var _ =
          subscription
              .ended()
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  isDue.completeExceptionally(failure);
                }
              });
      return isDue
          .completeOnTimeout(true, WAIT_SECONDS, TimeUnit.SECONDS)
          .whenComplete((due, failure) -> subscription.close())
          .thenApply(due -> response());
    }

    @Override
    public synchronized void onEvent(FeedEvent event) {
      events.add(json(event));
      upTo = event.position();
    }

    @Override
    public synchronized boolean onRestored(FeedEvent restore) {
      onEvent(restore);
      events.getLast().put("restored", true);
      return true;
    }

    @Override
    public void onProgress(String group, FeedPosition position) {
      synchronized (this) {
        upTo = position;
        if (waitsForEvents && events.isEmpty()) {
          return;
        }
      }
      isDue.complete(true);
    }

    private synchronized Response response() {
      return upTo == null
          ? Response.error(
              SERVICE_UNAVAILABLE, "The group has not answered within " + WAIT_SECONDS + " s.")
          : Response.json(OK, Map.of("position", upTo, "events", List.copyOf(events)));
    }
  }
}
