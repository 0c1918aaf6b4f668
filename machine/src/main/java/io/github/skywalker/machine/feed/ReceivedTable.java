package io.github.skywalker.machine.feed;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a group has executed, and their results until the senders have them. Rules O6,
 * O8.
 *
 * <p>Thread: any for reading, apply loop for changes. Guarded by this object.
 */
public final class ReceivedTable {
  /**
   * The result of a message that is not in the table yet.
   *
   * @param bare all fields except the output
   * @param output may wait on the disk. Its owner must release it.
   */
  public record Result(MessageResult bare, HeldBytes output) {

    private MessageResult read() throws IOException {
      return output.length() == 0
          ? bare
          : bare.toBuilder().setOutput(UnsafeByteOperations.unsafeWrap(output.read())).build();
    }
  }

  private static final class Sender {
    /** All fields except the results. */
    final ReceivedMessages.Builder state;

    /** The encoded results after {@link #answered}. Those of the present value are missing. */
    final PackedQueue results;

    long answered;

    Sender(ReceivedMessages image, PackedQueue results) {
      this.state = image.toBuilder();
      this.results = results;
      this.answered = image.getExecuted().getUpTo() - results.size();
    }
  }

  private final Map<Integer, Sender> senders = new TreeMap<>();
  private final SpillStore outputs;

  /** The queue of the last result, until {@link #settle}. */
  private @Nullable PackedQueue extended;

  ReceivedTable(SpillStore outputs) {
    this.outputs = outputs;
  }

  /**
   * Returns whether a message is the next one of its sender. If so, {@link #executed} must follow.
   */
  public synchronized boolean admit(FeedStep.Deliver step) {
    MessageRange answered = step.getAnswered();
    Sender sender =
        senders.computeIfAbsent(
            answered.getSender(),
            id ->
                new Sender(
                    ReceivedMessages.newBuilder()
                        .setName(step.getName())
                        .setExecuted(answered.toBuilder().setUpTo(answered.getAfter()))
                        .build(),
                    new PackedQueue(outputs)));
    MessageRange.Builder executed = sender.state.getExecutedBuilder();
    if (answered.getUpTo() > executed.getUpTo()) {
      sender.state.addLost(answered.toBuilder().setAfter(executed.getUpTo()));
      executed.setUpTo(answered.getUpTo());
    }
    for (long i = sender.answered; i < answered.getUpTo() && !sender.results.isEmpty(); i++) {
      sender.results.removeFirst();
    }
    sender.answered = Math.max(sender.answered, answered.getUpTo());
    if (step.getNumber() != executed.getUpTo() + 1) {
      return false;
    }
    executed.setUpTo(step.getNumber());
    return true;
  }

  /** Takes the output of an admitted message without copying it, for {@link #executed}. */
  public Result hold(FeedStep.Deliver step, MessageResult.Outcome outcome, byte[] output) {
    return new Result(MessageResults.of(step.getCommand(), outcome), outputs.hold(output));
  }

  /**
   * Stores the result of an admitted message, and releases it. The calls have the order of the
   * admissions, and {@link #settle} must follow the last one of a value.
   *
   * @throws IOException if an output has found no room
   */
  public synchronized void executed(FeedStep.Deliver step, Result result) throws IOException {
    SpillStore.requireKept(result.output);
    Sender sender = requireNonNull(senders.get(step.getAnswered().getSender()));
    byte[] encoded = result.read().toByteArray();
    result.output.release();
    if (step.getNumber() > sender.answered) {
      if (!sender.results.equals(extended)) {
        settle();
        extended = sender.results;
      }
      sender.results.add(0, encoded);
    }
  }

  /**
   * Moves the last results into the store.
   *
   * @throws IOException if they have found no room
   */
  public synchronized void settle() throws IOException {
    if (extended != null) {
      extended.requireKept();
      extended = null;
    }
  }

  /**
   * Returns the results of up to {@code count} messages after a range, as far as they are executed.
   *
   * @param maxBytes the most bytes of the results
   */
  public synchronized List<MessageResult> resultsAfter(
      MessageRange answered, int count, long maxBytes) throws IOException {
    Sender sender = senders.get(answered.getSender());
    if (sender == null) {
      return List.of();
    }
    long forgotten = sender.answered - answered.getUpTo();
    if (forgotten > 0) {
      return Collections.nCopies((int) Math.min(count, forgotten), MessageResults.LOST);
    }
    List<MessageResult> first = new ArrayList<>();
    long[] room = {maxBytes};
    sender.results.visit(
        -forgotten,
        (label, encoded) -> {
          room[0] -= encoded.length;
          if (room[0] >= 0 && first.size() < count) {
            first.add(MessageResult.parseFrom(encoded));
          }
          return room[0] >= 0 && first.size() < count;
        });
    return Collections.unmodifiableList(first);
  }

  /** Returns the ids of the senders that may still ask for a result. */
  public synchronized List<Integer> sendersWithResults() {
    return senders.keySet().stream()
        .filter(id -> !requireNonNull(senders.get(id)).results.isEmpty())
        .toList();
  }

  /** Whether no delivery has ever arrived. */
  public synchronized boolean isEmpty() {
    return senders.isEmpty();
  }

  synchronized void captureInto(HeldMessages image) {
    for (Sender sender : senders.values()) {
      image.bare.addReceived(sender.state);
      image.results.add(sender.results.share());
    }
  }

  /** Frees the outputs of all results. */
  synchronized void releaseOutputs() {
    senders.values().forEach(sender -> sender.results.release());
    extended = null;
  }

  synchronized void restore(HeldMessages image) {
    releaseOutputs();
    senders.clear();
    for (int row = 0; row < image.results.size(); row++) {
      ReceivedMessages received = image.bare.getReceived(row);
      senders.put(
          received.getExecuted().getSender(), new Sender(received, image.results.get(row).share()));
    }
  }
}
