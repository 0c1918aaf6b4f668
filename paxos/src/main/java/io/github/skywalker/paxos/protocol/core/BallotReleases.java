package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ballots that this node has released, with the members that have not acknowledged that yet.
 * Until a member knows of the release, it protects a promise that no node uses. Rule L7.
 */
final class BallotReleases {

  /** The most ballots that are remembered for one member. The oldest are forgotten first. */
  private static final int MAX_BALLOTS = 64;

  private final BuiltInState state;
  private final Grants grants;
  private final StepOutput out;
  private final long retryNanos;

  /** Null while all releases are acknowledged. */
  private @Nullable RetryTimer retry;

  /* Most replicas never release a ballot, so the collections are created with the first release. */
  private Map<Integer, TreeSet<Ballot>> unacknowledged = Collections.emptyMap();
  private Map<Integer, Ballot> last = Collections.emptyMap();

  /** The former members to which a release was not repeated until they acknowledged it. */
  private Set<Integer> skipped = Collections.emptySet();

  /** The version of the membership at the end of the last step. */
  private long settledVersion;

  BallotReleases(long retryNanos, BuiltInState state, Grants grants, StepOutput out) {
    this.grants = grants;
    this.state = state;
    this.out = out;
    this.retryNanos = retryNanos;
  }

  /** Tells the other members of a ballot that this node has released it. */
  void release(Ballot ballot, Voters voters, int self, long now) {
    for (int node : voters.nodes()) {
      if (node != self) {
        release(ballot, node, now);
      }
    }
  }

  /** Tells one node that a ballot was released, perhaps again. */
  void release(Ballot ballot, int node, long now) {
    if (last.isEmpty()) {
      unacknowledged = new TreeMap<>();
      last = new TreeMap<>();
      skipped = new TreeSet<>();
    }
    skipped.remove(node);
    TreeSet<Ballot> ballots =
        unacknowledged.computeIfAbsent(node, id -> new TreeSet<>(Comparator.naturalOrder()));
    ballots.add(ballot);
    last.merge(node, ballot, (before, given) -> given.above(before) ? given : before);
    if (ballots.size() > MAX_BALLOTS) {
      ballots.pollFirst();
    }
    out.send(node, new Message.Release(ballot));
    if (retry == null) {
      retry =
          RetryTimer.started(
              retryNanos,
              out,
              () -> unacknowledged.keySet().stream().mapToInt(Integer::intValue),
              now);
    }
  }

  /** A node has acknowledged a release. */
  void heard(int node, Ballot ballot) {
    TreeSet<Ballot> ballots = unacknowledged.get(node);
    if (ballots != null && ballots.remove(ballot) && ballots.isEmpty()) {
      unacknowledged.remove(node);
    }
    if (unacknowledged.isEmpty()) {
      retry = null;
    }
  }

  /** Whether a node has to acknowledge the release of this ballot. */
  boolean awaits(int node, Ballot ballot) {
    TreeSet<Ballot> ballots = unacknowledged.get(node);
    return ballots != null && ballots.contains(ballot);
  }

  /** Repeats the last release to the skipped nodes that are members again. */
  void settle(long now) {
    Membership membership = state.membership();
    if (membership.version() == settledVersion) {
      return;
    }
    settledVersion = membership.version();
    skipped.stream().filter(membership::contains).toList().forEach(node -> connected(node, now));
  }

  long deadline() {
    return RetryTimer.deadlineOf(retry);
  }

  void due(long now) {
    RetryTimer timer = retry;
    if (timer != null && timer.due(now)) {
      // A former member may have removed the group, and then never answers.
      unacknowledged.keySet().stream()
          .filter(node -> !state.membership().contains(node))
          .forEach(skipped::add);
      unacknowledged.keySet().removeAll(skipped);
      unacknowledged.keySet().removeIf(grants::isDisconnected); // See connected.
      if (unacknowledged.isEmpty()) {
        retry = null;
      }
      unacknowledged.forEach((node, ballots) -> {
        if (timer.mayRepeat(node)) {
          ballots.forEach(ballot -> out.send(node, new Message.Release(ballot)));
        }
      });
    }
  }

  /**
   * A connection was made. Sends the last release again, which covers the earlier ones: messages
   * over the former connection may be lost, and a node that has restarted knows its promise but no
   * release. A node that was never sent a release gets none now.
   */
  void connected(int node, long now) {
    Ballot given = last.get(node);
    if (given != null) {
      unacknowledged.remove(node);
      release(given, node, now);
    }
  }
}
