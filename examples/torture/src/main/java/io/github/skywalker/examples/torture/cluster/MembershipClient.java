package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.node.NodeClient;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.node.NodeStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Reads the status of the nodes, and changes the membership. */
public final class MembershipClient {

  private static final int STATUS_MILLIS = 2000;
  private static final int CHANGE_MILLIS = 15_000;
  private static final int RETRY_MILLIS = 100;

  private final Cluster cluster;
  private final RunSettings settings;

  public MembershipClient(Cluster cluster, RunSettings settings) {
    this.cluster = cluster;
    this.settings = settings;
  }

  /** Returns the status of each node that answers. */
  public SortedMap<Integer, NodeStatus> statuses() {
    SortedMap<Integer, NodeStatus> all = new TreeMap<>();
    for (int node : cluster.nodes()) {
      try {
        all.put(
            node,
            NodeClient.status(
                cluster.addresses.clients(node), NodeRequest.Verb.STATUS, STATUS_MILLIS));
      } catch (IOException unreachable) {
        // The result omits this node.
      }
    }
    return all;
  }

  /**
   * Returns the master of a group: the node that reports itself as master, otherwise the master
   * with the highest id that a node reports; 0 if none is known.
   */
  public int master(int group) {
    int master = 0;
    for (NodeStatus status : statuses().values()) {
      NodeStatus.Group its = status.groups().get(group);
      if (its.isMaster()) {
        return status.node();
      }
      master = Math.max(master, its.master());
    }
    return cluster.nodes().contains(master) ? master : 0;
  }

  /**
   * Changes the membership of all groups. Retries until all are changed or {@code millis} have
   * passed.
   *
   * @param out the node to remove; 0 for none
   * @param in the node to add; 0 for none
   * @return why the change is not complete; empty if it is
   */
  public String change(int out, int in, long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    String why = "";
    for (int group = 0; group < settings.groups(); group++) {
      do {
        why = changeOnce(group, out, in);
        if (!why.isEmpty()) {
          Thread.sleep(RETRY_MILLIS);
        }
      } while (!why.isEmpty() && System.nanoTime() < end);
      if (!why.isEmpty()) {
        return "group " + group + ": " + why;
      }
    }
    return "";
  }

  private String changeOnce(int group, int out, int in) {
    NodeStatus.Group newest = null;
    int who = 0;
    for (NodeStatus status : statuses().values()) {
      NodeStatus.Group its = status.groups().get(group);
      boolean canAsk = its.halted().isEmpty() && its.members().contains(status.node());
      if (canAsk && (newest == null || its.version() > newest.version())) {
        newest = its;
        who = status.node();
      }
    }
    if (newest == null) {
      return "no member answers";
    }
    boolean hasLeft = out == 0 || !newest.members().contains(out);
    boolean hasCome = in == 0 || newest.members().contains(in);
    if (hasLeft && hasCome) {
      return "";
    }
    List<NodeRequest.Change> changes = new ArrayList<>();
    changes.add(
        new NodeRequest.Change(
            hasLeft ? 0 : out, hasCome ? "" : cluster.addresses.member(in).toString()));
    try (NodeClient client = new NodeClient(cluster.addresses.clients(who), CHANGE_MILLIS)) {
      NodeAnswer answer = client.ask(NodeRequest.change(group, newest.version(), changes));
      return answer.type() == Step.Type.OK ? "" : answer.text();
    } catch (IOException disconnected) {
      return "node " + who + ": " + disconnected.getMessage();
    }
  }

  /** Makes the master of a group hand over. */
  public void retire(int group) {
    int master = master(group);
    if (master != 0) {
      try (NodeClient client = new NodeClient(cluster.addresses.clients(master), CHANGE_MILLIS)) {
        client.ask(NodeRequest.of(NodeRequest.Verb.RETIRE, group));
      } catch (IOException disconnected) {
        // The master keeps its role. The run does not depend on this fault.
      }
    }
  }
}
