package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.SlowCopyCluster.CATCH_UP_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.COMMAND_BYTES;
import static io.github.skywalker.paxos.SlowCopyCluster.COPY_BYTES_PER_SECOND;
import static io.github.skywalker.paxos.SlowCopyCluster.COPY_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Subscribers whose link needs ten minutes for the kept events or the state, while the writes take
 * half of its rate. Rules O4, O13, O15.
 */
@VirtualTime
@Tag("extended")
final class LongSubscriptionTest {
  private static final int PAGES = (int) COPY_TIME.toSeconds();
  private static final long STATE_BYTES = (long) PAGES * COPY_BYTES_PER_SECOND;
  private static final Duration LIMIT = CATCH_UP_TIME.multipliedBy(2);

  /** An event that needs eight seconds on the link. */
  private static final int LARGE_BYTES = 8 * COPY_BYTES_PER_SECOND;

  @TempDir Path directory;
  private SlowCopyCluster cluster;
  private VirtualClient subscriber;
  private long received;
  private long eventBytes;
  private int askedPages;
  private int loadedPages;
  private int clears;

  @BeforeEach
  void start() throws IOException {
    cluster = new SlowCopyCluster(directory, 3);
    cluster.stateBytes = 1 << 10;
    cluster.emitsEvents = true;
    cluster.feedOptions = FeedOptions.DEFAULT.withKeptBytes(STATE_BYTES);
    cluster.pageBytes = COPY_BYTES_PER_SECOND;
    cluster.managedOptions = managed -> managed.clientsMaySubscribe(true);
    cluster.start(3, 3);
    subscriber = VirtualClient.connect(Duration.ofMinutes(1), cluster.nodes.address(0));
    subscriber.dialer().limit(COPY_BYTES_PER_SECOND);
  }

  @AfterEach
  void close() {
    subscriber.close();
    cluster.close();
  }

  private GroupFeed feed() {
    return subscriber.feeds().group(GROUP);
  }

  private void take(FeedEvent event) {
    assertTrue(received == 0 || event.position().number() == received + 1);
    received = event.position().number();
    eventBytes += event.value().length;
  }

  private void write(int bytes) {
    assertEquals(Status.OK, cluster.client().group(GROUP).propose(new byte[bytes]).join().status());
  }

  private long oldest() {
    return cluster.client().feeds().group(GROUP).status().join().oldest().number();
  }

  private long newest() {
    return cluster.client().feeds().group(GROUP).status().join().newest().number();
  }

  /** Writes until the oldest events are deleted, and returns the number of these. */
  private long writeUntilDeletion() {
    long before = oldest();
    while (oldest() == before) {
      write(COMMAND_BYTES);
    }
    return oldest() - before;
  }

  private void awaitNewest(FeedSubscription subscription, Duration limit) {
    cluster.await(
        limit, "the newest event", () -> subscription.ended().isDone() || received >= newest() - 2);
    assertFalse(subscription.ended().isDone(), subscription.ended()::toString);
  }

  private void assertReceivedOnce(long bytes) {
    long all = subscriber.dialer().receivedBytes;
    assertTrue(all < 1.05 * bytes, all + " bytes have arrived for " + bytes);
  }

  @Test
  void aSubscriberFromTheOldestEventCatchesUpAlthoughThatIsDeletedNext() {
    writeUntilDeletion();
    long ofFile = writeUntilDeletion();
    for (int i = 0; i < ofFile - 10; i++) {
      write(COMMAND_BYTES);
    }
    long first = oldest();

    FeedSubscription subscription = feed().fromOldest().listen(this::take);

    awaitNewest(subscription, LIMIT);
    assertEquals((received - first) * COMMAND_BYTES, eventBytes);
    assertReceivedOnce(eventBytes);
    assertTrue((newest() - oldest()) * COMMAND_BYTES < STATE_BYTES * 9 / 8);
  }

  @Test
  void aSubscriberThatIsSlowerThanTheWritesKeepsNoFurtherEvents() {
    writeUntilDeletion();
    subscriber.dialer().limit(COMMAND_BYTES / 4);

    FeedSubscription subscription = feed().fromOldest().listen(this::take);

    cluster.await(COPY_TIME, "the end", () -> subscription.ended().isCompletedExceptionally());
    String reason = subscription.ended().exceptionNow().getMessage();
    assertTrue(reason.contains("is no longer kept"), reason);
  }

  @Test
  void eventsThatNeedManySecondsOnTheLinkArriveOnce() {
    cluster.stopWrites();
    for (int i = 0; i < 10; i++) {
      write(LARGE_BYTES);
    }

    var _ = feed().fromOldest().listen(this::take);

    cluster.await(Duration.ofSeconds(100), "the events", () -> received == newest());
    assertReceivedOnce(eventBytes);
  }

  private FeedSubscription mirror() {
    return feed()
        .mirror(
            new Mirror() {
              @Override
              public void clear(String group) {
                clears++;
              }

              @Override
              public byte[] question(String group, byte[] from) {
                askedPages++;
                return new byte[1];
              }

              @Override
              public Optional<byte[]> load(String group, byte[] page) {
                return ++loadedPages < PAGES
                    ? Optional.of(Ints.toByteArray(loadedPages))
                    : Optional.empty();
              }

              @Override
              public void onEvent(FeedEvent event) {
                take(event);
              }
            });
  }

  private void assertMirrorsOnce(FeedSubscription subscription, int repeatedPages) {
    assertEquals(PAGES, loadedPages);
    assertEquals(1, clears);
    assertTrue(askedPages <= PAGES + repeatedPages, askedPages + " questions");
    awaitNewest(subscription, Duration.ofMinutes(1));
  }

  @Test
  void aMirrorReadsTheStateOnce() {
    FeedSubscription subscription = mirror();

    cluster.await(LIMIT, "the copy", subscription.started()::isDone);

    assertMirrorsOnce(subscription, 0);
  }

  @Test
  void aMirrorReadsTheStateOnceAlsoIfEachEventNeedsManySeconds() {
    cluster.stopWrites();
    FeedSubscription subscription = mirror();

    Duration period = Duration.ofSeconds(LARGE_BYTES / COMMAND_BYTES);
    for (long i = LIMIT.dividedBy(period); i > 0 && !subscription.started().isDone(); i--) {
      write(LARGE_BYTES);
      VirtualBed.pass(period);
    }

    assertMirrorsOnce(subscription, 2); // Until the loader has doubled its patience.
  }
}
