package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.network.Network;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.ReplyQueue;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Sends the replies to the requests of another node, with one queue for each group loop. The
 * network drops messages that do not fit into its queue. So only a window of large outputs is on
 * its way, and the echo of a probe behind them opens it again. Rule Q13.
 *
 * <p>Thread: any. The window is guarded by this object.
 */
final class PeerReplies implements Requester {
  /** The window is this fraction of the queue to the node, which votes and values use too. */
  private static final int SHARE = 4;

  /** The pauses between two looks at a full window. They grow with the wait. */
  private static final long MIN_PAUSE_NANOS = 500_000;

  private static final long MAX_PAUSE_NANOS = 50_000_000;

  private final int node;
  private final Network network;
  private final Clock clock;
  private final Loops loops;
  private final long windowBytes;
  private final List<ReplyQueue> queues;

  /** The size of the outputs that have their room, and are not sent yet. */
  private long reservedBytes;

  /** The size of the outputs that are sent, and not followed by a probe. */
  private long sentBytes;

  /** The size of the outputs before the probe of {@link #probedAt}, until its echo. */
  private long probedBytes;

  private long probedAt;

  PeerReplies(int node, Network network, NodeResources resources) {
    this.node = node;
    this.network = network;
    this.clock = resources.clock();
    this.loops = resources.loops();
    this.windowBytes = resources.options().maxOutgoingBytes() / SHARE;
    this.queues =
        IntStream.range(0, resources.options().groupLoops())
            .mapToObj(loops::ofGroup)
            .map(loop -> new ReplyQueue(loop, new OnLoop(loop)))
            .toList();
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public void reply(GroupReply reply) {
    replyWhenRoom(OutgoingReply.of(reply));
  }

  @Override
  public void replyWhenRoom(OutgoingReply reply) {
    queues.get(loops.indexOfGroup(reply.message().getGroup())).add(reply);
  }

  /** Takes room, and returns 0; or returns the pause before the next attempt. */
  private synchronized long tryReserve(int bytes) {
    if (probedBytes > 0 && !network.flow().isQueued(node, Network.Lane.PROMPT, probedAt)) {
      probedBytes = 0;
    }
    long used = reservedBytes + sentBytes + probedBytes;
    boolean fits = used == 0 || used + bytes <= windowBytes;
    if (probedBytes == 0 && sentBytes > (fits ? windowBytes / 2 : 0)) {
      probedBytes = sentBytes;
      sentBytes = 0;
      probedAt = clock.nanos();
      network.flow().probe(node, 0);
    } else if (!fits && probedBytes > 0) {
      network.flow().probe(node, 0); // The last probe or its echo may be lost.
    }
    if (fits) {
      reservedBytes += bytes;
      return 0;
    }
    long waited = probedBytes == 0 ? 0 : clock.nanos() - probedAt;
    return Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, waited / 4));
  }

  private synchronized void sent(long bytes) {
    reservedBytes -= bytes;
    sentBytes += bytes;
  }

  private final class OnLoop implements ReplyQueue.Outlet {
    private final RunLoop loop;

    OnLoop(RunLoop loop) {
      this.loop = loop;
    }

    @Override
    public boolean reserve(int bytes, Runnable retry) {
      long pause = tryReserve(bytes);
      if (pause > 0) {
        loop.at(clock.nanos() + pause, retry);
      }
      return pause == 0;
    }

    @Override
    public void send(List<GroupReply> replies, long reserved) {
      Batches.split(
          replies,
          part ->
              network.send(
                  node,
                  Network.Lane.PROMPT,
                  Envelope.newBuilder()
                      .setReplies(GroupReplies.newBuilder().addAllReplies(part))
                      .build()));
      if (reserved > 0) {
        sent(reserved);
      }
    }
  }
}
