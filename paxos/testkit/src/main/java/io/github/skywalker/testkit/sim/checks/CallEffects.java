package io.github.skywalker.testkit.sim.checks;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MessageKeys;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The events and messages of one call of a user's machine. */
@NullMarked
final class CallEffects implements Effects {

  /**
   * An event or a message.
   *
   * @param subject the key of the event, or the target of the message
   */
  record Effect(boolean isMessage, ByteString subject, ByteString bytes) {
    @Override
    public String toString() {
      return (isMessage ? "message to " : "event ")
          + CommandText.ofBytes(subject.toByteArray())
          + ": "
          + CommandText.ofBytes(bytes.toByteArray());
    }
  }

  /** The effects of the node; null in a call without a node. */
  private final @Nullable Effects ofNode;

  /** The calls of {@link #send} that return false, counted from 0. */
  private final BitSet refusals;

  private final List<Effect> kept = new ArrayList<>();

  /** The number of kept effects at each savepoint. */
  private final Map<Integer, Integer> savepoints = new HashMap<>();

  private int sends;
  private boolean hasEnded;

  private CallEffects(@Nullable Effects ofNode, BitSet refusals) {
    this.ofNode = ofNode;
    this.refusals = refusals;
  }

  /** Passes all effects on to a node. */
  static CallEffects passingTo(Effects ofNode) {
    return new CallEffects(ofNode, new BitSet());
  }

  /** Takes all messages, in a call that no node has made. */
  static CallEffects withoutNode() {
    return new CallEffects(null, new BitSet());
  }

  /** Returns the effects for a repetition of the call, which refuse the same messages. */
  CallEffects forRepetition() {
    return new CallEffects(null, refusals);
  }

  /** The effects that were neither refused nor rolled back, in order. */
  List<Effect> kept() {
    return kept;
  }

  /** Notes that the call has returned. */
  void end() {
    hasEnded = true;
  }

  @Override
  public void emit(byte[] key, byte[] value) {
    requireCall();
    if (ofNode != null) {
      ofNode.emit(key, value);
    } else if ((long) key.length + value.length > MAX_EVENT_BYTES) {
      throw new IllegalArgumentException("An event may have at most " + MAX_EVENT_BYTES + " bytes");
    }
    kept.add(new Effect(false, ByteString.copyFrom(key), ByteString.copyFrom(value)));
  }

  @Override
  public void announceRestore(byte[] key) {
    requireCall();
    if (ofNode != null) {
      ofNode.announceRestore(key);
    }
    kept.add(new Effect(false, ByteString.copyFrom(key), ByteString.EMPTY));
  }

  @Override
  public boolean send(String group, byte[] command, int requiredVersion) {
    return send(
        ByteString.copyFromUtf8(group),
        command,
        node -> node.send(group, command, requiredVersion));
  }

  @Override
  public boolean sendToKey(
      String shards, MessageKeys keys, byte[] command, int requiredVersion, boolean isFromReply) {
    return send(
        ByteString.copyFromUtf8(shards + ", key ").concat(ByteString.copyFrom(keys.target())),
        command,
        node -> node.sendToKey(shards, keys, command, requiredVersion, isFromReply));
  }

  private boolean send(ByteString target, byte[] command, Predicate<Effects> onNode) {
    requireCall();
    if (ofNode != null) {
      refusals.set(sends, !onNode.test(ofNode));
    }
    if (refusals.get(sends++)) {
      return false;
    }
    kept.add(new Effect(true, target, ByteString.copyFrom(command)));
    return true;
  }

  @Override
  public int savepoint() {
    requireCall();
    int savepoint = ofNode == null ? kept.size() : ofNode.savepoint();
    savepoints.put(savepoint, kept.size());
    return savepoint;
  }

  @Override
  public void rollBack(int savepoint) {
    requireCall();
    Integer size = savepoints.get(savepoint);
    if (size == null || size > kept.size()) {
      throw new IllegalArgumentException(
          savepoint + " is no valid savepoint. Pass a result of savepoint() in the same call");
    }
    if (ofNode != null) {
      ofNode.rollBack(savepoint);
    }
    kept.subList(size, kept.size()).clear();
  }

  private void requireCall() {
    if (hasEnded) {
      throw new IllegalStateException(
          "The machine has kept the Effects of an earlier call. Use those of the present call");
    }
  }
}
