package io.github.skywalker.examples.journey.server.routing;

import com.google.common.collect.Lists;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.server.groups.BatchTrigger;
import io.github.skywalker.examples.journey.server.groups.Outcome;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.store.RoutedProposal;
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

  /** Called once, in a later task. */
  interface Receiver {
    /**
     * Takes the result of a part.
     *
     * @param outcome null if the part had no effect, and must be routed again
     * @param slots see {@link RoutedProposal.Result}
     */
    void decided(@Nullable Outcome outcome, BitSet slots);
  }

  private record Waiting(RoutedProposal.Part part, int count, Receiver receiver) {}

  private final GroupDirectory cluster;
  private final int id;
  private final EventExecutor loop;
  private final BatchTrigger trigger;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long undecidedBytes;

  RoutedBatcher(GroupDirectory cluster, int id, EventExecutor loop) {
    this.cluster = cluster;
    this.id = id;
    this.loop = loop;
    this.trigger = new BatchTrigger(loop, this::flush);
  }

  /** Adds a part that has {@code count} commands. */
  void add(RoutedProposal.Part part, int count, Receiver receiver) {
    waiting.add(new Waiting(part, count, receiver));
    waitingBytes += part.value().length;
    trigger.added();
  }

  boolean hasEnded() {
    return waiting.isEmpty() && undecidedBytes == 0 && cluster.placement(id) == null;
  }

  /** Proposes the batches that are due, or refuses them if the group has no majority. */
  void flush() {
    String refusal = cluster.refusal(id);
    if (refusal != null) {
      List<Waiting> refused = List.copyOf(waiting);
      waiting.clear();
      waitingBytes = 0;
      refused.forEach(each -> each.receiver().decided(Outcome.error(refusal), new BitSet()));
      return;
    }
    while (!waiting.isEmpty()
        && undecidedBytes < MAX_UNDECIDED_BYTES
        && (undecidedBytes == 0
            || waitingBytes > BATCH_BYTES
            || waiting.size() >= RoutedProposal.MAX_PARTS)) {
      List<Waiting> batch = takeBatch();
      byte[] value = RoutedProposal.encode(Lists.transform(batch, Waiting::part));
      int bytes = value.length;
      undecidedBytes += bytes;
      cluster
          .node()
          .propose(id, value, result -> loop.execute(() -> decided(batch, bytes, result)));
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

  private void decided(List<Waiting> batch, int bytes, ProposeResult result) {
    undecidedBytes -= bytes;
    if (result.output() instanceof byte[] encoded) {
      RoutedProposal.Output output = RoutedProposal.decode(encoded, batch.size());
      cluster.reached(id);
      cluster.learn(id, output.state());
      for (int i = 0; i < batch.size(); i++) {
        RoutedProposal.Result own = output.results().get(i);
        Replies replies = own.replies();
        batch
            .get(i)
            .receiver()
            .decided(
                replies == null ? null : Outcome.of(replies, 0, batch.get(i).count()), own.slots());
      }
    } else {
      boolean isDeleted = result.status() == Status.INVALID_NODE;
      Outcome failure = isDeleted ? null : Outcome.of(id, result, 0, 0);
      batch.forEach(each -> each.receiver().decided(failure, new BitSet()));
    }
    trigger.answered(batch.size());
  }
}
