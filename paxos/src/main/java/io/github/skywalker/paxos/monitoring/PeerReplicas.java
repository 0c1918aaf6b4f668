package io.github.skywalker.paxos.monitoring;

import io.github.skywalker.paxos.peers.Grants;
import io.github.skywalker.paxos.peers.Participation;
import io.github.skywalker.util.Clock;
import java.util.Collection;
import java.util.List;

/** Counts the replicas of a group that work or are broken on the other nodes. Thread: any. */
public final class PeerReplicas {

  /**
   * The replicas of a group on its other members. A member that is down, or has not opened the
   * group yet, is neither working nor broken. Nor is a witness, which has no machines.
   *
   * @param members the number of all members
   * @param full the number of members that are no witnesses
   * @param working the replicas that are open and whose machines run
   * @param broken the replicas that have halted, whose machines have stopped, or that cannot be
   *     opened
   */
  public record Count(int members, int full, int working, int broken) {

    /** Whether a broken replica on this node means that the group is broken everywhere. */
    public boolean shareFault() {
      return working == 0 && 2 * (broken + 1) > full;
    }

    /** Whether the members without a broken replica are no majority, or only witnesses. */
    boolean blockGroup() {
      return broken > 0 && (2 * broken >= members || broken == full);
    }
  }

  private final int self;
  private final PeerGroups peers;
  private final Grants grants;
  private final Clock clock;

  public PeerReplicas(int self, PeerGroups peers, Grants grants, Clock clock) {
    this.self = self;
    this.peers = peers;
    this.grants = grants;
    this.clock = clock;
  }

  /** Counts the replicas of a group on its members, except this node. */
  public Count count(int group, Collection<Integer> members) {
    long now = clock.nanos();
    int working = 0;
    int broken = 0;
    List<Integer> full = members.stream().filter(node -> !grants.isWitness(node)).toList();
    for (int node : full) {
      if (node == self || !grants.hears(node, now)) {
        continue;
      }
      PeerGroups.Hosted hosted = peers.find(node, group);
      if (hosted == null) {
        broken += peers.cannotOpen(node, group) ? 1 : 0;
      } else if (hosted.participation() == Participation.ENDED || hosted.machinesStopped()) {
        broken++;
      } else {
        working++;
      }
    }
    return new Count(members.size(), full.size(), working, broken);
  }
}
