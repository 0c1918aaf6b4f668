package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.util.Labels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Describes one layout of a managed cluster in the rows of the operations {@code zones}, {@code
 * placement} and {@code moves}, for a page that shows them together. Thread: any.
 */
public final class LayoutRows {

  /** How long the target of a move may take to tell which checkpoints it fetches. */
  private static final Duration FETCHES_TIME = Duration.ofSeconds(1);

  private final Layout layout;
  private final Map<Integer, Integer> masters;
  private final Map<Integer, Layout.Host> hosts = new HashMap<>();

  LayoutRows(Layout layout) {
    this(Layout.Excerpt.of(layout));
  }

  /** Creates the rows of all nodes and moves, and of the groups that an excerpt contains. */
  public LayoutRows(Layout.Excerpt excerpt) {
    this.layout = excerpt.layout();
    this.masters = excerpt.masters();
    layout.nodes().forEach(host -> hosts.put(host.member().nodeId(), host));
  }

  /** Returns the present layout; empty if the node is not managed. */
  public static Optional<LayoutRows> of(Node node) {
    return catalogOf(node).map(catalog -> new LayoutRows(catalog.layout()));
  }

  /** Returns the catalog; empty if the node is not managed. */
  public static Optional<Catalog> catalogOf(Node node) {
    try {
      return Optional.of(node.control().catalog());
    } catch (NodeException notManaged) {
      return Optional.empty();
    }
  }

  /** The layout that the rows describe. */
  public Layout layout() {
    return layout;
  }

  /** Returns the sentences on the cluster as a whole. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (layout.isPaused()) {
      notes.add("Moves are paused; \"resume-moves\" ends that.");
    }
    layout.notes().forEach(note -> notes.add("Note: " + note + "."));
    return notes;
  }

  /* Nodes. */

  /** The numbers of groups that concern a node. */
  private static final class Counts {
    int arriving;
    int leaving;

    /** The groups that no other node can take. */
    int unmovable;

    int withoutMajority;

    /** 1 if the catalog is to shrink, which it does only after all other groups have left. */
    int leavingLast;
  }

  /** Returns a row for each node, ordered by zone and address. */
  public List<Row> nodes() {
    Map<Integer, Counts> all = new HashMap<>();
    IntFunction<Counts> of = node -> all.computeIfAbsent(node, first -> new Counts());
    long active = hosts.keySet().stream().filter(this::isActive).count();
    for (Layout.Group group : layout.groups()) {
      group
          .move()
          .ifPresent(move -> {
            of.apply(move.to()).arriving++;
            of.apply(move.from()).leaving++;
          });
      long staying =
          group.replicas().stream().filter(replica -> isActive(replica.nodeId())).count();
      boolean isUnmovable =
          staying == active
              && group.replicas().size() <= group.wantedReplicas()
              && group.move().isEmpty();
      boolean shrinksLast =
          group.id() == Catalog.GROUP && group.replicas().size() > group.wantedReplicas();
      boolean hasMajority = group.hasMajority();
      for (Layout.Replica replica : group.replicas()) {
        Counts counts = of.apply(replica.nodeId());
        counts.unmovable += isUnmovable ? 1 : 0;
        counts.leavingLast += shrinksLast ? 1 : 0;
        counts.withoutMajority += hasMajority ? 0 : 1;
      }
    }
    return layout.nodes().stream()
        .map(host -> row(host, of.apply(host.member().nodeId())))
        .toList();
  }

  private boolean isActive(int node) {
    Layout.Host host = hosts.get(node);
    return host != null && host.state() == Layout.State.ACTIVE;
  }

  private boolean isWitness(int node) {
    Layout.Host host = hosts.get(node);
    return host != null && host.isWitness();
  }

  private Row row(Layout.Host host, Counts counts) {
    Row row =
        new Row()
            .with("zone", host.zone())
            .with("node", host.member().nodeId())
            .with("address", Address.of(host.member()))
            .with("state", host.state())
            .with("up", host.isUp())
            .withFlag("witness", host.isWitness())
            .with("replicas", host.replicas())
            .with("masters", masters.getOrDefault(host.member().nodeId(), 0))
            .with("arriving", counts.arriving)
            .with("leaving", counts.leaving);
    host.volume()
        .ifPresent(volume ->
            row.with("groupBytes", volume.groupBytes())
                .with("freeBytes", volume.freeBytes())
                .with("capacityBytes", volume.capacityBytes())
                .with("fillingUp", volume.isFillingUp()));
    if (host.state() == Layout.State.ACTIVE || host.replicas() == 0) {
      return row;
    }
    List<String> obstacles = new ArrayList<>();
    if (counts.unmovable > 0) {
      obstacles.add(
          "no other node can take "
              + counts.unmovable
              + " of the replicas: start a node, or use \"set-replicas\"");
    }
    if (counts.withoutMajority > 0) {
      obstacles.add(
          "the groups of " + counts.withoutMajority + " of the replicas have no majority");
    }
    boolean isStuck =
        counts.unmovable > 0 && counts.unmovable + counts.leavingLast >= host.replicas();
    return row.with("stuck", layout.isPaused() || isStuck).with("obstacle", obstacles);
  }

