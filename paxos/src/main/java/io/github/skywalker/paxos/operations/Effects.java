package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.codec.Members;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The longer effects of the table {@link Operations}: they call a node, and make rows. */
final class Effects {

  private Effects() {}

  /* Reports. */

  /** Describes all nodes. It uses their reports. */
  static CompletableFuture<List<Row>> status(Node node) {
    List<CompletableFuture<Row>> rows = new ArrayList<>();
    IntPredicate isWitness = Witnesses.knownTo(node);
    for (Member member : node.control().nodes()) {
      Row row =
          new Row()
              .with("node", member.nodeId())
              .with("address", Views.withoutId(member.toString()))
              .withFlag("witness", isWitness.test(member.nodeId()));
      rows.add(
          node.control()
              .report(member.nodeId(), ClusterControl.GroupSelection.NONE)
              .handle((report, failure) ->
                  failure == null
                      ? add(row, report)
                      : row.with("state", "MISSING")
                          .with("problem", List.of(Request.reason(failure)))));
    }
    return Completions.results(rows.stream());
  }

  private static Row add(Row row, NodeReport report) {
    return row.with(
            "state", report.isClosing() ? "CLOSING" : report.isReady() ? "READY" : "PROBLEM")
        .with("version", report.libraryVersion())
        .with("groups", report.statistics().groups().open())
        .with("masters", report.statistics().groups().led())
        .with("problem", report.problems().stream().map(NodeReport.Problem::text).toList())
        .with("warning", report.warnings())
        .withAny("notes", report.notes());
  }

  static Row health(Node node) {
    Health health = node.health();
    return of(node)
        .withFlag("witness", Witnesses.isOne(node))
        .with("ready", health.isReady())
        .with("problem", health.problems())
        .with("warning", health.warnings());
  }

  /** Returns a value for each group of a node, except those that leave the node meanwhile. */
  static <T> List<T> ofEachGroup(Node node, IntFunction<T> read) {
    List<T> all = new ArrayList<>();
    for (int group : node.groups()) {
      try {
        all.add(read.apply(group));
      } catch (NodeException notOpen) {
        if (node.groups().contains(group)) {
          throw notOpen;
        }
      }
    }
    return all;
  }

  static List<GroupReport> reports(Node node) {
    return ofEachGroup(node, group -> LocalReplica.of(node, group).report());
  }

  static List<Row> groups(Node node) {
    Map<Integer, String> problems = new HashMap<>();
    for (Health.Problem problem : node.health().problems()) {
      problem.groups().forEach(group -> problems.put(group, problem.reason()));
    }
    List<Row> rows = new ArrayList<>();
    for (GroupReport report : reports(node)) {
      int group = report.group();
      Row row = new Row().with("group", group);
      report.master().ifPresent(master -> row.with("master", master.member().nodeId()));
      rows.add(
          row.with("members", Members.idsOf(report.membership()))
              .with("chosenUpTo", report.chosenUpTo())
              .with("checkpoint", report.checkpointInstance())
              .with("problem", problems.getOrDefault(group, "")));
    }
    return rows;
  }

  static Row progress(Node node, int group) {
    GroupReport report = LocalReplica.of(node, group).report();
    Row row =
        new Row()
            .with("group", group)
            .with("node", report.nodeId())
            .with("state", report.state())
            .with("phase", report.phase())
            .with("isMember", report.membership().contains(report.nodeId()))
            .with("isMaster", report.isMaster())
            .withFlag("witness", Witnesses.isOne(node))
            .with("chosenUpTo", report.chosenUpTo())
            .with("appliedUpTo", report.appliedUpTo())
            .with("checkpoint", report.checkpointInstance())
            .with("log", report.logInstances())
            .with("pending", report.pendingProposals())
            .with("libraryVersion", report.libraryVersion());
    report.master().ifPresent(master -> row.with("master", master.member().nodeId()));
    addFetch(row, report);
    report.haltReason().ifPresent(reason -> row.with("halted", reason));
    return row;
  }

  static List<Row> fetches(Node node) {
    return reports(node).stream()
        .filter(report -> report.fetching().isPresent())
        .map(report -> addFetch(of(node).with("group", report.group()), report))
        .toList();
  }

  private static Row addFetch(Row row, GroupReport report) {
    report
        .fetching()
        .ifPresent(fetching ->
            row.with("fetchingFrom", fetching.fromNode())
                .with("fetchedBytes", fetching.doneBytes())
                .with("totalBytes", fetching.totalBytes()));
    return row;
  }

  static Row formats(Node node, Formats formats) {
    return of(node)
        .with("format", formats.used())
        .with("newest", formats.newest())
        .with("finalized", formats.isFinalized());
  }

  static Row master(Node node, int group) {
    Row row = new Row().with("group", group);
    LocalReplica.of(node, group)
        .master()
        .ifPresent(master ->
            row.with("master", master.member().nodeId())
                .with("address", master.member())
                .with("version", master.version()));
    return row;
  }

  static List<Row> members(Node node) {
    IntPredicate isWitness = Witnesses.knownTo(node);
    return ofEachGroup(
        node, group -> members(group, LocalReplica.of(node, group).cluster(), isWitness));
  }

  private static Row members(int group, Cluster cluster, IntPredicate isWitness) {
    return new Row()
        .with("group", group)
        .with("version", cluster.membership().version())
        .with("member", cluster.members())
        .with("follower", cluster.followers())
        .with(
            "witnesses",
            Stream.concat(cluster.members().stream(), cluster.followers().stream())
                .map(Member::nodeId)
                .filter(isWitness::test)
                .toList());
  }

