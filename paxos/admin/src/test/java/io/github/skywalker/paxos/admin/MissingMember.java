package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.ProposeResult;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * The control of a real node, with another member that sends no report.
 *
 * @param why the reason for which there is no report
 */
record MissingMember(ClusterControl real, Member missing, Throwable why) implements ClusterControl {

  /** Returns a node whose cluster seems to have another member. */
  static Node addTo(Node node, Member missing, Throwable why) {
    ClusterControl control = new MissingMember(node.control(), missing, why);
    return (Node)
        Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (self, method, arguments) -> {
              if (method.getName().equals("control")) {
                return control;
              }
              try {
                return method.invoke(node, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }

  @Override
  public SortedSet<Member> nodes() {
    SortedSet<Member> nodes = real.nodes();
    nodes.add(missing);
    return nodes;
  }

  @Override
  public Map<String, String> attributes(int nodeId) {
    return real.attributes(nodeId);
  }

  @Override
  public CompletableFuture<NodeReport> report(int nodeId, GroupSelection shown) {
    return nodeId == missing.nodeId()
        ? CompletableFuture.failedFuture(why)
        : real.report(nodeId, shown);
  }

  @Deprecated
  @Override
  public CompletableFuture<ProposeResult> transferMaster(int group, int nodeId) {
    return real.transferMaster(group, nodeId);
  }

  @Deprecated
  @Override
  public CompletableFuture<ProposeResult> balanceMasters() {
    return real.balanceMasters();
  }

  @Deprecated
  @Override
  public CompletableFuture<ProposeResult> checkpoint(int nodeId, int group) {
    return real.checkpoint(nodeId, group);
  }
}
