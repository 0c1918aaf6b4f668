package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.ReleasedSites.SENDER;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.Site.EAST;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.Site.WEST;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.Site.WITNESS;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.TARGET;
import static io.github.skywalker.machine.rocksdb.ReleasedSites.get;
import static io.github.skywalker.machine.rocksdb.ReleasedSitesWriter.BACKUP;
import static io.github.skywalker.machine.rocksdb.ReleasedSitesWriter.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.machine.rocksdb.ReleasedSites.Site;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build opens the state on RocksDB, the feeds, the waiting messages and the witness
 * of released versions. {@link ReleasedSitesWriter} describes and writes the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedSitesTest {

  @TempDir Path directory;

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-sites");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theWitnessVotesAndTheMessagesWaitUntilTheirTargetReturns(Path release) throws Exception {
    try (ReleasedSites sites = unpack(release, CLUSTER)) {
      List<String> journal = journal(CLUSTER);
      sites.start(EAST, WITNESS);
      assertIterableEquals(journal, sites.journal(EAST, SENDER));
      assertIterableEquals(events(CLUSTER), sites.unreadEvents(EAST));
      assertEquals(5, sites.backlog(EAST));

      // Without the west, a majority needs the vote of the witness.
      sites.propose(EAST, "send message 10");
      journal.add("send message 10");

      sites.start(WEST);
      journal.addAll(replies(5, 10));
      assertDelivered(sites, EAST, 10, journal);
      assertIterableEquals(journal, sites.journal(WEST, SENDER));
      assertEquals(Releases.LAST_FORMAT, sites.node(EAST).formats().used());

      assertTrue(get(sites.node(EAST).control().finalizeUpgrade()).isFinalized());
      sites.stop(EAST);
      sites.start(EAST);
      assertDelivered(sites, EAST, 10, journal);
      assertEventsContinue(sites, EAST, CLUSTER, 7);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theNodeThatLagsLearnsValuesEventsAndMessagesFromTheWitness(Path release) throws Exception {
    try (ReleasedSites sites = unpack(release, CLUSTER)) {
      List<String> journal = journal(CLUSTER);
      journal.addAll(replies(5, 9));

      sites.start(WEST, WITNESS);

      assertDelivered(sites, WEST, 9, journal);
      assertEventsContinue(sites, WEST, CLUSTER, 5);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRestoredBackupHoldsValuesAndEventsAndDeliversItsMessages(Path release) throws Exception {
    try (ReleasedSites sites = unpack(release, "restored")) {
      List<String> journal = journal(BACKUP);
      journal.addAll(replies(3, 4));
      ManagedRestore.Host host = ManagedRestore.Host.parse(sites.address(EAST) + "=" + EAST);
      ManagedRestore.of(directory.resolve(BACKUP), List.of(host))
          .createNode(host.address(), sites.data(EAST));

      sites.start(EAST);

      assertDelivered(sites, EAST, 4, journal);
      assertConsumerLearnsOfTheRestore(sites);
      List<String> released = withoutPositions(events(BACKUP));
      List<String> all = withoutPositions(sites.events(EAST, sites.feed(EAST).fromOldest()));
      assertIterableEquals(released, all.subList(all.size() - 2 - released.size(), all.size() - 2));
    }
  }

  private static void assertConsumerLearnsOfTheRestore(ReleasedSites sites) {
    try (FeedSubscription consumer =
        sites.feed(EAST).forConsumer(ReleasedSites.CONSUMER).listen(event -> {})) {
      Throwable end =
          assertThrows(ExecutionException.class, () -> get(consumer.ended())).getCause();
      assertEquals(FeedException.Reason.HISTORY_CHANGED, ((FeedException) end).reason());
    }
  }

  /** A position names the history of its group, which a restore changes. */
  private static List<String> withoutPositions(List<String> events) {
    return events.stream().map(line -> line.substring(line.indexOf(' '))).toList();
  }

  /** Checks that the target has executed each message once and in order, and the sender's state. */
  private static void assertDelivered(
      ReleasedSites sites, Site site, int lastMessage, List<String> journal) throws Exception {
    Await.slowly(60, "an empty backlog").until(() -> sites.backlog(site) == 0);
    assertEquals(messages(1, lastMessage), sites.journal(site, TARGET));
    assertIterableEquals(journal, sites.journal(site, SENDER));
  }

  /** Checks that the consumer gets its unread events of the release, and then the new ones. */
  private void assertEventsContinue(ReleasedSites sites, Site site, String part, int newEvents)
      throws Exception {
    List<String> released = events(part);
    List<String> unread = sites.unreadEvents(site);
    assertEquals(released.size() + newEvents, unread.size());
    assertIterableEquals(released, unread.subList(0, released.size()));
  }

  private static List<String> messages(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(number -> "message " + number + " from " + SENDER)
        .toList();
  }

  private static List<String> replies(int first, int last) {
    return messages(first, last).stream().map(message -> "EXECUTED " + message).toList();
  }

  private List<String> journal(String part) throws IOException {
    return lines(ReleasedSitesWriter.journal(directory, part));
  }

  private List<String> events(String part) throws IOException {
    return lines(ReleasedSitesWriter.events(directory, part));
  }

  private static List<String> lines(Path file) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    assertTrue(lines.size() > 20, file::toString);
    return lines;
  }

  /** The nodes get new addresses, because the stored ones may be in use. */
  private ReleasedSites unpack(Path release, String cluster) throws IOException {
    Releases.unpack(release, directory);
    return new ReleasedSites(directory.resolve(cluster), FreePorts::find);
  }
}
