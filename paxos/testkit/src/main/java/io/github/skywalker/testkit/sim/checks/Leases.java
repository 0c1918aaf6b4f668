package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.HostClock;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that at most one node holds a live lease of a group at any true time. If the clocks of the
 * run differ by more than the drift bound, it only counts the violations.
 */
final class Leases {

  private final int group;
  private final Judge judge;
  private final Figures figures;
  private final Swarm swarm;

  /** The replicas that became prepared in their present process. Only these can hold a lease. */
  private final List<ObservedReplica> prepared = new ArrayList<>();

  Leases(int group, Judge judge, Figures figures, Swarm swarm) {
    this.swarm = swarm;
    this.group = group;
    this.judge = judge;
    this.figures = figures;
  }

  /** Notes that a replica became prepared. */
  void prepared(ObservedReplica observed) {
    prepared.remove(observed);
    for (ObservedReplica other : prepared) {
      if (other.replica() != null && !other.replica().prepared().isZero()) {
        figures.count("leaders deposed who do not know it");
      }
    }
    prepared.add(observed);
    long now = observed.host().clock().nanos();
    if (observed.replica().lease().confirmedNanos(now) > left(observed)) {
      figures.count("leaders that wait for an earlier lease");
    }
  }

  /** Notes that a node was restarted, and so holds no lease. */
  void recovered(ObservedReplica observed) {
    prepared.remove(observed);
  }

  /** Forgets the nodes that are down, and returns whether several nodes could hold a lease. */
  boolean isContested() {
    prepared.removeIf(observed -> observed.replica() == null);
    return prepared.size() > 1;
  }

  private static long left(ObservedReplica observed) {
    Replica replica = observed.replica();
    HostClock clock = observed.host().clock();
    // A suspended host answers no reads, so its lease has no effect.
    return replica == null || clock.isStopped() ? 0 : replica.lease().leftNanos(clock.nanos());
  }

  /** Checks that at most one lease is live. */
  void check() {
    ObservedReplica live = null;
    for (ObservedReplica observed : prepared) {
      if (left(observed) > 0) {
        if (live != null) {
          breach("nodes %d and %d hold a lease at once", live.host().id(), observed.host().id());
        }
        live = observed;
      }
    }
  }

  /**
   * Checks that no lease of a lower ballot is live when this ballot chooses a value. Fast failover
   * gives that up, between nodes that have the option.
   */
  void chosen(Ballot ballot) {
    for (ObservedReplica observed : prepared) {
      Replica replica = observed.replica();
      boolean mayBeOverridden =
          swarm.hasFastFailover(observed.host().id()) && swarm.hasFastFailover(ballot.node());
      if (!mayBeOverridden
          && replica != null
          && ballot.above(replica.prepared())
          && left(observed) > 0) {
        breach("%s has chosen, and node %d holds a lease", ballot, observed.host().id());
      }
    }
  }

  private void breach(String format, Object... arguments) {
    if (swarm.keepsClocks()) {
      judge.fail("at most one live lease", "group " + group + ": " + format, arguments);
    } else {
      figures.count("leases broken where clocks do not keep the bound");
    }
  }
}
