package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Draws;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A feature of the library that a run can use, or an action of its operator. {@link Scenario#MIXED}
 * chooses each one for each seed. The other scenarios name those for which they share a load with
 * it.
 */
@NullMarked
public enum Feature {
  /** Machines store their own state. */
  STORED_STATE("machines that continued from their own state"),
  /** Machines share immutable files with their checkpoints. */
  IMMUTABLE_FILES("checkpoints loaded with immutable files"),
  /** Machines come from a factory, and their checkpoints are tried. */
  FACTORIES("checkpoints tried", 4, Nodes.ANY),

  /** Machines write some checkpoints that do not yield their state. */
  UNREADABLE_CHECKPOINTS("faulty checkpoints tried", 6, Nodes.ANY),

  /** Machines throw while they load a checkpoint, so that an earlier one must replace it. */
  FAILING_LOADS("loads that threw", 6, Nodes.ANY),

  /** Subscribers without a name follow the events of the groups. */
  FEEDS("events delivered"),
  /** A named consumer follows the events, and commits its positions. */
  CONSUMERS("commit: OK"),
  /** Groups send transfers to each other. */
  MESSAGES("transfer: CONFIRMED"),
  /** Short-lived clients open sessions. Nodes have their own sessions in all runs. */
  SESSIONS("short-lived clients that were served"),
  /** Requests with an id are sent through several nodes. */
  REQUEST_IDS("requests that were answered again"),
  /** Machines use the time of the group, and are woken. */
  TIME("transfer: WOKEN"),
  /** Releases are rolled out and back, and the versions of the machines rise. */
  VERSIONS("versions raised"),
  /** Commands throw, and an operator skips them. */
  SKIPS("commands skipped"),

  /** Commands throw, and the groups skip them by themselves if they can. */
  AUTOMATIC_SKIPS("commands skipped automatically"),
  /** Digests differ, and an operator names a state. */
  DISPUTES("decision: OK"),
  /** One node is a witness. */
  WITNESSES("memberships with witnesses"),
  /** Nodes are drained, so that other nodes follow their groups before they become members. */
  FOLLOWERS("executions on followers"),
  /** The nodes are in three zones, and whole zones lose power. */
  ZONES("zone outages"),
  /** Disks fill up, and machines get the mark of a full disk. */
  FULL_DISKS("executions with the mark of a full disk"),
  /** The log of a node reaches its bound, so groups delete values before their own distance. */
  BOUNDED_LOGS("logs shortened for the bound of the node", 3, Nodes.ANY),
  /** A backup is taken during transfers, and replaces the cluster at the end. */
  BACKUPS("backups written"),
  /**
   * The cluster begins in the format of the last release, and an operator finalizes the upgrade.
   */
  OLDER_FORMAT("proposals executed in the older format"),
  /** Shards are split under a load with keys. */
  SPLITS("states taken over in a split", 3, Nodes.ANY),
  /** An operator changes the numbers of replicas. */
  RESIZES("resize: OK"),
  /** An operator pauses the moves for a while. */
  PAUSED_MOVES("pause: OK"),
  /** Nodes have no fixed names or disks. */
  EPHEMERAL_NODES("runs of ephemeral nodes", Nodes.EPHEMERAL),
  /** An orchestrator replaces all instances, one by one. */
  ROLLOUTS("rollouts", 3, Nodes.ANY),
  /** An orchestrator restarts each instance with an empty disk. */
  WIPES("instances wiped", Nodes.FIXED),
  /** An orchestrator changes the number of instances. */
  SCALING("deployments scaled", 3, Nodes.ANY),
  /** A new instance must be ready before the old one gets SIGTERM. */
  SURGES("surges", Nodes.EPHEMERAL),
  /** An instance runs on for some leases between SIGTERM and its close. */
  LATE_CLOSES("closes with a delay"),
  /** A build is rolled out whose machines throw at an old or a new command. */
  THROWING_RELEASES("machines of a faulty build that threw", 3, Nodes.ANY),
  /** A build is rolled out whose machines get a wrong state from an old or a new command. */
  DIVERGING_RELEASES("machines that diverged"),
  /** A faulty build is replaced by the former one, and not by a corrected one. */
  UNDOING("rollouts undone"),
  /** The operator first names a wrong state, and then the right one. */
  WRONG_DECISIONS("decisions for a wrong state"),
  /** A replica with a wrong state is down during the decision. */
  ABSENT_REPLICAS("replicas that missed a decision"),
  /** A second deployment shares the network, and addresses are reused. */
  NEIGHBOURS("addresses passed between deployments", Nodes.EPHEMERAL),
  /** All instances close at the end, while their first replacement starts. */
  DELETED_DEPLOYMENTS("deployments deleted", Nodes.EPHEMERAL);

  /** The kinds of nodes that can have a feature. */
  public enum Nodes {
    ANY,
    FIXED,
    EPHEMERAL
  }

  private final String figure;
  private final int oneIn;
  private final Nodes nodes;

  Feature(String figure) {
    this(figure, Nodes.ANY);
  }

  Feature(String figure, Nodes nodes) {
    this(figure, 2, nodes);
  }

  /** Creates a feature that one in {@code oneIn} seeds with such nodes has. */
  Feature(String figure, int oneIn, Nodes nodes) {
    this.figure = figure;
    this.oneIn = oneIn;
    this.nodes = nodes;
  }

  /** Draws each feature independently, among those that the drawn kind of nodes can have. */
  static Set<Feature> draw(Draws draws) {
    Nodes kind = EPHEMERAL_NODES.isDrawn(draws) ? Nodes.EPHEMERAL : Nodes.FIXED;
    return Set.copyOf(
        Stream.of(values())
            .filter(feature -> feature.nodes == Nodes.ANY || feature.nodes == kind)
            .filter(feature -> feature.isDrawn(draws))
            .toList());
  }

  private boolean isDrawn(Draws draws) {
    return draws.of("swarm, feature " + this).nextInt(oneIn) == 0;
  }

  public Nodes nodes() {
    return nodes;
  }

  /** The name of the figure that counts how often the feature has really had an effect. */
  public String figure() {
    return figure;
  }
}
