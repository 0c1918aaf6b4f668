package io.github.skywalker.paxos.managed.couriers;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.feed.MessageRoutes;
import io.github.skywalker.machine.feed.SentTable;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.feed.GroupCalls;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.managed.messages.MessageReceiver;
import io.github.skywalker.paxos.managed.requests.ClientRights;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageAnswer;
import io.github.skywalker.proto.MessageCall;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.MessageResult.Outcome;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.StepCause;
import io.github.skywalker.proto.WaitingMessage;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of one group to one name, a batch at a time. Each step follows from the
 * replica and the catalog, and is harmless if it is repeated or late. Rules O14, O16, O5 to O8,
 * O20.
 *
 * <p>Thread: the loop of the heartbeats.
 */
final class Courier {
  private static final int MAX_BATCH = 2_048;
  private static final int MAX_BATCH_BYTES = 512 << 10;

  /** A target may keep results of this size until the next message. */
  private static final int IDLE_RESULT_BYTES = 4 << 10;

  private static final int RESULT_OVERHEAD_BYTES = 32;

  /** The memory of a step or a message, besides commands and outputs. */
  private static final int OVERHEAD_BYTES = 256;

  /** A step that has begun, and the most bytes of the messages and results that it holds. */
  record Step(CompletableFuture<?> end, long bytes) {}

  private final ClusterView view;
  private final CatalogAccess catalog;
  private final MessageCalls calls;
  private final ClientRights rights;
  private final Group group;
  private final String target;

  /**
   * The last instance whose messages this replica has tried to deliver, for each target that has
   * waiting messages. Rule O14.
   */
  private final Map<String, Long> offers;

  /** The size of the results that the target keeps. */
  private int keptBytes;

  /** Whether a shard that is split has learned that it need keep no result. Rule Z5. */
  private volatile boolean hasReleasedTarget;

  Courier(
      ClusterView view,
      CatalogAccess catalog,
      MessageCalls calls,
      ClientRights rights,
      Group group,
      String target,
      Map<String, Long> offers) {
    this.offers = offers;
    this.view = view;
    this.catalog = catalog;
    this.calls = calls;
    this.rights = rights;
    this.group = group;
    this.target = target;
  }

  /**
   * Begins the next step; returns null if there is nothing to do.
   *
   * @param hasFailed whether the last step has failed. A dead target then gets only one message.
   */
  @Nullable Step step(boolean hasFailed) {
    SentMessages sent;
    try {
      sent =
          group.applier().feed().sent().first(target, hasFailed ? 1 : MAX_BATCH, MAX_BATCH_BYTES);
    } catch (UncheckedIOException unreadable) {
      return new Step(CompletableFuture.failedFuture(unreadable), OVERHEAD_BYTES);
    }
    CatalogGroup own = view.catalog().group(group.id());
    if (sent == null || sent.getWaitingCount() == 0) {
      offers.remove(target);
    }
    // Checked after the messages were read, so that they precede the entry of the next master.
    if (sent == null || own == null || !Lineage.isKnown(own) || !group.view().leads()) {
      return null;
    }
    CompletableFuture<?> end = begin(own, sent);
    return end == null ? null : new Step(end, bytesOf(sent));
  }

  private static long bytesOf(SentMessages sent) {
    long count = sent.getWaitingCount();
    return sent.getSerializedSize()
        + (count + 1) * OVERHEAD_BYTES
        + Math.min(count * Effects.MAX_OUTPUT_BYTES, MessageReceiver.MAX_RESULT_BYTES);
  }

  private @Nullable CompletableFuture<?> begin(CatalogGroup own, SentMessages sent) {
    if (!sent.hasBound()) {
      return findTarget(own, sent);
    }
    // Read first, since a recovery adds its group first.
    boolean isDeleted = view.catalog().isDeleted(sent.getBound());
    CatalogGroup present = view.catalog().successor(sent.getBound(), target);
    if (present != null && present.getId() != sent.getBound()) {
      return followRecovery(own, sent, present.getId());
    }
    if (isDeleted) {
      return ShardNames.isSettled(view.catalog(), sent.getBound(), target)
          ? leaveSplitShard(sent)
          : unbind(sent.getBound());
    }
    if (sent.getWaitingCount() > 0) {
      return deliver(own, sent);
    }
    if (keptBytes > IDLE_RESULT_BYTES) {
      keptBytes = 0;
      return confirm(own, sent, sent.getBound());
    }
    // The binding stays until the next message, so that its numbers do not begin again there.
    return view.catalog().isSplit(sent.getBound()) && !hasReleasedTarget
        ? confirm(own, sent, sent.getBound()).thenRun(() -> hasReleasedTarget = true)
        : null;
  }