  static CompletableFuture<List<Row>> canStop(Node node, int id) {
    Row row = new Row().with("node", id);
    return node.control()
        .checkStop(id)
        .thenApply(
            check -> List.of(row.with("safe", check.isSafe()).with("obstacle", check.obstacles())));
  }

  /* Changes. */

  /** Changes the members of all static groups. */
  static CompletableFuture<List<Row>> changeMembers(Node node, MembershipChange change) {
    return node.control()
        .changeEverywhere(change)
        .thenCompose(results -> {
          List<Row> rows = changes(results, Row::new);
          if (LayoutRows.catalogOf(node).isEmpty()) {
            return CompletableFuture.completedFuture(rows);
          }
          if (rows.isEmpty()) {
            return ManagedMembers.change(CatalogEffects.joinedCatalog(node), change);
          }
          String note =
              "This concerns only the static groups. The cluster chooses the members of managed"
                  + " groups itself: start a node to add it, and use \"drain\" to remove one.";
          return CompletableFuture.completedFuture(withNotes(rows, List.of(note)));
        });
  }

  static CompletableFuture<List<Row>> checkpoints(Node node, Request request) {
    List<CompletableFuture<Row>> rows = new ArrayList<>();
    for (int group : request.groupsOf(node)) {
      Row row = new Row().with("group", group).with("node", node.self().nodeId());
      rows.add(
          node.control()
              .local()
              .checkpoint(group)
              .handle((instance, failure) ->
                  failure == null
                      ? row.with("checkpoint", instance)
                      : row.with("failed", Request.reason(failure))));
    }
    return Completions.results(rows.stream());
  }

  /** Removes a group from a node that is no member. A member may hold the last copy of the data. */
  static CompletableFuture<ControlResult> removeGroup(Node node, int group) {
    int self = node.self().nodeId();
    // The node refuses a managed group itself, with other advice.
    if (CatalogEffects.group(node, group).isEmpty()
        && node.groups().contains(group)
        && LocalReplica.of(node, group).membership().contains(self)) {
      return CompletableFuture.completedFuture(
          ControlResult.of(
              Status.CONFLICT,
              String.format(
                  "node %s is a member of the group. Remove it from the membership first",
                  Names.of(node))));
    }
    return node.control()
        .local()
        .removeGroup(group)
        .thenApply(done -> ControlResult.of(Status.OK, ""))
        .exceptionally(ControlResult::ofFailure);
  }

  /**
   * Updates the addresses. The rows name the full members, each of which must run the operation.
   */
  static CompletableFuture<List<Row>> updateAddresses(Node node) {
    IntPredicate isWitness = Witnesses.knownTo(node);
    return node.control()
        .local()
        .updateAddresses()
        .thenApply(results ->
            changes(results, () -> of(node)).stream()
                .map(row -> row.with("member", fullMembers(node, row, isWitness)))
                .toList());
  }

  private static List<Member> fullMembers(Node node, Row group, IntPredicate isWitness) {
    return LocalReplica.of(node, (int) group.number("group")).membership().members().stream()
        .filter(member -> !isWitness.test(member.nodeId()))
        .toList();
  }

  /** Returns a row for the membership change in each group. A missing version is 0. */
  static List<Row> changes(SortedMap<Integer, ControlResult> results, Supplier<Row> start) {
    List<Row> rows = new ArrayList<>();
    results.forEach((group, result) ->
        rows.add(
            start
                .get()
                .with("group", group)
                .with("status", result.status())
                .with("version", result.membershipVersion().orElse(0))
                .with("detail", result.detail())));
    return rows;
  }

  /** Makes a call in some groups at the same time, and returns a row for each. */
  static CompletableFuture<List<Row>> inGroups(
      Collection<Integer> groups, IntFunction<CompletableFuture<ControlResult>> call) {
    return Completions.results(
        groups.stream()
            .map(id ->
                call.apply(id).thenApply(result -> add(new Row().with("group", id), result))));
  }

  /** Like {@link #inGroups}, and each row names the node. */
  static CompletableFuture<List<Row>> onThisNode(
      Node node, Collection<Integer> groups, IntFunction<CompletableFuture<ControlResult>> call) {
    int self = node.self().nodeId();
    return inGroups(groups, call)
        .thenApply(rows -> rows.stream().map(row -> row.with("node", self)).toList());
  }

  /** In a managed cluster, the row has the address of the member, also if its id was chosen. */
  static CompletableFuture<List<Row>> moveMaster(Node node, int group, int member) {
    Row row = new Row().with("group", group).with("node", member);
    Optional.ofNullable(Names.labelsOf(node).node(member))
        .ifPresent(address -> row.with("nodeAddress", address));
    return node.control().moveMaster(group, member).thenApply(result -> List.of(add(row, result)));
  }

  static Row add(Row row, ControlResult result) {
    row.with("status", result.status()).with("detail", result.detail());
    return result.master().map(master -> row.with("address", master)).orElse(row);
  }

  /** Appends a row for each sentence that concerns a result as a whole. */
  static List<Row> withNotes(List<Row> rows, List<String> notes) {
    return Stream.concat(rows.stream(), notes.stream().map(note -> new Row().with("note", note)))
        .toList();
  }

  private static Row of(Node node) {
    return new Row().with("node", node.self().nodeId());
  }
}
