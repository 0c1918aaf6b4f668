package io.github.skywalker.paxos.admin.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.stream.JsonWriter;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.records.DataType;
import io.github.skywalker.paxos.admin.gateway.Descriptions.Described;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Turns the feed of one request into server-sent events. */
final class EventStream {
  static final String LAST_EVENT_ID = "Last-Event-ID";
  static final String OLDEST = "oldest";

  /** The connection of a stream. Thread: one at a time, which may block. */
  interface Sink {
    /** Sends text, and blocks while the caller does not read. */
    void send(String text, boolean flushes) throws InterruptedException;
  }

  private final HttpCall call;
  private final GroupHandle group;
  private final Descriptions descriptions;
  private final CallerRights rights;
  private final Feed feed;

  /** The word that names the start of the stream, if the caller has sent one. */
  private final Optional<String> after;

  EventStream(HttpCall call, GroupHandle group, Descriptions descriptions, CallerRights rights) {
    this.call = call;
    this.group = group;
    this.descriptions = descriptions;
    this.rights = rights;
    // A browser that connects again keeps the address, and adds the header.
    this.after =
        Optional.ofNullable(call.headers().get(LAST_EVENT_ID))
            .or(() -> call.endpoint().parameter("after"));
    try {
      this.feed =
          from(group.feed())
              .withPrefix(call.endpoint().parameter("prefix").orElse("").getBytes(UTF_8))
              .deliverOn(Thread::startVirtualThread);
    } catch (IllegalArgumentException invalid) {
      throw new HttpProblem(Kind.INVALID, String.valueOf(invalid.getMessage()));
    }
  }

  private Feed from(GroupFeed all) {
    return after
        .map(word -> word.equals(OLDEST) ? all.fromOldest() : all.after(FeedPosition.parse(word)))
        .orElse(all);
  }

  /** Throws an {@link HttpProblem} if the caller has lost its right. Thread: any. */
  void checkRight() {
    rights.require(call.client(), Action.SUBSCRIBE, group.name());
  }

  /** Subscribes. The sink gets nothing until the group has accepted the position. */
  FeedSubscription start(Sink sink) {
    return feed.listen(
        new FeedListener() {
          @Override
          public void onEvent(FeedEvent event) throws IOException, InterruptedException {
            sink.send("id: " + event.position() + "\ndata: " + json(event) + "\n\n", false);
          }

          @Override
          public boolean onRestored(FeedEvent restore) throws IOException, InterruptedException {
            StringWriter data = new StringWriter();
            begin(restore, data).endObject();
            sink.send(
                "event: restored\nid: " + restore.position() + "\ndata: " + data + "\n\n", true);
            return true;
          }

          // An id without data moves the position from which a browser continues.
          @Override
          public void onProgress(String name, FeedPosition position) throws InterruptedException {
            // The first call repeats a given position before the group has checked it.
            if (after.filter(position.toString()::equals).isEmpty()) {
              sink.send("id: " + position + "\n\n", true);
            }
          }
        });
  }

  /** Begins an object with the time and the key of an event. */
  private static JsonWriter begin(FeedEvent event, StringWriter text) throws IOException {
    JsonWriter out = new JsonWriter(text).beginObject();
    out.name("time").value(event.time().toString());
    String key = new String(event.key(), UTF_8);
    if (Arrays.equals(key.getBytes(UTF_8), event.key())) {
      out.name("key").value(key);
    } else {
      out.name("keyBase64").value(Base64.getEncoder().encodeToString(event.key()));
    }
    return out;
  }

  private String json(FeedEvent event) throws IOException {
    StringWriter text = new StringWriter();
    JsonWriter out = begin(event, text);
    Optional<String> value;
    try {
      value = valueOf(event, descriptions.find(call.endpoint().service(), call.client()));
    } catch (IOException ofLaterVersion) {
      value = valueWithNewTypes(event);
    }
    if (value.isPresent()) {
      out.name("value").jsonValue(value.get());
    } else {
      out.name("valueBase64").value(Base64.getEncoder().encodeToString(event.value()));
    }
    out.endObject();
    return text.toString();
  }

  private Optional<String> valueWithNewTypes(FeedEvent event) {
    try {
      return valueOf(event, descriptions.renew(call.endpoint().service()));
    } catch (IOException notOfTheDeclaredType) {
      return Optional.empty(); // A machine can emit any bytes.
    }
  }

  private static Optional<String> valueOf(FeedEvent event, CompletableFuture<Described> service)
      throws IOException {
    Optional<DataType> type = service.join().api().schema().event();
    return type.isEmpty()
        ? Optional.empty()
        : Optional.of(ServiceApi.toJson(type.get(), event.value()));
  }
}
