package io.github.skywalker.machine.feed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.ReceivedMessages;
import java.util.ArrayDeque;
import java.util.Collections;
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
  private static final class Sender {
    /** All fields except the results. */
    final ReceivedMessages.Builder state;

    /** The results after {@link #answered}. Those of the present value are still missing. */
    final ArrayDeque<MessageResult> results = new ArrayDeque<>(0);

    long answered;

    Sender(ReceivedMessages image) {
      state = image.toBuilder().clearResults();
      results.addAll(image.getResultsList());
      answered = image.getExecuted().getUpTo() - results.size();
    }
  }

  private final Map<Integer, Sender> senders = new TreeMap<>();

  ReceivedTable() {}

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
      sender.results.remove();
    }
    sender.answered = Math.max(sender.answered, answered.getUpTo());
    if (step.getNumber() != executed.getUpTo() + 1) {
      return false;
    }
    executed.setUpTo(step.getNumber());
    return true;
  }

  /** Stores the result of an admitted message. The calls have the order of the admissions. */
  public synchronized void executed(FeedStep.Deliver step, MessageResult result) {
    Sender sender = requireNonNull(senders.get(step.getAnswered().getSender()));
    if (step.getNumber() > sender.answered) {
      sender.results.add(MessageResults.of(step.getCommand(), result));
    }
  }

  /**
   * Returns the results of up to {@code count} messages after a range, as far as they are executed.
   */
  public synchronized List<MessageResult> resultsAfter(MessageRange answered, int count) {
    Sender sender = senders.get(answered.getSender());
    if (sender == null) {
      return List.of();
    }
    long forgotten = sender.answered - answered.getUpTo();
    return forgotten > 0
        ? Collections.nCopies((int) Math.min(count, forgotten), MessageResults.LOST)
        : sender.results.stream().skip(-forgotten).limit(count).toList();
  }

  synchronized List<ReceivedMessages> image() {
    return senders.values().stream()
        .map(sender -> sender.state.clone().addAllResults(sender.results).build())
        .toList();
  }

  synchronized void restore(List<ReceivedMessages> image) {
    senders.clear();
    image.forEach(
        received -> senders.put(received.getExecuted().getSender(), new Sender(received)));
  }
}
