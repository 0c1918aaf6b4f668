package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.DeferredMessage;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.ShardOrigin;
import io.github.skywalker.proto.SplitState;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * How far a shard has come in its split, and from which one it was split itself. A <em>hold</em>
 * lets commands wait for a short time, so that the messages of the shard get their replies. The
 * <em>seal</em> then fixes its state for good. Rules Z1, Z2. Immutable.
 *
 * <p>Timers, replies and the shard's own messages still run in a hold. Their new messages are
 * <em>deferred</em>, or the shard might never have all replies. A child sends the deferred messages
 * of its keys, and the shard itself sends all if the hold ends without a seal.
 */
public record ShardSplit(SplitState state) {

  public static final ShardSplit NONE = new ShardSplit(SplitState.getDefaultInstance());

  /** Deferred messages are on the heap. Beyond this size they are sent, and delay the seal. */
  private static final long MAX_DEFERRED_BYTES = 4 << 20;

  /** Whether the shard executes only replies, timers and its own messages. */
  public boolean isHeld() {
    return state.hasHeldMillis();
  }

  /** Whether the machines and the events of the shard never change again. */
  public boolean isSealed() {
    return state.getSealedAt() > 0;
  }

  /** Whether the shard executes the next message of a group. */
  public boolean takesMessagesOf(String sender) {
    return !isSealed() && (!isHeld() || sender.equals(state.getHold().getName()));
  }

  /**
   * Returns when the shard needs a value to send its deferred messages, in milliseconds since 1970;
   * {@link Long#MAX_VALUE} if it needs none.
   */
  public long wakeUpAt() {
    if (isSealed() || state.getDeferredCount() == 0) {
      return Long.MAX_VALUE;
    }
    return isHeld() ? state.getHeldMillis() + state.getHold().getMillis() : 0;
  }

  long roomForDeferred() {
    return MAX_DEFERRED_BYTES - state.getSerializedSize();
  }

  /** Whether each message belongs to a key of the held shard, and so to exactly one child. */
  boolean mayDefer(List<DeferredMessage> messages) {
    Shard shard = Shard.ofGroup(state.getHold().getName()).orElse(null);
    return shard != null && messages.stream().allMatch(each -> isSentBy(shard, each));
  }

  private static boolean isSentBy(Shard shard, DeferredMessage deferred) {
    return deferred.getMessage().hasSenderKey()
        && Shard.indexOf(deferred.getMessage().getSenderKey().toByteArray(), shard.count())
            == shard.index();
  }

  ShardSplit deferring(List<DeferredMessage> messages) {
    return new ShardSplit(state.toBuilder().addAllDeferred(messages).build());
  }

  ShardSplit withoutDeferred() {
    return new ShardSplit(state.toBuilder().clearDeferred().build());
  }

  ShardSplit held(FeedStep.Hold hold, long millis) {
    return isSealed() || isHeld()
        ? this
        : new ShardSplit(state.toBuilder().setHold(hold).setHeldMillis(millis).build());
  }

  /** Ends a hold whose time is over, also after a reset of the time. */
  ShardSplit at(long millis) {
    return isHeld() && Math.abs(millis - state.getHeldMillis()) >= state.getHold().getMillis()
        ? new ShardSplit(state.toBuilder().clearHeldMillis().build())
        : this;
  }

  ShardSplit sealed(long instance, long timestamp, byte[] versions, EventPosition newest) {
    return new ShardSplit(
        state.toBuilder()
            .clearHeldMillis()
            .setSealedAt(instance)
            .setSealedTime(timestamp)
            .setSealedVersions(ByteString.copyFrom(versions))
            .setSealedPosition(newest)
            .build());
  }

  /**
   * Returns the feed with which a child begins: the events and consumers of its sealed parent, and
   * the deferred messages of its keys. The result is the same for each checkpoint from the seal on.
   * Rule Z6.
   *
   * @param history replaces the history of each consumer
   */
  public static FeedImage feedOfChild(FeedImage parent, Shard child, LongUnaryOperator history) {
    SplitState sealed = parent.getSplit();
    int parents = child.count() / 2;
    ShardOrigin.Builder origin =
        sealed.getOrigin().toBuilder().setName(child.group()).setInstance(sealed.getSealedAt());
    if (!sealed.hasOrigin()) {
      origin.setFirstCount(parents);
    }
    if (child.index() >= parents) {
      origin.setOwnAfter(sealed.getSealedPosition()).setSourceIndex(child.index() - parents);
    }
    FeedImage.Builder image =
        parent.toBuilder()
            .clearMessages()
            .clearSealedMillis()
            .clearConsumers()
            .setSplit(
                SplitState.newBuilder()
                    .setOrigin(origin)
                    .addAllDeferred(
                        sealed.getDeferredList().stream()
                            .filter(each -> isSentBy(child, each))
                            .toList()));
    for (ConsumerPosition consumer : parent.getConsumersList()) {
      ConsumerPosition.Builder row =
          consumer.toBuilder().setHistory(history.applyAsLong(consumer.getHistory()));
      if (row.getOwner() == 0 && row.getPosition().getNumber() < origin.getOwnAfter().getNumber()) {
        row.setPosition(origin.getOwnAfter());
      }
      if (!row.hasKeyHash()
          || Integer.remainderUnsigned(row.getKeyHash(), child.count()) == child.index()) {
        image.addConsumers(row);
      }
    }
    return image.build();
  }
}
