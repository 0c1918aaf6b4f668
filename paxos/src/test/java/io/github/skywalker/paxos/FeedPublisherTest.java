package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A feed as a {@link Flow.Publisher}, through a client of three nodes. */
@VirtualTime
final class FeedPublisherTest {
  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;

  /** Throws at the key "poison". */
  private static final class Subscriber implements Flow.Subscriber<FeedEvent> {
    final List<String> keys = new ArrayList<>();
    Flow.Subscription subscription;
    Throwable error;

    Subscriber(Feed feed) {
      feed.subscribe(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
    }

    @Override
    public void onNext(FeedEvent event) {
      if (text(event.key()).equals("poison")) {
        throw new IllegalStateException("poisoned");
      }
      keys.add(text(event.key()));
    }

    @Override
    public void onError(Throwable failure) {
      error = failure;
    }

    @Override
    public void onComplete() {
      error = new AssertionError("a feed has no end");
    }

    void take(int count) {
      int expected = keys.size() + count;
      subscription.request(count);
      TestCluster.await(() -> keys.size() >= expected);
    }

    Throwable awaitError() {
      TestCluster.await(() -> error != null);
      return error;
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .clientsMaySubscribe(true)
                .groupType(EchoMachine.TYPE, group -> group.machine(new EchoMachine()));
    cluster.startFirst(3).catalog(0).createGroup("a", EchoMachine.TYPE, 3).join();
    client = VirtualClient.connect(Duration.ofSeconds(30), cluster.address(0));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private Feed emit(String... keys) {
    for (String key : keys) {
      assertEquals(Status.OK, client.group("a").propose(bytes(key)).join().status());
    }
    return client.feeds().group("a").fromOldest();
  }

  @Test
  void aSubscriberGetsOnlyTheEventsThatItHasRequested() {
    Feed feed = emit("1", "2", "3");
    Subscriber slow = new Subscriber(feed);
    Subscriber fast = new Subscriber(feed);
    slow.take(2);
    fast.take(3);
    assertEquals(List.of("1", "2"), slow.keys);

    slow.take(1);
    slow.subscription.request(1);
    slow.subscription.cancel();
    emit("4");
    fast.take(1);
    assertEquals(List.of("1", "2", "3"), slow.keys);
    assertEquals(List.of("1", "2", "3", "4"), fast.keys);
    assertNull(slow.error);
  }

  @Test
  void eachFailureEndsOnlyItsSubscription() {
    Feed feed = emit("1", "poison", "3");
    Subscriber throwing = new Subscriber(feed);
    throwing.subscription.request(3);
    assertEquals("poisoned", throwing.awaitError().getMessage());
    assertEquals(List.of("1"), throwing.keys);

    Subscriber greedy = new Subscriber(feed);
    greedy.subscription.request(0);
    assertInstanceOf(IllegalArgumentException.class, greedy.awaitError());

    Throwable missing = new Subscriber(client.feeds().group("b")).awaitError();
    assertEquals(Reason.NO_GROUP, assertInstanceOf(FeedException.class, missing).reason());

    Feed refused =
        feed.deliverOn(task -> {
          throw new RejectedExecutionException("shut down");
        });
    assertInstanceOf(RejectedExecutionException.class, new Subscriber(refused).awaitError());
    assertThrows(
        IllegalArgumentException.class, () -> feed.withPrefix(new byte[Feed.MAX_PREFIX_BYTES + 1]));

    Subscriber healthy = new Subscriber(feed.withPrefix(bytes("3")));
    healthy.take(1);
    client.close();
    assertEquals(
        Reason.CLOSED, assertInstanceOf(FeedException.class, healthy.awaitError()).reason());
  }
}
