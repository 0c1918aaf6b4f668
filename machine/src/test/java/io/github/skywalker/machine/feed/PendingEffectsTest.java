package io.github.skywalker.machine.feed;

import static io.github.skywalker.proto.MessageResult.Outcome.EXECUTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.WaitingMessage;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.SpillFiles;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The events and messages of a value that exceed the heap of their stores. Rule Q12. */
final class PendingEffectsTest {
  private static final int HEAP_BYTES = 400_000;

  @TempDir Path directory;
  private final Disk disk = new FileDisk();
  private SpillStore results;
  private SpillStore messages;
  private FeedState feed;

  @BeforeEach
  void open() throws IOException {
    results = store("results");
    messages = store("messages");
    FeedDirectory events = new FeedDirectory(GroupCheckpoints.open(disk, directory, 1));
    feed =
        new FeedState(
            new SpillingHost(
                new FeedFiles(events, new BlockCache(), damage -> {}), results, messages));
  }

  private SpillStore store(String name) {
    return new SpillStore(
        HEAP_BYTES, new SpillFiles(disk, directory.resolve(name), 0, Runnable::run));
  }

  private static long bytesIn(SpillStore store) {
    return store.heapBytes() + store.fileBytes();
  }

  /** A message if it is not an event. */
  private record Effect(boolean isEvent, byte[] bytes) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void rollBacksLeaveTheSameEffectsAsAListDoes(int seed) throws IOException {
    Random random = new Random(seed);
    List<Effect> expected = new ArrayList<>();
    Effects effects = feed.begin(FullTargets.NONE);
    for (int step = 0; step < 400; step++) {
      if (random.nextInt(20) == 0) {
        int savepoint = Math.max(0, expected.size() - random.nextInt(25));
        effects.rollBack(savepoint);
        expected.subList(savepoint, expected.size()).clear();
      }
      Effect next = new Effect(random.nextInt(4) > 0, new byte[random.nextInt(50_000)]);
      random.nextBytes(next.bytes);
      if (next.isEvent) {
        effects.emit(new byte[] {(byte) next.bytes.length}, next.bytes);
      } else {
        assertTrue(effects.send("target", next.bytes));
      }
      expected.add(next);
      assertEquals(expected.size(), effects.savepoint());
    }
    assertTrue(results.fileBytes() > 0 && messages.fileBytes() > 0);
    assertEquals(0, feed.events().newest().getNumber());
    feed.end(1, 1, FeedOptions.DEFAULT);

    assertEquals(0, bytesIn(results));
    assertEquals(contents(expected, true), events());
    assertEquals(contents(expected, false), commands(written(feed)));
    feed.close();
    assertEquals(0, bytesIn(messages));
  }

  private static List<ByteString> contents(List<Effect> effects, boolean ofEvents) {
    return effects.stream()
        .filter(effect -> effect.isEvent == ofEvents)
        .map(effect -> ByteString.copyFrom(effect.bytes))
        .toList();
  }

  private List<ByteString> events() throws IOException {
    List<ByteString> values = new ArrayList<>();
    while (values.size() < feed.events().newest().getNumber()) {
      feed.events().load(values.size());
      for (var event : feed.events().blockAfter(values.size()).getEventsList()) {
        assertEquals((byte) event.getValue().size(), event.getKey().byteAt(0));
        values.add(event.getValue());
      }
    }
    return values;
  }

  private static List<ByteString> commands(MessageImage image) {
    return image.getSent(0).getWaitingList().stream().map(WaitingMessage::getCommand).toList();
  }

  private void emitAndSend(int count) {
    Effects effects = feed.begin(FullTargets.NONE);
    for (int i = 0; i < count; i++) {
      effects.emit(new byte[0], new byte[50_000]);
      assertTrue(effects.send("target", new byte[50_000]));
    }
  }