  /**
   * Ends the binding to a shard that has executed none of the waiting messages, and never will.
   * Rule Z4.
   */
  private CompletableFuture<Void> leaveSplitShard(SentMessages sent) {
    return bind(FeedStep.Bind.newBuilder().setFrom(sent.getBound()).setOfferedUpTo(0));
  }

  private CompletableFuture<?> findTarget(CatalogGroup own, SentMessages sent) {
    long abandoned = Math.min(sent.getAbandoned() - sent.getAnswered(), sent.getWaitingCount());
    if (abandoned > 0) {
      return answerWithoutGroup(sent, (int) abandoned, Outcome.NO_GROUP);
    }
    if (rowOfTarget() == null && sent.getWaitingList().stream().anyMatch(WaitingMessage::hasKey)) {
      return catalog.catchUp().thenCompose(current -> forward(sent));
    }
    if (!allowsFirst(own, sent)) {
      return answerWithoutGroup(sent, likeFirst(sent).size(), Outcome.NOT_EXECUTED);
    }
    CatalogGroup known = rowOfTarget();
    if (known != null) {
      return bind(FeedStep.Bind.newBuilder().setTo(known.getId()));
    }
    return catalog
        .catchUp()
        .thenCompose(current ->
            rowOfTarget() != null
                ? CompletableFuture.completedFuture(null)
                : answerWithoutGroup(sent, sent.getWaitingCount(), Outcome.NO_GROUP));
  }

  /** Returns null also for a shard that its children have replaced. */
  private @Nullable CatalogGroup rowOfTarget() {
    CatalogGroup row = view.catalog().group(target);
    return row != null && CatalogState.serves(row) ? row : null;
  }

  /** A message for a key of the sender's own shards counts as one to the sender. Rule O16. */
  private boolean allowsFirst(CatalogGroup own, SentMessages sent) {
    boolean isInternal =
        sent.getWaiting(0).hasKey()
            && MessageRoutes.shardsOf(target).equals(MessageRoutes.shardsOf(own.getName()));
    return rights.allowMessage(own.getName(), isInternal ? own.getName() : target);
  }

  /** Returns the first messages, which all have a key, or all have none. */
  private static List<WaitingMessage> likeFirst(SentMessages sent) {
    return sent.getWaitingList().stream()
        .takeWhile(message -> message.hasKey() == sent.getWaiting(0).hasKey())
        .toList();
  }

  /** The policy is asked later, with the name of each shard. Rule O20. */
  private CompletableFuture<Void> forward(SentMessages sent) {
    if (rowOfTarget() != null) {
      return CompletableFuture.completedFuture(null);
    }
    FeedStep.Forward step = Forwarding.of(view.catalog(), target).orElse(null);
    if (step == null) {
      return answerWithoutGroup(sent, sent.getWaitingCount(), Outcome.NO_GROUP);
    }
    if (step.getCount() == 0 && !group.applier().feed().sent().mayForgetRoutes(step.getTarget())) {
      return Completions.failed(
          Status.UNAVAILABLE, "messages to the former shards have no reply yet");
    }
    return GroupCalls.propose(
        group, Entry.TOMBSTONE, List.of(FeedStep.newBuilder().setForward(step).build()));
  }

  /**
   * The new group first learns which messages the former one has answered, to record its losses.
   */
  private CompletableFuture<?> followRecovery(CatalogGroup own, SentMessages sent, int successor) {
    return confirm(own, sent, successor)
        .thenCompose(
            told -> bind(FeedStep.Bind.newBuilder().setFrom(sent.getBound()).setTo(successor)));
  }

  /** Tells a group the messages whose replies the sender has executed. */
  private CompletableFuture<?> confirm(CatalogGroup own, SentMessages sent, int to) {
    return Completions.allOf(
        sent.getStreamsList().stream().map(stream -> calls.deliver(to, delivery(own, stream))));
  }

