package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The events and messages of the value that is being executed. Thread: apply loop. */
final class PendingEffects implements Effects {
  /** A message, and its index among all events and messages of the value. */
  private record Message(int index, String target, HeldBytes command) {}

  private final SentTable sent;
  private final PendingEvents events;
  private final ArrayList<Message> messages = new ArrayList<>(0);

  /** The thread that executes a value; null between two values. */
  private @Nullable Thread executing;

  private FullTargets full = FullTargets.NONE;

  PendingEffects(SentTable sent, SpillStore results) {
    this.sent = sent;
    this.events = new PendingEvents(results);
  }

  void begin(FullTargets marked) {
    full = marked;
    executing = Thread.currentThread();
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
    events.add(key, value);
  }

  @Override
  public boolean send(String group, byte[] command) {
    requireExecution();
    // UTF-8 would turn a single surrogate into "?", and so into the name of another group.
    boolean isSent =
        group.length() <= Catalog.MAX_NAME_CHARACTERS
            && command.length <= MAX_MESSAGE_BYTES
            && group.equals(new String(group.getBytes(UTF_8), UTF_8))
            && sent.reserve(group, command.length, full.contains(group));
    if (isSent) {
      messages.add(new Message(savepoint(), group, sent.hold(command.clone())));
    }
    return isSent;
  }

  @Override
  public int savepoint() {
    return events.size() + messages.size();
  }

  @Override
  public void rollBack(int savepoint) {
    requireExecution();
    Objects.checkFromToIndex(0, savepoint, savepoint());
    while (!messages.isEmpty() && messages.get(messages.size() - 1).index >= savepoint) {
      Message dropped = messages.remove(messages.size() - 1);
      sent.release(dropped.target, dropped.command.length());
      dropped.command.release();
    }
    events.truncate(savepoint - messages.size());
  }

  boolean hasEvents() {
    return events.size() > 0;
  }

  boolean hasMessages() {
    return !messages.isEmpty();
  }

  void moveTo(EventLog log, long instance, long millis, FeedOptions options) throws IOException {
    for (Message message : messages) {
      SpillStore.requireKept(message.command);
    }
    if (hasEvents()) {
      events.passTo((key, value) -> log.append(instance, millis, key, value, options), log);
    }
    for (Message message : messages) {
      sent.add(message.target, instance, message.command);
    }
    messages.clear();
    clear();
  }

  void clear() {
    executing = null;
    events.clear();
    messages.forEach(message -> message.command.release());
    messages.clear();
    messages.trimToSize();
  }
}
