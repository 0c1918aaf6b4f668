package io.github.skywalker.machine.feed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.StoredEvent;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventLogTest {
  private static final FeedOptions SMALL =
      FeedOptions.DEFAULT
          .withKeptBytes(16_000)
          .withHeldBytes(64_000)
          .withKeptTime(Duration.ofSeconds(100));

  @TempDir Path directory;
  private final Disk disk = new FileDisk();
  private final List<String> damaged = new ArrayList<>();
  private final BlockCache cache = new BlockCache();
  private FeedState feed;
  private long instance;

  @BeforeEach
  void open() throws IOException {
    feed = open(1);
  }

  private FeedState open(int group) throws IOException {
    FeedFiles files =
        new FeedFiles(
            new FeedDirectory(GroupCheckpoints.open(disk, directory, group)),
            cache,
            damage -> damaged.add(damage.file()));
    return new FeedState(() -> files);
  }

  private void emit(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      feed.begin(FullTargets.NONE).emit(new byte[0], new byte[100]);
      feed.end(++instance, 1, SMALL);
    }
  }

  private static List<StoredEvent> all(FeedState state) throws IOException {
    List<StoredEvent> events = new ArrayList<>();
    EventLog log = state.events();
    for (long at = log.oldest().getNumber();
        at < log.newest().getNumber();
        at = events.get(events.size() - 1).getNumber()) {
      log.load(at);
      events.addAll(log.blockAfter(at).getEventsList());
    }
    return events;
  }

  /** The first values of a new cluster, and those before an upgrade, have no time. */
  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  void eventsWithoutATimeExpireWithTheNextEventThatHasOne(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      emitAt(0);
    }
    emitAt(1_000_000);
    emitAt(1_099_000);
    assertEquals(count + 2, all(feed).size());

    emitAt(1_200_000);
    assertEquals(1, all(feed).size());
  }

  private void emitAt(long millis) throws IOException {
    feed.begin(FullTargets.NONE).emit(new byte[0], new byte[100]);
    feed.end(++instance, millis, SMALL);
  }

  @Test
  void aConsumerHoldsEventsBackUpToTheLimit() throws IOException {
    feed.register(ConsumerPosition.newBuilder().setName("slow").build());
    emit(500);
    assertEquals(500, all(feed).size());
    emit(500);
    assertEquals(18_000, (double) feed.status().bytes(), 2_000);
    assertNull(feed.events().blockAfter(0));
  }

  @Test
  void oldEventsAndTheirFilesAreDeletedAndThePositionStays() throws IOException {
    emit(50);
    FeedPosition newest = feed.status().newest();
    feed.end(++instance, 100_001, SMALL);
    assertEquals(50, all(feed).size());
    feed.end(++instance, 100_002, SMALL);
    assertEquals(List.of(newest, newest), List.of(feed.status().oldest(), feed.status().newest()));
    assertEquals(List.of(), disk.list(directory.resolve("groups/1/feed")));
  }

  @Test
  void aCaptureKeepsEventsThatAreDeletedBeforeItIsWritten() throws IOException {
    emit(100);
    List<StoredEvent> captured = all(feed);
    try (Checkpoint.Snapshot snapshot = feed.capture()) {
      emit(500);
      snapshot.writeTo(directory);
      assertTrue(snapshot.isImmutable("feed/events-1"));
    }
    FeedStatus expected = feed.status();
    feed = open(2);
    feed.restore(disk, directory);
    assertEquals(captured, all(feed));
    instance = 100;
    emit(500);
    assertEquals(expected, feed.status());
  }

  @Test
  void aDamagedFileIsReportedAndGetsIntoNoCheckpoint() throws IOException {
    emit(100);
    Files.write(directory.resolve("groups/1/feed/1"), new byte[10]);
    try (Checkpoint.Snapshot snapshot = feed.capture()) {
      assertThrows(DamagedException.class, () -> snapshot.writeTo(directory));
    }
    assertEquals(List.of("feed/events-1"), damaged);
  }

  @Test
  void eventsWaitInMemoryWhileTheDiskRefusesThem() throws IOException {
    Path obstacle = Files.createFile(directory.resolve("groups"));
    emit(50);
    assertEquals(50, all(feed).size());
    Files.delete(obstacle);
    emit(1);
    assertTrue(Files.size(directory.resolve("groups/1/feed/1")) > 0);
    assertEquals(51, all(feed).size());
  }

  @Test
  void allGroupsShareTheMemoryForRefusedEvents() throws IOException {
    Files.createFile(directory.resolve("groups"));
    FeedState other = open(2);
    for (int mebibytes = 0; mebibytes < 60; mebibytes++) {
      emitMebibyte(mebibytes % 2 == 0 ? feed : other);
    }

    assertThrows(
        IOException.class,
        () -> {
          for (int mebibytes = 0; mebibytes < 4; mebibytes++) {
            emitMebibyte(other);
          }
        });
    other.abandon();
    feed.clear();
    emitMebibyte(other);
  }

  private void emitMebibyte(FeedState to) throws IOException {
    to.begin(FullTargets.NONE).emit(new byte[0], new byte[1 << 20]);
    to.end(++instance, 1, FeedOptions.DEFAULT);
  }

  @Test
  void theTailKeepsItsEventsWhenTheirObjectsAreCollected() throws IOException {
    emit(3);
    byte[] before = feed.events().blockAfter(0).toByteArray();
    WeakReference<Object> event = new WeakReference<>(feed.events().blockAfter(0).getEvents(0));

    System.gc();

    assertNull(event.get());
    assertArrayEquals(before, feed.events().blockAfter(0).toByteArray());
    emit(1);
    assertEquals(List.of(1L, 2L, 3L, 4L), all(feed).stream().map(StoredEvent::getNumber).toList());
  }

  @Test
  void aNewConsumerBeginsBeforeTheFirstEventEvenIfThatIsDeleted() throws IOException {
    emit(500);
    feed.register(ConsumerPosition.newBuilder().setName("late").build());
    assertTrue(feed.events().oldest().getNumber() > 0);
    assertEquals(EventPosition.getDefaultInstance(), feed.consumer("late"));
  }
}