  private CompletableFuture<?> deliver(CatalogGroup own, SentMessages sent) {
    int sender = senderOf(own, sent.getWaiting(0));
    MessageRange answered =
        sent.getStreamsList().stream()
            .filter(stream -> stream.getSender() == sender)
            .findFirst()
            .orElseGet(() ->
                MessageRange.newBuilder()
                    .setSender(sender)
                    .setAfter(sent.getAnswered())
                    .setUpTo(sent.getAnswered())
                    .build());
    int version = requiredVersion(sent, 0);
    MessageCall.Delivery.Builder batch =
        delivery(own, answered).setRequiredVersion(version).setForbidden(!allowsFirst(own, sent));
    for (WaitingMessage message : likeFirst(sent)) {
      if ((sender != own.getId() && senderOf(own, message) != sender)
          || requiredVersion(sent, batch.getCommandsCount()) != version) {
        break;
      }
      batch.addCommands(message.getCommand());
    }
    offers.merge(target, sent.getWaiting(batch.getCommandsCount() - 1).getInstance(), Math::max);
    return calls
        .deliver(sent.getBound(), batch)
        .thenCompose(results -> {
          if (results.getIsSealed()
              && results.getResultsCount() == 0
              && view.catalog().isSplit(sent.getBound())) {
            return confirm(own, sent, sent.getBound()).thenCompose(told -> leaveSplitShard(sent));
          }
          keptBytes =
              results.getSerializedSize() + RESULT_OVERHEAD_BYTES * results.getResultsCount();
          return answer(sent, sender, results);
        });
  }

  private MessageCall.Delivery.Builder delivery(CatalogGroup own, MessageRange answered) {
    return MessageCall.Delivery.newBuilder()
        .setName(own.getName())
        .setAnswered(answered)
        .setCause(
            StepCause.newBuilder()
                .setGroup(group.id())
                .setInstance(group.applier().queue().reachedUpTo()));
  }

  /** Returns the version that the waiting message with an index requires. Rule U5. */
  private static int requiredVersion(SentMessages sent, int index) {
    return SentTable.requiredVersion(sent, sent.getAnswered() + 1 + index);
  }

  /** Returns the id that a group had when it sent a message. Rule O8. */
  private static int senderOf(CatalogGroup own, WaitingMessage message) {
    return Lineage.senderAt(own, message.getInstance());
  }

  /**
   * Ends the binding to a deleted group. The messages that it cannot have got keep waiting. Rule
   * O14.
   */
  private CompletableFuture<Void> unbind(int deleted) {
    FeedStep.Bind.Builder change = FeedStep.Bind.newBuilder().setFrom(deleted);
    GroupView now = group.view();
    Master master = now.master().orElse(null);
    if (master == null || master.member().nodeId() != view.self()) {
      return bind(change);
    }
    return bind(
        change.setOfferedUpTo(Math.max(master.version(), offers.getOrDefault(target, 0L))),
        ProposeOptions.DEFAULT.withMasterVersion(now.masterForUsers().orElseThrow().version()));
  }

  private CompletableFuture<Void> bind(FeedStep.Bind.Builder change) {
    return bind(change, ProposeOptions.DEFAULT);
  }

  private CompletableFuture<Void> bind(FeedStep.Bind.Builder change, ProposeOptions how) {
    return GroupCalls.propose(
        group,
        Entry.TOMBSTONE,
        List.of(FeedStep.newBuilder().setBind(change.setTarget(target)).build()),
        how);
  }

  private CompletableFuture<Void> answerWithoutGroup(
      SentMessages sent, int count, Outcome outcome) {
    MessageResult result = MessageResult.newBuilder().setOutcome(outcome).build();
    return answer(
        sent,
        0,
        MessageAnswer.newBuilder().addAllResults(Collections.nCopies(count, result)).build());
  }

  /** Proposes the results of the first waiting messages. */
  private CompletableFuture<Void> answer(SentMessages sent, int sender, MessageAnswer answer) {
    List<MessageResult> results = answer.getResultsList();
    if (results.isEmpty()) {
      return Completions.failed(Status.CANCELLED, "the target has executed no message");
    }
    FeedStep.Answer.Builder next = FeedStep.Answer.newBuilder().setTarget(target).setSender(sender);
    FeedStep.Builder step = FeedStep.newBuilder();
    if (sent.hasBound()) {
      next.setBound(sent.getBound());
      step.setCause(
          StepCause.newBuilder().setGroup(sent.getBound()).setInstance(answer.getInstance()));
    }
    List<FeedStep> steps = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      next.setNumber(sent.getAnswered() + i + 1)
          .setInstance(sent.getWaiting(i).getInstance())
          .setResult(results.get(i));
      steps.add(step.setAnswer(next).build());
    }
    return GroupCalls.propose(group, group.applier().machines().feed().machineId(), steps);
  }
}
