package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.DeferredMessage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.RequiredVersion;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The events and messages of the value that is being executed. Thread: apply loop. */
final class PendingEffects implements Effects {
  /** The commands to all targets are packed when their loose ones use this much memory. */
  private static final int LOOSE_BYTES = 2 << 20;

  /** The events of most values are smaller than this, and so never enter the store. */
  private static final int EVENT_PACK_BYTES = 256 << 10;

  /** The messages to one target. */
  private record Outbox(String target, PackedQueue commands) {}

  /** A message, and its index among all events and messages of the value. */
  private record Message(int index, Outbox outbox, int length, int requiredVersion) {}

  private final SentTable sent;

  /**
   * Each event is the length of its key, the key and the value. The restore of a key has the
   * complement of that length, and no value. They may wait on the disk. Rule Q12.
   */
  private final PackedQueue events;

  private final ArrayList<Message> messages = new ArrayList<>(0);
  private final Map<String, Outbox> outboxes = new TreeMap<>();

  /** They follow the messages of the value, which have used the former routes. Rule O20. */
  private final List<FeedStep.Forward> forwards = new ArrayList<>(0);

  /** At least the memory of the loose commands in all outboxes. */
  private int looseBytes;

  /** The thread that executes a value; null between two values. */
  private @Nullable Thread executing;

  private FullTargets full = FullTargets.NONE;

  /** Whether the group is about to be deleted, and so takes no messages. Rule O17. */
  boolean isSealed;

  PendingEffects(SentTable sent, SpillStore results) {
    this.sent = sent;
    this.events = new PackedQueue(results, EVENT_PACK_BYTES);
  }

  void begin(FullTargets marked) {
    full = marked;
    executing = Thread.currentThread();
  }

  void resume() {
    executing = executing == null ? null : Thread.currentThread();
  }

  private void requireExecution() {
    if (!Thread.currentThread().equals(executing)) {
      throw new IllegalStateException(
          "Effects can be used only during execute or wakeUp, and on the thread of that call");
    }
  }

  @Override
  public void emit(byte[] key, byte[] value) {
    requireExecution();
    long bytes = (long) key.length + value.length;
    if (bytes > MAX_EVENT_BYTES) {
      throw new IllegalArgumentException(
          "An event has at most "
              + MAX_EVENT_BYTES
              + " bytes; got "
              + bytes
              + ". Emit several smaller ones");
    }
    ByteBuffer event = ByteBuffer.allocate(Integer.BYTES + (int) bytes);
    events.add(0, event.putInt(key.length).put(key).put(value).array());
  }

