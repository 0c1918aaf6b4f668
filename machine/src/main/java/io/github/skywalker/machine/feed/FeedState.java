package io.github.skywalker.machine.feed;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.KeptFeed;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The events, named consumers and messages of one replica. Only the log and checkpoints change
 * them, except that a replica on a full disk keeps fewer events.
 *
 * <p>Thread: any for reading and for listeners, apply loop for changes.
 */
public final class FeedState {
  private static final int MAX_SHOWN_TARGETS = 100;

  private final @Nullable FeedFiles files;
  private final EventLog events;
  private final SentTable sent;
  private final ReceivedTable received;
  private final SpillStore messageStore;
  private final PendingEffects effects;
  private final SortedMap<String, ConsumerPosition> consumers = new ConcurrentSkipListMap<>();

  /** The consumers that the catalog knows. A new group may not have heard of them. Rule O10. */
  private final Supplier<List<String>> expected;

  /** The positions that hold events back. They are looked up only when events are old. */
  private final Iterable<EventPosition> holders = this::heldPositions;

  private volatile Runnable onEvents = () -> {};
  private volatile Runnable onMessages = () -> {};

  /** Creates an empty state that counts towards no limit of a node. */
  public FeedState(@Nullable FeedFiles files) {
    this(files, size -> {}, SpillStore.onHeap(), SpillStore.onHeap(), List::of);
  }

  /**
   * Creates an empty state.
   *
   * @param files null to keep all events in memory
   * @param onSent gets the size of each message that enters the backlog
   * @param results holds the events of a value until all machines have executed it
   * @param messages holds the commands of the backlog, and the outputs of received messages
   * @param expected returns the consumers that hold all events until they have a position
   */
  public FeedState(
      @Nullable FeedFiles files,
      LongConsumer onSent,
      SpillStore results,
      SpillStore messages,
      Supplier<List<String>> expected) {
    this.expected = expected;
    this.sent = new SentTable(onSent, messages);
    this.received = new ReceivedTable(messages);
    this.messageStore = messages;
    this.effects = new PendingEffects(sent, results);
    this.files = files;
    this.events = new EventLog(files);
  }

  /** The kept events. */
  public EventLog events() {
    return events;
  }

  /** The messages to other groups. */
  public SentTable sent() {
    return sent;
  }

  /** The messages of other groups. */
  public ReceivedTable received() {
    return received;
  }

  /** Sets the task that runs on the apply loop when there may be new events. */
  public void onEvents(Runnable task) {
    onEvents = task;
  }

  /** Sets the task that runs on the apply loop when there may be new messages to deliver. */
  public void onMessages(Runnable task) {
    onMessages = task;
  }

  /** Begins a value with its marks, and returns the receiver of its events and messages. */
  public Effects begin(FullTargets full) {
    effects.begin(full);
    return effects;
  }

  /** Publishes the events and messages of a value that all machines have executed. */
  public void end(long instance, long millis, FeedOptions options) throws IOException {
    boolean hasEvents = effects.hasEvents();
    boolean hasMessages = effects.hasMessages();
    events.trim(options, millis, holders); // First, so that a large value stays complete.
    effects.moveTo(events, instance, millis, options);
    if (hasEvents) {
      onEvents.run();
    }
    if (hasMessages) {
      onMessages.run();
    }
    events.write();
  }

  /** Frees the events and messages of a value that has failed. */
  public void abandon() {
    effects.clear();
  }

  /**
   * Frees the commands and outputs of messages, after the last call of the machines. Thread: any.
   */
  public void close() {
    sent.releaseCommands();
    received.releaseOutputs();
  }

  /* Events that give way. Rule C17. */

  /** Returns the size of the events that {@link #trimTo} can free on the disk. */
  public long unheldBytes() {
    return events.unheldBytes(holders);
  }

  /** Deletes the oldest events that no consumer needs, until only this size remains. */
  public void trimTo(long bytes) {
    events.giveUp(Long.MAX_VALUE, bytes, holders);
  }

  /** Deletes the events up to a number that no consumer needs, in whole segments. */
  public void trimUpTo(long number) {
    events.giveUp(number, 0, holders);
  }

  /* Consumers. */

  /** Returns the position of a consumer; null if it does not exist. */
  public @Nullable EventPosition consumer(String name) {
    ConsumerPosition stored = consumers.get(name);
    return stored == null ? null : stored.getPosition();
  }

  /** Returns the history in which a consumer has got its position; 0 if it is unknown. Rule O12. */
  public long historyOf(String name) {
    return consumers.getOrDefault(name, ConsumerPosition.getDefaultInstance()).getHistory();
  }

