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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  private final Set<String> opened = new HashSet<>();
  private long events;

  /** Begins with the first event. */
  EventCheck(Feeds feeds, List<String> tenants) {
    this.feeds = feeds;
    tenants.forEach(tenant -> positions.put(tenant, FeedPosition.BEFORE_EVENTS));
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
    String account = new String(event.key(), UTF_8);
    String line = new String(event.value(), UTF_8);
    if (account.startsWith(Teller.PREFIX) && !isOpening(event.group(), account, line)) {
      changes.computeIfAbsent(event.group(), tenant -> new ArrayList<>()).add(line);
    }
    events++;
  }

  /** The accounts that are opened after the rollout begin with an event that no teller books. */
  private boolean isOpening(String tenant, String account, String line) {
    boolean isFirst =
        Integer.parseInt(account.substring(Teller.PREFIX.length())) >= Teller.FIRST_ACCOUNTS
            && opened.add(tenant + "/" + account);
    if (isFirst && !line.equals(account + " 0")) {
      throw new BrokenCluster(tenant + ": the first event of an account is " + line);
    }
    return isFirst;
  }

  /**
   * Waits for the last event of a tenant, and compares the events with the changes of its teller.
   */
  void audit(String tenant, Changes booked) throws IOException, InterruptedException {
    Retry.untilDone(
        "receive all events of " + tenant, () -> compare(tenant, newest(feeds, tenant), booked));
  }

  private synchronized void compare(String tenant, FeedPosition newest, Changes booked)
      throws IOException {
    if (subscription.ended().isDone()) {
      throw new BrokenCluster(
          "the subscription has ended: "
              + subscription.ended().handle((none, cause) -> cause).join());
    }
    if (!newest.equals(positions.get(tenant))) {
      throw new IOException("the subscriber is at " + positions.get(tenant) + " of " + newest);
    }
    booked.requireEvents(tenant, changes.getOrDefault(tenant, List.of()));
  }

  synchronized long events() {
    return events;
  }

  @Override
  public void close() {
    subscription.close();
  }
}
