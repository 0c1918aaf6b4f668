package io.github.skywalker.paxos.managed.moves;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.paxos.controllers.health.Warnings;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.NodeMachines;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.TypeMachines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes whose machines are too old for a group. A node cannot know the versions of a type
 * without creating its machines. So they are learned from the replicas that its present process has
 * opened, and are assumed to be the same in all groups of the type. Rule U6.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
public final class TypeVersions {

  /** A type in one process of another node. */
  private record Place(int node, int boot, String type) {}

  /** The versions that a group on this node has reached. */
  private record Reached(String type, MachineVersions versions) {}

  private final ClusterView view;

  /** For each type on this node, the versions by machine id. Thread: any. */
  private final Map<String, Map<Integer, Integer>> own = new ConcurrentHashMap<>();

  /** The known versions on other nodes, by machine id. */
  private final Map<Place, Map<Integer, Integer>> others = new HashMap<>();

  private final Multiset<Reached> reached = HashMultiset.create();
  private final Tally<Reached> reachedTally;
  private final WorkList tooNew;

  private volatile boolean hasOwnVersions;

  public TypeVersions(ClusterView view) {
    this.view = view;
    this.reachedTally =
        view.subscribe("reached versions")
            .withProgress()
            .tally(
                this::reachedIn,
                (id, share, sign) -> reached.setCount(share, reached.count(share) + sign));
    this.tooNew =
        view.subscribe("groups that are too new")
            .withProgress()
            .dependingOn(() -> Map.copyOf(Maps.transformValues(own, Map::copyOf)))
            .list(this::isTooNew);
  }

  /** Whether any machine in the cluster is known to have a version. Thread: any. */
  boolean areUsed() {
    return hasOwnVersions || view.peers().hasVersions();
  }

  /** Notes the versions of a replica that this node has opened. Thread: any. */
  public void opened(CatalogGroup row) {
    Group group = view.local(row.getId());
    if (group != null) {
      Map<Integer, Integer> supported = group.versions().supported();
      own.computeIfAbsent(row.getType(), type -> new ConcurrentHashMap<>()).putAll(supported);
      if (supported.values().stream().anyMatch(version -> version > 0)) {
        hasOwnVersions = true;
      }
    }
  }

  /** Returns the types for which the row of this node in the catalog is outdated. Rule U7. */
  public List<TypeMachines> unreported(CatalogNode row) {
    List<TypeMachines> changed = new ArrayList<>();
    for (Map.Entry<String, Map<Integer, Integer>> each : new TreeMap<>(own).entrySet()) {
      String type = each.getKey();
      TypeMachines stored = NodeMachines.find(row, type);
      MachineVersions supported = MachineVersions.of(each.getValue());
      MachineVersions reached =
          stored == null ? MachineVersions.NONE : NodeMachines.reached(stored);
      TypeMachines present =
          NodeMachines.of(
              type,
              supported,
              reached.covers(supported) ? reached : reached.max(reachedHere(type)));
      if (!type.isEmpty()
          && !each.getValue().isEmpty()
          && !row.getWitness()
          && (stored == null || !present.equals(stored))) {
        changed.add(present);
      }
    }
    return changed;
  }

  private MachineVersions reachedHere(String type) {
    reachedTally.update();
    return reached.elementSet().stream()
        .filter(each -> each.type.equals(type))
        .map(Reached::versions)
        .reduce(MachineVersions.NONE, MachineVersions::max);
  }

  private @Nullable Reached reachedIn(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row == null || !CatalogState.holds(row, view.self())
        ? null
        : new Reached(row.getType(), view.replica(view.self(), id).versions().reached());
  }

  private boolean isTooNew(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row != null && isTooOld(view.self(), row);
  }

  /** Notes the versions of the replicas on other nodes. */
  void update() {
    if (!areUsed()) {
      return;
    }
    others.keySet().removeIf(place -> place.boot != view.peers().bootOf(place.node));
    for (CatalogGroup row : view.catalog().groups()) {
      MachineVersions needed = neededBy(row);
      for (int node : Iterables.concat(row.getMembersList(), List.of(row.getMove().getTo()))) {
        ReplicaFacts replica = view.replica(node, row.getId());
        if (node != view.self() && replica.isReported()) {
          MachineVersions supported = replica.versions().supported();
          Map<Integer, Integer> known =
              others.computeIfAbsent(place(node, row), place -> new HashMap<>());
          // A report omits version 0, so only the group tells which of its machines may have it.
          for (int machine :
              Iterables.concat(supported.byMachine().keySet(), needed.byMachine().keySet())) {
            known.merge(machine, supported.get(machine), Math::min);
          }
        }
      }
    }
  }

  private Place place(int node, CatalogGroup row) {
    return new Place(node, view.peers().bootOf(node), row.getType());
  }

  /**
   * Returns the versions that a group has reached, without those of removed machines. Thread: any.
   */
  private MachineVersions neededBy(CatalogGroup row) {
    MachineVersions needed = MachineVersions.NONE;
    for (int node : row.getMembersList()) {
      VersionReport report = view.replica(node, row.getId()).versions();
      needed = needed.max(report.reached().min(report.supported()));
    }
    return needed;
  }

  /** Whether a node is known to be too old for a group. Thread: any, for this node. */
  boolean isTooOld(int node, CatalogGroup row) {
    if (!areUsed() || view.isWitness(node)) {
      return false;
    }
    Map<Integer, Integer> known =
        node == view.self() ? own.get(row.getType()) : others.get(place(node, row));
    if (known == null) {
      return false;
    }
    MachineVersions needed = neededBy(row);
    return known.entrySet().stream().anyMatch(each -> each.getValue() < needed.get(each.getKey()));
  }

  /** Adds the groups that this node is too old for. Thread: any. */
  public void addWarnings(Warnings found) {
    if (areUsed()) {
      view.catalog()
          .rowsOf(tooNew.nextRound())
          .forEach(row ->
              found.add(
                  String.format(
                      "this node cannot take the group, because its machine of the type \"%s\" is"
                          + " too old. Start the node with the newest release",
                      row.getType()),
                  row.getId()));
    }
  }
}
