package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.CallClock;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;

/**
 * Completes the result of {@code changeEverywhere} with the groups that are open only on connected
 * nodes. It changes nothing in them, but asks those nodes whether the groups still lack the change.
 * An object serves one call. Thread: any, one at a time.
 */
final class OtherGroups {

  private final ClusterControl control;
  private final Executor callbacks;
  private final IntPredicate isManaged;

  /** The ids of the members of each group, as the first node that hosts it has reported them. */
  private final Map<Integer, List<Integer>> members = new HashMap<>();

  OtherGroups(ClusterControl control, Executor callbacks, IntPredicate isManaged) {
    this.control = control;
    this.callbacks = callbacks;
    this.isManaged = isManaged;
  }

  /** Returns the results of this node's groups together with one for each other group. */
  CompletableFuture<SortedMap<Integer, ControlResult>> addResults(
      SortedMap<Integer, ControlResult> own, MembershipChange change) {
    SortedMap<Integer, SortedSet<Integer>> hosts = new TreeMap<>(control.otherGroups());
    hosts.keySet().removeIf(isManaged::test);
    boolean isClosed = own.values().stream().anyMatch(result -> result.status() == Status.STOPPED);
    if (hosts.isEmpty() || isClosed) {
      return CompletableFuture.completedFuture(own);
    }
    CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);
    for (int node : hosts.values().stream().map(Collections::min).distinct().toList()) {
      asked = asked.thenCompose(nothing -> ask(node, 0));
    }
    CompletableFuture<SortedMap<Integer, ControlResult>> all = new CompletableFuture<>();
    var _ =
        asked.thenRun(() -> {
          hosts.forEach(
              (group, nodes) -> own.merge(group, result(group, nodes, change), OtherGroups::worse));
          complete(all, own);
        });
    return all;
  }

  /** Chooses one result for two different groups with the same id. */
  private static ControlResult worse(ControlResult own, ControlResult other) {
    return own.status() != Status.OK || other.status() == Status.OK ? own : other;
  }

  private void complete(
      CompletableFuture<SortedMap<Integer, ControlResult>> future,
      SortedMap<Integer, ControlResult> results) {
    Duration limit = Duration.ofSeconds(ControlChannel.ANSWER_SECONDS);
    // The node may close meanwhile, and then runs no more callbacks.
    var _ = CallClock.of(control).completeAfter(limit, future, results);
    callbacks.execute(() -> future.complete(results));
  }

  /**
   * Reads the groups of a node from a position on. The members stay unknown if it does not answer.
   */
  private CompletableFuture<Void> ask(int node, int first) {
    int next = first + ClusterControl.MAX_SHOWN_GROUPS;
    return control
        .report(node, new ClusterControl.GroupSelection("", first, ClusterControl.MAX_SHOWN_GROUPS))
        .thenCompose(report -> {
          report.shownGroups().forEach(each -> members.putIfAbsent(each.group(), each.members()));
          return next < report.foundGroups()
              ? ask(node, next)
              : CompletableFuture.completedFuture(null);
        })
        .exceptionally(unanswered -> null);
  }

  private ControlResult result(int group, SortedSet<Integer> hosts, MembershipChange change) {
    String where = "a group with this id is open only on nodes " + hosts;
    List<Integer> ids = members.getOrDefault(group, List.of());
    if (!ids.isEmpty() && !isMissing(change, ids)) {
      return ControlResult.of(Status.OK, where + ". It needs no change: its members are " + ids);
    }
    String state =
        ids.isEmpty() ? "its members are unknown" : "was not changed: its members are " + ids;
    return ControlResult.of(
        Status.INVALID_NODE,
        where + ", and " + state + ". Repeat the change on one of these nodes");
  }

  private static boolean isMissing(MembershipChange change, List<Integer> ids) {
    return switch (change) {
      case MembershipChange.Add(Member member) -> !ids.contains(member.nodeId());
      case MembershipChange.Remove(int node) -> ids.contains(node);
      case MembershipChange.Replace(int node, _) -> ids.contains(node);
    };
  }
}
