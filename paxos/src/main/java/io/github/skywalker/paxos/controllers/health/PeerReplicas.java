package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.util.Clock;
import java.util.List;

/** Counts the replicas of a group that work or have stopped on the other nodes. Thread: any. */
public record PeerReplicas(int self, PeerGroups peers, Grants grants, Clock clock) {
  /**
   * The replicas of a group on its other members. A member that is down, or has not opened the
   * group yet, is neither working nor stopped. Nor is a witness, which has no machines.
   *
   * @param members the number of all members
   * @param full the number of members that are no witnesses
   * @param working the replicas that are open and whose machines run
   * @param stopped the replicas that wait, are rebuilt, have ended or cannot be opened
   * @param outvoted the full members that are down, if the others have a majority with witnesses
   */
  public record Count(int members, int full, int working, int stopped, int outvoted) {

    /**
     * Counts the members that are down again, for a fault that is known to be one of this replica.
     */
    Count withAllMembers() {
      return new Count(members, full, working, stopped, 0);
    }

    /** Whether a stopped replica on this node means that the group is broken. */
    public boolean shareFault() {
      return working == 0 && 2 * (stopped + 1) > full - outvoted;
    }

    /** Whether the members without a stopped replica are no majority, or only witnesses. */
    boolean blockGroup() {
      return stopped > 0 && (2 * stopped >= members || stopped == full - outvoted);
    }
  }

  /** Counts the replicas of a group on its members, except this node. */
  public Count count(int group, MemberRoles members) {
    long now = clock.nanos();
    int working = 0;
    int stopped = 0;
    List<Integer> full = members.full();
    for (int node : full) {
      if (node == self || !grants.hears(node, now)) {
        continue;
      }
      HostedReplica hosted = peers.find(node, group);
      if (hosted == null) {
        stopped += peers.cannotOpen(node, group) ? 1 : 0;
      } else if (hosted.participation() == Participation.ENDED || hosted.machinesStopped()) {
        stopped++;
      } else {
        working++;
      }
    }
    return new Count(members.size(), full.size(), working, stopped, outvoted(members, now));
  }

  /** A member that a witness reaches is not down: this node may just have started. */
  private int outvoted(MemberRoles members, long now) {
    List<Integer> witnesses = members.witnesses().stream().filter(node -> runs(node, now)).toList();
    List<Integer> down =
        members.full().stream()
            .filter(node -> !runs(node, now))
            .filter(node -> witnesses.stream().noneMatch(witness -> peers.reaches(witness, node)))
            .toList();
    int running = members.full().size() - down.size() + witnesses.size();
    return witnesses.isEmpty() || 2 * running <= members.size() ? 0 : down.size();
  }

  private boolean runs(int node, long now) {
    return node == self || grants.hears(node, now);
  }
}
