package io.github.skywalker.paxos.operations;

import static io.github.skywalker.paxos.operations.Definition.define;
import static io.github.skywalker.paxos.operations.Parameter.GROUP;
import static io.github.skywalker.paxos.operations.Parameter.ID;

import io.github.skywalker.api.Dispute;
import java.util.ArrayList;
import java.util.List;

/** The entries of the table {@link Operations} for replicas with different states. */
final class DisputeOperations {
  private DisputeOperations() {}

  static List<Operation> all() {
    Operation report =
        define("dispute", "Prints the digests of a group whose replicas differ.")
            .reads((node, request) ->
                node.control()
                    .dispute(request.number(GROUP))
                    .thenApply(found -> found.map(DisputeOperations::rows).orElse(List.of())))
            .takes(GROUP)
            .withShards(ShardUse.EACH)
            .onFullNodes()
            .shows(ShardRequests.oneByOne(DisputeOperations::describe));
    return List.of(
        report,
        define("resolve-dispute", "Names the node with the right state of a group.")
            .changes((node, request) ->
                Effects.inGroups(
                    List.of(request.number(GROUP)),
                    group -> node.control().resolveDispute(group, request.number(ID))))
            .takes(GROUP, ID)
            .refusesShards("another node may have the right state in each. \"dispute\" lists them")
            .onFullNodes()
            .previewedBy(report)
            .warns(
                "Each other replica of group {group} will lose its state, and get that of node"
                    + " {id}.")
            .confirms(
                "The decision is in the log. \"status\" shows the replicas that still fetch the"
                    + " state.",
                "The dispute is not resolved"));
  }

  /** Returns a row for the comparison, and one for each replica. */
  private static List<Row> rows(Dispute found) {
    List<Row> rows = new ArrayList<>();
    rows.add(
        new Row()
            .with("group", found.group())
            .with("instance", found.instance())
            .with("machine", found.machineId()));
    for (Dispute.Replica each : found.replicas()) {
      rows.add(
          new Row()
              .with("node", each.nodeId())
              .with("digest", each.digest())
              .with("minority", each.isInMinority())
              .with("loadedCheckpoint", each.hasLoadedCheckpoint())
              .with("release", each.release()));
    }
    return rows;
  }

  private static String describe(Request request, List<Row> rows) {
    String group = request.text(GROUP);
    if (rows.isEmpty()) {
      return "No different digests are known in group " + group + ".\n";
    }
    String difference =
        rows.size() == 1
            ? "The states of group "
                + group
                + " have differed. The next comparison shows the digests.\n"
            : Views.sentences(
                    "The states of machine {machine} of group {group} differ after instance"
                        + " {instance}.",
                    rows.subList(0, 1))
                + Views.table(
                    rows.subList(1, rows.size()),
                    "node",
                    "digest",
                    "minority",
                    "loadedCheckpoint:loaded a checkpoint",
                    "release");
    return difference
        + "A majority can be wrong. A backup through the admin port of a node has the state of that"
        + " node.\n"
        + "Correct the cause, and name the right state with \"resolve-dispute "
        + group
        + " NODE\".\n";
  }
}
