package io.github.skywalker.testkit;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Validity;
import io.github.skywalker.storage.node.NodeDirectory;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects the events and messages of a machine in a unit test, and creates its executions. These
 * have the group 0, the origin 1, the time {@link Instant#EPOCH}, and the instances 1, 2, 3, … For
 * other values, pass this object to the constructor of {@link Execution}. Not thread-safe.
 */
public final class RecordingEffects implements Effects {

  /** An event that the machine has emitted. */
  public record Event(byte[] key, byte[] value) {}

  /**
   * A message that the machine has sent.
   *
   * @param keys present if it was sent to a key. The target is then the name of the shards.
   */
  public record Message(String target, byte[] command, Optional<MessageKeys> keys) {
    /** Creates a message without keys. */
    public Message(String target, byte[] command) {
      this(target, command, Optional.empty());
    }
  }

  private final int version;
  private final List<Record> effects = new ArrayList<>();
  private long instance;
  private boolean isBacklogFull;

  /**
   * Creates an object without events and messages.
   *
   * @param version the {@link Execution#version} of its executions
   */
  public RecordingEffects(int version) {
    this.version = version;
  }

  /** Returns the execution of a proposed command. */
  public Execution proposal(byte[] command) {
    return next(command, Optional.empty(), Optional.empty());
  }

  /** Returns the execution of a command that another group has sent. */
  public Execution message(String sender, byte[] command) {
    return next(command, Optional.of(sender), Optional.empty());
  }

  /** Returns the execution of the reply to a message. */
  public Execution reply(Message sent, MessageReply.Outcome outcome, byte[] output) {
    MessageReply reply =
        new MessageReply(
            sent.target(),
            sent.command().clone(),
            outcome,
            output.clone(),
            sent.keys().map(MessageKeys::copy));
    return next(new byte[0], Optional.empty(), Optional.of(reply));
  }

  private Execution next(byte[] command, Optional<String> sender, Optional<MessageReply> reply) {
    ByteBuffer value = ByteBuffer.wrap(command.clone()).asReadOnlyBuffer();
    return new Execution(
        0,
        ++instance,
        1,
        value,
        Instant.EPOCH,
        version,
        false,
        this,
        sender,
        reply,
        Validity.UNCHECKED,
        NodeDirectory.NEWEST_FORMAT);
  }

  /** Sets whether {@link #send} refuses all messages. Default: false. */
  public void setBacklogFull(boolean isFull) {
    isBacklogFull = isFull;
  }

  /** Returns all events so far, in order, except those that were rolled back. */
  public List<Event> events() {
    return all(Event.class);
  }

  /** Returns all messages so far, in order, except those that were refused or rolled back. */
  public List<Message> messages() {
    return all(Message.class);
  }

  private <T> List<T> all(Class<T> kind) {
    return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  @Override
  public void emit(byte[] key, byte[] value) {
    long bytes = (long) key.length + value.length;
    if (bytes > MAX_EVENT_BYTES) {
      throw new IllegalArgumentException(
          "An event may have at most " + MAX_EVENT_BYTES + " bytes; got " + bytes);
    }
    effects.add(new Event(key.clone(), value.clone()));
  }

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    if (isBacklogFull
        || group.length() > Catalog.MAX_NAME_CHARACTERS
        || command.length > MAX_MESSAGE_BYTES) {
      return false;
    }
    effects.add(new Message(group, command.clone()));
    return true;
  }

  @Override
  public boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    if ((isBacklogFull && !isFromReply)
        || shards.length() > Catalog.MAX_NAME_CHARACTERS
        || command.length > MAX_MESSAGE_BYTES
        || !keys.fit()) {
      return false;
    }
    effects.add(new Message(shards, command.clone(), Optional.of(keys.copy())));
    return true;
  }

  @Override
  public int savepoint() {
    return effects.size();
  }

  @Override
  public void rollBack(int savepoint) {
    if (savepoint < 0 || savepoint > effects.size()) {
      throw new IllegalArgumentException(
          savepoint + " is no valid savepoint. Pass a result of savepoint()");
    }
    effects.subList(savepoint, effects.size()).clear();
  }
}
