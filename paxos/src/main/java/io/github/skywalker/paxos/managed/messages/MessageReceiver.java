package io.github.skywalker.paxos.managed.messages;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.MachineFeed;
import io.github.skywalker.machine.feed.HeldMessages;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.feed.GroupCalls;
import io.github.skywalker.paxos.group.versions.GroupVersions;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageAnswer;
import io.github.skywalker.proto.MessageCall;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes the messages of other groups at a replica of their target. The futures are completed like
 * library callbacks. Rule O6. Thread: any.
 */
public record MessageReceiver(Group group) {

  /** The most bytes of the results of one delivery. The sender asks again for the others. */
  public static final int MAX_RESULT_BYTES = 256 << 10;

  /** Executes the messages that are new, and returns the results of the first ones. */
  public CompletableFuture<MessageAnswer> deliver(MessageCall.Delivery delivery) {
    MachineFeed machine = group.applier().machines().feed();
    // A refusal also goes through the log, because an earlier delivery may have been allowed.
    int machineId = delivery.getForbidden() ? Entry.TOMBSTONE : machine.machineId();
    boolean executes = machineId != Entry.TOMBSTONE;
    if (executes && !machine.isActiveIn(group.view().versions())) {
      return CompletableFuture.failedFuture(GroupCalls.notActive(group));
    }
    String tooEarly = executes ? whyTooEarly(machineId, delivery.getRequiredVersion()) : null;
    if (tooEarly != null) {
      return Completions.failed(Status.UNAVAILABLE, tooEarly);
    }
    MessageAnswer known;
    try {
      known = resultsOf(delivery);
    } catch (NodeException unreadable) {
      return CompletableFuture.failedFuture(unreadable);
    }
    if (known.getResultsCount() > 0) {
      return CompletableFuture.completedFuture(known);
    }

    FeedStep.Deliver.Builder next =
        FeedStep.Deliver.newBuilder()
            .setName(delivery.getName())
            .setAnswered(delivery.getAnswered());
    FeedStep.Builder step = FeedStep.newBuilder().setCause(delivery.getCause());
    List<FeedStep> steps = new ArrayList<>();
    for (ByteString command : delivery.getCommandsList()) {
      next.setNumber(delivery.getAnswered().getUpTo() + steps.size() + 1)
          .setCommand(executes ? command : ByteString.EMPTY);
      steps.add(step.setDeliver(next).build());
    }
    if (steps.isEmpty()) {
      steps.add(step.setDeliver(next).build());
    }
    return GroupCalls.propose(group, machineId, steps).thenApply(executed -> resultsOf(delivery));
  }

  /**
   * Returns why the version of the group does not allow a message yet; null if it does. Rules U5,
   * U7.
   */
  private @Nullable String whyTooEarly(int machine, int requiredVersion) {
    GroupVersions versions = group.versions();
    String refusal = requiredVersion > 0 ? versions.refusal(machine, requiredVersion) : null;
    return refusal == null && versions.isNew() ? versions.firstRefusal(machine) : refusal;
  }

  private MessageAnswer resultsOf(MessageCall.Delivery delivery) {
    try {
      return MessageAnswer.newBuilder()
          .setIsSealed(group.applier().feed().split().isSealed()) // Read before the results.
          .addAllResults(
              group
                  .applier()
                  .feed()
                  .received()
                  .resultsAfter(
                      delivery.getAnswered(), delivery.getCommandsCount(), MAX_RESULT_BYTES))
          .setInstance(group.applier().queue().reachedUpTo()) // Read after the results.
          .build();
    } catch (IOException unreadable) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "the output of a message cannot be read: " + ExceptionText.rawMessage(unreadable));
    }
  }

  /** Returns a target that has not answered all messages, after a seal if wanted. Rule O17. */
  public CompletableFuture<MessageAnswer> awaited(boolean seals) {
    CompletableFuture<?> current =
        seals && group.applier().machines().feed().isActiveIn(group.view().versions())
            ? GroupCalls.propose(
                group, Entry.TOMBSTONE, List.of(FeedStep.newBuilder().setSeal(true).build()))
            : CompletableFuture.completedFuture(null);
    return current.thenCompose(
        done -> group.reads().libraryRead(ReadConsistency.LINEARIZABLE, this::readAwaited));
  }

  private MessageAnswer readAwaited() {
    if (group.applier().feed().split().isSealed()) {
      // The caller must turn to the children, so the status is none that a router repeats.
      throw new NodeException(Status.CONFLICT, "it is being split");
    }
    MessageAnswer.Builder answer = MessageAnswer.newBuilder();
    group.applier().feed().owedTarget().ifPresent(answer::setAwaited);
    return answer.build();
  }

  /** Returns the tables of the sent and the received messages, without commands and outputs. */
  public CompletableFuture<MessageAnswer> tables() {
    return group.reads().libraryRead(ReadConsistency.LINEARIZABLE, this::readTables);
  }

  private MessageAnswer readTables() {
    try (HeldMessages messages = group.applier().feed().messages()) {
      return MessageAnswer.newBuilder().setTables(messages.outline()).build();
    } catch (IOException unreadable) {
      throw new NodeException(
          Status.UNAVAILABLE, "a message cannot be read: " + ExceptionText.rawMessage(unreadable));
    }
  }
}
