package io.github.skywalker.paxos.managed.catalog;

import com.google.common.base.Suppliers;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.managed.placement.DiskLoad;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.DiskUse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the cluster for users. Thread: any. */
public final class Layouts {
  /** The most groups that get a note on missing room. */
  private static final int MAX_NOTES = 5;

  private final ClusterView view;
  private final WorkList unsettled;

  /** The number of groups that each node leads. Guarded by `this`. */
  private final Multiset<Integer> masters = HashMultiset.create();

  /** Created by the first use, so that a node without a page does not follow the masters. */
  private final Supplier<Tally<Integer>> leaders = Suppliers.memoize(this::tallyLeaders);

  public Layouts(ClusterView view) {
    this.view = view;
    this.unsettled =
        view.subscribe("overview")
            .dependingOn(() -> List.of(stayingNodes(), view.works(view.self())))
            .list(this::isUnsettled);
  }

  private List<Integer> stayingNodes() {
    return view.runningNodes()
        .filter(Placement.Site::stays)
        .map(node -> node.getMember().getNode())
        .toList();
  }

  private boolean isUnsettled(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row != null
        && (id == Catalog.GROUP
            || row.hasMove()
            || row.getMembersCount() < row.getReplicas()
            || !row.getMembersList().stream().allMatch(node -> staysAndVotes(node, id)));
  }

  private boolean staysAndVotes(int node, int group) {
    CatalogNode row = view.catalog().node(node);
    return row != null && Placement.Site.stays(row) && view.replica(node, group).votes();
  }

  /** Returns the groups of {@link Catalog#overview}. */
  public List<CatalogGroup> unsettled() {
    return view.catalog().rowsOf(unsettled.nextRound()).toList();
  }

  /** Returns the groups of {@link Catalog#excerpt}. */
  public Collection<CatalogGroup> unsettledAndFirst(int first) {
    SortedMap<Integer, CatalogGroup> groups = new TreeMap<>();
    int count = Math.max(0, first);
    CatalogState state = view.catalog();
    Stream.of(unsettled().stream(), state.groups().stream().limit(count), state.firstByName(count))
        .flatMap(some -> some)
        .forEach(group -> groups.put(group.getId(), group));
    return groups.values();
  }

  /** Adds the sums over all groups to a layout. */
  public synchronized Layout.Excerpt withSums(Layout some) {
    var _ = leaders.get().update();
    CatalogState state = view.catalog();
    int groups = state.namedGroups() + (state.group(Catalog.GROUP) == null ? 0 : 1);
    return new Layout.Excerpt(some, groups, Maps.toMap(masters.elementSet(), masters::count));
  }

  private Tally<Integer> tallyLeaders() {
    return view.subscribe("leaders")
        .withProgress()
        .dependingOn(view::runningIds)
        .tally(
            this::leaderOf, (_, node, sign) -> masters.setCount(node, masters.count(node) + sign));
  }

  private @Nullable Integer leaderOf(int group) {
    CatalogGroup row = view.catalog().group(group);
    int leader = row == null ? 0 : view.leader(row);
    return leader == 0 ? null : leader;
  }

  /** Describes all nodes, and some groups. */
  public Layout of(
      String clusterId,
      Collection<CatalogGroup> groups,
      List<String> notes,
      List<Layout.RoundTrip> roundTrips,
      Function<CatalogNode, Optional<Layout.Absence>> absences) {
    CatalogState state = view.catalog();
    List<Layout.Host> nodes =
        state
            .nodes()
            .map(node -> host(node, absences.apply(node)))
            .sorted(
                Comparator.comparing(Layout.Host::zone)
                    .thenComparing(host -> host.member().host())
                    .thenComparingInt(host -> host.member().port()))
            .toList();
    List<Placement.Site> active =
        state
            .nodes()
            .map(node -> Placement.Site.of(node, true, false))
            .filter(Placement.Site::isActive)
            .toList();
    return new Layout(
        clusterId,
        nodes,
        groups.stream().map(group -> group(group, active)).toList(),
        state.isPaused(),
        notes,
        roundTrips);
  }

