package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.paxos.protocol.core.Message.Learn;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks peers for the last value that this node knew when it started or was connected to them. The
 * answer shows whether their logs continue from the same value: Rule V1. Without this comparison,
 * the node would not notice that a majority has chosen other values while it was away. Later values
 * cannot show that, because this node learns them from the peers.
 */
final class LogComparison {

  /** The most requests for one comparison. Peers that have deleted the value may never answer. */
  private static final int MAX_REQUESTS = 6;

  private static final int[] NOBODY = new int[0];

  private final Instances instances;
  private final Disagreement disagreement;
  private final StepOutput out;
  private final long retryNanos;

  /** Null unless a peer is being asked. */
  private @Nullable RetryTimer retry;

  /**
   * The peers that were not asked since they were connected. An array saves memory in thousands of
   * idle groups.
   */
  private int[] uncompared = NOBODY;

  /** The instance whose comparison is open; 0 if there is none. */
  private long instance;

  /** The peer that was asked for {@link #instance}; 0 if none was asked yet. */
  private int asked;

  private long askedAt;

  /** The number of requests for {@link #instance}. */
  private int requests;

  LogComparison(long retryNanos, Instances instances, Disagreement disagreement, StepOutput out) {
    this.instances = instances;
    this.disagreement = disagreement;
    this.out = out;
    this.retryNanos = retryNanos;
  }

  /** Keeps the last value for a comparison, unless one is open. Called before the first step. */
  void open() {
    if (instance == 0 && instances.pinLast()) {
      instance = instances.chosenUpTo();
    }
  }

  /** The checkpoint of a peer was loaded. It is compared with the logs of the other peers. */
  void covered(int sender, Set<Integer> peers) {
    close();
    peers.forEach(this::connected);
    compared(sender);
  }

  /** Begins a comparison unless one is open. For a node that has no values to ask for. */
  void askPeerAtSameInstance(PeerProgress peers, long now) {
    if (instance == 0) {
      Arrays.stream(uncompared)
          .filter(peer -> peers.upToAt(peer) == instances.chosenUpTo())
          .findFirst()
          .ifPresent(peer -> ask(peer, now));
    }
  }

  private void compared(int peer) {
    int[] others = Arrays.stream(uncompared).filter(each -> each != peer).toArray();
    uncompared = others.length == 0 ? NOBODY : others;
  }

  private void close() {
    instance = 0;
    asked = 0;
    requests = 0;

    retry = null;
  }

  /** A connection was made. */
  void connected(int peer) {
    if (!isUncompared(peer)) {
      uncompared = Arrays.copyOf(uncompared, uncompared.length + 1);
      uncompared[uncompared.length - 1] = peer;
    }
  }

  private boolean isUncompared(int peer) {
    for (int each : uncompared) {
      if (each == peer) {
        return true;
      }
    }
    return false;
  }

  boolean isUnasked() {
    return instance != 0 && asked == 0;
  }

  /** A leader has announced its count. Called before this node takes further values as chosen. */
  void announced(int leader, long now) {
    if (isUncompared(leader) || isUnasked()) {
      ask(leader, now);
    }
  }

  /** A peer has reported its {@code chosenUpTo}. */
  void heard(int peer, long chosenUpTo, long now) {
    if (isUnasked() && chosenUpTo >= instance) {
      ask(peer, now);
    }
  }

  /**
   * This node is about to ask a peer for the values that it lacks. They are not asked for alone
   * while their predecessor is being compared: they could arrive first, and hide the difference.
   *
   * @return whether the request for the comparison was sent, and its answer contains these values
   */
  boolean precedesLearning(int peer, long now) {
    boolean isLast = instance != 0 && instance == instances.chosenUpTo();
    boolean isDue = isUncompared(peer) || isUnasked() || isLast;
    return isDue && ask(peer, now) && instance == instances.chosenUpTo();
  }

  private boolean ask(int peer, long now) {
    open();
    if (instance == 0 || disagreement.isOpen()) {
      return false;
    }
    compared(peer);
    // One announcement can be the reason for a comparison, and for the request of later values.
    if (asked != peer || askedAt != now) {
      asked = peer;
      askedAt = now;
      retry = RetryTimer.started(retryNanos, out, () -> IntStream.of(asked), now);
      request();
    }
    return true;
  }

  private void request() {
    out.send(asked, new Learn(instance));
    if (++requests >= MAX_REQUESTS) {
      close();
    }
  }

  /**
   * Returns whether values of a peer must wait, because their predecessor is being compared with
   * that peer. They answer an earlier request: a heartbeat can arrive before the connection is
   * complete.
   */
  boolean holdsBack(int peer, long first) {
    return peer == asked && first > instance && instance == instances.chosenUpTo();
  }

  /**
   * A peer has sent the values of the instances from {@code first} to {@code last}.
   *
   * @return whether this ends the open comparison
   */
  boolean learned(int peer, long first, long last) {
    if (first == 1 && last == instances.chosenUpTo()) {
      compared(peer); // The whole log is that of the peer.
    }
    boolean ends = peer == asked && first <= instance && instance <= last;
    if (ends) {
      close();
    }
    return ends;
  }

  /** This node has counted a new value as leader. No member that it has heard from knew more. */
  void counted() {
    if (isUnasked()) {
      close();
    }
  }

  long deadline() {
    return RetryTimer.deadlineOf(retry);
  }

  void due(long now) {
    if (retry != null && retry.due(now) && !retry.isAnswerComing(asked) && retry.mayRepeat(asked)) {
      request();
    }
  }
}
