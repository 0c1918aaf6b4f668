package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides when a grant to a master whose connections have closed is overridden, and remembers for
 * how long a lease may still rely on such a grant. Rules F1 to F4.
 */
public final class FastFailover {

  /** A connection must stay closed for this part of the lease: 40 ms by default. */
  private static final int GRACE_PARTS = 50;

  private final Replica.Options options;
  private final Grants grants;
  private final BuiltInState state;

  /** The boot count of each peer that has the option in this group; replaced, never changed. */
  private Map<Integer, Integer> peers = Collections.emptyMap();

  /** When all grants end that the promise has passed; {@code Long.MIN_VALUE} if there are none. */
  private long passedUntil;

  /**
   * Starts without knowledge of the peers.
   *
   * @param promised the promise on disk. It may have passed a grant before the restart: Rule F2.
   */
  FastFailover(Replica.Options options, Ballot promised, Grants grants, BuiltInState state) {
    this.options = options;
    this.grants = grants;
    this.state = state;
    this.passedUntil =
        options.fastFailover() && !promised.isZero() ? grants.waitUntil() : Long.MIN_VALUE;
  }

  /** For how long the connection to a master must stay closed before its grant is overridden. */
  public static long graceNanos(long leaseNanos) {
    return leaseNanos / GRACE_PARTS;
  }

  /** A heartbeat has told whether a peer has the option in this group. */
  void told(int node, int boot, boolean hasOption) {
    if (hasOption != (peers.getOrDefault(node, 0) == boot)) {
      Map<Integer, Integer> changed = new TreeMap<>(peers);
      var _ = hasOption ? changed.put(node, boot) : changed.remove(node);
      peers = grants.share(changed);
    }
  }

  Map<Integer, Integer> peers() {
    return peers;
  }

  /** Whether the promise of a ballot may pass to another node in spite of grants. Rule F1. */
  boolean mayOverride(Ballot promised, long now) {
    if (!options.fastFailover()
        || !isGone(promised.node(), now)
        || peers.getOrDefault(promised.node(), 0) != promised.boot()) {
      return false;
    }
    for (Member member : state.membership().members()) {
      int node = member.nodeId();
      if (node != options.self() && peers.getOrDefault(node, -1) != grants.bootOf(node)) {
        return false;
      }
    }
    return true;
  }

  private boolean isGone(int node, long now) {
    return grants.disconnectedFor(node, now) >= graceNanos(options.leaseNanos());
  }

  /** The promise has passed to another node, although a grant protected it for this long. */
  void passed(long protectedNanos, long now) {
    if (options.fastFailover() && protectedNanos > waitNanos(now)) {
      passedUntil = now + protectedNanos;
    }
  }

  /** For how long the lease of a lower ballot may still rely on this node. Rule F2. */
  long waitNanos(long now) {
    return Grants.left(passedUntil, now);
  }

  /**
   * The delay before this node contends in place of a master that is gone. The remaining members
   * take turns instead of drawing a delay, in an order that differs from group to group. The first
   * one leaves the others a moment to notice the closed connection.
   */
  long turnNanos() {
    int count = 0;
    int position = 0;
    for (Member member : state.membership().members()) {
      if (!grants.isDisconnected(member.nodeId()) && !grants.isWitness(member.nodeId())) {
        position = member.nodeId() == options.self() ? count : position;
        count++;
      }
    }
    // Balanced masters lead groups with regular ids, so the id is mixed first.
    int turn = Math.floorMod(position + ((options.group() * 0x9E3779B1) >>> 16), count);
    return graceNanos(options.leaseNanos()) / 4 + turn * options.retryNanos() / 2;
  }
}
