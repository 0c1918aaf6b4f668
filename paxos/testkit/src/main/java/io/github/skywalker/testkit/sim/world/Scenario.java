package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Draws;
import java.util.Locale;
import java.util.Set;

/**
 * The subject of a run. {@link #SWARM} combines faults of all kinds. Each other scenario
 * concentrates on one subject, in a small cluster with short leases, and so finds rare errors with
 * fewer seeds. All scenarios are checked for the same invariants.
 */
public enum Scenario {
  /** Faults of all kinds. */
  SWARM,
  /** The master is cut off from some nodes, and others restart, while its lease is live. */
  LEASES,
  /** Fast failover from masters that are dead, or alive behind closed connections. */
  FAILOVERS,

  /** Reads in several groups at once, at a master that was replaced and does not know it. */
  READS,
  /** Masters on suspended machines, and clocks with different rates. */
  CLOCKS,
  /** Ballots that compete while messages of earlier ones are still on their way. */
  BALLOTS,
  /** Several membership changes at once, which some nodes have not heard of. */
  MEMBERSHIPS,
  /** Frequent restarts, with late messages from before them. */
  LIVES,
  /**
   * Logs that are deleted early, so that nodes must learn from checkpoints, which arrive slowly.
   */
  CHECKPOINTS,
  /**
   * The data directory of one node is emptied or put back to earlier copies, and the node continues
   * with it.
   */
  ROLLBACKS,
  /** A second process of a node starts on a copy of its data directory. */
  COPIES,
  /** A node holds other values as chosen than a majority does. */
  DISAGREEMENTS,
  /** Disks that are nearly full or do not answer for a while, and logs that lose their end. */
  DISKS,
  /** The common faults, for the machines of users; see {@link Experiment}. */
  MACHINES,
  /**
   * Machines that store their own state, and are ahead of the log or behind it after a crash. One
   * of them uses the time and never executes a value.
   */
  STATES,
  /** A cluster grows from one node, which then loses its disk; see {@code LostFounder}. */
  FOUNDERS,
  /** Acknowledged values are lost in a rollback, and their holders return; see {@code Fork}. */
  FORKS,
  /** Some links stay cut, and all nodes must serve all groups; see {@code PartialPartition}. */
  BRIDGES,

  /** One master is much slower than the other nodes; see {@code SlowMaster}. */
  STRAGGLERS,

  /** Connected nodes found different groups with the same id; see {@code Namesakes}. */
  NAMESAKES,

  /** A member catches up over a slow link, with the default options; see {@code SlowLink}. */
  LINKS,

  /** Connections fall silent, a node is paused, and a link is slow; see {@code SilencesRun}. */
  SILENCES,

  /** A node hears of chosen values only through heartbeats; see {@code LossesRun}. */
  LOSSES,

  /** Distant members count votes and confirm reads, while masters and members change. */
  LEARNERS,

  /**
   * Node 3, and sometimes a node that joins, are witnesses in static groups, under faults of all
   * kinds except rollbacks, copies and forgeries. A witness must keep the values that a full member
   * lacks, and that member must lead without the others.
   */
  WITNESSES,

  /** Calls between distant members, with the default options; see {@code Sites}. */
  SITES,

  /** Clients and nodes send requests to a managed cluster; see {@code SendersRun}. */
  SENDERS,

  /**
   * The catalog grows, and its nodes change addresses, hang and fill up; see {@code CatalogRun}.
   */
  CATALOGS,

  /** Managed groups are deleted and recovered, and their replicas fail; see {@code RepairsRun}. */
  REPAIRS,

  /** Followers take proposals, and forward them to the master. */
  FOLLOWERS,

  /** A managed cluster whose nodes and groups come and go; see {@code ManagedRun}. */
  MANAGED,
  /** Like {@link #MANAGED}, with frequent drains, so that groups return to former nodes. */
  RETURNS,

  /** Commands throw and are skipped, and nodes change their releases; see {@code ReleasesRun}. */
  RELEASES,

