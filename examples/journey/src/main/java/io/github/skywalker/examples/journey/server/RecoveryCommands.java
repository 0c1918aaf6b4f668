package io.github.skywalker.examples.journey.server;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.operations.Names;
import io.github.skywalker.paxos.operations.Request;
import java.util.concurrent.CompletableFuture;

/** Executes the JOURNEY commands of {@code journey recover-group}. Thread: any. */
record RecoveryCommands(Node node) {

  /** Returns a line for each group without a majority. */
  CompletableFuture<Reply> outages() {
    return catalog()
        .outages()
        .thenApply(all -> Reply.lines(all.stream().map(RecoveryCommands::line).toList()))
        .exceptionally(RecoveryCommands::error);
  }

  private static String line(Catalog.Outage outage) {
    return new Fields()
        .with("group", outage.group())
        .with("name", outage.name())
        .with("survivor", outage.survivor())
        .with("chosenUpTo", outage.chosenUpTo())
        .with("reportedUpTo", outage.reportedUpTo())
        .toString();
  }

  /** Recovers a group, and returns its new id. */
  CompletableFuture<Reply> recover(String group, String stoppedNodes) {
    Integer id = Ints.tryParse(group);
    if (id == null || id < 0) {
      throw new IllegalArgumentException("Expected the id of a group; got " + group);
    }
    Catalog catalog = catalog();
    return CompletableFuture.completedFuture(stoppedNodes)
        .thenCompose(words -> catalog.recoverGroup(id, Names.nodesOf(node, words)))
        .thenApply(next -> Reply.number(next))
        .exceptionally(RecoveryCommands::error);
  }

  private Catalog catalog() {
    if (!ClusterBackup.isManaged(node)) {
      throw new IllegalArgumentException(
          "the servers were started with --members; use \"journey recover\"");
    }
    return node.control().catalog();
  }

  private static Reply error(Throwable failure) {
    return Reply.error("ERR " + MachineExceptions.show(Request.reason(failure)));
  }
}
