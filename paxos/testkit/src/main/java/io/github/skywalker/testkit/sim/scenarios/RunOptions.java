package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/** The options of nodes and groups that follow from the configuration of a run. */
final class RunOptions {

  /** The number of instances between two comparisons of the states of nodes. */
  private static final int DIGEST_INSTANCES = 8;

  private final Swarm swarm;
  private final Judge judge;
  private final Figures figures;

  private final NodeObserver observer =
      new NodeObserver() {
        @Override
        public void refused(String peer, String reason) {
          if (reason.contains(" bytes wait for ")) {
            figures.count("messages dropped by full mailboxes");
          }
        }

        @Override
        public void statesDiffer(int group, long instance, Set<Integer> nodes) {
          figures.count(Figures.DIFFERENCES);
          if (swarm.seed.scenario() == Scenario.REBUILDS
              || swarm.seed.scenario() == Scenario.BUGS
              || swarm.has(Feature.DISPUTES)
              || swarm.has(Feature.DIVERGING_RELEASES)) {
            return; // These runs give machines a bug, and compare the states themselves.
          }
          judge.fail(
              "equal states at equal instances",
              "the digests of nodes %s differ in group %d, after instance %d",
              nodes,
              group,
              instance);
        }
      };

  RunOptions(Swarm swarm, Judge judge, Figures figures) {
    this.swarm = swarm;
    this.judge = judge;
    this.figures = figures;
  }

  /** Returns the options that the nodes of all scenarios have. */
  NodeOptions.Builder node() {
    NodeOptions.Builder node =
        NodeOptions.builder()
            .dataDirectory(Path.of("/data").toAbsolutePath())
            .lease(Duration.ofNanos(swarm.leaseNanos))
            .mayFound(true) // The hosts are not on loopback.
            .groupLoops(swarm.groupLoops)
            .maxIncomingBytes(swarm.maxIncoming)
            .maxContendingGroups(swarm.maxContending)
            .observer(observer)
            .catchUpPieceBytes(swarm.pieceBytes)
            .catchUpBytesPerSecond(swarm.catchUpBytesPerSecond)
            .diskReserveBytes(1 << 20);
    if (swarm.has(Feature.MESSAGES)) {
      node.maxBacklogBytes(2 << 10); // A few transfers fill a target.
    }
    return node;
  }

  /**
   * Completes the options of a node with static groups.
   *
   * @param groups returns the options of a group, by its id
   */
  NodeOptions staticNode(
      SimProcess process,
      NodeOptions.Builder node,
      BiFunction<SimProcess, Integer, GroupOptions> groups) {
    node.self(process.host().member()).seeds(seeds(process.host().id()));
    if (swarm.isWitness(process.host().id())) {
      return node.witness(true).build();
    }
    for (int group : process.host().groups()) {
      node.group(groups.apply(process, group));
    }
    return node.build();
  }

  /** Returns the options of a static group, without its machines. */
  GroupOptions.Builder staticGroup(SimProcess process, int group) {
    GroupOptions.Builder options =
        limit(GroupOptions.builder(group))
            .useMaster(group >= swarm.groupsWithoutMaster)
            .forwardToMaster(swarm.forwards)
            .followersPropose(swarm.followersPropose())
            .fastFailover(swarm.hasFastFailover(process.host().id()));
    if (swarm.seed.scenario() == Scenario.NAMESAKES) {
      options.membership(Membership.founding(List.of(process.host().member())));
    } else if (process.host().id() <= swarm.founders) {
      options.membership(Membership.founding(founders()));
    } else if (swarm.isFollower(process.host().id())) {
      options.follow(followedBy(process.host().id()));
    }
    return options;
  }

  /** Sets the limits and periods of the run in the options of a group. */
  GroupOptions.Builder limit(GroupOptions.Builder group) {
    if (swarm.keptCheckpoints != 2) { // Only the default gives way to the bound of the log.
      group.keptCheckpoints(swarm.keptCheckpoints);
    }
    return group
        .skipFailedCommands(false) // The runs that check automatic skips switch them on.
        .windowInstances(swarm.window)
        .maxValueBytes(swarm.maxValueBytes)
        .maxProposalBytes(swarm.maxProposalBytes())
        .maxPendingProposals(swarm.maxPending)
        .maxPendingBytes(swarm.maxPendingBytes)
        .maxPendingReads(swarm.maxReads)
        .maxUnappliedBytes(swarm.maxUnapplied)
        .proposeTimeout(Duration.ofNanos(swarm.timeoutNanos))
        .checkpointInstances(swarm.checkpointInstances)
        .keptInstances(swarm.keptInstances)
        .digestInstances(DIGEST_INSTANCES)
        .retryPeriod(Duration.ofNanos(swarm.retryNanos))
        .maxElectionDelay(Duration.ofNanos(swarm.electionNanos));
  }

  private List<Member> founders() {
    return hostsUpTo(swarm.founders);
  }

  private static List<Member> hostsUpTo(int last) {
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= last; id++) {
      members.add(Host.member(id));
    }
    return members;
  }

  /** Followers have no seeds, as they know the nodes that they follow. */
  private List<Member> seeds(int node) {
    return swarm.isFollower(node) ? List.of() : founders();
  }

  private List<Member> followedBy(int node) {
    return swarm.isFollower(node - 1)
        ? List.of(Host.member(node - 1))
        : hostsUpTo(swarm.allMembers());
  }
}