  @Test
  void manyTinyEventsLeaveTheListToo() {
    Effects effects = feed.begin(FullTargets.NONE);
    for (int i = 0; i < 10_000; i++) {
      effects.emit(new byte[0], new byte[0]);
    }
    assertTrue(bytesIn(results) > 0);
  }

  @Test
  void aValueThatHasFailedHoldsNothing() {
    emitAndSend(30);
    feed.abandon();
    assertEquals(0, bytesIn(results) + bytesIn(messages));
  }

  @Test
  void theBacklogOfACheckpointHasTheSameBound() throws IOException {
    emitAndSend(30);
    feed.end(1, 1, FeedOptions.DEFAULT);
    MessageImage image = written(feed);
    restoreFrom(feed.capture());

    long queued = QueuedMessage.of(null, new byte[50_000]).length;
    assertEquals(HEAP_BYTES / queued * queued, messages.heapBytes());
    assertEquals(30 * queued, bytesIn(messages));
    assertEquals(image, written(feed));
    assertEquals(2, feed.sent().first("target", 30, 120_000).getWaitingCount());
  }

  /** Empties the feed, and then writes and loads a snapshot. Returns the file with its state. */
  private Path restoreFrom(Checkpoint.Snapshot snapshot) throws IOException {
    Path checkpoint = Files.createDirectory(directory.resolve("checkpoint"));
    try (snapshot) {
      feed.clear();
      snapshot.writeTo(checkpoint);
    }
    assertEquals(0, bytesIn(messages));
    feed.restore(disk, checkpoint);
    return checkpoint.resolve(FeedDirectory.STATE);
  }

