package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Draws;
import java.util.List;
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

  /** Reads at a master that was replaced and does not know it. */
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

  /** The command line option that selects this scenario. */
  public String option() {
    return isSwarm() ? "" : " -Dscenario=" + name().toLowerCase(Locale.ROOT);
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

  /** The random draws that differ from those of {@link #SWARM}. */
  public Bias bias() {
    return switch (this) {
      case SWARM -> new Bias();
      case LEASES ->
          small()
              .always(Fault.PARTED_PAIRS, Fault.WANDERING_CUTS)
              .often(Fault.KILLS, Fault.RESTARTS, Fault.PAUSES, Fault.STALLS)
              .yes("long ways")
              .part("strikes of KILLS", 0.5, 1)
              .part("strikes of RESTARTS", 0.5, 1)
              .part("writes that attract a crash", 0.7, 1);
      case FAILOVERS ->
          small()
              .always(Fault.WANDERING_CUTS, Fault.KILLS)
              .often(
                  Fault.PARTED_PAIRS,
                  Fault.PARTITIONS,
                  Fault.RETIREMENTS,
                  Fault.CHANGES,
                  Fault.RESETS)
              .yes("fast failover")
              .part("cluster", 0, 0.65)
              .part("strikes of KILLS", 0.5, 1)
              .part("changes", 0, 0.4)
              .part("reads", 0, 0.2);
      case READS ->
          small()
              .always(Fault.WANDERING_CUTS)
              .often(Fault.STALLS, Fault.PAUSES, Fault.PARTED_PAIRS)
              .part("strikes of STALLS", 0.6, 1)
              .part("strikes of PAUSES", 0.6, 1)
              .part("reads", 0, 0.2);
      case CLOCKS ->
          small()
              .always(Fault.SUSPENSIONS, Fault.PARTED_PAIRS, Fault.WANDERING_CUTS)
              .often(Fault.HOSTILE_CLOCKS, Fault.STALLS)
              .yes("slewed clocks")
              .part("strikes of SUSPENSIONS", 0.6, 1)
              .part("reads", 0, 0.2);
      case BALLOTS ->
          small()
              .always(Fault.WANDERING_CUTS, Fault.REORDERING, Fault.ECHOES)
              .often(Fault.LATE_REPETITION, Fault.LOSS, Fault.STALLS, Fault.PARTED_PAIRS)
              .part("cluster", 0, 0.7)
              .part("masters", 0, 0.5)
              .part("without master", 1, 1)
              .part("delay", 0.7, 1)
              .part("late repetition", 0.7, 1)
              .part("lateness", 0, 0.3)
              .part("window", 0.5, 1);
      case MEMBERSHIPS ->
          small()
              .always(Fault.CHANGES, Fault.WANDERING_CUTS)
              .often(Fault.PARTED_PAIRS, Fault.KILLS, Fault.RETIREMENTS, Fault.LOSS)
              .part("spares", 0.4, 1)
              .part("changes", 0, 0.4)
              .part("window", 0.5, 1);
      case LIVES ->
          small()
              .always(Fault.LATE_REPETITION, Fault.KILLS)
              .often(Fault.PARTED_PAIRS, Fault.RESTARTS, Fault.POWER_CUTS)
              .part("late repetition", 0.9, 1)
              .part("lateness", 0.3, 0.7)
              .part("strikes of KILLS", 0.5, 0.9)
              .part("writes that attract a crash", 0.6, 1)
              .yes("aims at anybody")
              .no("no forwarding")
              .part("load", 0.2, 0.6);
      case CHECKPOINTS ->
          small()
              .always(Fault.WANDERING_CUTS)
              .often(Fault.RESTARTS, Fault.KILLS, Fault.STALLS, Fault.PARTED_PAIRS)
              .often(Fault.FORGED_NAMES)
              .no("no checkpoints")
              .part("distance", 0, 0.3)
              .part("kept checkpoints", 0, 0)
              .no("kept instances")
              .yes("slow catch-up")
              .part("fill", 0.7, 1)
              .part("pieces", 0, 0.3)
              .part("few", 0.5, 1)
              .part("load", 0, 0.6)
              .part("window", 0.7, 1);
      case ROLLBACKS ->
          small()
              .always(Fault.ROLLBACKS)
              .often(Fault.LOSS, Fault.REORDERING, Fault.RESETS, Fault.RETIREMENTS)
              .part("strikes of ROLLBACKS", 0.6, 1)
              .part("load", 0.2, 0.6)
              .no("no forwarding")
              .part("distance", 0, 0.5);
      case COPIES ->
          small()
              .always(Fault.SECOND_PROCESSES)
              .often(Fault.REPETITION, Fault.REORDERING, Fault.RETIREMENTS)
              .part("strikes of SECOND_PROCESSES", 0.6, 1)
              .part("load", 0.2, 0.6)
              .part("distance", 0, 0.5);
      case DISAGREEMENTS ->
          small()
              .always(Fault.WRONG_VALUES)
              .often(Fault.LOSS, Fault.REORDERING, Fault.RESETS, Fault.WANDERING_CUTS)
              .part("strikes of WRONG_VALUES", 0.6, 1)
              .part("load", 0.2, 0.6)
              .yes("no checkpoints"); // A member that has deleted a value could not confirm it.
      case DISKS ->
          small()
              .always(Fault.SCARCE_SPACE, Fault.SLOW_DISKS, Fault.CUT_LOGS)
              .often(Fault.KILLS, Fault.RESTARTS, Fault.WANDERING_CUTS)
              .part("lease", 0.3, 0.6)
              .part("segments", 0, 0.3)
              .part("load", 0.4, 1)
              .no("no checkpoints");
      case WITNESSES ->
          new Bias()
              .sometimes(Fault.values())
              .never(
                  Fault.ROLLBACKS, Fault.SECOND_PROCESSES, Fault.WRONG_VALUES, Fault.FORGED_NAMES)
              .often(Fault.KILLS, Fault.POWER_CUTS, Fault.RESTARTS, Fault.WANDERING_CUTS)
              .part("cluster", 0, 0.65)
              .no("many groups")
              .part("lease", 0, 0.3)
              .part("segments", 0, 0.2)
              .part("load", 0.3, 1)
              .part("distance", 0, 0.6);
      case MACHINES -> forUsers(small());
      case STATES ->
          small()
              .always(Fault.KILLS, Fault.POWER_CUTS, Fault.WANDERING_CUTS)
              .often(Fault.RESTARTS, Fault.BLACKOUTS, Fault.LOSS)
              .yes("durable machines")
              .yes("timed machine")
              .no("no checkpoints")
              .part("distance", 0, 0.5)
              .part("disk", 0.5, 1)
              .part("strikes of KILLS", 0.5, 1)
              .part("writes that attract a crash", 0.5, 1);
      case MANAGED, MANAGED_WITNESSES ->
          managed()
              .often(Fault.KILLS, Fault.LOST_DISKS, Fault.RETIREMENTS)
              .sometimes(
                  Fault.LOSS,
                  Fault.REPETITION,
                  Fault.LATE_REPETITION,
                  Fault.REORDERING,
                  Fault.ECHOES)
              .sometimes(
                  Fault.FULL_QUEUES,
                  Fault.RESETS,
                  Fault.CORRUPTION,
                  Fault.STALLS,
                  Fault.FORGED_NAMES)
              .sometimes(Fault.PARTITIONS, Fault.WANDERING_CUTS, Fault.PARTED_PAIRS)
              .sometimes(Fault.POWER_CUTS, Fault.RESTARTS, Fault.BLACKOUTS, Fault.SLOW_MACHINES)
              .sometimes(Fault.PAUSES, Fault.SUSPENSIONS, Fault.HOSTILE_CLOCKS)
              .sometimes(Fault.DISK_ERRORS, Fault.FULL_DISKS, Fault.SCARCE_SPACE, Fault.SLOW_DISKS)
              .sometimes(
                  Fault.ROT,
                  Fault.MISDIRECTED_WRITES,
                  Fault.SHORT_WRITES,
                  Fault.MISREADS,
                  Fault.CUT_LOGS);
      case FEEDS ->
          MANAGED
              .bias()
              .part("cluster", 0, 0.3)
              .part("groups", 0.13, 0.49)
              .part("distance", 0.17, 0.7)
              .part("load", 0, 0.3);
      case MIXED ->
          managed()
              .often(Fault.RESTARTS, Fault.KILLS, Fault.POWER_CUTS, Fault.WANDERING_CUTS)
              .sometimes(Fault.LATE_REPETITION, Fault.CORRUPTION, Fault.STALLS, Fault.PARTED_PAIRS)
              .sometimes(Fault.FULL_QUEUES, Fault.SUSPENSIONS, Fault.SLOW_DISKS)
              .sometimes(Fault.BLACKOUTS, Fault.PAUSES, Fault.SLOW_MACHINES, Fault.RETIREMENTS)
              .sometimes(
                  Fault.LOSS, Fault.REPETITION, Fault.REORDERING, Fault.RESETS, Fault.PARTITIONS)
              .sometimes(Fault.DISK_ERRORS, Fault.FULL_DISKS, Fault.LOST_DISKS)
              .without("durable machines")
              .part("cluster", 0, 0.3)
              .part("spares", 0, 0.5)
              .part("groups", 0.13, 0.3)
              .part("strikes of RESTARTS", 0.4, 0.9)
              .part("strikes of KILLS", 0, 0.6)
              .part("strikes of POWER_CUTS", 0, 0.6)
              .part("strikes of BLACKOUTS", 0, 0.6)
              .part("strikes of DISK_ERRORS", 0, 0.6)
              .part("strikes of FULL_DISKS", 0, 0.6)
              .part("loss", 0, 0.5) // A closing node must be able to move its replicas in time.
              .part("disk", 0.4, 0.8)
              .part("retry", 0.3, 0.6)
              .part("window", 0, 0.3)
              .part("distance", 0.17, 0.9)
              .part("load", 0, 0)
              .no("long ways")
              .no("long payloads")
              .no("few pending bytes");
      case RETURNS ->
          managed()
              .often(Fault.KILLS, Fault.POWER_CUTS, Fault.RESTARTS, Fault.LATE_REPETITION)
              .sometimes(
                  Fault.WANDERING_CUTS,
                  Fault.PARTED_PAIRS,
                  Fault.STALLS,
                  Fault.PAUSES,
                  Fault.REORDERING)
              .part("cluster", 0, 0.3)
              .part("groups", 0, 0.5)
              .part("distance", 0, 0.5)
              .no("long ways");
      case RELEASES ->
          withReleases()
              .part("cluster", 0, 0.7)
              .part("few", 0, 1)
              .part("fast failover", 0, 0.5)
              .part("masters", 0, 1)
              .part("lease", 0.3, 0.6)
              .part("load", 0, 0.6)
              .part("fill", 0, 0.2)
              .part("writes that attract a crash", 0.4, 1);
      case FOUNDERS ->
          scripted()
              .always(Fault.CHANGES)
              .part("cluster", 1, 1)
              .part("odd", 0, 0)
              .part("spares", 0.4, 1);
      case BRIDGES -> severalMasters();
      case STRAGGLERS -> severalMasters().part("lease", 0.75, 0.8).part("groups", 0.65, 1);
      case FORKS, NAMESAKES, FILES -> scripted().part("cluster", 0, 0.6);
      case FOLLOWERS ->
          small()
              .always(Fault.WANDERING_CUTS)
              .often(
                  Fault.KILLS,
                  Fault.LOSS,
                  Fault.REORDERING,
                  Fault.REPETITION,
                  Fault.RETIREMENTS,
                  Fault.CHANGES)
              .yes("followers")
              .no("no forwarding")
              .part("load", 0.2, 0.6);
      case ZONES -> SIZES.bias().no("asymmetric");
      case SENDERS, BALANCERS, CATALOGS, REPAIRS, SIZES ->
          small()
              .always(Fault.CHANGES)
              .part("cluster", 0, 0)
              .part("spares", 1, 1)
              .part("lease", 0.68, 0.72)
              .part("retry", 0, 0.2)
              .part("delay", 0, 0.4)
              .yes("fast failover")
              .no("a node without fast failover")
              .no("no forwarding")
              .no("long ways")
              .no("few pending")
              .no("few pending bytes")
              .no("few reads")
              .no("little unapplied")
              .yes("no checkpoints");
      case LEARNERS ->
          small()
              .always(Fault.WANDERING_CUTS)
              .often(Fault.PARTED_PAIRS, Fault.STALLS, Fault.LOSS, Fault.REORDERING)
              .sometimes(Fault.POWER_CUTS, Fault.CHANGES, Fault.RETIREMENTS, Fault.LATE_REPETITION)
              .part("cluster", 0, 0.7)
              .part("fast failover", 0, 0.5)
              .no("no forwarding")
              .part("loss", 0, 0.4)
              .part("retry", 0.5, 1)
              .part("delay", 0.6, 1)
              .part("disk", 0.3, 1)
              .part("window", 0.3, 1)
              .part("load", 0, 0.5)
              .part("reads", 0, 0.3);
      case LINKS, SILENCES, REBUILDS, PROMISES -> withDefaults();
      case BUGS -> withDefaults().part("cluster", 0.5, 0.5).part("segments", 0.3, 0.5);
      case COORDINATION ->
          withDefaults()
              .yes("slewed clocks")
              .no("no checkpoints")
              .no("few reads")
              .part("distance", 0.8, 1)
              .part("segments", 0.6, 0.7)
              .part("disk", 0, 0.4);

      case VOLUMES -> withDefaults().part("segments", 0.6, 0.7).part("disk", 0, 0.2);
      case OUTAGES, LOSSES -> withDefaults().part("segments", 1, 1);
      case SITES ->
          withDefaults()
              .part("cluster", 0, 0.6)
              .part("groups", 0, 0)
              .no("few reads")
              .no("asymmetric")
              .part("delay", 0, 0.05)
              .part("hop", 0, 0.5)
              .part("disk", 0, 0.3);
    };
  }

  /** The random draws of an {@link Experiment}. */
  Bias biasOfExperiment() {
    // A routed proposal needs several round trips before its deadline.
    return isManaged() ? forUsers(managed()).no("long ways").part("timeout", 0.8, 1) : bias();
  }

  private static Bias forUsers(Bias cluster) {
    return cluster
        .always(Fault.KILLS, Fault.POWER_CUTS, Fault.RESTARTS, Fault.PAUSES)
        .always(Fault.PARTITIONS, Fault.WANDERING_CUTS, Fault.SLOW_DISKS)
        .always(Fault.SLOW_MACHINES)
        .part("lease", 0.5, 0.6)
        .part("writes that attract a crash", 1, 1)
        .no("no forwarding")
        .no("few pending")
        .no("few pending bytes")
        .no("small values")
        .no("no checkpoints")
        .part("distance", 0, 0.5)
        .part("kept checkpoints", 0, 0)
        .no("kept instances")
        .part("fill", 0, 0)
        .part("window", 0, 0.5)
        .part("reads", 1, 1);
  }

  /** The bias that all scenarios except {@link #SWARM} share. */
  private static Bias small() {
    return new Bias()
        .part("cluster", 0, 0.4)
        .no("many groups")
        .part("few", 0, 0)
        .no("groups come")
        .no("fast failover")
        .no("machines")
        .no("durable machines")
        .no("masters")
        .part("lease", 0, 0.3)
        .part("retry", 0, 0.5)
        .part("election", 0, 0.4)
        .part("disk", 0, 0.5);
  }

  private static Bias withDefaults() {
    return small()
        .without("many groups", "few", "lease", "retry", "election")
        .part("cluster", 0, 0)
        .part("window", 0.75, 0.75)
        .no("few pending")
        .no("few pending bytes")
        .no("no forwarding")
        .no("long ways")
        .no("slewed clocks")
        .no("slow catch-up")
        .yes("no checkpoints")
        .no("kept instances")
        .part("kept checkpoints", 0, 0)
        .no("little unapplied")
        .part("segments", 1, 1)
        .part("timeout", 1, 1)
        .part("delay", 0, 0.2);
  }

  private static Bias managed() {
    return small()
        .always(Fault.CHANGES)
        .part("cluster", 0, 0.5)
        .yes("many groups")
        .without("few")
        .yes("fast failover")
        .no("a node without fast failover")
        .no("no forwarding")
        .part("lease", 0.45, 0.65)
        .part("load", 0, 0.6)
        .part("fill", 0, 0.2)
        .part("writes that attract a crash", 0.4, 1);
  }

  private static Bias withReleases() {
    return small()
        .always(Fault.CHANGES)
        .often(Fault.KILLS, Fault.POWER_CUTS, Fault.WANDERING_CUTS, Fault.LOSS)
        .sometimes(Fault.REPETITION, Fault.LATE_REPETITION, Fault.REORDERING, Fault.FULL_QUEUES)
        .sometimes(Fault.RESETS, Fault.CORRUPTION, Fault.STALLS)
        .sometimes(Fault.PARTITIONS, Fault.PARTED_PAIRS)
        .sometimes(Fault.RESTARTS, Fault.BLACKOUTS, Fault.SLOW_MACHINES)
        .sometimes(Fault.PAUSES, Fault.SUSPENSIONS)
        .sometimes(Fault.DISK_ERRORS, Fault.FULL_DISKS, Fault.SCARCE_SPACE, Fault.SLOW_DISKS)
        .sometimes(Fault.ROT, Fault.MISREADS, Fault.CUT_LOGS)
        .part("durable machines", 0, 0.8)
        .part("distance", 0, 0.6)
        .no("few pending bytes")
        .no("long payloads");
  }

  private static Bias severalMasters() {
    return scripted()
        .part("cluster", 0, 0.6)
        .yes("many groups")
        .without("few")
        .part("groups", 0.3, 1)
        .no("few pending")
        .no("few contenders")
        .part("fast failover", 0, 0.45)
        .part("delay", 0, 0.4)
        .part("timeout", 0.8, 1);
  }

  private static Bias scripted() {
    return small()
        .often(Fault.LOSS, Fault.REORDERING)
        .part("loss", 0, 0.4)
        .no("long ways")
        .no("no forwarding")
        .no("few pending bytes");
  }

  /**
   * The figures that count the subject of the scenario. Each must average at least two per seed.
   */
  public List<String> subjectFigures() {
    return switch (this) {
      case SWARM -> List.of();
      case LEASES -> List.of("pairs parted", "masterships");
      case FAILOVERS -> List.of("leaders that wait for an earlier lease");
      case READS -> List.of("reads at a leader who is deposed");
      case CLOCKS -> List.of("suspensions", "masterships");
      case BALLOTS -> List.of("cuts that wander", "masterships", "answers echoed");
      case MEMBERSHIPS -> List.of("membership changes");
      case LIVES -> List.of("messages repeated in another life");
      case CHECKPOINTS -> List.of("checkpoints loaded");
      case ROLLBACKS -> List.of("data directories put back");
      case COPIES -> List.of("second processes", "refused: SECOND_PROCESS", "refused: LATER_START");
      case DISAGREEMENTS -> List.of("wrong values taught");
      case DISKS -> List.of("disks short of space", "disks that hang");
      case MACHINES -> List.of("kills", "power cuts", "checkpoints loaded");
      case STATES -> List.of("machines restarted with their own state", "checkpoints loaded");
      case FOUNDERS -> List.of("proposals to a founder without its disk");
      case BRIDGES -> List.of("masters behind cut links");
      case STRAGGLERS -> List.of("groups of a slow master");
      case FORKS -> List.of("acknowledged values lost");
      case NAMESAKES -> List.of("values in groups with one id");
      case FILES -> List.of("shared files damaged", "immutable files that were not sent");
      case SENDERS ->
          List.of(
              "steps of senders",
              "connections of clients",
              "results on the disk",
              "messages on the disk");
      case CATALOGS, REPAIRS, SIZES, ZONES -> List.of("steps of managed scripts");
      case BALANCERS -> List.of("steps of managed scripts", "connections through a balancer");
      case PROMISES, OUTAGES -> List.of("steps of managed scripts");
      case COORDINATION ->
          List.of(
              "successors of dead or paused holders", "waits given up", "comparisons that fail");
      case BUGS ->
          List.of("steps of managed scripts", "replicas rebuilt", "differences of digests");
      case REBUILDS -> List.of("steps of managed scripts", "replicas rebuilt");
      case VOLUMES -> List.of("steps of managed scripts");
      case FOLLOWERS -> List.of("proposals of followers executed");
      case LEARNERS -> List.of("votes sent directly", "read indexes sent directly", "masterships");
      case WITNESSES -> List.of("logs cleaned by witnesses");
      case LOSSES -> List.of("steps of managed scripts", "messages lost");
      case SITES -> List.of("calls between sites");
      case SILENCES -> List.of("silent connections replaced");
      case LINKS -> List.of("kilobytes caught up over slow links");
      case MANAGED ->
          List.of("membership changes", "replicas dropped", "routed proposal: OK", "query: OK");
      case MANAGED_WITNESSES ->
          List.of("memberships with witnesses", "routed proposal: OK", "query: OK");
      case FEEDS ->
          List.of(
              "transfer: CONFIRMED",
              "transfer: REFUNDED",
              "transfer: NO_GROUP",
              "events delivered",
              "commit: OK",
              "checkpoints loaded",
              "membership changes",
              "transfers on their way at a restore");
      case MIXED -> List.of("steps of managed scripts", "routed proposal: OK", "query: OK");
      case RETURNS -> List.of("returns within a boot", "checkpoints loaded", "entries with a run");
      case RELEASES ->
          List.of("machines that threw", "skip: OK", "versions raised", "membership changes");
    };
  }
}
