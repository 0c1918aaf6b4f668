package io.github.skywalker.testkit.sim.world;

import static io.github.skywalker.testkit.sim.world.Bias.managed;
import static io.github.skywalker.testkit.sim.world.Bias.small;

import io.github.skywalker.simulation.Draws;
import java.util.List;

/** The draws that lead each {@link Scenario} to its subject, and the figures that count it. */
public final class Subjects {

  private Subjects() {}

  /** Draws the configuration of a run with all of its faults. */
  public static Swarm swarmOf(Draws draws, Seed seed) {
    return new Swarm(draws, seed, biasOf(seed.scenario()), Reduction.NOTHING, null);
  }

  /** The random draws that differ from those of {@link Scenario#SWARM}. */
  public static Bias biasOf(Scenario scenario) {
    return switch (scenario) {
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
              .yes("many groups")
              .part("groups", 0.25, 0.6)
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
      case MACHINES -> Bias.ofExperiment(false);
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
          biasOf(Scenario.MANAGED)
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
      case ZONES -> biasOf(Scenario.SIZES).no("asymmetric");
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
  public static List<String> figuresOf(Scenario scenario) {
    return switch (scenario) {
      case SWARM -> List.of();
      case LEASES -> List.of("pairs parted", "masterships");
      case FAILOVERS -> List.of("leaders that wait for an earlier lease");
      case READS ->
          List.of("reads at a leader who is deposed", "confirmations that share a message");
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
