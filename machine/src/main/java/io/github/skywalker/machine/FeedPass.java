package io.github.skywalker.machine;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.machine.feed.ReceivedTable;
import io.github.skywalker.machine.feed.ShardSplit;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one value, while the machines execute them. Messages and replies that are due
 * become entries of a machine, and the other steps of the feed are skipped. Thread: apply loop.
 */
final class FeedPass implements AutoCloseable {
  private static final byte[] NO_OUTPUT = new byte[0];

  /** The commands for the machines. */
  final Commands due;

  private final FeedState state;
  private final FeedStep.@Nullable Deliver[] messages;
  private final @Nullable MessageReply[] replies;

  /** The results of the executed messages, until they are in the table. */
  private final ReceivedTable.@Nullable Result[] results;

  /** Executes the steps on the tables. */
  FeedPass(FeedState state, Commands commands, long millis) {
    List<Entry> entries = new ArrayList<>(commands.headers());
    this.state = state;
    this.messages = new FeedStep.@Nullable Deliver[entries.size()];
    this.replies = new @Nullable MessageReply[entries.size()];
    this.results = new ReceivedTable.@Nullable Result[entries.size()];
    BitSet skipped = new BitSet();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.machine() == Entry.FEED && commands.verdicts().get(i) == Verdict.EXECUTE) {
        FeedStep step = FeedEntries.stepOf(entry);
        if (admit(i, step, millis) && entry.targetMachine() != Entry.TOMBSTONE) {
          entries.set(i, FeedEntries.unwrap(entry, step));
        } else {
          skipped.set(i);
        }
      }
    }
    state.sent().settle();
    this.due = commands.with(entries).without(skipped);
  }

  /** Returns the commands of a value whose steps the tables and the machine already contain. */
  static Commands withoutSteps(Commands commands) {
    BitSet steps = new BitSet();
    for (int i = 0; i < commands.headers().size(); i++) {
      steps.set(i, commands.headers().get(i).machine() == Entry.FEED);
    }
    return commands.without(steps);
  }

  /** Executes a step on the tables. Returns whether it is a message or a reply that is due. */
  private boolean admit(int i, FeedStep step, long millis) {
    ShardSplit split = state.split();
    if (split.isSealed()
        && (step.hasCommit() || step.hasRegister() || step.hasRemove() || step.hasTrim())) {
      return false; // The children have the consumers and the events of the seal.
    }
    switch (step.getStepCase()) {
      case DELIVER -> {
        FeedStep.Deliver message = step.getDeliver();
        boolean isTaken = split.takesMessagesOf(message.getName());
        // Without its number, a step only tells the answered messages.
        if (state.received().admit(isTaken ? message : message.toBuilder().clearNumber().build())) {
          messages[i] = message;
        }
      }
      case ANSWER -> replies[i] = state.sent().answer(step.getAnswer());
      case BIND -> state.sent().bind(step.getBind());
      case FORWARD -> state.forward(step.getForward());
      case COMMIT -> state.commit(step.getCommit());
      case REGISTER -> state.register(step.getRegister());
      case REMOVE -> state.remove(step.getRemove());
      case TRIM -> state.trimUpTo(step.getTrim());
      case SEAL -> state.seal(millis);
      case HOLD -> state.hold(step.getHold(), millis);
      case STEP_NOT_SET -> {}
    }
    return messages[i] != null || replies[i] != null;
  }

  Optional<String> sender(int i) {
    return Optional.ofNullable(messages[i]).map(FeedStep.Deliver::getName);
  }

  Optional<MessageReply> reply(int i) {
    return Optional.ofNullable(replies[i]);
  }

  /**
   * Takes the output of a message or a reply, which no caller waits for. Returns false for any
   * other command.
   */
  boolean takes(int i, @Nullable Object output) {
    FeedStep.Deliver message = messages[i];
    if (message != null) {
      results[i] = hold(message, Verdict.EXECUTE, output);
    }
    return message != null || replies[i] != null;
  }

  /** Stores the results of the messages. */
  void finish(@Nullable Object[] outputs) throws ExecutionFailedException {
    try {
      for (int i = 0; i < messages.length; i++) {
        FeedStep.Deliver message = messages[i];
        if (message != null) {
          ReceivedTable.Result result = results[i];
          if (result == null) {
            result = hold(message, due.verdicts().get(i), outputs[i]);
            results[i] = result;
          }
          state.received().executed(message, result);
          results[i] = null;
        }
      }
      state.received().settle();
    } catch (IOException lost) {
      throw new ExecutionFailedException(
          "the output of a message cannot be kept: " + ExceptionText.rawMessage(lost), lost);
    }
  }

  private ReceivedTable.Result hold(
      FeedStep.Deliver message, Verdict verdict, @Nullable Object output) {
    MessageResult.Outcome outcome = MessageResult.Outcome.EXECUTED;
    byte[] kept = NO_OUTPUT;
    if (verdict != Verdict.EXECUTE || output == FirstResult.Refusal.SKIPPED) {
      outcome = MessageResult.Outcome.NOT_EXECUTED;
    } else if (output instanceof byte[] bytes && bytes.length <= Effects.MAX_OUTPUT_BYTES) {
      kept = bytes.clone();
    } else if (output != null) {
      outcome = MessageResult.Outcome.OUTPUT_LOST;
    }
    return state.received().hold(message, outcome, kept);
  }

  /** Frees the results of a value that has not been finished. */
  @Override
  public void close() {
    for (ReceivedTable.Result result : results) {
      if (result != null) {
        result.output().release();
      }
    }
  }
}
