package io.github.skywalker.paxos.stages;

import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.proto.CheckpointWanted;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Clock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Asks other members for checkpoints while this node is stuck on a full disk. It has no space to
 * execute the log up to a deletion, but a checkpoint from after that deletion may fit. Rule C16.
 *
 * <p>Thread: heartbeat loop.
 */
final class SmallerCheckpoints {
  /** The pause before each round over the groups. */
  private static final long ROUND_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Network network;
  private final Clock clock;

  /** The groups that this round has not visited. */
  private final Queue<SpaceHolder> waiting = new ArrayDeque<>();

  private boolean wasStuck;
  private long roundAt;
  private int rounds;

  SmallerCheckpoints(Network network, Clock clock) {
    this.network = network;
    this.clock = clock;
  }

  /** Asks for one group at most, because each request can cause a checkpoint on another node. */
  void check(boolean isStuck, List<SpaceHolder> all) {
    long now = clock.nanos();
    if (!isStuck || !wasStuck) {
      waiting.clear();
      roundAt = now + ROUND_PAUSE_NANOS;
    } else if (waiting.isEmpty() && now - roundAt >= 0) {
      all.stream().filter(each -> each.space().linkedBytes() > 0).forEach(waiting::add);
      rounds++;
    }
    wasStuck = isStuck;
    boolean hasAsked = false;
    while (!hasAsked && !waiting.isEmpty()) {
      hasAsked = askFor(waiting.remove());
      roundAt = now + ROUND_PAUSE_NANOS;
    }
  }

  /** Returns false if no other member is ahead. */
  private boolean askFor(SpaceHolder holder) {
    GroupView view = holder.group().view();
    List<Integer> ahead =
        view.peers().keySet().stream()
            .filter(view.membership()::contains)
            .filter(node -> view.peers().getOrDefault(node, 0L) > view.chosenUpTo())
            .toList();
    if (ahead.isEmpty()) {
      return false;
    }
    int node = ahead.get(Math.floorMod(rounds, ahead.size()));
    // The member offers its newest checkpoint, and takes a later one for a further round.
    send(node, holder, view.chosenUpTo() + 1);
    send(node, holder, view.peers().getOrDefault(node, 0L));
    return true;
  }

  private void send(int node, SpaceHolder holder, long instance) {
    network.send(
        node,
        Network.Lane.PROMPT,
        Envelope.newBuilder()
            .setGroup(holder.group().id())
            .setCheckpointWanted(CheckpointWanted.newBuilder().setInstance(instance))
            .build());
  }
}
