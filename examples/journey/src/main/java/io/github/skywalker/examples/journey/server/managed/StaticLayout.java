package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Adds the static groups of this server, and their servers, to the layout of the catalog. The
 * server needs them there to serve clients during a conversion. Thread: the monitor of the cluster.
 */
final class StaticLayout {

  private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Node node;
  private final HostedReplicas replicas;
  private final int groups;

  /** Thread: any. */
  private final Set<Integer> unreachable = ConcurrentHashMap.newKeySet();

  private long probedNanos = System.nanoTime() - PROBE_NANOS;

  /** Creates the view of a server that has opened some static groups; there may be none. */
  StaticLayout(Node node, HostedReplicas replicas, int groups) {
    this.node = node;
    this.replicas = replicas;
    this.groups = groups;
  }

  Layout addTo(Layout managed, long now) {
    if (groups == 0 || Adoption.hasEnded(managed)) {
      return managed;
    }
    Map<Integer, Layout.Host> hosts = new TreeMap<>();
    List<Layout.Group> placed = new ArrayList<>(managed.groups());
    for (int id = 0; id < groups; id++) {
      ManagedReplica replica = replicas.get(id);
      if (replica != null && managed.group(SlotPlan.firstName(id)).isEmpty()) {
        describe(replica, hosts).ifPresent(placed::add);
      }
    }
    if (now - probedNanos >= PROBE_NANOS) {
      probedNanos = now;
      hosts.keySet().stream().filter(id -> id != node.self().nodeId()).forEach(this::probe);
    }
    managed.nodes().forEach(host -> hosts.put(host.member().nodeId(), host));
    return new Layout(
        managed.clusterId(),
        List.copyOf(hosts.values()),
        placed,
        managed.isPaused(),
        managed.notes(),
        List.of());
  }

  /** Returns the placement of a group, and adds its servers to a map. */
  private Optional<Layout.Group> describe(ManagedReplica replica, Map<Integer, Layout.Host> hosts) {
    int id = replica.id();
    Cluster servers;
    int master;
    try {
      servers = LocalReplica.of(node, id).cluster();
      master = LocalReplica.of(node, id).master().map(each -> each.member().nodeId()).orElse(0);
    } catch (NodeException notOpen) {
      return Optional.empty(); // The group has left this server, which still loads its catalog.
    }
    servers.members().forEach(member -> hosts.put(member.nodeId(), host(member)));
    servers.followers().forEach(member -> hosts.put(member.nodeId(), host(member)));
    long executed = replica.executedUpTo();
    List<Layout.Replica> members =
        servers.members().stream()
            .map(member -> new Layout.Replica(member.nodeId(), answers(member), executed))
            .toList();
    return Optional.of(
        new Layout.Group(
            id,
            SlotPlan.firstName(id),
            HostedReplicas.TYPE,
            members.size(),
            members,
            master,
            Optional.empty(),
            0,
            false,
            Optional.empty()));
  }

  private Layout.Host host(Member server) {
    return new Layout.Host(
        server,
        "default",
        Layout.State.ACTIVE,
        answers(server),
        groups,
        Optional.empty(),
        false,
        Optional.empty());
  }

  private boolean answers(Member server) {
    return !unreachable.contains(server.nodeId());
  }

  private void probe(int id) {
    var _ =
        node.control()
            .report(id, ClusterControl.GroupSelection.NONE)
            .handle((report, failure) ->
                failure == null ? unreachable.remove(id) : unreachable.add(id));
  }
}
