package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.paxos.protocol.core.Message.Learn;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the log of a peer continues from the last value of this node: Rule V1. Otherwise the
 * node would not notice that a majority has chosen other values while it was away.
 *
 * <p>After a start, a new connection or a checkpoint, a peer is <em>uncompared</em> until it has
 * sent that value. Requests to such a peer begin with that value, and its answers count only if
 * they do. Votes do not wait, so the value is kept while a leader is asked for it.
 */
final class LogComparison {

  /** The most requests to one peer. A peer that has deleted the value may never answer. */
  private static final int MAX_REQUESTS = 6;

  private static final int[] NOBODY = new int[0];

  private final Instances instances;
  private final Disagreement disagreement;
  private final StepOutput out;
  private final long retryNanos;

  /** An array saves memory in thousands of idle groups. */
  private int[] uncompared = NOBODY;

  /** The number of unanswered requests to each peer; null if there is none. */
  private @Nullable Map<Integer, Integer> unanswered;

  /** The instance whose value is kept for a comparison; 0 if there is none. */
  private long instance;

  /** The peer that is asked for {@link #instance}; 0 if none is. */
  private int asked;

  /** Null unless a peer is asked for {@link #instance}. */
  private @Nullable RetryTimer retry;

  LogComparison(long retryNanos, Instances instances, Disagreement disagreement, StepOutput out) {
    this.instances = instances;
    this.disagreement = disagreement;
    this.out = out;
    this.retryNanos = retryNanos;
  }

  /** Called before the first step. Even an idle node then compares its log with that of a peer. */
  void start(IntStream peers) {
    keepLast();
    if (instance != 0) {
      peers.forEach(this::connected);
    }
  }

  /** A connection was made. Requests over the former one may be lost. */
  void connected(int peer) {
    forgetRequests(peer);
    if (!isUncompared(peer)) {
      uncompared = Arrays.copyOf(uncompared, uncompared.length + 1);
      uncompared[uncompared.length - 1] = peer;
    }
    if (peer == asked) {
      request(peer, instance);
    }
  }

  /** The checkpoint of a peer was loaded. It is compared with the logs of the other peers. */
  void covered(int sender, Set<Integer> peers) {
    close();
    peers.forEach(this::connected);
    compared(sender);
  }

  private boolean isUncompared(int peer) {
    for (int each : uncompared) {
      if (each == peer) {
        return true;
      }
    }
    return false;
  }

  private void compared(int peer) {
    int[] others = Arrays.stream(uncompared).filter(each -> each != peer).toArray();
    uncompared = others.length == 0 ? NOBODY : others;
    forgetRequests(peer);
  }

  private void forgetRequests(int peer) {
    if (unanswered != null) {
      unanswered.remove(peer);
      unanswered = unanswered.isEmpty() ? null : unanswered;
    }
  }

  private void request(int peer, long first) {
    out.send(peer, new Learn(first));
    if (unanswered == null) {
      unanswered = new TreeMap<>();
    }
    if (unanswered.merge(peer, 1, Integer::sum) >= MAX_REQUESTS) {
      compared(peer);
      if (peer == asked) {
        close();
      }
    }
  }

  /* Learned values. */

  /** Returns whether an answer of a peer counts only if it repeats the last value of this node. */
  boolean needsLast(int peer) {
    return isUncompared(peer)
        && instances.canCompare(instances.chosenUpTo())
        && !disagreement.isOpen();
  }

  /** Asks a peer for the values that this node lacks. */
  void askForNext(int peer) {
    long last = instances.chosenUpTo();
    if (!needsLast(peer)) {
      out.send(peer, new Learn(last + 1));
    } else if (peer != asked || instance != last) {
      request(peer, last);
    }
  }

  /**
   * A peer has sent the values of the instances from {@code first} to {@code last}.
   *
   * @param before the {@code chosenUpTo} of this node before these values
   * @return whether they complete a comparison
   */
  boolean learned(int peer, long first, long last, long before) {
    boolean hasKept = peer == asked && first <= instance && instance <= last;
    boolean hasLast = first <= Math.max(1, before) && last >= instances.chosenUpTo();
    // After learned values, an answer for the kept one would not show that the logs are equal.
    if (hasKept || (asked != 0 && instance == before && instances.chosenUpTo() > before)) {
      close();
    }
    if (!hasKept && !(hasLast && isUncompared(peer))) {
      return false;
    }
    compared(peer);
    return true;
  }

  /* Votes, and nodes that lack no value. */

  /** A leader has announced its count. Also called before this node takes each of its votes. */
  void announced(int leader, long now) {
    if (leader != asked && (isUncompared(leader) || isUnasked())) {
      ask(leader, now);
    }
  }

  /** A peer has reported its {@code chosenUpTo}. */
  void heard(int peer, long chosenUpTo, long now) {
    if (isUnasked() && chosenUpTo >= instance) {
      ask(peer, now);
    }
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

  /** This node has counted a new value as leader. No member that it has heard from knew more. */
  void counted() {
    if (isUnasked()) {
      close();
    }
  }

  boolean isUnasked() {
    return instance != 0 && asked == 0;
  }

  private void keepLast() {
    if (instance == 0 && instances.pinLast()) {
      instance = instances.chosenUpTo();
    }
  }

  private void ask(int peer, long now) {
    keepLast();
    if (instance != 0 && !disagreement.isOpen()) {
      asked = peer;
      retry = RetryTimer.started(retryNanos, out, () -> IntStream.of(asked), now);
      request(peer, instance);
    }
  }

  private void close() {
    instance = 0;
    asked = 0;
    retry = null;
  }

  long deadline() {
    return RetryTimer.deadlineOf(retry);
  }

  void due(long now) {
    if (retry != null && retry.due(now) && !retry.isAnswerComing(asked) && retry.mayRepeat(asked)) {
      request(asked, instance);
    }
  }
}
