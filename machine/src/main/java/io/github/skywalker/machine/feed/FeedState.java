package io.github.skywalker.machine.feed;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.proto.Claim;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.DeferredMessage;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.KeptFeed;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events, named consumers and messages of one replica. Only the log and checkpoints change
 * them, except that a replica on a full disk keeps fewer events.
 *
 * <p>Thread: any for reading and for listeners, apply loop for changes.
 */
public final class FeedState {
  private static final int MAX_SHOWN_TARGETS = 100;

  /** Outlasts the timeouts of a deletion. The log relies on this number. */
  private static final long SEAL_MILLIS = 60_000;

  /** The parts of a node that a state uses. By default, it counts towards no limit. */
  public interface Host {
    /** Creates the storage of the events; null keeps them in memory. Called at most once. */
    @Nullable FeedFiles newFiles();

    /** Gets the size of each message that enters the backlog. */
    default void onSent(long bytes) {}

    /** Called when the replica has executed or loaded the seal of its shard. */
    default void onSealed() {}

    /** Holds the events of a value until all machines have executed it. */
    default SpillStore results() {
      return SpillStore.onHeap();
    }

    /** Holds the commands of the backlog, and the outputs of received messages. */
    default SpillStore messages() {
      return SpillStore.onHeap();
    }

    /**
     * Returns the consumers that the catalog knows. They hold all events until they have a
     * position, because a new group may not have heard of them. Rule O10.
     */
    default List<String> expectedConsumers() {
      return List.of();
    }
  }

  /** The content of a state. Most groups never have any. */
  private static final class Tables {
    final @Nullable FeedFiles files;
    final EventLog events;
    final SentTable sent;
    final ReceivedTable received;
    final PendingEffects effects;
    final SortedMap<String, ConsumerPosition> consumers = new ConcurrentSkipListMap<>();
    OptionalLong sealedMillis = OptionalLong.empty();
    volatile ShardSplit split = ShardSplit.NONE;

    Tables(Host host) {
      this.files = host.newFiles();
      this.events = new EventLog(files);
      this.sent = new SentTable(host::onSent, host.messages());
      this.received = new ReceivedTable(host.messages());
      this.effects = new PendingEffects(sent, host.results());
    }
  }

  /** Never changed. */
  private static final Tables EMPTY = new Tables(() -> null);

  private final Host host;

  /** {@link #EMPTY} until {@link #own} is called. */
  private volatile Tables tables = EMPTY;

  private volatile Runnable onEvents = () -> {};
  private volatile Runnable onMessages = () -> {};

  /** Creates an empty state. */
  public FeedState(Host host) {
    this.host = host;
  }

  /** Returns tables that may be changed. */
  private Tables own() {
    if (tables == EMPTY) {
      synchronized (this) {
        tables = tables == EMPTY ? new Tables(host) : tables;
      }
    }
    return tables;
  }

  /** The kept events. */
  public EventLog events() {
    return own().events;
  }

  /** Whether the replica may have events, consumers or messages. */
  public boolean isUsed() {
    return tables != EMPTY;
  }

  /** Whether the replica has never had an event, and has no consumers or messages. */
  public boolean isEmpty() {
    try (HeldMessages messages = messages()) {
      return tables.events.newest().getNumber() == 0
          && tables.consumers.isEmpty()
          && messages.isEmpty();
    }
  }

  /** Returns the size of the kept events. */
  public long eventBytes() {
    return tables.events.bytes();
  }

  /** See {@link SentTable#unanswered}. */
  public SortedMap<String, Integer> unanswered() {
    return tables.sent.unanswered();
  }

  /** Returns the target of a message that is deferred or has no reply. Rule O17. */
  public Optional<String> owedTarget() {
    // The deferred messages are read first, because they move to the queues.
    return split().state().getDeferredList().stream()
        .map(DeferredMessage::getShards)
        .findFirst()
        .or(() -> unanswered().keySet().stream().findFirst());
  }

