package io.github.skywalker.paxos.protocol.heartbeats;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the peers that answer heartbeats much later than the others do. Only the time beyond the
 * shortest round trip of a connection counts, so a distant peer is not slow. A load that delays all
 * peers, or this node itself, makes none of them slow either. Rule N2.
 */
final class AnswerDelays {

  /** The number of answers that count; with the default heartbeat period, those of two leases. */
  private static final int SAMPLES = 10;

  /** Samples are this part of the lease apart, even if heartbeats are more frequent. */
  private static final int SPACING_PARTS = 6;

  private static final long MIN_DELAY_NANOS = 100_000_000;

  /** The delay of a slow peer is this many times that of the others. */
  private static final int FACTOR = 4;

  private static final class Peer {
    final long[] roundTrips = new long[SAMPLES];
    long count;
    long lastSent;
    long lastSampled;
    long lastAnswered;
    long shortest = Long.MAX_VALUE;

    /** The {@link #count} at the end of the last pause. */
    long pausedAt = -SAMPLES;

    /** Whether the peer has answered in time since a pause that is among the samples. */
    boolean hasResumed;

    /** The delay that half of the answers have reached. A single pause hardly changes it. */
    long delay() {
      long[] sorted = roundTrips.clone();
      Arrays.sort(sorted);
      return Math.max(0, sorted[SAMPLES / 2] - shortest);
    }

    /** Unlike the median, the mean does not fall to nothing from one answer to the next. */
    long meanDelay() {
      return Arrays.stream(roundTrips).sum() / SAMPLES - shortest;
    }
  }

  private final long leaseNanos;
  private final Map<Integer, Peer> peers = new TreeMap<>();

  /** How late the last heartbeats of this node were. */
  private final long[] lateness = new long[SAMPLES];

  private long beats;

  AnswerDelays(long leaseNanos) {
    this.leaseNanos = leaseNanos;
  }

  /** A peer has answered a heartbeat. */
  void answered(int node, long sent, long now) {
    Peer peer = peers.computeIfAbsent(node, id -> new Peer());
    // The answers after a pause of either node arrive together. They count as one, unless the pause
    // follows another one.
    long moment = leaseNanos / SPACING_PARTS / 4;
    boolean isLate = now - sent - moment > peer.shortest;
    peer.lastAnswered = now;
    peer.shortest = Math.min(peer.shortest, now - sent);
    if (peer.count > 0 && sent - peer.lastSent < leaseNanos / SPACING_PARTS) {
      return;
    }
    boolean isInBurst = isLate && now - peer.lastSampled < moment;
    if (isInBurst) {
      peer.pausedAt = peer.count;
    } else if (!isLate) {
      peer.hasResumed = peer.count - peer.pausedAt < SAMPLES;
    }
    if (!isInBurst || peer.hasResumed) {
      peer.roundTrips[(int) (peer.count++ % SAMPLES)] = now - sent;
      peer.lastSent = sent;
      peer.lastSampled = now;
    }
  }

  /** This node sends its heartbeats, this much later than it had planned. */
  void beat(long lateNanos) {
    lateness[(int) (beats++ % SAMPLES)] = lateNanos;
  }

  /** The next connection to a peer may take another way. */
  void disconnected(int node) {
    peers.remove(node);
  }

  /** Returns the connected peers of which an answer has arrived within the lease, however late. */
  Set<Integer> reached(long now) {
    Set<Integer> reached = new TreeSet<>();
    peers.forEach((node, peer) -> {
      if (now - peer.lastAnswered < leaseNanos) {
        reached.add(node);
      }
    });
    return reached;
  }

  /** Returns the median delay of each slow peer, in milliseconds. */
  Map<Integer, Integer> slowPeers() {
    Map<Integer, Integer> slow = new TreeMap<>();
    long ownDelay = Arrays.stream(lateness).sum() / SAMPLES;
    peers.forEach((node, peer) -> {
      long delay = peer.delay();
      // When a load begins, the median rises sooner than the means that it is compared with.
      long lasting = Math.min(delay, peer.meanDelay());
      if (delay > Math.max(MIN_DELAY_NANOS, leaseNanos / 20)
          && lasting / FACTOR > Math.max(usualDelay(node), ownDelay)) {
        slow.put(node, (int) Math.min(Integer.MAX_VALUE, delay / 1_000_000));
      }
    });
    return slow;
  }

  /** The typical delay of the peers except one; {@link Long#MAX_VALUE} if there are none. */
  private long usualDelay(int except) {
    long[] means =
        peers.entrySet().stream()
            .filter(peer -> peer.getKey() != except && peer.getValue().count >= SAMPLES)
            .mapToLong(peer -> peer.getValue().meanDelay())
            .sorted()
            .toArray();
    return means.length == 0 ? Long.MAX_VALUE : means[(means.length - 1) / 2];
  }
}
