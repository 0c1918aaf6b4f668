package io.github.skywalker.examples.saber.server;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.ensemble.Servers;
import io.github.skywalker.examples.saber.machine.Commands;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Changes the replicated list of servers. */
record ServerList(Node node) {

  Set<Integer> members() {
    return LocalReplica.of(node, Shared.GROUP).membership().members().stream()
        .map(Servers::idOf)
        .collect(Collectors.toSet());
  }

  /** Returns the lines of the members that are known to be witnesses, but are not listed so. */
  Map<Integer, String> unlistedWitnesses(Map<Integer, String> listed) {
    return LocalReplica.of(node, Shared.GROUP).membership().members().stream()
        .filter(member -> node.control().isWitness(member.nodeId()))
        .filter(member -> !SaberMachine.isWitness(listed.getOrDefault(Servers.idOf(member), "")))
        .collect(
            Collectors.toMap(Servers::idOf, member -> ServerLine.ofWitness(member).addresses()));
  }

  /** Lists the present members, sets some addresses, and removes some observers. */
  CompletableFuture<ProposeResult> publish(Map<Integer, String> addresses, Set<Integer> leaving) {
    return node.propose(Shared.GROUP, Commands.list(members(), addresses, leaving));
  }
}