  /** The messages to other groups. */
  public SentTable sent() {
    return own().sent;
  }

  /** The messages of other groups. */
  public ReceivedTable received() {
    return own().received;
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
    own().effects.begin(full);
    return own().effects;
  }

  /** Continues the present value, possibly on another thread. */
  public void resume() {
    if (tables != EMPTY) {
      tables.effects.resume();
    }
  }

  /** Refuses messages from this value on, for a time. A deletion may fail. Rule O17. */
  public void seal(long millis) {
    own().sealedMillis = OptionalLong.of(millis);
    own().effects.isSealed = true;
  }

  /** Moves waiting messages to the shards of their keys, at the {@link #end} of the value. */
  public void forward(FeedStep.Forward step) {
    own().effects.forward(step);
  }

  /** Takes the time of the next value, which may end the {@link #seal}. */
  public void reached(long millis) {
    Tables own = own();
    if (own.sealedMillis.isPresent()
        && Math.abs(millis - own.sealedMillis.getAsLong()) >= SEAL_MILLIS) {
      own.sealedMillis = OptionalLong.empty();
    }
    own.effects.isSealed = own.sealedMillis.isPresent();
  }

  /** Publishes the events and messages of a value that all machines have executed. */
  public void end(long instance, long millis, FeedOptions options) throws IOException {
    Tables own = own();
    if (own.split.isSealed()) {
      return;
    }
    boolean hasEvents = own.effects.hasEvents();
    boolean hasMessages = deferOrRelease(instance) || own.effects.hasMessages();
    // First, so that a large value stays complete.
    own.events.trim(options, millis, this::heldPositions);
    own.effects.moveTo(own.events, instance, millis, options);
    if (hasEvents) {
      onEvents.run();
    }
    if (hasMessages) {
      onMessages.run();
    }
    own.events.write();
  }

  /** Frees the events and messages of a value that has failed. */
  public void abandon() {
    if (tables != EMPTY) {
      tables.effects.clear();
    }
  }

  /**
   * Frees the commands and outputs of messages, after the last call of the machines. Thread: any.
   */
  public void close() {
    if (tables != EMPTY) {
      tables.sent.releaseCommands();
      tables.received.releaseOutputs();
    }
  }

  /* Splits. Rule Z1. */

  /** The split of this shard. */
  public ShardSplit split() {
    return tables.split;
  }

  /** Begins a hold, unless one lasts. */
  public void hold(FeedStep.Hold hold, long millis) {
    own().split = split().held(hold, millis);
  }

  /** Takes the time of the next value, which may end the hold, and returns the split. */
  public ShardSplit splitAt(long millis) {
    if (split().isHeld()) {
      tables.split = split().at(millis);
    }
    return split();
  }

  /**
   * Defers the messages of a value in a hold. If that is impossible, or the hold is over, the
   * deferred ones join their queues before those of the value. Returns whether any has.
   */
  private boolean deferOrRelease(long instance) throws IOException {
    Tables own = own();
    ShardSplit split = own.split;
    if (split.isHeld()) {
      List<DeferredMessage> messages =
          own.effects.asDeferred(split.roomForDeferred()).filter(split::mayDefer).orElse(null);
      if (messages != null) {
        own.effects.dropMessages();
        own.split = messages.isEmpty() ? split : split.deferring(messages);
        return false;
      }
    }
    if (split.state().getDeferredCount() == 0) {
      return false;
    }
    own.sent.addDeferred(split.state().getDeferredList(), instance);
    own.split = split.withoutDeferred();
    return true;
  }

  /**
   * Seals the shard at the end of a value in a hold, if all its queues are empty. A shard that is
   * being deleted stays whole, because its children would take messages again. Rule O17.
   */
  public void sealIfSettled(long instance, long timestamp, byte[] versions) {
    if (unanswered().isEmpty() && own().sealedMillis.isEmpty()) {
      own().split = split().sealed(instance, timestamp, versions, events().newest());
      host.onSealed();
    }
  }

