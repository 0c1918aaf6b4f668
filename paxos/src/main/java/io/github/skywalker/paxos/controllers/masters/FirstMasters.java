package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.group.services.FounderTurns;
import io.github.skywalker.paxos.group.services.PeerFacts;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the first master of a new managed group among its {@link Candidates}, so that the balance
 * need not hand the group over. The founders have the same heartbeats as a rule, and so agree.
 * Otherwise two of them contend, as in any election. Rule N10.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class FirstMasters implements FounderTurns {
  /**
   * The state of the nodes at one heartbeat.
   *
   * @param heard this node, and the peers whose priorities it knew
   */
  private record Nodes(Set<Integer> heard, Candidates candidates, Set<Integer> catchingUp) {
    synchronized List<Integer> candidatesAmong(Membership founders) {
      return candidates.of(Members.idsOf(founders), Set.of());
    }
  }

  private final int self;
  private final Clock clock;
  private final Grants grants;
  private final Heartbeats heartbeats;
  private final PeerFacts peers;

  private volatile Nodes nodes =
      new Nodes(Set.of(), new Candidates(Map.of(), Distances.NONE), Set.of());

  public FirstMasters(
      int self, Clock clock, Grants grants, Heartbeats heartbeats, PeerFacts peers) {
    this.self = self;
    this.clock = clock;
    this.grants = grants;
    this.heartbeats = heartbeats;
    this.peers = peers;
  }

  /** Reads the state of the nodes. Called after each heartbeat. Thread: heartbeat loop. */
  public void beat(LinkWatch watch) {
    Map<Integer, Integer> priorities = new TreeMap<>(heartbeats.successors(clock.nanos()));
    if (heartbeats.masterPriority() != Heartbeats.CLOSING) {
      priorities.put(self, heartbeats.masterPriority());
    }
    priorities.keySet().removeAll(watch.links().slow());
    Set<Integer> heard = new TreeSet<>(heartbeats.reports(clock.nanos()).keySet());
    heard.add(self);
    nodes =
        new Nodes(
            heard,
            new Candidates(priorities, watch.distances().ifRelevant()),
            watch.links().catchingUp());
  }

  @Override
  public List<Integer> of(int group, Membership founders) {
    List<Integer> others = new ArrayList<>(grants.rolesOf(founders).full());
    others.removeIf(node -> node != self && !peers.isUp(node));
    Nodes known = nodes;
    // A founder that was first heard since then would count as no candidate.
    boolean areKnown = known.heard.containsAll(others);
    List<Integer> order = new ArrayList<>(areKnown ? known.candidatesAmong(founders) : others);
    order.retainAll(others);
    others.removeAll(order);
    Collections.rotate(order, -group);
    Collections.rotate(others, -group);
    order.addAll(others);
    return order;
  }

  /** A node whose log takes no writes stops voting in the catalog, too. */
  @Override
  public boolean isWorthAwaiting(int node, int group) {
    ReplicaFacts replica = peers.find(node, group);
    return peers.find(node, Catalog.GROUP).canLead()
        && !nodes.catchingUp.contains(node)
        && (replica.isAbsent() || replica.votes());
  }
}
