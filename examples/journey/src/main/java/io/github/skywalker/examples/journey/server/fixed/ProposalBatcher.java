package io.github.skywalker.examples.journey.server.fixed;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.server.groups.BatchTrigger;
import io.github.skywalker.examples.journey.server.groups.CommandSink;
import io.github.skywalker.examples.journey.server.groups.GroupErrors;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.groups.Patience;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Combines the commands of all connections of an event loop into few proposals for one group. The
 * group executes the commands in the order in which they are added. While a proposal is undecided,
 * the next one collects commands, so batches grow with the load, and a single client never waits
 * for a timer. Receivers are always called in a later task. Thread: the event loop.
 */
final class ProposalBatcher implements CommandSink {

  /** A batch of this size is proposed without waiting for earlier ones. */
  private static final int BATCH_BYTES = 128 << 10;

  /** Limits for undecided proposals, below those at which the library reports an overload. */
  private static final int MAX_UNDECIDED = 256;

  private static final int MAX_UNDECIDED_BYTES = 4 << 20;

  private record Receiver(int first, int count, Consumer<Outcome> consumer) {}

  private record Batch(byte[] value, List<Receiver> receivers) {}

  private final StaticGroups groups;
  private final int group;
  private final String description;
  private final Patience patience;
  private final Stay stay;
  private final BatchTrigger trigger;
  private final Queue<Batch> complete = new ArrayDeque<>();
  private Proposal open = new Proposal();
  private List<Receiver> receivers = new ArrayList<>();
  private int undecided;
  private int undecidedBytes;

  ProposalBatcher(StaticGroups groups, int group, EventExecutor loop, Stay stay) {
    this.groups = groups;
    this.group = group;
    this.description = StaticGroups.describe(group);
    this.patience = new Patience(groups.node(), group, loop, stay);
    this.stay = stay;
    this.trigger = new BatchTrigger(loop, this::flush);
  }

  @Override
  public void add(long connection, Request.Call call, boolean resp3, Consumer<Outcome> receiver) {
    begin(connection, 1, call.bytes(), receiver);
    open.in(call.database()).add(call.words(), resp3);
  }

  /** Adds the commands of a transaction, which are executed atomically. */
  @Override
  public void addAll(long connection, Proposal commands, Consumer<Outcome> receiver) {
    begin(connection, commands.count(), commands.size(), receiver);
    open.addTransaction(commands);
  }

  @Override
  public void addWatching(long connection, Proposal commands, Consumer<Outcome> receiver) {
    Proposal alone =
        new Proposal().from(connection, groups.wantsRedirect()).addTransaction(commands);
    seal(); // A watched key that has changed aborts the whole proposal.
    complete.add(new Batch(alone.encode(), List.of(new Receiver(0, commands.count(), receiver))));
    trigger.added();
  }

  private void begin(long connection, int commands, int bytes, Consumer<Outcome> receiver) {
    if (open.size() + bytes > BATCH_BYTES) {
      seal();
    }
    open.from(connection, groups.wantsRedirect());
    receivers.add(new Receiver(open.count(), commands, receiver));
    trigger.added();
  }

  private void seal() {
    if (!receivers.isEmpty()) {
      complete.add(new Batch(open.encode(), receivers));
      open.clear();
      receivers = new ArrayList<>();
    }
  }

  /**
   * Proposes the batches that are due, or refuses them if the group has no majority or the stay is
   * over.
   */
  void flush() {
    if (undecided == 0 && receivers.isEmpty()) {
      open = new Proposal(); // Only a busy group keeps its buffer.
    }
    String refusal = groups.availability().refusal(group);
    refusal = refusal != null ? refusal : stay.refusal(group, StaticGroups::describe);
    if (refusal != null) {
      patience.giveUp();
      refuseWaiting(refusal);
      return;
    }
    if (undecided == 0 || open.size() > BATCH_BYTES) {
      seal();
    }
    while (!complete.isEmpty()
        && undecided < MAX_UNDECIDED
        && undecidedBytes < MAX_UNDECIDED_BYTES
        && patience.hasRoom()) {
      Batch batch = complete.remove();
      undecided++;
      undecidedBytes += batch.value().length;
      patience.propose(batch.value(), result -> decided(batch, result));
    }
  }

  private void decided(Batch batch, ProposeResult result) {
    undecided--;
    undecidedBytes -= batch.value().length;
    if (result.status() == Status.TIMEOUT) {
      refuseWaiting(GroupErrors.ofProposal(description, ProposeResult.of(Status.CANCELLED, "")));
    }
    for (Receiver receiver : batch.receivers()) {
      receiver
          .consumer()
          .accept(Outcome.of(description, result, receiver.first(), receiver.count()));
    }
    trigger.answered(batch.receivers().size());
  }

  private void refuseWaiting(String error) {
    seal();
    Outcome refused = Outcome.error(error);
    for (int left = complete.size(); left > 0; left--) {
      complete.remove().receivers().forEach(receiver -> receiver.consumer().accept(refused));
    }
  }
}