  /* Events that give way. Rule C17. */

  /** Returns the size of the events that {@link #trimTo} can free on the disk. */
  public long unheldBytes() {
    return tables.events.unheldBytes(this::heldPositions);
  }

  /** Deletes the oldest events that no consumer needs, until only this size remains. */
  public void trimTo(long bytes) {
    if (tables != EMPTY) {
      tables.events.giveUp(Long.MAX_VALUE, bytes, this::heldPositions);
    }
  }

  /** Deletes the events up to a number that no consumer needs, in whole segments. */
  public void trimUpTo(long number) {
    if (tables != EMPTY) {
      tables.events.giveUp(number, 0, this::heldPositions);
    }
  }

  /* Consumers. */

  /** Returns the position of a consumer; null if it does not exist. */
  public @Nullable EventPosition consumer(String name) {
    ConsumerPosition stored = tables.consumers.get(name);
    return stored == null ? null : stored.getPosition();
  }

  /** Returns the row of a consumer; an empty one if it does not exist. */
  public ConsumerPosition rowOf(String name) {
    return tables.consumers.getOrDefault(name, ConsumerPosition.getDefaultInstance());
  }

  /** Whether a consumer belongs to another key of shards than a call does. Rule G29. */
  public boolean hasOtherOwner(String name, long owner) {
    long stored = rowOf(name).getOwner();
    return owner != 0 && stored != 0 && stored != owner;
  }

  /**
   * Whether a newer subscription has claimed a consumer. An empty claim has no end, and one without
   * a number ends no other. Rule O18.
   */
  public boolean isReplaced(String name, Claim claim) {
    ConsumerPosition row = rowOf(name);
    return claim.getSubscriber() != 0
        && row.getClaim().getSince() != 0
        && row.getClaim().getSubscriber() != claim.getSubscriber()
        && row.getClaim().getSince() >= claim.getSince();
  }

  /** The positions that hold events back. They are looked up only when events are old. */
  private Iterator<EventPosition> heldPositions() {
    return positions().values().iterator();
  }

  private SortedMap<String, EventPosition> positions() {
    SortedMap<String, EventPosition> all = new TreeMap<>();
    host.expectedConsumers().forEach(name -> all.put(name, EventPosition.getDefaultInstance()));
    tables.consumers.forEach((name, stored) -> all.put(name, stored.getPosition()));
    return all;
  }

  /**
   * Adds a consumer before the first event, if it is new and there is room. Stores its claim,
   * unless that is replaced. Rules O10, O18.
   */
  public void register(ConsumerPosition consumer) {
    String name = consumer.getName();
    ConsumerPosition before = own().consumers.get(name);
    if (before == null) {
      commit(consumer.toBuilder().setPosition(EventPosition.getDefaultInstance()).build());
      return;
    }
    ConsumerPosition.Builder known = before.toBuilder();
    known.setHistory(before.getHistory() == 0 ? consumer.getHistory() : before.getHistory());
    known.setOwner(before.getOwner() == 0 ? consumer.getOwner() : before.getOwner());
    if (consumer.hasKeyHash() && consumer.getOwner() == known.getOwner()) {
      known.setKeyHash(consumer.getKeyHash());
    }
    Claim claim = consumer.getClaim();
    if (consumer.hasClaim()
        && claim.getSubscriber() != before.getClaim().getSubscriber()
        && !isReplaced(name, claim)
        && !hasOtherOwner(name, consumer.getOwner())) {
      known.setClaim(claim);
    }
    own().consumers.put(name, known.build());
  }

