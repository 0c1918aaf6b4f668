package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Checks the steps by which the nodes of a managed cluster move one group. Rules G2, G3. */
final class Moves {

  /** A new member must have all values that a replica knew this many leases ago. */
  private static final int LEASES_OF_LAG = 3;

  private final int group;
  private final Swarm swarm;
  private final Scheduler scheduler;
  private final ChosenLog chosen;
  private final Judge judge;
  private final Figures figures;

  /** The highest instance that any replica knew to be chosen, by true time. */
  private final TreeMap<Long, Long> chosenAt = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

  /** The highest instance that each node has ever known. */
  private final Map<Integer, Long> known = new HashMap<>();

  Moves(
      int group, Swarm swarm, Scheduler scheduler, ChosenLog chosen, Judge judge, Figures figures) {
    this.group = group;
    this.swarm = swarm;
    this.scheduler = scheduler;
    this.chosen = chosen;
    this.judge = judge;
    this.figures = figures;
  }

  /** Checks a step of a replica. */
  void stepped(ObservedReplica observed, Replica replica, Event event, boolean isDeleted) {
    known.merge(observed.nodeId(), replica.chosenUpTo(), Math::max);
    if (replica.chosenUpTo() > chosenAt.lastEntry().getValue()) {
      chosenAt.put(scheduler.now(), replica.chosenUpTo());
    }
    if (event instanceof Event.Drop && !isDeleted) {
      checkSurplus(observed, chosen.versionAfter(lastInstanceFor(replica)));
    } else if (event instanceof Event.ChangeMembership asked) {
      for (MembershipChange step : asked.value().change().steps()) {
        if (step instanceof MembershipChange.Add add) {
          checkCaughtUp(observed, replica, add.member().nodeId());
        } else if (step instanceof MembershipChange.Replace replace) {
          checkCaughtUp(observed, replica, replace.by().nodeId());
        }
      }
    }
  }

  /**
   * Returns the instance whose membership must lack the node. A replica that is too old learns no
   * membership, so the newest one that a later value confirms applies to it. Rules G3, U6.
   */
  private long lastInstanceFor(Replica replica) {
    String halt = replica.haltReason();
    return halt != null && halt.contains(" is too old") ? chosen.size() - 1 : replica.chosenUpTo();
  }

  private void checkSurplus(ObservedReplica observed, long version) {
    figures.count("replicas dropped");
    if (chosen.members(version).contains(observed.nodeId())
        || (version > 0 && chosen.size() <= version)) {
      judge.fail(
          "a replica stays while it is needed",
          "group %d, host %d: node %d drops it with the members %s of version %d, and %d values are"
              + " chosen",
          group,
          observed.host().id(),
          observed.nodeId(),
          chosen.members(version),
          version,
          chosen.size());
    }
  }

  private void checkCaughtUp(ObservedReplica master, Replica replica, int target) {
    long before = scheduler.now() - LEASES_OF_LAG * swarm.leaseNanos;
    if (master.host().resumedAt() > before) {
      return; // The master may have decided before its pause.
    }
    long due = Math.min(replica.chosenUpTo(), chosenAt.floorEntry(before).getValue());
    if (known.getOrDefault(target, -1L) < due) {
      judge.fail(
          "a new member has caught up",
          "group %d, host %d adds node %d, which knows %s values; %d were known %d leases ago",
          group,
          master.host().id(),
          target,
          known.get(target),
          due,
          LEASES_OF_LAG);
    }
  }
}
