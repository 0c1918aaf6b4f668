package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeReport;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Answers the liveness and readiness probes, for example of Kubernetes. Thread: any. */
record Probes(Node node) {

  private CompletableFuture<NodeReport> report() {
    return node.control().report(node.self().nodeId(), GroupSelection.NONE);
  }

  /** Says whether the process can continue. If not, it must be restarted. */
  CompletableFuture<Response> live() {
    return report()
        .thenApply(
            report -> {
              int groups = report.statistics().groups().open();
              if (report.isClosing()) {
                return failed("The node is closed.");
              }
              return groups > 0 && report.haltedGroups() == groups
                  ? failed("All groups have halted:\n" + problems(report))
                  : Response.text(HttpResponseStatus.OK, "live");
            });
  }

  /** Says whether the node can serve all its groups. */
  CompletableFuture<Response> ready() {
    return report()
        .thenApply(
            report -> {
              if (report.isClosing()) {
                return failed("The node is closed.");
              }
              return report.isReady()
                  ? Response.text(HttpResponseStatus.OK, "ready")
                  : failed(problems(report));
            });
  }

  /** Says whether the node can be stopped without stopping a group. */
  CompletableFuture<Response> stoppable() {
    return node.control()
        .checkStop(node.self().nodeId())
        .thenApply(
            check ->
                check.isSafe()
                    ? Response.text(HttpResponseStatus.OK, check.toString())
                    : failed(check.toString()));
  }

  private static String problems(NodeReport report) {
    return report.problems().stream()
        .map(NodeReport.Problem::text)
        .collect(Collectors.joining("\n"));
  }

  private static Response failed(String why) {
    return Response.text(HttpResponseStatus.SERVICE_UNAVAILABLE, why);
  }
}
