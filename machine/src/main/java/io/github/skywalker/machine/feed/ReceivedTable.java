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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The messages that a group has executed, and their results until the senders have them. Rules O6,
 * O8.
 *
 * <p>Thread: any for reading, apply loop for changes. Guarded by this object.
 */
public final class ReceivedTable {
  /** The result of a message. Its output may wait on the disk. Rule Q12. */
  public static final class Result {
    /** All fields except the output. */
    private final MessageResult bare;

    private final HeldBytes output;

    private Result(MessageResult bare, HeldBytes output) {
      this.bare = bare;
      this.output = output;
    }

    private MessageResult read() throws IOException {
      return output.length() == 0
          ? bare
          : bare.toBuilder().setOutput(UnsafeByteOperations.unsafeWrap(output.read())).build();
    }

    /** Frees the output of a result that is in no table. */
    public void release() {
      output.release();
    }
  }

  private static final class Sender {
    /** All fields except the results. */
    final ReceivedMessages.Builder state;

    /** The results after {@link #answered}. Those of the present value are still missing. */
    final ArrayDeque<Result> results = new ArrayDeque<>(0);

    long answered;

    Sender(ReceivedMessages image) {
      state = image.toBuilder().clearResults();
      answered = image.getExecuted().getUpTo() - image.getResultsCount();
    }
  }

  private final Map<Integer, Sender> senders = new TreeMap<>();
  private final SpillStore outputs;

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
                        .build()));
    MessageRange.Builder executed = sender.state.getExecutedBuilder();
    if (answered.getUpTo() > executed.getUpTo()) {
      sender.state.addLost(answered.toBuilder().setAfter(executed.getUpTo()));
      executed.setUpTo(answered.getUpTo());
    }
    for (long i = sender.answered; i < answered.getUpTo() && !sender.results.isEmpty(); i++) {
      sender.results.remove().release();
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
   * Stores the result of an admitted message, and takes its output over. The calls have the order
   * of the admissions.
   *
   * @throws IOException if the output has found no room. The caller then still owns it.
   */
  public synchronized void executed(FeedStep.Deliver step, Result result) throws IOException {
    SpillStore.requireKept(result.output);
    Sender sender = requireNonNull(senders.get(step.getAnswered().getSender()));
    if (step.getNumber() > sender.answered) {
      sender.results.add(result);
    } else {
      result.release();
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
    long room = maxBytes;
    for (Result result : sender.results.stream().skip(-forgotten).limit(count).toList()) {
      room -= result.bare.getSerializedSize() + result.output.length();
      if (room < 0) {
        break;
      }
      first.add(result.read());
    }
    return first;
  }

  synchronized void captureInto(HeldMessages image) {
    for (Sender sender : senders.values()) {
      ReceivedMessages.Builder row = sender.state.clone();
      for (Result result : sender.results) {
        row.addResults(result.bare);
        result.output.retain();
        image.outputs.add(result.output);
      }
      image.bare.addReceived(row);
    }
  }

  /** Frees the outputs of all results. */
  synchronized void releaseOutputs() {
    senders.values().forEach(sender -> sender.results.forEach(Result::release));
  }

  synchronized void restore(HeldMessages image) {
    releaseOutputs();
    senders.clear();
    image.outputs.forEach(HeldBytes::retain);
    Iterator<HeldBytes> output = image.outputs.iterator();
    for (ReceivedMessages received : image.bare.getReceivedList()) {
      Sender sender = new Sender(received);
      received
          .getResultsList()
          .forEach(bare -> sender.results.add(new Result(bare, output.next())));
      senders.put(received.getExecuted().getSender(), sender);
    }
  }
}
