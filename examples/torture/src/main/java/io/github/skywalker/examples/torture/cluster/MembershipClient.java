package io.github.skywalker.examples.torture.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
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

  /** Returns the status of the groups on each node that answers. */
  public SortedMap<Integer, List<GroupStatus>> statuses() {
    SortedMap<Integer, List<GroupStatus>> all = new TreeMap<>();
    for (int node : cluster.nodes()) {
      try {
        all.put(node, cluster.service.status(node, STATUS_MILLIS));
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
    for (Map.Entry<Integer, List<GroupStatus>> status : statuses().entrySet()) {
      for (GroupStatus its : status.getValue()) {
        if (its.group() == group) {
          if (its.isMaster()) {
            return status.getKey();
          }
          master = Math.max(master, its.master());
        }
      }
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
    GroupStatus newest = null;
    int who = 0;
    for (Map.Entry<Integer, List<GroupStatus>> status : statuses().entrySet()) {
      GroupStatus its = status.getValue().get(group);
      boolean isReplaced = in != 0 && status.getKey() == out;
      boolean canAsk =
          its.halted().isEmpty() && its.members().contains(status.getKey()) && !isReplaced;
      if (canAsk && (newest == null || its.version() > newest.version())) {
        newest = its;
        who = status.getKey();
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
    try {
      return cluster.service.change(
          who, newest, hasLeft ? 0 : out, hasCome ? 0 : in, CHANGE_MILLIS);
    } catch (IOException disconnected) {
      return "node " + who + ": " + disconnected.getMessage();
    }
  }

  /**
   * Waits until a node has applied the instances that any node has applied now. Returns whether it
   * has done so within {@code millis}.
   */
  public boolean awaitCaughtUp(int node, long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    long[] goals = new long[settings.groups()];
    for (List<GroupStatus> status : statuses().values()) {
      status.forEach(its -> goals[its.group()] = Math.max(goals[its.group()], its.appliedUpTo()));
    }
    while (System.nanoTime() < end && cluster.process(node).isAlive()) {
      List<GroupStatus> status = statuses().get(node);
      if (status != null
          && status.stream().allMatch(its -> its.appliedUpTo() >= goals[its.group()])) {
        return true;
      }
      Thread.sleep(RETRY_MILLIS);
    }
    return false;
  }

  /** Makes the master of a group hand over. */
  public void retire(int group) {
    int master = master(group);
    if (master != 0) {
      SortedSet<Integer> nodes = cluster.nodes();
      SortedSet<Integer> later = nodes.tailSet(master + 1);
      try {
        cluster.service.retire(
            master, group, later.isEmpty() ? nodes.first() : later.first(), CHANGE_MILLIS);
      } catch (IOException disconnected) {
        // The master keeps its role. The run does not depend on this fault.
      }
    }
  }
}
