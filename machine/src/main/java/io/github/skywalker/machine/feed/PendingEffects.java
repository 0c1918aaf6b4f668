package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events and messages of the value that is being executed. Thread: apply loop. */
final class PendingEffects implements Effects {
  /** A message if it has a target, and otherwise an event. */
  private record Effect(@Nullable String target, ByteString key, ByteString value) {}

  private final SentTable sent;
  private final ArrayList<Effect> effects = new ArrayList<>(0);

  /** The thread that executes a value; null between two values. */
  private @Nullable Thread executing;

  private FullTargets full = FullTargets.NONE;

  PendingEffects(SentTable sent) {
    this.sent = sent;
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
    effects.add(new Effect(null, ByteString.copyFrom(key), ByteString.copyFrom(value)));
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
      effects.add(new Effect(group, ByteString.EMPTY, ByteString.copyFrom(command)));
    }
    return isSent;
  }

  @Override
  public int savepoint() {
    return effects.size();
  }

  @Override
  public void rollBack(int savepoint) {
    requireExecution();
    List<Effect> dropped = effects.subList(savepoint, effects.size());
    for (Effect effect : dropped) {
      if (effect.target != null) {
        sent.release(effect.target, effect.value.size());
      }
    }
    dropped.clear();
  }

  boolean hasEvents() {
    return effects.stream().anyMatch(effect -> effect.target == null);
  }

  boolean hasMessages() {
    return effects.stream().anyMatch(effect -> effect.target != null);
  }

  void moveTo(EventLog events, long instance, long millis, FeedOptions options) {
    for (Effect effect : effects) {
      if (effect.target == null) {
        events.append(instance, millis, effect.key, effect.value, options);
      } else {
        sent.add(effect.target, instance, effect.value);
      }
    }
    clear();
  }

  void clear() {
    executing = null;
    effects.clear();
    effects.trimToSize();
  }
}
