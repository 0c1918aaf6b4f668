package io.github.skywalker.testkit.sim.world;

import static io.github.skywalker.simulation.Scheduler.MICROS;
import static io.github.skywalker.simulation.Scheduler.MILLIS;
import static io.github.skywalker.simulation.Scheduler.SECONDS;

import io.github.skywalker.simulation.Draws;
import java.util.EnumSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The configuration of one run, drawn from its seed: the cluster, its load, its limits, and the
 * kinds of faults and their strength. As in swarm testing, each run has its own subset of the
 * faults and its own extreme values.
 */
public final class Swarm {

  /**
   * The mean number of proposals for each time that a client becomes active. Some nodes are down
   * then.
   */
  public static final double MEAN_BURST = 1.3;

  /** The number of further hosts in the network with {@link Feature#NEIGHBOURS}. */
  public static final int HOSTS_OF_NEIGHBOUR = 3;

  private static final int FIRST_MACHINE = 1001;

  /** The length of the run of a scenario, in leases. */
  private static final int RUN_LEASES = 30;

  /** {@link Scenario#MIXED} has many short runs, because each has only some of the combinations. */
  private static final int MIXED_RUN_LEASES = 14;

  /** The largest error of the rate of a clock, in ppm. */
  private static final int CLOCK_PPM = 1_000;

  /**
   * The largest error of the rate of a clock that chrony adjusts, in ppm: the adjustment and the
   * error of the clock itself.
   */
  private static final int SLEWED_PPM = 83_333 + 500;

  private final Draws draws;
  private final Bias bias;

  /** The machines and the size that a user has set; null in the tests of the protocol. */
  public final Experiment experiment;

  private final TreeSet<String> drawn = new TreeSet<>();
  public final Seed seed;
  public final int founders;

  /** The number of nodes that are not founders and may become members. */
  final int spares;

  /** The number of nodes that follow and never become members. */
  final int followers;

  public final int groups;

  /** The number of groups that are created during the run. */
  public final int comingGroups;

  public final int machines;
  public final boolean durableMachines;

  /** Whether each group with a master also has an {@code IdleTimedMachine}. */
  public final boolean timedMachine;

