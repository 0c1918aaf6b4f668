package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.codec.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Tells witnesses from full nodes, for the operations that show roles or need state machines. */
final class Witnesses {

  private Witnesses() {}

  static boolean isOne(Node node) {
    return node.control().isWitness(node.self().nodeId());
  }

  /** Returns a test for the witnesses that a node knows from its connections or its catalog. */
  static IntPredicate knownTo(Node node) {
    Set<Integer> listed = new HashSet<>();
    LayoutRows.of(node).stream()
        .flatMap(rows -> rows.layout().nodes().stream())
        .filter(Layout.Host::isWitness)
        .forEach(host -> listed.add(host.member().nodeId()));
    return id -> listed.contains(id) || node.control().isWitness(id);
  }

  static NodeException refusal(Node witness, Operation operation) {
    return new NodeException(
        Status.INVALID_NODE,
        "node "
            + Names.of(witness)
            + " is a witness, which only votes. Run \""
            + operation.name()
            + "\" on a full node");
  }

  /** Returns a full node that answers: a member of the managed group, or of any of the witness. */
  static CompletableFuture<Integer> findFullNode(Node witness, Optional<Layout.Group> managed) {
    Stream<Integer> members =
        managed.isPresent()
            ? managed.get().replicas().stream().map(Layout.Replica::nodeId)
            : Effects.ofEachGroup(witness, its -> LocalReplica.of(witness, its).membership())
                .stream()
                .flatMap(all -> Members.idsOf(all).stream());
    IntPredicate isWitness = knownTo(witness);
    return firstThatAnswers(witness, members.distinct().filter(id -> !isWitness.test(id)).toList());
  }

  private static CompletableFuture<Integer> firstThatAnswers(Node witness, List<Integer> nodes) {
    if (nodes.isEmpty()) {
      return Completions.failed(
          Status.UNAVAILABLE,
          "node " + Names.of(witness) + " is a witness, and no full member answers it");
    }
    return witness
        .control()
        .report(nodes.get(0), GroupSelection.NONE)
        .thenApply(report -> nodes.get(0))
        .exceptionallyCompose(silent -> firstThatAnswers(witness, nodes.subList(1, nodes.size())));
  }
}