  /* Groups. */

  private static long voting(Layout.Group group) {
    return group.replicas().stream().filter(Layout.Replica::isVoting).count();
  }

  /**
   * Returns some groups, ordered by id.
   *
   * @param search the id of a group, or a part of its name, ignoring case
   */
  public Stream<Layout.Group> find(String search, boolean onlyLacking) {
    String part = search.strip().toLowerCase(Locale.ROOT);
    return layout.groups().stream()
        .filter(group -> !onlyLacking || group.lacksReplicas())
        .filter(group ->
            group.name().toLowerCase(Locale.ROOT).contains(part)
                || (group.id() == Catalog.GROUP
                    && List.of("catalog", Labels.CATALOG_NAME).contains(part))
                || part.equals(Integer.toString(group.id())));
  }

  /** Returns the row of a group. Its lists have an element for each member, ordered by zone. */
  public Row placement(Layout.Group group) {
    List<Layout.Replica> replicas =
        group.replicas().stream()
            .sorted(
                Comparator.comparing((Layout.Replica replica) -> zone(replica.nodeId()))
                    .thenComparing(replica -> address(replica.nodeId())))
            .toList();
    List<Integer> members = replicas.stream().map(Layout.Replica::nodeId).toList();
    Row row =
        named(group)
            .with("type", group.type())
            .with("bytes", group.bytes())
            .with("pinned", group.isPinned())
            .with("wanted", group.wantedReplicas())
            .with("voting", voting(group))
            .with("majority", group.hasMajority())
            .with("members", members)
            .with("addresses", members.stream().map(this::address).toList())
            .with("zones", members.stream().map(this::zone).toList())
            .with("witnesses", MemberRoles.of(members, this::isWitness).witnesses())
            .with(
                "absent",
                replicas.stream()
                    .filter(replica -> !replica.isVoting())
                    .map(Layout.Replica::nodeId)
                    .toList());
    if (group.master() != 0) {
      row.with("master", group.master());
    }
    group.preferredZone().ifPresent(zone -> row.with("preferredZone", zone));
    group.move().ifPresent(move -> addEnds(row, move));
    return row;
  }

  private static Row named(Layout.Group group) {
    return new Row().with("group", group.id()).with("name", group.name());
  }

  private void addEnds(Row row, Layout.Move move) {
    if (move.from() != 0) {
      row.with("from", move.from()).with("fromAddress", address(move.from()));
    }
    if (move.to() != 0) {
      row.with("to", move.to()).with("toAddress", address(move.to()));
    }
  }

  /** A member that an operator has added need not be in the catalog. */
  private String address(int node) {
    Layout.Host host = hosts.get(node);
    return host == null ? "node " + node : Address.of(host.member()).toString();
  }

  private String zone(int node) {
    Layout.Host host = hosts.get(node);
    return host == null ? "" : host.zone();
  }

  /* Moves. */

  /**
   * Returns a row for each of the first moves. Heartbeats do not tell how much of a checkpoint has
   * arrived, so the targets that lag are asked.
   */
  public CompletableFuture<List<Row>> moves(ClusterControl control, int most) {
    Map<Integer, CompletableFuture<List<Row>>> asked = new HashMap<>();
    List<CompletableFuture<Row>> rows = new ArrayList<>();
    for (Layout.Group group :
        layout.groups().stream().filter(each -> each.move().isPresent()).limit(most).toList()) {
      Layout.Move move = group.move().orElseThrow();
      CompletableFuture<List<Row>> fetches =
          move.learnedUpTo() < move.chosenUpTo()
              ? asked.computeIfAbsent(move.to(), target -> fetches(control, target))
              : CompletableFuture.completedFuture(List.of());
      rows.add(fetches.thenApply(all -> row(group, move, all)));
    }
    return Completions.results(rows.stream());
  }

  /** Without an answer, the rows show the progress that the heartbeats have told. */
  private static CompletableFuture<List<Row>> fetches(ClusterControl control, int target) {
    CompletableFuture<List<Row>> fetches =
        control
            .on(target)
            .run("fetches", List.of())
            .thenApply(rows -> rows.stream().map(Row::new).toList())
            .exceptionally(unanswered -> List.of());
    return CallClock.of(control).completeAfter(FETCHES_TIME, fetches, List.of());
  }

  private Row row(Layout.Group group, Layout.Move move, List<Row> fetches) {
    Row row = named(group);
    addEnds(row, move);
    row.with("learnedUpTo", move.learnedUpTo()).with("chosenUpTo", move.chosenUpTo());
    for (Row fetch : fetches) {
      if (fetch.is("group", group.id())) {
        long done = fetch.number("fetchedBytes");
        long total = fetch.number("totalBytes");
        return row.with("step", "CHECKPOINT")
            .with("percent", 100 * done / Math.max(1, total))
            .with("fetchedBytes", done)
            .with("totalBytes", total);
      }
    }
    return move.learnedUpTo() < move.chosenUpTo()
        ? row.with("step", "LOG").with("percent", 100 * move.learnedUpTo() / move.chosenUpTo())
        : row.with("step", "MEMBERS").with("percent", 100);
  }
}
