package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Answers the liveness and readiness probes, for example of Kubernetes. Thread: any. */
record Probes(Node node) {

  private CompletableFuture<NodeReport> report() {
    return node.control().report(node.self().nodeId(), GroupSelection.NONE);
  }

  /**
   * Says whether the process can continue. If not, it must be restarted. A replica that waits at a
   * failed command would fail there again, and is needed to skip the command. One that is rebuilt
   * would have to begin again.
   */
  CompletableFuture<Response> live() {
    return report()
        .thenApply(report -> {
          int groups = report.statistics().groups().open();
          if (report.isClosing()) {
            return failed("The node is closed.");
          }
          return groups > 0
                  && report.haltedGroups() == groups
                  && node.groups().stream().allMatch(this::needsRestart)
              ? failed("All groups have halted:\n" + problems(report))
              : Response.text(HttpResponseStatus.OK, "live");
        });
  }

  private boolean needsRestart(int group) {
    try {
      return LocalReplica.of(node, group).report().needsRestart();
    } catch (NodeException hasLeft) {
      return true; // It does not keep the process alive.
    }
  }

  /** Answers with {@link Health#isReady}. */
  CompletableFuture<Response> ready() {
    return answer("ready", Health::isReady);
  }

  /** Answers with {@link Health#isFit}. */
  CompletableFuture<Response> fit() {
    return answer("fit", Health::isFit);
  }

  private CompletableFuture<Response> answer(String word, Predicate<Health> passes) {
    return report()
        .thenApply(report -> {
          if (report.isClosing()) {
            return failed("The node is closed.");
          }
          Health health = node.health();
          return passes.test(health)
              ? Response.text(HttpResponseStatus.OK, word)
              : failed(problems(health));
        });
  }

  /** Says whether the node can be stopped without stopping a group. */
  CompletableFuture<Response> stoppable() {
    return node.control()
        .checkStop(node.self().nodeId())
        .thenApply(check ->
            check.isSafe()
                ? Response.text(HttpResponseStatus.OK, check.toString())
                : failed(check.toString()));
  }

  /**
   * Answers with the number of replicas whose state a restart could lose, because their machines
   * run in a dispute. The status is always 200, so that no failure of a proxy can pass for an
   * answer.
   */
  Response disputes() {
    long running =
        node.statistics().repairs().disputed() == 0
            ? 0
            : node.groups().stream().filter(this::runsInDispute).count();
    return Response.text(HttpResponseStatus.OK, Long.toString(running));
  }

  private boolean runsInDispute(int group) {
    try {
      GroupReport report = LocalReplica.of(node, group).report();
      return report.dispute().isPresent()
          && switch (report.state()) {
            case OPENING, SERVING, PAUSED, DISPUTED -> true;
            case WAITING, REBUILDING, ENDED -> false;
          };
    } catch (NodeException hasLeft) {
      return false;
    }
  }

  private static String problems(NodeReport report) {
    return report.problems().stream()
        .map(NodeReport.Problem::text)
        .collect(Collectors.joining("\n"));
  }

  private static String problems(Health health) {
    return health.problems().stream()
        .limit(NodeReport.MAX_PROBLEMS)
        .map(Health.Problem::toString)
        .collect(Collectors.joining("\n"));
  }

  private static Response failed(String why) {
    return Response.text(HttpResponseStatus.SERVICE_UNAVAILABLE, why);
  }
}
