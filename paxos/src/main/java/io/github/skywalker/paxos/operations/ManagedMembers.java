package io.github.skywalker.paxos.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a change of members in a managed cluster, with calls of its catalog. A node that
 * joins takes replicas, and a node that leaves is drained. A group with a replica on every node
 * keeps that property, as a static group would.
 *
 * <p>The moves happen later. Until they have ended, the result has the status {@link
 * Status#NOT_CAUGHT_UP} and the field "awaits", and the caller repeats the change.
 */
final class ManagedMembers {

  private final Catalog catalog;
  private final Layout layout;
  private final @Nullable Member joining;

  /** The id of the node that leaves; 0 if none does. */
  private final int leaving;

  /** False for a replacement, which keeps the numbers of replicas. */
  private final boolean resizes;

  /** The nodes that take replicas after the change. */
  private final List<Layout.Host> staying;

  private ManagedMembers(Catalog catalog, @Nullable Member joining, int leaving, boolean resizes) {
    this.catalog = catalog;
    this.layout = catalog.layout();
    this.joining = joining;
    this.leaving = leaving;
    this.resizes = resizes;
    this.staying =
        layout.nodes().stream()
            .filter(host -> host.state() == Layout.State.ACTIVE || isJoining(host))
            .filter(host -> host.member().nodeId() != leaving)
            .toList();
  }

  /**
   * Makes the calls that a change still needs, and returns a row for each group.
   *
   * @throws NodeException if the change is refused; nothing is changed then
   */
  static CompletableFuture<List<Row>> change(Catalog catalog, MembershipChange change) {
    ManagedMembers members =
        switch (change) {
          case MembershipChange.Add(Member member) -> new ManagedMembers(catalog, member, 0, true);
          case MembershipChange.Remove(int node) -> new ManagedMembers(catalog, null, node, true);
          case MembershipChange.Replace(int node, Member by) ->
              new ManagedMembers(catalog, by, node == by.nodeId() ? 0 : node, false);
        };
    return members.run();
  }

  private boolean isJoining(Layout.Host host) {
    return joining != null && host.member().nodeId() == joining.nodeId();
  }

  private Optional<Layout.Host> host(int id) {
    return layout.nodes().stream().filter(host -> host.member().nodeId() == id).findFirst();
  }

  private CompletableFuture<List<Row>> run() {
    if (joining != null && !runs(joining)) {
      String detail =
          "node " + joining + " does not run in this cluster. Start it, and repeat the command";
      return completedFuture(
          List.of(
              Effects.add(new Row(), ControlResult.of(Status.NOT_CAUGHT_UP, detail))
                  .with("awaits", "node")));
    }
    List<Layout.Group> resized =
        layout.groups().stream().filter(group -> wanted(group) != group.wantedReplicas()).toList();
    check(!resized.isEmpty());
    CompletableFuture<Void> calls = completedFuture(null);
    if (joining != null && hasState(joining.nodeId(), Layout.State.DRAINING)) {
      int id = joining.nodeId();
      calls = calls.thenCompose(done -> catalog.undrain(id));
    }
    if (hasState(leaving, Layout.State.ACTIVE)) { // First, so that no other replica is removed.
      calls = calls.thenCompose(done -> catalog.drain(leaving));
    }
    for (Layout.Group group : resized) {
      calls = calls.thenCompose(done -> catalog.setReplicas(group.name(), wanted(group)));
    }
    return calls.thenApply(done -> rows());
  }

  private boolean hasState(int id, Layout.State state) {
    return host(id).filter(host -> host.state() == state).isPresent();
  }

  /** Returns whether a node is up. Throws if the cluster knows its id or address otherwise. */
  private boolean runs(Member node) {
    for (Layout.Host host : layout.nodes()) {
      boolean hasId = host.member().nodeId() == node.nodeId();
      if (host.isUp() && hasId != Address.of(host.member()).equals(Address.of(node))) {
        throw new NodeException(
            Status.INVALID_NODE,
            "The cluster has the node "
                + host.member()
                + ", not "
                + node
                + ". Name it in that way");
      }
    }
    return host(node.nodeId()).filter(Layout.Host::isUp).isPresent();
  }

  /** Returns the number of replicas that a group should have after the change. */
  private int wanted(Layout.Group group) {
    int present = group.wantedReplicas();
    if (!resizes || group.id() == Catalog.GROUP) {
      return present;
    }
    if (joining != null) {
      return present == staying.size() - 1 ? Math.min(present + 1, Catalog.MAX_REPLICAS) : present;
    }
    return host(leaving).isPresent() ? Math.min(present, staying.size()) : present;
  }

  private void check(boolean changesNumbers) {
    if (staying.stream().allMatch(Layout.Host::isWitness)) {
      throw new NodeException(
          Status.CONFLICT, "No other full node takes replicas. Start a node first");
    }
    if (layout.isPaused() && !layout.groups().stream().allMatch(this::isDone)) {
      throw new NodeException(Status.CONFLICT, "Moves are paused. Run \"resume-moves\" first");
    }
    if (changesNumbers && layout.nodes().stream().anyMatch(Layout.Host::isWitness)) {
      throw new NodeException(
          Status.CONFLICT,
          "The cluster has a witness, so the command does not change the numbers of replicas. Use"
              + " \"set-replicas\" and \"drain\"");
    }
    if (changesNumbers
        && !Majority.isReached(
            staying.stream().filter(Layout.Host::isUp).count(), staying.size())) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "The running nodes would be no majority after the change. Start the nodes that are down");
    }
  }

  /** Whether the node that joins must get a replica of a group. */
  private boolean needsJoiningNode(Layout.Group group) {
    return joining != null && group.id() != Catalog.GROUP && wanted(group) >= staying.size();
  }

  private boolean isDone(Layout.Group group) {
    if (leaving != 0
        && (group.hasMember(leaving)
            || group.move().filter(move -> move.to() == leaving).isPresent())) {
      return false;
    }
    // The joining node may have got the replica of another node, which then needs a new one.
    int joiner = joining == null ? 0 : joining.nodeId();
    return !needsJoiningNode(group)
        || (staying.stream()
                .allMatch(host -> !host.isUp() || group.hasMember(host.member().nodeId()))
            && group.replicas().stream()
                .anyMatch(replica -> replica.nodeId() == joiner && replica.isVoting()));
  }

  private List<Row> rows() {
    Labels labels = RowLabels.of(catalog);
    SortedMap<Integer, ControlResult> results = new TreeMap<>();
    for (Layout.Group group : layout.groups()) {
      results.put(
          group.id(),
          isDone(group)
              ? ControlResult.of(Status.OK, "has the members " + labels.ofNodes(members(group)))
              : ControlResult.of(
                  Status.NOT_CAUGHT_UP,
                  group.hasMajority() ? "waits for a move" : "waits for a majority"));
    }
    List<Row> rows = Effects.changes(results, Row::new);
    rows.stream().filter(row -> !Operation.isOk(row)).forEach(row -> row.with("awaits", "moves"));
    List<String> notes = new ArrayList<>(new LayoutRows(layout).notes());
    if (leaving != 0 && host(leaving).isEmpty()) {
      notes.add(Names.unknownNode(Integer.toString(leaving)).getMessage() + ".");
    }
    if (joining != null
        && resizes
        && layout.groups().stream()
            .anyMatch(group -> group.id() != Catalog.GROUP && !needsJoiningNode(group))) {
      notes.add(
          "Groups that are not on all other nodes keep their numbers of replicas, and the node gets"
              + " its share of them. \"set-replicas\" changes a number.");
    }
    return Effects.withNotes(rows, notes);
  }

  private static List<Integer> members(Layout.Group group) {
    return group.replicas().stream().map(Layout.Replica::nodeId).toList();
  }
}
