package io.github.skywalker.paxos.managed;

import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.proto.Member;
import io.github.skywalker.proto.NodeCard;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the cluster to which the join names of an empty ephemeral node lead is its own. A
 * name may still list an address that a node of another cluster has got. Rule J11.
 *
 * <p>Thread: management loop.
 */
final class ClusterChoice {
  /** Longer than the caches of a DNS server and of the JVM keep an outdated address. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /**
   * The result of a round.
   *
   * @param card the card by which the node joins; null if it does not
   * @param doubt why the cluster may be another one; null if that is not the obstacle
   */
  record Choice(@Nullable NodeCard card, @Nullable String doubt) {}

  /** The only cluster that has answered since {@link #since}; empty if there is none. */
  private String clusterId = "";

  private long since;

  /** The nodes that have answered in that time. A DNS server may return a few of them in turn. */
  private final Set<Integer> answered = new HashSet<>();

  /** Takes the cards that have named a cluster in one round. */
  Choice choose(List<NodeCard> cards, long now) {
    Set<String> ids = cards.stream().map(NodeCard::getClusterId).collect(Collectors.toSet());
    String only = ids.size() == 1 ? cards.get(0).getClusterId() : "";
    if (!only.equals(clusterId)) {
      clusterId = only;
      since = now;
      answered.clear();
    }
    if (ids.size() > 1) {
      return new Choice(
          null,
          "its join addresses lead to several clusters. Unless an address is only outdated, stop"
              + " the nodes of the wrong cluster");
    }
    cards.forEach(card -> answered.add(card.getNode().getMember().getNode()));
    String doubt = null;
    for (NodeCard card : cards.stream().filter(each -> each.getObstacle().isEmpty()).toList()) {
      Set<Integer> running = runningNodes(card);
      long found = running.stream().filter(answered::contains).count();
      if (Majority.isReached(found, running.size()) || now - since >= PATIENCE.toNanos()) {
        return new Choice(card, null);
      }
      doubt =
          String.format(
              "only %s of the %s running nodes that a cluster has named answer at the join"
                  + " addresses, which may be outdated. It joins that cluster if they lead to it"
                  + " for %s minutes",
              found, running.size(), PATIENCE.toMinutes());
    }
    return new Choice(null, doubt);
  }

  private static Set<Integer> runningNodes(NodeCard card) {
    return Stream.concat(Stream.of(card.getNode().getMember()), card.getNodesList().stream())
        .map(Member::getNode)
        .collect(Collectors.toSet());
  }
}
