package io.github.skywalker.paxos.node;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.controllers.health.HostedReplica;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.WitnessGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the static groups of a witness: those in its log, and those that its peers report. It is a
 * founder of a group if the founders are exactly this node and its seeds. Otherwise it follows the
 * group, and learns the founders from the peers. Rule W5.
 *
 * <p>Thread: heartbeat loop, or the thread that starts the node.
 */
final class WitnessGroups {

  private static final Logger log = LoggerFactory.getLogger(WitnessGroups.class);

  private final NodeResources resources;
  private final PeerGroups peers;
  private final GroupRegistry registry;
  private final WorkList reported;

  /** The groups that were examined since the start. None is opened twice. */
  private final Set<Integer> seen = new HashSet<>();

  WitnessGroups(NodeResources resources, PeerGroups peers, GroupRegistry registry) {

    this.resources = resources;
    this.peers = peers;
    this.registry = registry;
    this.reported =
        resources
            .changes()
            .subscribe("witness groups")
            .over(peers::reportedGroups)
            .dependingOn(peers::nodes)
            .list(id -> foundersOfNew(id) != 0);
  }

  /** Whether this node is a witness without a catalog. */
  boolean isActive() {
    return resources.options().witness() && resources.options().managed().isEmpty();
  }

  /** Returns the groups in the log, to be opened at the start. */
  List<GroupOptions> stored() throws IOException {
    List<GroupOptions> groups = new ArrayList<>();
    for (int id : resources.storage().log().groups()) {
      seen.add(id);
      if (!registry.wasRemoved(id)) {
        groups.add(builder(id).build());
      }
    }
    return groups;
  }

  private GroupOptions.Builder builder(int id) {
    return WitnessGroup.configure(GroupOptions.builder(id), resources);
  }

  /** Opens the groups that full nodes have reported since the last call. */
  void check() {
    if (!isActive()) {
      return;
    }
    for (int id : reported.nextRound()) {
      int founders = foundersOfNew(id);
      seen.add(id);
      open(id, founders);
    }
  }

  /** Returns the hash of the founders of a static group that is new here; otherwise 0. */
  private int foundersOfNew(int id) {
    for (int node : seen.contains(id) ? List.<Integer>of() : peers.nodes()) {
      HostedReplica hosted = peers.find(node, id);
      if (hosted != null
          && hosted.state().founders() != 0
          && (id < Catalog.GROUP || peers.find(node, Catalog.GROUP) == null)) {
        return hosted.state().founders();
      }
    }
    return 0;
  }

  private void open(int id, int foundersHash) {
    GroupOptions.Builder builder = builder(id);
    Membership named = namedNodes();
    if (GroupView.hashOf(named) == foundersHash) {
      builder.membership(named);
    }
    GroupOptions group = builder.build();
    resources.loops().ofOpening(id).execute(() -> open(group));
  }

  private void open(GroupOptions group) {
    var _ =
        registry
            .open(group, () -> openNew(group), _ -> {})
            .whenComplete((_, failed) -> {
              if (failed != null && !registry.isClosed()) {
                String label = resources.labels().ofGroup(group.id());
                log.error("This witness cannot open group {}.", label, failed);
              }
            });
  }

  /** The first record holds the founders, since the next start has them only from the log. */
  private Group openNew(GroupOptions options) throws IOException {
    Group group = registry.opener(options).open(false);
    group.groupLoop().post(new Event.WriteHint());
    return group;
  }

  private Membership namedNodes() {
    NodeOptions options = resources.options();
    Map<Integer, Member> byId = new TreeMap<>();
    options.seeds().forEach(seed -> byId.put(seed.nodeId(), seed));
    byId.put(resources.nodeId(), options.self());
    return Membership.founding(byId.values());
  }
}
