package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds out whether the admitted process of a peer still runs, when another one has its id. Rule
 * S2.
 *
 * <p>Thread: background loop, unless a method says otherwise.
 */
public final class PeerLiveness {
  /** The longest time in which an admitted process must show that it is still running. */
  private static final long MAX_ANSWER_NANOS = 2_000_000_000;

  /** A heartbeat that shows whether an admitted process still answers. */
  private record LivenessCheck(long sentNanos, CompletableFuture<Boolean> answer) {}

  private final RunLoop loop;
  private final Clock clock;
  private final long answerNanos;

  /** Sends a message to each peer that is connected. */
  private final Map<Integer, Consumer<Envelope>> connected = new ConcurrentHashMap<>();

  private final Map<Integer, LivenessCheck> checks = new ConcurrentHashMap<>();

  PeerLiveness(NodeResources resources) {
    this.loop = resources.loops().background();
    this.clock = resources.clock();
    this.answerNanos = Math.min(resources.options().lease().toNanos(), MAX_ANSWER_NANOS);
  }

  /** Called when a peer was connected in both directions. Thread: any. */
  public void connected(int node, Consumer<Envelope> sender) {
    connected.put(node, sender);
  }

  /** Called when one of the two connections with a peer has ended. Thread: any. */
  void disconnected(int node) {
    connected.remove(node);
    LivenessCheck check = checks.get(node);
    if (check != null) {
      answered(node, check, false);
    }
  }

  /** Thread: any. */
  boolean isConnected(int node) {
    return connected.containsKey(node);
  }

  /** Sends a heartbeat to a process; completes with false if it does not answer in time. */
  CompletableFuture<Boolean> ask(int node) {
    Consumer<Envelope> sender = connected.get(node);
    if (sender == null) {
      return CompletableFuture.completedFuture(false);
    }
    LivenessCheck before = checks.get(node);
    if (before != null) {
      return before.answer;
    }
    long now = clock.nanos();
    LivenessCheck check = new LivenessCheck(now, new CompletableFuture<>());
    checks.put(node, check);
    sender.accept(
        Envelope.newBuilder().setHeartbeat(Heartbeat.newBuilder().setSentNanos(now)).build());
    loop.at(now + answerNanos, () -> answered(node, check, false));
    return check.answer;
  }

  /**
   * Called when a peer has answered a heartbeat. Thread: any.
   *
   * @param sentNanos when the heartbeat was sent, by the clock of this node
   */
  public void heard(int node, long sentNanos) {
    LivenessCheck check = checks.get(node);
    if (check != null && sentNanos - check.sentNanos >= 0) {
      answered(node, check, true);
    }
  }

  private void answered(int node, LivenessCheck check, boolean answers) {
    checks.remove(node, check);
    check.answer.complete(answers);
  }
}