  @Override
  public void announceRestore(byte[] key) {
    requireExecution();
    events.add(
        0, ByteBuffer.allocate(Integer.BYTES + key.length).putInt(~key.length).put(key).array());
  }

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    requireExecution();
    return isValid(group, command)
        && send(group, QueuedMessage.of(null, command), requiredVersion, false);
  }

  @Override
  public boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    requireExecution();
    return LogFormat.present() >= 9
        && isValid(shards, command)
        && keys.fit()
        && Shard.ofGroup(shards).isEmpty()
        && send(
            sent.resolve(shards, keys.target()),
            QueuedMessage.of(keys, command),
            requiredVersion,
            isFromReply);
  }

  private static boolean isValid(String group, byte[] command) {
    // UTF-8 would turn a single surrogate into "?", and so into the name of another group.
    return group.length() <= Catalog.MAX_NAME_CHARACTERS
        && command.length <= MAX_MESSAGE_BYTES
        && group.equals(new String(group.getBytes(UTF_8), UTF_8));
  }

  private boolean send(String group, byte[] queued, int requiredVersion, boolean isFromReply) {
    int length = QueuedMessage.length(queued);
    if (isFromReply) {
      sent.reserveAnyway(group, length);
    } else if (isSealed || !sent.reserve(group, length, full.contains(group))) {
      return false;
    }
    Outbox outbox = outboxes.computeIfAbsent(group, name -> new Outbox(name, sent.newQueue()));
    messages.add(new Message(savepoint(), outbox, length, requiredVersion));
    looseBytes -= outbox.commands.looseBytes();
    outbox.commands.add(0, queued);
    looseBytes += outbox.commands.looseBytes();
    if (looseBytes > LOOSE_BYTES) {
      outboxes.values().forEach(each -> each.commands.settle());
      looseBytes = 0;
    }
    return true;
  }

  @Override
  public int savepoint() {
    return events.size() + messages.size();
  }

  @Override
  public void rollBack(int savepoint) {
    requireExecution();
    Objects.checkFromToIndex(0, savepoint, savepoint());
    while (!messages.isEmpty() && messages.getLast().index >= savepoint) {
      Message dropped = messages.removeLast();
      sent.release(dropped.outbox.target, dropped.length);
      dropped.outbox.commands.removeLast();
    }
    events.truncate(savepoint - messages.size());
  }

  boolean hasEvents() {
    return events.size() > 0;
  }

  void forward(FeedStep.Forward step) {
    forwards.add(step);
  }

  boolean hasMessages() {
    return !messages.isEmpty() || !forwards.isEmpty();
  }

  /** Returns the messages, in order for each target; empty if their size exceeds a limit. */
  Optional<List<DeferredMessage>> asDeferred(long maxBytes) throws IOException {
    if (messages.stream().mapToLong(Message::length).sum() > Math.max(0, maxBytes)) {
      return Optional.empty();
    }
    Map<String, List<Message>> byTarget =
        messages.stream().collect(Collectors.groupingBy(each -> each.outbox.target));
    List<DeferredMessage> all = new ArrayList<>();
    for (List<Message> ofTarget : new TreeMap<>(byTarget).values()) {
      Outbox outbox = ofTarget.getFirst().outbox;
      Iterator<Message> next = ofTarget.iterator();
      outbox.commands.requireKept();
      outbox.commands.forEach((_, queued) ->
          all.add(
              DeferredMessage.newBuilder()
                  .setShards(MessageRoutes.shardsOf(outbox.target))
                  .setMessage(QueuedMessage.toProto(0, queued))
                  .setRequiredVersion(next.next().requiredVersion)
                  .build()));
    }
    return Optional.of(all);
  }

  /** Drops all messages, and keeps the events. */
  void dropMessages() {
    messages.forEach(dropped -> sent.release(dropped.outbox.target, dropped.length));
    clearMessages();
  }

  void moveTo(EventLog log, long instance, long millis, FeedOptions options) throws IOException {
    for (Outbox outbox : outboxes.values()) {
      outbox.commands.requireKept();
    }
    if (hasEvents()) {
      PackedQueue.Receiver append =
          (_, event) -> {
            int length = ByteBuffer.wrap(event).getInt();
            int end = Integer.BYTES + (length < 0 ? ~length : length);
            ByteString all = UnsafeByteOperations.unsafeWrap(event);
            ByteString value = length < 0 ? null : all.substring(end);
            log.append(instance, millis, all.substring(Integer.BYTES, end), value, options);
          };
      while (events.takePack(append)) {
        log.write(); // So only one pack is in memory at a time.
      }
      events.forEach(append);
    }
    Map<String, List<RequiredVersion>> required = requiredVersions();
    for (Outbox outbox : outboxes.values()) {
      if (!outbox.commands.isEmpty()) {
        sent.add(
            outbox.target,
            instance,
            outbox.commands,
            required.getOrDefault(outbox.target, List.of()));
      }
    }
    for (FeedStep.Forward step : forwards) {
      sent.forward(step, instance);
    }
    clear();
  }

  /** Returns the requirements by target. Their numbers count the messages of this value from 1. */
  private Map<String, List<RequiredVersion>> requiredVersions() {
    if (messages.isEmpty() || messages.stream().allMatch(each -> each.requiredVersion <= 0)) {
      return Map.of();
    }
    Map<String, List<RequiredVersion>> required = new TreeMap<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (Message message : messages) {
      int number = counts.merge(message.outbox.target, 1, Integer::sum);
      if (message.requiredVersion > 0) {
        required
            .computeIfAbsent(message.outbox.target, first -> new ArrayList<>())
            .add(
                RequiredVersion.newBuilder()
                    .setFrom(number)
                    .setVersion(message.requiredVersion)
                    .build());
      }
    }
    return Collections.unmodifiableMap(required);
  }

  void clear() {
    executing = null;
    events.truncate(0);
    events.settle();
    forwards.clear();
    clearMessages();
  }

  private void clearMessages() {
    outboxes.values().forEach(outbox -> outbox.commands.release());
    outboxes.clear();
    looseBytes = 0;
    messages.clear();
    messages.trimToSize();
  }
}
