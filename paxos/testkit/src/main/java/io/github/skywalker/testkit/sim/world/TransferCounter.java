package io.github.skywalker.testkit.sim.world;

import java.util.Map;
import java.util.TreeMap;

/** Counts the checkpoint transfers between nodes, and those that a crash interrupts. */
public final class TransferCounter {

  private record Fetch(int node, int group) {}

  private final Figures figures;

  /** The transfers in progress, by the receiving node and the group. */
  private final Map<String, Fetch> transfers = new TreeMap<>();

  /** The node that has sent the last piece of each transfer. */
  private final Map<String, Integer> senders = new TreeMap<>();

  TransferCounter(Figures figures) {
    this.figures = figures;
  }

  /** Notes that a node has received a piece of a checkpoint. */
  void piece(int node, int group, int from) {
    figures.count("pieces of checkpoints");
    String name = node + "/" + group;
    transfers.put(name, new Fetch(node, group));
    Integer before = senders.put(name, from);
    if (before != null && before != from) {
      figures.count("checkpoint transfers that changed the sender");
    }
  }

  /** Notes that a node has installed a checkpoint. */
  public void installed(int node, int group) {
    figures.count("checkpoint installations");
    transfers.remove(node + "/" + group);
    senders.remove(node + "/" + group);
  }

  /** Counts the transfers that the end of a process interrupts. */
  void ended(int node) {
    transfers
        .entrySet()
        .removeIf(each -> {
          boolean sends = senders.get(each.getKey()) == node;
          boolean receives = each.getValue().node == node;
          if (receives) {
            figures.count("checkpoint transfers cut at the receiver");
          } else if (sends) {
            figures.count("checkpoint transfers cut at the sender");
          }
          return receives;
        });
  }
}