  private static MessageImage written(FeedState state) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (HeldMessages held = state.messages()) {
      held.writeTo(bytes);
    }
    return FeedImage.parseFrom(bytes.toByteArray()).getMessages();
  }

  private static MessageRange answered(int sender, int upTo) {
    return MessageRange.newBuilder().setSender(sender).setUpTo(upTo).build();
  }

  /** Executes messages whose outputs have 0, 20, 40, ... bytes. */
  private void receive(int sender, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      FeedStep.Deliver step =
          FeedStep.Deliver.newBuilder().setAnswered(answered(sender, 0)).setNumber(i + 1).build();
      assertTrue(feed.received().admit(step));
      byte[] output = new byte[20 * i];
      Arrays.fill(output, (byte) i);
      feed.received().executed(step, feed.received().hold(step, EXECUTED, output));
    }
    feed.received().settle();
  }

  @Test
  void theOutputsOfMessagesHaveTheSameBoundUntilTheirSendersHaveThem() throws IOException {
    receive(1, 200);
    receive(2, 200);
    long overhead = bytesIn(messages) - 2 * 20 * 199 * 100;
    assertTrue(overhead >= 0 && overhead < 400 * 20, overhead + " bytes");
    assertTrue(messages.heapBytes() <= HEAP_BYTES);
    List<MessageResult> results = feed.received().resultsAfter(answered(2, 0), 200, 1 << 20);
    assertEquals(20 * 199, results.get(199).getOutput().size());
    assertEquals(
        results.subList(100, 102), feed.received().resultsAfter(answered(2, 100), 9, 5000));

    restoreFrom(feed.capture());
    assertEquals(results, feed.received().resultsAfter(answered(2, 0), 200, 1 << 20));
    assertTrue(messages.heapBytes() <= HEAP_BYTES);

    for (int sender = 1; sender <= 2; sender++) {
      feed.received()
          .admit(FeedStep.Deliver.newBuilder().setAnswered(answered(sender, 200)).build());
    }
    assertEquals(0, bytesIn(messages));
  }

  @Test
  void aCaptureLeavesTheMessagesInTheirFiles() throws IOException {
    emitAndSend(30);
    feed.end(1, 1, FeedOptions.DEFAULT);
    Files.delete(directory.resolve("messages/1"));
    try (Checkpoint.Snapshot snapshot = feed.capture()) {
      assertThrows(IOException.class, () -> snapshot.writeTo(directory.resolve("checkpoint")));
    }
  }

  @Test
  void theStateOfACheckpointIsOneProtobufMessage() throws IOException {
    Effects effects = feed.begin(FullTargets.NONE);
    assertTrue(effects.send("a", new byte[0]) && effects.send("b", new byte[] {1, 2}));
    feed.end(7, 1, FeedOptions.DEFAULT);
    receive(1, 3);
    MessageImage outline;
    try (HeldMessages held = feed.messages()) {
      outline = held.outline();
    }
    byte[] state = Files.readAllBytes(restoreFrom(feed.capture()));

    FeedImage image = FeedImage.parseFrom(state);
    assertEquals(2, image.getMessages().getSent(1).getWaiting(0).getCommand().byteAt(1));
    assertEquals(40, image.getMessages().getReceived(0).getResults(2).getOutput().size());
    byte[] ofProtobuf = image.toByteArray();
    assertEquals(outline, FeedStateReader.outline(new ByteArrayInputStream(ofProtobuf)));
    for (int length = 1; length < state.length; length++) {
      InputStream cut = new ByteArrayInputStream(state, 0, length);
      assertThrows(IOException.class, () -> FeedStateReader.outline(cut), length + " bytes");
    }
  }

  @Test
  void eventsThatCannotBeReadAgainFailTheValue() throws IOException {
    emitAndSend(30);
    Files.delete(directory.resolve("results/1"));
    assertThrows(IOException.class, () -> feed.end(1, 1, FeedOptions.DEFAULT));
  }

  @Test
  void aMessageThatCannotBeReadIsNeitherDeliveredNorAnswered() throws IOException {
    messages.hold(new byte[HEAP_BYTES]);
    emitAndSend(1);
    feed.end(1, 1, FeedOptions.DEFAULT);
    Files.delete(directory.resolve("messages/1"));

    FeedStep.Answer answer =
        FeedStep.Answer.newBuilder().setTarget("target").setNumber(1).setInstance(1).build();
    assertThrows(UncheckedIOException.class, () -> feed.sent().first("target", 1, 1 << 20));
    assertThrows(UncheckedIOException.class, () -> feed.sent().answer(answer));
    assertEquals(1, feed.sent().unanswered().get("target"));
  }

  @Test
  void smallMessagesToManyTargetsAreCountedDuringTheirValue() throws IOException {
    Effects effects = feed.begin(FullTargets.NONE);
    for (int target = 0; target < 300; target++) {
      assertTrue(effects.send("target" + target, new byte[10_000]));
    }
    assertTrue(bytesIn(messages) > 2_000_000);
    feed.end(1, 1, FeedOptions.DEFAULT);
    assertEquals(100, feed.status().unanswered().size());
  }

  @Test
  void anEventAboveTheLimitIsRefused() {
    Effects effects = feed.begin(FullTargets.NONE);
    effects.emit(new byte[0], new byte[Effects.MAX_EVENT_BYTES]);
    assertThrows(
        IllegalArgumentException.class,
        () -> effects.emit(new byte[1], new byte[Effects.MAX_EVENT_BYTES]));
    assertEquals(1, effects.savepoint());
  }

  @Test
  void aSealRefusesMessagesForAMinuteAlsoAfterACheckpoint() throws IOException {
    Effects effects = feed.begin(FullTargets.NONE);
    feed.seal(5_000);
    assertFalse(effects.send("b", new byte[1]));
    feed.end(1, 5_000, FeedOptions.DEFAULT);
    Checkpoint.Snapshot snapshot = feed.capture();
    feed.clear();
    restoreFrom(snapshot);

    feed.reached(64_999);
    assertFalse(feed.begin(FullTargets.NONE).send("b", new byte[1]));
    feed.reached(65_000);
    assertTrue(feed.begin(FullTargets.NONE).send("b", new byte[1]));
  }
}
