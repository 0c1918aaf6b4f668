package io.github.skywalker.examples.torture.service.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * Follows all tenants with one subscription. The numbers of the events must have no gap and no
 * repetition, and their contents must equal the books of the tellers. Thread: any.
 */
final class EventCheck implements AutoCloseable {
  private final Feeds feeds;
  private final FeedSubscription subscription;

  /** The last event of each tenant. Guarded by {@code this}, like the fields below. */
  private final Map<String, FeedPosition> positions = new HashMap<>();

  private final Map<String, List<String>> changes = new HashMap<>();
  private long events;

  /** Begins after the present events. */
  EventCheck(Feeds feeds, List<String> tenants) throws IOException, InterruptedException {
    this.feeds = feeds;
    for (String tenant : tenants) {
      Retry.untilDone("find the end of a feed", () -> positions.put(tenant, newest(feeds, tenant)));
    }
    this.subscription = feeds.type("ledger").after(Map.copyOf(positions)).listen(this::receive);
  }

  private static FeedPosition newest(Feeds feeds, String tenant) throws IOException {
    try {
      return feeds.group(tenant).status().join().newest();
    } catch (CompletionException failed) {
      throw new IOException(tenant + ": " + failed.getMessage(), failed);
    }
  }

  private synchronized void receive(FeedEvent event) {
    FeedPosition last = positions.put(event.group(), event.position());
    if (last == null || event.position().number() != last.number() + 1) {
      throw new BrokenCluster(event.group() + ": event " + event.position() + " follows " + last);
    }
    if (new String(event.key(), UTF_8).startsWith(Teller.PREFIX)) {
      changes
          .computeIfAbsent(event.group(), tenant -> new ArrayList<>())
          .add(new String(event.value(), UTF_8));
    }
    events++;
  }

  /**
   * Waits for the last event of a tenant, and compares the events with the changes of its teller.
   */
  void audit(String tenant, List<String> booked) throws IOException, InterruptedException {
    Retry.untilDone(
        "receive all events of " + tenant, () -> compare(tenant, newest(feeds, tenant), booked));
  }

  private synchronized void compare(String tenant, FeedPosition newest, List<String> booked)
      throws IOException {
    if (subscription.ended().isDone()) {
      throw new BrokenCluster(
          "the subscription has ended: "
              + subscription.ended().handle((none, cause) -> cause).join());
    }
    if (!newest.equals(positions.get(tenant))) {
      throw new IOException("the subscriber is at " + positions.get(tenant) + " of " + newest);
    }
    List<String> seen = changes.getOrDefault(tenant, List.of());
    int first = Arrays.mismatch(booked.toArray(), seen.toArray());
    if (first >= 0) {
      throw new BrokenCluster(
          "%s: the %d events differ from the %d changes of the teller, first at index %d"
              .formatted(tenant, seen.size(), booked.size(), first));
    }
  }

  synchronized long events() {
    return events;
  }

  @Override
  public void close() {
    subscription.close();
  }
}