  public final int groupsWithoutMaster;
  public final EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);

  private final EnumSet<Feature> features = EnumSet.noneOf(Feature.class);

  public final long leaseNanos;
  public final long retryNanos;
  public final long electionNanos;
  public final long runNanos;
  final int clockPpm;

  public final int window;
  public final int maxValueBytes;
  public final int maxPending;
  public final int segmentBytes;

  /** The bound of a node's log; empty for the default, which no run reaches. */
  public final OptionalLong leastLogBound;

  public final int maxUnapplied;
  public final int groupLoops;
  public final boolean forwards;

  /** The nodes that have fast failover, as bits. */
  private final long fastNodes;

  public final long hopNanos;
  public final long diskNanos;
  final long slowNanos;
  public final long meanDelayNanos;
  final double asymmetry;

  /** The largest additional delay of messages in one direction between two nodes. */
  final long longestWayNanos;

  /** The bandwidth of the link of each node until the network is calm; 0 if it has no limit. */
  final long linkBytesPerSecond;

  final double loss;
  final double repetition;
  final double lateRepetition;
  final long latenessNanos;
  final double reordering;
  final double corruption;
  final int queueMessages;
  public final long maxIncoming;
  public final int maxContending;
  public final long maxPendingBytes;
  public final int maxReads;

  public final long proposeEveryNanos;
  public final long readEveryNanos;
  public final long changeEveryNanos;
  public final long timeoutNanos;
  public final int maxPayloadBytes;
  public final boolean aimsAtLeaders;

  /** The mean number of writes after which a crash hits a write in progress. */
  public final int writesForOneCrash;

  /**
   * Whether nodes send the ids of their starts to each other. Without them, a directory that was
   * put back is admitted, so that the later defences must detect it.
   */
  final boolean tellsStarts;

  public final long checkpointInstances;
  public final int keptCheckpoints;
  public final long keptInstances;
  public final int checkpointFillBytes;
  public final int pieceBytes;
  public final long catchUpBytesPerSecond;

  public Swarm(Draws draws, Seed seed, Bias bias, Reduction reduction, Experiment experiment) {
    this.draws = draws;
    this.experiment = experiment;
    this.seed = seed;
    this.bias = bias;
    features.addAll(seed.scenario().features(draws));
    int dice = below("cluster", 10);
    int drawnFounders = dice < 4 ? 3 : dice < 7 ? 5 : new int[] {1, 2, 4, 7}[below("odd", 4)];
    founders = experiment == null ? drawnFounders : experiment.nodes();
    boolean hasDefaults = seed.scenario().hasDefaults();
    int drawnGroups =
        1 + (hasDefaults || chance("many groups", 3) ? below("groups", 8) : below("few", 2));
    groups = experiment == null ? drawnGroups : experiment.groups();
    comingGroups = chance("groups come", 3) ? 1 + below("coming groups", 3) : 0;
    int drawnMachines = chance("machines", 4) ? 2 : 1;
    machines = experiment == null ? drawnMachines : experiment.subjects().size();
    durableMachines = isMixed() ? has(Feature.STORED_STATE) : chance("durable machines", 3);
    timedMachine = durableMachines && !isMixed() && chance("timed machine", 3);
    groupsWithoutMaster = chance("masters", 4) ? below("without master", groups + 1) : 0;
    if (!seed.scenario().isSwarm()) {
      faults.addAll(bias.faults(draws));
    } else if (!chance("calm", 10)) {
      // Some runs have nearly all kinds of faults. Others have only a few, whose effects would
      // otherwise be hidden by the rest.
      double density = 0.1 + 0.8 * share("density");
      for (Fault fault : Fault.values()) {
        if (share("fault " + fault) < density * 2 / fault.oneIn()) {
          faults.add(fault);
        }
      }
    }
    if ((seed.scenario() == Scenario.MANAGED || seed.scenario() == Scenario.MANAGED_WITNESSES)
        && chance("former directories", 5)) {
      // As in the scenarios of these two faults, the other nodes stay up and connected.
      faults.retainAll(
          Set.of(Fault.CHANGES, Fault.REPETITION, Fault.REORDERING, Fault.RETIREMENTS));
      faults.add(chance("copied directories", 2) ? Fault.SECOND_PROCESSES : Fault.ROLLBACKS);
    }
    if (seed.scenario() == Scenario.WITNESSES && chance("faults of directories", 8)) {
      faults.retainAll(Set.of(Fault.REPETITION, Fault.REORDERING, Fault.RETIREMENTS));
      faults.add(chance("copied directories", 2) ? Fault.SECOND_PROCESSES : Fault.ROLLBACKS);
    }
    if (has(Feature.FULL_DISKS)) {
      faults.add(Fault.SCARCE_SPACE);
    }
    if (experiment != null && experiment.faults() == 0) {
      faults.clear();
    }
    faults.removeAll(reduction.without());
    int drawnSpares = has(Fault.CHANGES) && experiment == null ? 1 + below("spares", 3) : 0;
    // All instances of a rollout may terminate at once, beside their replacements.
    spares = has(Feature.EPHEMERAL_NODES) ? founders : drawnSpares;
    boolean mayFollow =
        (seed.scenario().isSwarm()
                || seed.scenario() == Scenario.BRIDGES
                || seed.scenario() == Scenario.FOLLOWERS)
            && chance("followers", 4);
    followers = mayFollow ? 1 + below("how many followers", 2) : 0;

    leaseNanos =
        hasDefaults
            ? 2 * SECONDS
            : (long) (200 * MILLIS * Math.pow(150, Math.pow(share("lease"), 3)));
    retryNanos =
        hasDefaults
            ? 100 * MILLIS
            : between("retry", leaseNanos / 40, leaseNanos / 4, 10 * MILLIS, 500 * MILLIS);
    electionNanos =
        hasDefaults
            ? 300 * MILLIS
            : between("election", leaseNanos / 20, leaseNanos, 10 * MILLIS, SECONDS);
    long drawnRun =
        seed.scenario().isSwarm()
            ? Math.min(60 * SECONDS, 5 * SECONDS + (1 + below("run", 3)) * leaseNanos * 3)
            : (isMixed() ? MIXED_RUN_LEASES : RUN_LEASES) * leaseNanos;
    runNanos = experiment == null ? drawnRun : experiment.nanos();
    clockPpm =
        has(Fault.HOSTILE_CLOCKS) ? 500_000 : chance("slewed clocks", 2) ? SLEWED_PPM : CLOCK_PPM;

    window = 1 << below("window", 7);
    maxValueBytes =
        hasDefaults ? 256 << 10 : 1 << (10 + (chance("small values", 3) ? 0 : below("values", 8)));
    maxPending = chance("few pending", 4) ? 4 + below("pending", 30) : 10_000;
    boolean hasBound = has(Feature.BOUNDED_LOGS);
    segmentBytes = 1 << (14 + below("segments", hasBound ? 1 : 7));
    leastLogBound =
        hasBound
            ? OptionalLong.of((1L + below("log bound", 3)) * segmentBytes)
            : OptionalLong.empty();
    maxUnapplied = chance("little unapplied", 3) ? 1 << (8 + below("unapplied", 7)) : 1 << 20;
    groupLoops = 1 + below("loops", 3);
    forwards = !chance("no forwarding", 5);
    boolean isFast = chance("fast failover", 4);
    fastNodes =
        !isFast
            ? 0
            : chance("a node without fast failover", 8)
                ? ~(2L << below("node without", founders))
                : -1;

    hopNanos = between("hop", MICROS, 200 * MICROS, MICROS, retryNanos / 50);
    diskNanos = between("disk", 20 * MICROS, 20 * MILLIS, 20 * MICROS, retryNanos / 4);
    slowNanos = between("slow machines", retryNanos / 4, 2 * leaseNanos, MILLIS, 3 * SECONDS);
    meanDelayNanos = between("delay", 50 * MICROS, 50 * MILLIS, 50 * MICROS, retryNanos / 4);
    asymmetry = chance("asymmetric", 3) ? 1 + share("asymmetry") * 4 : 1;
    longestWayNanos = chance("long ways", 3) ? Math.min(leaseNanos * 2 / 3, SECONDS) : 0;
    boolean isNarrow = seed.scenario().isSwarm() && !faults.isEmpty() && chance("narrow links", 5);
    linkBytesPerSecond = isNarrow ? 8L << (10 + below("bandwidth", 6)) : 0;
    loss = has(Fault.LOSS) ? 0.3 * Math.pow(share("loss"), 2) : 0;
    repetition = has(Fault.REPETITION) ? 0.5 * Math.pow(share("repetition"), 2) : 0;
    lateRepetition = has(Fault.LATE_REPETITION) ? 0.2 * Math.pow(share("late repetition"), 3) : 0;
    latenessNanos = between("lateness", 2 * retryNanos, runNanos, 0, runNanos);
    reordering = has(Fault.REORDERING) ? share("reordering") : 0;
    corruption = has(Fault.CORRUPTION) ? 0.01 * Math.pow(share("corruption"), 2) : 0;
    queueMessages = has(Fault.FULL_QUEUES) ? 4 + below("queues", 40) : 100_000;
    maxIncoming = has(Fault.FULL_QUEUES) ? 2 << (10 + below("incoming", 7)) : 64 << 20;

    maxPayloadBytes = chance("long payloads", 8) ? 8 << 10 : 8 + below("payloads", 120);
    maxContending = chance("few contenders", 3) ? 1 + below("contenders", 2) : 256;

    // If each proposal needs an instance of its own, propose no more than the group can choose in
    // the liveness phase.
    boolean alone = 2L * maxPayloadBytes > maxValueBytes;
    long instanceNanos = alone ? 4 * (meanDelayNanos + diskNanos) / window : 0;
    long slowest = (long) ((double) runNanos * instanceNanos / (10 * longestNanos()));
    long drawnInterval = Math.max(slowest, runNanos / ((isMixed() ? 25 : 50) << below("load", 5)));
    proposeEveryNanos =
        experiment == null
            ? drawnInterval
            : (long) (runNanos * MEAN_BURST / experiment.operations()) + 1;
    readEveryNanos = between("reads", proposeEveryNanos / 4, 16 * proposeEveryNanos, 0, runNanos);
    changeEveryNanos =
        between("changes", runNanos / 100, runNanos, 5 * proposeEveryNanos, runNanos);
    timeoutNanos = between("timeout", retryNanos * 10, 20 * leaseNanos, 100 * MILLIS, 60 * SECONDS);
    maxPendingBytes =
        chance("few pending bytes", 4)
            ? (8L + maxPayloadBytes) << below("pending bytes", 6)
            : 64 << 20;
    maxReads = chance("few reads", 4) ? 1 << below("pending reads", 5) : 1 << 16;
    writesForOneCrash = (int) (150 * Math.pow(20, share("writes that attract a crash")));
    aimsAtLeaders = !chance("aims at anybody", 3);
    tellsStarts =
        !has(Fault.ROLLBACKS)
            || seed.scenario().isManaged()
            || seed.scenario() == Scenario.WITNESSES
            || !chance("format 1", 2);

    checkpointInstances = chance("no checkpoints", 4) ? 1 << 20 : 4L << below("distance", 6);
    keptCheckpoints = 1 + below("kept checkpoints", 3);
    keptInstances = chance("kept instances", 3) ? below("kept instances, how many", 200) : 0;
    pieceBytes = hasDefaults ? 256 << 10 : 1 << (10 + below("pieces", 5));
    // The rate must be high enough to transfer all proposals of a run during the liveness phase.
    long slow = Math.max(64 << 10, 128L * maxPayloadBytes);
    catchUpBytesPerSecond = chance("slow catch-up", 3) ? slow : 64 << 20;
    checkpointFillBytes = below("fill", hasBound ? 2_000 : 20_000); // The bound grows with them.
  }

  private SplittableRandom of(String name) {
    return draws.of("swarm, " + name);
  }

  /** The names of the random draws so far. */
  public Set<String> drawn() {
    return drawn;
  }

  private int below(String name, int bound) {
    drawn.add(name);
    return bias.below(name, bound, of(name));
  }

  private boolean chance(String name, int oneIn) {
    return below(name, oneIn) == 0;
  }

  private double share(String name) {
    drawn.add(name);
    return bias.share(name, of(name));
  }

  /** The id of a machine, by its position from 0. */
  public int machineId(int position) {
    return experiment == null ? FIRST_MACHINE + position : experiment.subjects().get(position).id();
  }

  /** The largest proposal that a group accepts, in bytes. */
  public int maxProposalBytes() {
    return experiment == null
        ? (int) Math.min(16 << 10, maxPendingBytes)
        : Experiment.MAX_COMMAND_BYTES + Payload.MIN_BYTES;
  }

  /** The mean time between two faults of one kind. */
  public long everyNanos(Fault fault) {
    if (experiment != null) {
      return runNanos * faults.size() / experiment.faults() + 1;
    }
    return fault == Fault.WANDERING_CUTS
        ? 2 * leaseNanos // Only one such cut exists at a time.
        : (long) (runNanos / Math.pow(16, share("strikes of " + fault)));
  }

  /** The number of groups, including those created during the run. */
  public int allGroups() {
    return groups + comingGroups;
  }

  /** The number of nodes that may be members at some time. Nodes with higher ids are followers. */
  public int allMembers() {
    return founders + spares;
  }

  public int allNodes() {
    return allMembers() + followers;
  }

  /** One in this many reads that are not local relies on the lease. Such reads end Rule A10. */
  public int readsForOneByLease() {
    return seed.scenario() == Scenario.LEARNERS ? 500 : 2;
  }

  public boolean followersPropose() {
    return seed.scenario() == Scenario.FOLLOWERS;
  }

  /** Whether a node is a witness of static groups. */
  public boolean isWitness(int node) {
    return seed.scenario() == Scenario.WITNESSES
        && (node == 3 || (spares > 1 && node == allMembers()));
  }

  /** Whether the log of a node may be nearly full at some time. */
  public boolean mayFillLogs() {
    return has(Fault.SCARCE_SPACE) || has(Fault.FULL_DISKS);
  }

  public boolean isFollower(int node) {
    return node > allMembers();
  }

  public boolean hasFastFailover(int node) {
    return (fastNodes >> node & 1) != 0;
  }

  public boolean hasFastFailover() {
    return fastNodes != 0;
  }

  public boolean has(Feature feature) {
    return features.contains(feature);
  }

  /** Whether the seed has chosen the features. */
  public boolean isMixed() {
    return seed.scenario() == Scenario.MIXED;
  }

  /** Whether the machines of a {@code FeedsRun} emit events. */
  public boolean hasEvents() {
    return has(Feature.FEEDS) || has(Feature.CONSUMERS);
  }

  public boolean has(Fault fault) {
    return faults.contains(fault);
  }

  /** Whether clocks keep the drift bound that leases rely on. */
  public boolean keepsClocks() {
    return !has(Fault.HOSTILE_CLOCKS);
  }

  /**
   * Draws the rate of a clock. If clocks are adjusted or hostile, each rate has the largest error.
   */
  double clockRate(SplittableRandom random) {
    double share = 2 * random.nextDouble() - 1;
    return 1 + clockPpm * 1e-6 * (clockPpm == CLOCK_PPM ? share : Math.signum(share));
  }

  /**
   * The interval at which the time of day of a machine is set; 0 for never. It is never set in runs
   * with suspensions: if it were set back by the length of a suspension, the node would notice the
   * suspension late.
   */
  long setClockEveryNanos() {
    return has(Fault.SUSPENSIONS) ? 0 : leaseNanos;
  }

  /**
   * The unit of time limits in the liveness phase: longer than an election, a lease and a
   * repetition take.
   */
  public long longestNanos() {
    return Math.max(Math.max(electionNanos, leaseNanos), Math.max(retryNanos * 16, SECONDS));
  }

  private long between(String name, long from, long to, long atLeast, long atMost) {
    double drawn = from * Math.pow((double) to / from, share(name));
    return Math.max(atLeast, Math.min(Math.max(atLeast, atMost), (long) drawn));
  }

  /** Describes the configuration in a few lines, for the report of a failure. */
  @Override
  public String toString() {
    return String.format(
        java.util.Locale.ROOT,
        "%d founders, %d spares, %d followers, %d groups (%d without master, %d come later),"
            + " %d %s machines each%n"
            + "  lease %d ms, retry %d ms, election %d ms, clocks ± %d ppm, run %.1f s%n"
            + "  window %d, values %d B, pending %d of %d B, reads %d, unapplied %d B,"
            + " segments %d KiB, loops %d, forwards %s, fast failover %s%n"
            + "  hop %d µs, disk %d µs, machines up to %d ms, delay %d µs (asymmetry %.1f)%n"
            + "  ways up to %d ms, links of %d B/s%n"
            + "  loss %.3f, repetition %.3f, late %.3f (%d ms), reordering %.2f, corruption %.4f%n"
            + "  queues %d, incoming %d B, %d groups contend%n"
            + "  checkpoints every %d instances of %d B, %d kept, and %d instances%n"
            + "  a proposal every %d µs, up to %d B, timeout %d ms%n"
            + "  a read every %d µs, a change every %d ms%n"
            + "  faults: %s%s",
        founders,
        spares,
        followers,
        groups,
        groupsWithoutMaster,
        comingGroups,
        machines,
        timedMachine ? "durable and timed" : durableMachines ? "durable" : "empty",
        leaseNanos / MILLIS,
        retryNanos / MILLIS,
        electionNanos / MILLIS,
        clockPpm,
        runNanos / 1e9,
        window,
        maxValueBytes,
        maxPending,
        maxPendingBytes,
        maxReads,
        maxUnapplied,
        segmentBytes >> 10,
        groupLoops,
        forwards,
        fastNodes == -1 ? "on" : fastNodes == 0 ? "off" : "except on one node",
        hopNanos / MICROS,
        diskNanos / MICROS,
        has(Fault.SLOW_MACHINES) ? slowNanos / MILLIS : 0,
        meanDelayNanos / MICROS,
        asymmetry,
        longestWayNanos / MILLIS,
        linkBytesPerSecond,
        loss,
        repetition,
        lateRepetition,
        latenessNanos / MILLIS,
        reordering,
        corruption,
        queueMessages,
        maxIncoming,
        maxContending,
        checkpointInstances,
        checkpointFillBytes,
        keptCheckpoints,
        keptInstances,
        proposeEveryNanos / MICROS,
        maxPayloadBytes,
        timeoutNanos / MILLIS,
        readEveryNanos / MICROS,
        changeEveryNanos / MILLIS,
        faults,
        isMixed() ? ", features: " + features : "");
  }
}