  /** Files that machines share with their checkpoints are damaged; see {@code SharedFiles}. */
  FILES,

  /** Managed groups grow, disks fill up, and an operator moves replicas; see {@code SizesRun}. */
  SIZES,

  /** Single replicas have faults, and must repair themselves; see {@code RebuildsRun}. */
  REBUILDS,

  /** Any subset of the machines has a bug, and an operator acts meanwhile; see {@code BugsRun}. */
  BUGS,

  /** Groups with feeds and messages come, go and halt; see {@code PromisesRun}. */
  PROMISES,

  /** Two full sites and a witness have long outages and a cut; see {@code OutagesRun}. */
  OUTAGES,

  /** Applications elect leaders, take locks and share a map; see {@code CoordinationRun}. */
  COORDINATION,

  /** States, events and logs fill small volumes; see {@code VolumesRun}. */
  VOLUMES,

  /** The zones of a managed cluster are far apart, and masters move; see {@code ZonesRun}. */
  ZONES,

  /** A client reaches a managed cluster only through a balancer; see {@code BalancersRun}. */
  BALANCERS,

  /** Like {@link #MANAGED}, with transfers between groups and subscribers; see {@code FeedsRun}. */
  FEEDS,

  /** Like {@link #MANAGED}, with one or two witnesses; see also {@code WitnessTasks}. */
  MANAGED_WITNESSES,
  /**
   * A managed cluster with any combination of {@link Feature}s and faults; see {@code MixedRun}.
   */
  MIXED;

  /** Finds a scenario by its name in lower case. */
  public static Scenario named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  public boolean isSwarm() {
    return this == SWARM;
  }

  /** Whether the cluster places its groups itself. */
  public boolean isManaged() {
    return this == MANAGED
        || this == RETURNS
        || this == FEEDS
        || this == MANAGED_WITNESSES
        || this == MIXED;
  }

  /** Whether a {@link Script} drives the run, in place of random clients and faults. */
  public boolean isScripted() {
    return placesMasters()
        || this == FOUNDERS
        || this == FORKS
        || this == NAMESAKES
        || this == FILES
        || this == SENDERS
        || hasManagedScript();
  }

  /** Whether a {@code ManagedScript} runs the cluster. */
  public boolean hasManagedScript() {
    return this == CATALOGS
        || this == REPAIRS
        || this == LOSSES
        || this == SILENCES
        || this == SIZES
        || this == ZONES
        || this == BALANCERS
        || this == COORDINATION
        || this == REBUILDS
        || this == PROMISES
        || this == OUTAGES
        || this == BUGS
        || this == VOLUMES;
  }

  /**
   * Whether the run checks which nodes lead. No clock is wrong in it, since that moves masters too.
   */
  boolean placesMasters() {
    return this == BRIDGES || this == STRAGGLERS || hasDefaults();
  }

  /** Whether the periods and sizes are the defaults of the library, because the run measures. */
  boolean hasDefaults() {
    return this == OUTAGES
        || this == LINKS
        || this == LOSSES
        || this == SILENCES
        || this == SITES
        || this == COORDINATION
        || this == REBUILDS
        || this == PROMISES
        || this == VOLUMES
        || this == BUGS;
  }

  /** Whether the time of day may jump. A jump ends sessions, which some scripts rely on. */
  boolean hasWrongClocks() {
    return !placesMasters()
        && this != RELEASES
        && this != SENDERS
        && this != MIXED
        && !hasManagedScript();
  }

  /** Returns the features of a run. */
  Set<Feature> features(Draws draws) {
    return switch (this) {
      case MIXED -> Feature.draw(draws);
      case FEEDS -> Set.of(Feature.FEEDS, Feature.CONSUMERS, Feature.MESSAGES);
      case PROMISES -> Set.of(Feature.MESSAGES);
      case RELEASES -> Set.of(Feature.VERSIONS, Feature.SKIPS);
      default -> Set.of();
    };
  }
}