  private Iterator<EventPosition> heldPositions() {
    return positions().values().iterator();
  }

  private SortedMap<String, EventPosition> positions() {
    SortedMap<String, EventPosition> all = new TreeMap<>();
    expected.get().forEach(name -> all.put(name, EventPosition.getDefaultInstance()));
    consumers.forEach((name, stored) -> all.put(name, stored.getPosition()));
    return all;
  }

  /** Adds a consumer before the first event, if it is new and there is room. Rule O10. */
  public void register(ConsumerPosition consumer) {
    ConsumerPosition before = consumers.get(consumer.getName());
    if (before == null) {
      commit(consumer.toBuilder().setPosition(EventPosition.getDefaultInstance()).build());
    } else if (before.getHistory() == 0) {
      consumers.put(
          consumer.getName(), before.toBuilder().setHistory(consumer.getHistory()).build());
    }
  }

  /**
   * Moves a consumer forward, or adds it. The first position in another history may also move it
   * back. Ignores a position beyond the end.
   */
  public void commit(ConsumerPosition next) {
    ConsumerPosition before = consumers.get(next.getName());
    long number = next.getPosition().getNumber();
    if (number <= events.newest().getNumber()
        && (before == null
            ? consumers.size() < GroupFeed.MAX_CONSUMERS
            : before.getPosition().getNumber() <= number
                || (before.getHistory() != 0 && before.getHistory() != next.getHistory()))) {
      consumers.put(next.getName(), next);
    }
  }

  /** Removes a consumer. */
  public void remove(String consumer) {
    consumers.remove(consumer);
  }

  /* The whole state. */

  /** Describes the state of this replica. */
  public FeedStatus status() {
    SortedMap<String, FeedPosition> positions = new TreeMap<>();
    positions().forEach((name, position) -> positions.put(name, read(position)));
    SortedMap<String, Integer> unanswered = sent.unanswered();
    while (unanswered.size() > MAX_SHOWN_TARGETS) {
      unanswered.remove(unanswered.lastKey());
    }
    return new FeedStatus(
        read(events.oldest()), read(events.newest()), events.bytes(), positions, unanswered);
  }

  private static FeedPosition read(EventPosition position) {
    return new FeedPosition(position.getNumber(), position.getChecksum());
  }

  /**
   * Returns both tables, which the caller must close. They belong to one instance only if the apply
   * loop calls this between two values.
   */
  public HeldMessages messages() {
    HeldMessages image = new HeldMessages();
    sent.captureInto(image);
    received.captureInto(image);
    return image;
  }

  /** Captures the state. The snapshot takes the directory of the whole checkpoint. */
  public Checkpoint.Snapshot capture() {
    FeedImage.Builder image = FeedImage.newBuilder();
    image.addAllConsumers(consumers.values());
    return events.capture(image, messages());
  }

  /** Replaces the state by that of a checkpoint. A state without files omits the old events. */
  public void restore(Disk disk, Path checkpoint) throws IOException {
    try (HeldMessages messages = new HeldMessages()) {
      FeedImage image =
          FeedDirectory.readState(
              disk, checkpoint, state -> FeedStateReader.read(state, messageStore, messages));
      events.restore(image, checkpoint);
      restoreTables(image, messages);
    }
  }

  /** Writes the state for {@link #resume} in the next process. */
  public void keep(KeptFeed.Point point) throws IOException {
    if (files != null) {
      KeptFeed kept = files.directory().kept();
      kept.begin();
      try (Checkpoint.Snapshot snapshot = capture()) {
        snapshot.writeTo(kept.directory());
      }
      kept.seal(point);
    }
  }

  /**
   * Loads the state that the last process has kept, and deletes its files.
   *
   * @return its place; null if there is no intact state that fits
   */
  public KeptFeed.@Nullable Point resume(Predicate<KeptFeed.Point> fits) throws IOException {
    if (files == null) {
      return null;
    }
    KeptFeed kept = files.directory().kept();
    KeptFeed.Point point = kept.verify();
    boolean isLoaded = point != null && fits.test(point);
    if (isLoaded) {
      restore(files.disk(), kept.directory());
    }
    kept.delete();
    return isLoaded ? point : null;
  }

  /** Returns to the state before the first instance. */
  public void clear() {
    events.clear();
    restoreTables(FeedImage.getDefaultInstance(), new HeldMessages());
  }

  private void restoreTables(FeedImage image, HeldMessages messages) {
    effects.clear();
    consumers.clear();
    image.getConsumersList().forEach(each -> consumers.put(each.getName(), each));
    sent.restore(messages);
    received.restore(messages);
    onEvents.run();
    onMessages.run();
  }
}