  private Layout.Host host(CatalogNode node, Optional<Layout.Absence> absence) {
    int id = node.getMember().getNode();
    Layout.State state =
        switch (node.getState()) {
          case ACTIVE -> Placement.Site.stays(node) ? Layout.State.ACTIVE : Layout.State.DRAINING;
          case DRAINING -> Layout.State.DRAINING;
          case LOST, REMOVED, UNRECOGNIZED -> Layout.State.LOST;
        };
    return new Layout.Host(
        Members.read(node.getMember()),
        node.getZone(),
        state,
        view.isUp(id),
        view.catalog().replicasOn(id),
        volume(node.getDisk(), node.getWitness() ? 0 : view.catalog().bytesOn(id)),
        node.getWitness(),
        absence);
  }

  private static Optional<Layout.Volume> volume(DiskUse disk, long groupBytes) {
    return disk.getCapacityBytes() == 0
        ? Optional.empty()
        : Optional.of(
            new Layout.Volume(
                disk.getCapacityBytes(),
                disk.getFreeBytes(),
                groupBytes,
                new DiskLoad(disk).isFillingUp()));
  }

  private Layout.Group group(CatalogGroup group, List<Placement.Site> active) {
    List<Layout.Replica> replicas =
        view.facts(group).members().stream()
            .map(each -> new Layout.Replica(each.node(), each.votes(), each.chosenUpTo()))
            .toList();
    boolean hasMajority =
        Majority.isReached(
            replicas.stream().filter(Layout.Replica::isVoting).count(), replicas.size());
    long chosen = replicas.stream().mapToLong(Layout.Replica::chosenUpTo).max().orElse(0);
    CatalogMove move = group.getMove();
    long learned =
        move.getTo() == 0 ? chosen : view.replica(move.getTo(), group.getId()).chosenUpTo();
    return new Layout.Group(
        group.getId(),
        group.getName(),
        group.getType(),
        Placement.wantedReplicas(group, active),
        replicas,
        hasMajority ? view.leader(group) : 0,
        group.hasMove()
            ? Optional.of(
                new Layout.Move(move.getFrom(), move.getTo(), learned, Math.max(learned, chosen)))
            : Optional.empty(),
        group.getSize().getBytes(),
        group.hasPin(),
        Optional.of(group.getPreferredZone()).filter(zone -> !zone.isEmpty()));
  }

  /** Names the full nodes, and those that lack room for a group which needs another member. */
  public Stream<String> notesOnSpace(Collection<CatalogGroup> groups) {
    CatalogState state = view.catalog();
    Set<Integer> staying = new LinkedHashSet<>(stayingNodes());
    Supplier<Map<Integer, DiskLoad>> disks =
        Suppliers.memoize(() -> DiskLoad.of(state.allNodes(), state.groups()));
    Stream<String> waiting =
        groups.stream()
            .filter(group -> group.hasSize() && !group.hasMove())
            .filter(group ->
                group.getMembersList().stream().filter(staying::contains).count()
                    < group.getReplicas())
            .sorted(Comparator.comparingLong(group -> -group.getSize().getBytes()))
            .limit(MAX_NOTES)
            .flatMap(group -> nodesWithoutRoom(state, group, staying, disks.get()));
    return Stream.concat(NodeShortages.describe(state).stream(), waiting);
  }

  private static Stream<String> nodesWithoutRoom(
      CatalogState state, CatalogGroup group, Set<Integer> nodes, Map<Integer, DiskLoad> disks) {
    List<Integer> small = new ArrayList<>();
    for (int node : nodes) {
      DiskLoad disk = disks.get(node);
      CatalogNode row = state.node(node);
      boolean isFull = row != null && row.getLacksSpace();
      boolean isSmall = disk != null && disk.hasCapacity() && !disk.fits(group.getSize());
      if ((isFull || isSmall) && !CatalogState.holds(group, node)) {
        small.add(node);
      }
    }
    return small.isEmpty()
        ? Stream.empty()
        : Stream.of(
            String.format(
                "the nodes %s have no room for the group \"%s\"",
                state.labels().ofNodes(small), group.getName()));
  }
}
