package io.github.skywalker.machine;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one value, while the machines execute them. Messages and replies that are due
 * become entries of a machine, and the other steps of the feed are skipped. Thread: apply loop.
 */
final class FeedPass {
  final List<Entry> entries;
  final List<Verdict> verdicts;

  private final FeedState state;
  private final FeedStep.@Nullable Deliver[] messages;
  private final @Nullable MessageReply[] replies;

  /** Executes the steps on the tables. */
  FeedPass(FeedState state, List<Entry> chosen, List<Verdict> judged) {
    this.state = state;
    this.entries = new ArrayList<>(chosen);
    this.verdicts = new ArrayList<>(judged);
    this.messages = new FeedStep.@Nullable Deliver[chosen.size()];
    this.replies = new @Nullable MessageReply[chosen.size()];
    for (int i = 0; i < chosen.size(); i++) {
      if (chosen.get(i).machine() == Entry.FEED && judged.get(i) == Verdict.EXECUTE) {
        admit(i);
      }
    }
  }

  /** Returns the verdicts for a value whose steps the tables and the machine already contain. */
  static List<Verdict> withoutSteps(List<Entry> chosen, List<Verdict> judged) {
    return IntStream.range(0, chosen.size())
        .mapToObj(i -> chosen.get(i).machine() == Entry.FEED ? Verdict.SKIP : judged.get(i))
        .toList();
  }

  private void admit(int i) {
    Entry entry = entries.get(i);
    FeedStep step = FeedEntries.stepOf(entry);
    switch (step.getStepCase()) {
      case DELIVER ->
          messages[i] = state.received().admit(step.getDeliver()) ? step.getDeliver() : null;
      case ANSWER -> replies[i] = state.sent().answer(step.getAnswer());
      case BIND -> state.sent().bind(step.getBind());
      case COMMIT -> state.commit(step.getCommit());
      case REGISTER -> state.register(step.getRegister());
      case REMOVE -> state.remove(step.getRemove());
      case STEP_NOT_SET -> {}
    }
    if ((messages[i] != null || replies[i] != null) && entry.targetMachine() != Entry.TOMBSTONE) {
      entries.set(i, FeedEntries.unwrap(entry, step));
    } else {
      verdicts.set(i, Verdict.SKIP);
    }
  }

  Optional<String> sender(int i) {
    return Optional.ofNullable(messages[i]).map(FeedStep.Deliver::getName);
  }

  Optional<MessageReply> reply(int i) {
    return Optional.ofNullable(replies[i]);
  }

  /** Stores the results of the messages. */
  void finish(@Nullable Object[] outputs) {
    for (int i = 0; i < messages.length; i++) {
      FeedStep.Deliver message = messages[i];
      if (message != null) {
        state.received().executed(message, resultOf(verdicts.get(i), outputs[i]));
      }
    }
  }

  private static MessageResult resultOf(Verdict verdict, @Nullable Object output) {
    MessageResult.Builder result = MessageResult.newBuilder();
    if (verdict != Verdict.EXECUTE || FirstResult.SKIPPED.equals(output)) {
      result.setOutcome(MessageResult.Outcome.NOT_EXECUTED);
    } else if (output instanceof byte[] bytes && bytes.length <= Effects.MAX_OUTPUT_BYTES) {
      result.setOutput(ByteString.copyFrom(bytes));
    } else if (output != null) {
      result.setOutcome(MessageResult.Outcome.OUTPUT_LOST);
    }
    return result.build();
  }
}
