package io.github.skywalker.examples.journey.server.routing;

import com.google.common.collect.Lists;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.server.groups.BatchTrigger;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.groups.Patience;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Combines the commands of an event loop into few proposals for one managed group. Thread: the
 * event loop.
 */
final class RoutedBatcher {

  private static final int BATCH_BYTES = 128 << 10;
  private static final int MAX_UNDECIDED_BYTES = 4 << 20;

  /** A command with the receiver of its result. */
  interface Receiver {
    RoutedCommand command();

    /**
     * Takes the result. Called once, in a later task.
     *
     * @param outcome null if the part had no effect, and must be routed again
     * @param slots see {@link RoutedProposal.Result}
     */
    void decided(@Nullable Outcome outcome, BitSet slots);
  }

  private record Waiting(RoutedProposal.Part part, List<Receiver> receivers) {}

  private final GroupDirectory cluster;
  private final int id;
  private final EventExecutor loop;
  private final Stay stay;
  private final Patience patience;
  private final boolean isClusterMode;
  private final BatchTrigger trigger;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long undecidedBytes;

  /* The part that collects commands. */
  private Proposal open = new Proposal();
  private List<Receiver> openReceivers = new ArrayList<>();
  private int openScope;
  private long openFence;
  private long openMark;

  RoutedBatcher(
      GroupDirectory cluster, int id, EventExecutor loop, Stay stay, boolean isClusterMode) {
    this.isClusterMode = isClusterMode;
    this.cluster = cluster;
    this.id = id;
    this.loop = loop;
    this.stay = stay;
    this.patience = new Patience(cluster.node(), id, loop, stay);
    this.trigger = new BatchTrigger(loop, this::flush);
  }

  /** Adds a command as a part of its own; see {@link RoutedProposal.Part}. */
  void addAlone(int scope, long fence, Receiver receiver) {
    seal();
    beginPart(scope, fence);
    append(receiver);
    seal();
  }

  /** Adds a command to a part with the scope {@link SlotScope#UNCHANGED}, which others share. */
  void addShared(long version, Receiver receiver) {
    if (version != openFence || open.size() + receiver.command().bytes() > BATCH_BYTES) {
      seal();
    }
    if (openReceivers.isEmpty()) {
      beginPart(SlotScope.UNCHANGED, version);
    }
    append(receiver);
  }

  private void beginPart(int scope, long fence) {
    openScope = scope;
    openFence = fence;
    openMark = cluster.memberReplica(id) != null ? CommandReport.DIRECT : 0;
  }

  private void append(Receiver receiver) {
    long connection = receiver.command().connection();
    open.from(connection == Proposal.ANONYMOUS ? connection : connection | openMark, isClusterMode);
    receiver.command().addTo(open);
    openReceivers.add(receiver);
    trigger.added();
  }

  private void seal() {
    if (!openReceivers.isEmpty()) {
      byte[] value = open.encode();
      waiting.add(new Waiting(new RoutedProposal.Part(openScope, openFence, value), openReceivers));
      waitingBytes += value.length;
      open.clear();
      openReceivers = new ArrayList<>();
    }
  }

  boolean hasEnded() {
    return waiting.isEmpty()
        && openReceivers.isEmpty()
        && undecidedBytes == 0
        && cluster.placement(id) == null;
  }

  /**
   * Proposes the batches that are due, or refuses them if the group has no majority or the stay is
   * over.
   */
  void flush() {
    if (undecidedBytes == 0 && openReceivers.isEmpty()) {
      open = new Proposal(); // Only a busy group keeps its buffer.
    }
    String outage = cluster.refusal(id);
    String refusal = outage != null ? outage : stay.refusal(id, cluster::describe);
    if (refusal != null || undecidedBytes == 0 || open.size() > BATCH_BYTES) {
      seal();
    }
    if (refusal != null) {
      patience.giveUp();
      List<Waiting> refused = List.copyOf(waiting);
      waiting.clear();
      waitingBytes = 0;
      refused.forEach(each -> fail(each.receivers(), Outcome.error(refusal)));
      return;
    }
    while (!waiting.isEmpty()
        && undecidedBytes < MAX_UNDECIDED_BYTES
        && (undecidedBytes == 0
            || waitingBytes > BATCH_BYTES
            || waiting.size() >= RoutedProposal.MAX_PARTS)
        && patience.hasRoom()) {
      List<Waiting> batch = takeBatch();
      byte[] value = RoutedProposal.encode(Lists.transform(batch, Waiting::part));
      int bytes = value.length;
      undecidedBytes += bytes;
      List<List<Receiver>> parts = batch.stream().map(Waiting::receivers).toList();
      patience.propose(value, result -> decided(parts, bytes, result));
    }
  }

  private List<Waiting> takeBatch() {
    List<Waiting> batch = new ArrayList<>();
    int bytes = 0;
    do {
      bytes += waiting.element().part().value().length;
      batch.add(waiting.remove());
    } while (!waiting.isEmpty()
        && batch.size() < RoutedProposal.MAX_PARTS
        && bytes + waiting.element().part().value().length <= BATCH_BYTES);
    waitingBytes -= bytes;
    return batch;
  }

  private void decided(List<List<Receiver>> batch, int bytes, ProposeResult result) {
    undecidedBytes -= bytes;
    if (result.output() instanceof byte[] encoded) {
      RoutedProposal.Output output = RoutedProposal.decode(encoded, batch.size());
      cluster.reached(id);
      cluster.learn(id, output.state());
      for (int i = 0; i < batch.size(); i++) {
        decide(batch.get(i), output.results().get(i));
      }
    } else {
      boolean isDeleted = result.status() == Status.INVALID_NODE;
      Outcome failure = isDeleted ? null : Outcome.of(cluster.describe(id), result, 0, 0);
      batch.forEach(each -> fail(each, failure));
    }
    trigger.answered(batch.stream().mapToInt(List::size).sum());
  }

  private void decide(List<Receiver> part, RoutedProposal.Result result) {
    Replies replies = result.replies();
    if (replies == null) {
      fail(part, null);
    } else if (result.longReplies() == 0) {
      distribute(part, replies, result.slots());
    } else {
      var _ =
          new LongReplyFetch(cluster, id, result.longReplies(), replies)
              .start()
              .thenAcceptAsync(whole -> distribute(part, whole, result.slots()), loop);
    }
  }

  private static void fail(List<Receiver> part, @Nullable Outcome outcome) {
    part.forEach(receiver -> receiver.decided(outcome, new BitSet()));
  }

  private static void distribute(List<Receiver> part, Replies replies, BitSet slots) {
    int first = 0;
    for (Receiver receiver : part) {
      int count = receiver.command().count();
      receiver.decided(Outcome.of(replies, first, count), slots);
      first += count;
    }
  }
}