  /**
   * Moves a consumer forward, or adds it. The first position in another history may also move it
   * back. Ignores a position beyond the end, one of another owner, and one with a replaced claim.
   */
  public void commit(ConsumerPosition next) {
    ConsumerPosition before = own().consumers.get(next.getName());
    long number = next.getPosition().getNumber();
    if (number <= own().events.newest().getNumber()
        && !hasOtherOwner(next.getName(), next.getOwner())
        && !isReplaced(next.getName(), next.getClaim())
        && (before == null
            ? own().consumers.size() < GroupFeed.MAX_CONSUMERS
            : before.getPosition().getNumber() <= number
                || (before.getHistory() != 0 && before.getHistory() != next.getHistory()))) {
      // A consumer of the whole shard may commit through the handle of any key.
      long owner = before == null ? next.getOwner() : before.getOwner();
      ConsumerPosition.Builder row = next.toBuilder().setOwner(owner);
      if (before != null && before.hasKeyHash()) {
        row.setKeyHash(before.getKeyHash());
      } else if (owner != next.getOwner()) {
        row.clearKeyHash();
      }
      if (before != null && before.hasClaim()) {
        row.setClaim(before.getClaim());
      }
      own().consumers.put(next.getName(), row.build());
    }
  }

  /** Removes a consumer. */
  public void remove(String consumer) {
    if (tables != EMPTY) {
      tables.consumers.remove(consumer);
    }
  }

  /* The whole state. */

  /** Describes the state of this replica. */
  public FeedStatus status() {
    SortedMap<String, FeedPosition> positions = new TreeMap<>();
    positions().forEach((name, position) -> positions.put(name, read(position)));
    SortedMap<String, Integer> unanswered = unanswered();
    while (unanswered.size() > MAX_SHOWN_TARGETS) {
      unanswered.remove(unanswered.lastKey());
    }
    return new FeedStatus(
        read(tables.events.oldestOffered()),
        read(tables.events.newest()),
        tables.events.bytes(),
        positions,
        unanswered);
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
    tables.sent.captureInto(image);
    tables.received.captureInto(image);
    return image;
  }

  /** Captures the state. The snapshot takes the directory of the whole checkpoint. */
  public Checkpoint.Snapshot capture() {
    FeedImage.Builder image = FeedImage.newBuilder();
    image.addAllConsumers(tables.consumers.values());
    tables.sealedMillis.ifPresent(image::setSealedMillis);
    if (!split().equals(ShardSplit.NONE)) {
      image.setSplit(split().state());
    }
    return tables.events.capture(image, messages());
  }

  /** Replaces the state by that of a checkpoint. A state without files omits the old events. */
  public void restore(Disk disk, Path checkpoint) throws IOException {
    if (!FeedDirectory.hasState(disk, checkpoint)) {
      clear();
      return;
    }
    try (HeldMessages messages = new HeldMessages()) {
      FeedImage image =
          FeedDirectory.readState(
              disk, checkpoint, state -> FeedStateReader.read(state, host.messages(), messages));
      own().events.restore(image, checkpoint);
      restoreTables(image, messages);
    }
  }

  /** Writes the state for {@link #resume} in the next process. */
  public void keep(KeptFeed.Point point) throws IOException {
    FeedFiles files = own().files;
    // The replay of the sessions needs each hold at its instance, and a kept feed skips its steps.
    if (files != null && !split().state().hasHold()) {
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
    FeedFiles files = own().files;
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
    if (tables != EMPTY) {
      tables.events.clear();
      restoreTables(FeedImage.getDefaultInstance(), new HeldMessages());
    }
  }

  private void restoreTables(FeedImage image, HeldMessages messages) {
    own().effects.clear();
    own().sealedMillis =
        image.hasSealedMillis() ? OptionalLong.of(image.getSealedMillis()) : OptionalLong.empty();
    own().consumers.clear();
    image.getConsumersList().forEach(each -> own().consumers.put(each.getName(), each));
    own().sent.restore(messages);
    own().received.restore(messages);
    own().split = new ShardSplit(image.getSplit());
    if (split().isSealed()) {
      host.onSealed();
    }
    onEvents.run();
    onMessages.run();
  }
}
