package io.github.skywalker.examples.journey.server.managed;

import java.util.Map;

/** Counts the servers that have the present state of all groups, for WAIT. Thread: any. */
public final class ReplicaCount {

  private final GroupDirectory cluster;
  private volatile Map<Integer, Long> instances = Map.of();

  public ReplicaCount(GroupDirectory cluster) {
    this.cluster = cluster;
  }

  /** The number of further replicas that a majority implies. */
  public int guaranteed() {
    return cluster.placements().stream()
        .mapToInt(group -> group.replicas().size() / 2)
        .min()
        .orElse(0);
  }

  /** Asks the groups how far their logs reach at present. */
  public void begin() {
    var unused = cluster.catchUp().thenAccept(reached -> instances = reached);
  }

  /** The number of further replicas whose heartbeats have confirmed that state, in every group. */
  public int confirmed() {
    Map<Integer, Long> wanted = instances;
    return cluster.placements().stream()
        .mapToInt(
            group -> {
              long instance = wanted.getOrDefault(group.id(), Long.MAX_VALUE);
              return (int)
                      group.replicas().stream()
                          .filter(replica -> replica.chosenUpTo() >= instance)
                          .count()
                  - 1;
            })
        .min()
        .orElse(0);
  }
}
