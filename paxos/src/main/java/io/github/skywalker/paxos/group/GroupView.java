package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.paxos.core.Replica;
import io.github.skywalker.paxos.peers.Heartbeats;
import io.github.skywalker.paxos.peers.Participation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a group's replica, for threads other than the group loop.
 *
 * @param masterBallot the ballot of the master entry that was executed last
 * @param prepared the ballot in which this node is prepared; zero if there is none
 * @param promised the highest ballot that this node has promised
 * @param released whether the owner of the promised ballot has released it
 * @param time the time of the group; 0 if it has none (Rule T1)
 * @param versions the versions that the machines have reached (Rule U1)
 * @param openInstances the instances that are proposed here and not known to be chosen
 * @param pendingProposals the proposals of this node that are neither executed nor cancelled
 * @param peers for each node that was heard of, the highest instance that it is known to have
 *     learned
 * @param notVoting the peers that do not vote in the group
 * @param fastPeers the boot count of each peer that has fast failover in the group
 * @param dispute describes a different chosen value of another node (Rule V2); null if there is
 *     none
 * @param haltReason the reason why this node has halted the group or does not vote in it; null if
 *     it votes
 */
public record GroupView(
    Phase phase,
    Membership founding,
    Membership membership,
    Optional<Master> master,
    Ballot masterBallot,
    Ballot prepared,
    Ballot promised,
    boolean released,
    long chosenUpTo,
    long time,
    MachineVersions versions,
    int openInstances,
    int pendingProposals,
    Map<Integer, Long> peers,
    Set<Integer> notVoting,
    Map<Integer, Integer> fastPeers,
    @Nullable String dispute,
    @Nullable String haltReason) {

  /** Takes a snapshot. Thread: group loop. */
  static GroupView of(Replica replica) {
    return new GroupView(
        replica.phase(),
        replica.state().founding(),
        replica.state().membership(),
        Optional.ofNullable(replica.state().master()),
        replica.state().masterBallot(),
        replica.prepared(),
        replica.promised(),
        replica.isReleased(),
        replica.chosenUpTo(),
        replica.state().time(),
        replica.state().versions(),
        replica.openInstances(),
        replica.pendingProposals(),
        replica.peers(),
        replica.notVoting(),
        replica.fastPeers(),
        replica.dispute(),
        haltReason(replica));
  }

  private static @Nullable String haltReason(Replica replica) {
    if (replica.haltReason() != null) {
      return replica.haltReason();
    }
    return replica.damage() != null ? replica.damage() : replica.stall();
  }

  /** Returns this state as users see it if the machines have stopped. */
  GroupView halted(String reason) {
    return new GroupView(
        Phase.HALTED,
        founding,
        membership,
        master,
        masterBallot,
        Ballot.ZERO,
        promised,
        released,
        chosenUpTo,
        time,
        versions,
        openInstances,
        pendingProposals,
        peers,
        notVoting,
        fastPeers,
        dispute,
        reason);
  }

  /** Returns whether values of the group have a time. */
  public boolean hasTime() {
    return time != 0;
  }

  /** Returns the highest instance that any node is known to have learned. */
  public long newestKnown() {
    long newest = chosenUpTo;
    for (long peer : peers.values()) {
      newest = Math.max(newest, peer);
    }
    return newest;
  }

  /** Returns a hash of the ids of the founding members; 0 if they are unknown. */
  public int foundersHash() {
    return hashOf(founding);
  }

  /** Returns the {@link #foundersHash} of a group with this founding membership. */
  public static int hashOf(Membership founding) {
    int hash = 0;
    for (Member founder : founding.members()) {
      hash = (hash + founder.nodeId()) * 0x9E3779B1;
    }
    return hash;
  }

  /** Returns whether a peer's group with this id is known to have other founding members. */
  public boolean hasOtherFounders(int peersHash) {
    int own = foundersHash();
    return own != 0 && peersHash != 0 && own != peersHash;
  }

  /**
   * Returns whether the state after a later instance lacks the last master entry, time or versions
   * of this node.
   */
  boolean isContradictedBy(GroupImage later) {
    if (later.instance() < chosenUpTo) {
      return false;
    }
    if (later.time() < time || !later.versions().covers(versions)) {
      return true;
    }
    Master theirs = later.master();
    boolean hasLaterMaster = theirs != null && theirs.version() > chosenUpTo;
    return hasLaterMaster
        ? !later.masterBallot().above(masterBallot)
        : !later.masterBallot().equals(masterBallot);
  }

  /** Returns why this node does not vote in the group; null if it does. */
  public @Nullable String whyNotVoting() {
    if (haltReason != null || participation() == Participation.VOTES) {
      return haltReason;
    }
    return dispute != null ? dispute : "it learns the values again that its damaged log has lost";
  }

  /** Returns whether this node is master according to the log, with or without a live lease. */
  public boolean leads() {
    return !prepared.isZero() && prepared.equals(masterBallot);
  }

  /** Returns whether this node is prepared in a ballot, or contends for one. */
  public boolean leadsOrContends() {
    return switch (phase) {
      case CANVASSING, PREPARING, PREPARED, RETIRING -> true;
      case IDLE, LEARNING, HALTED -> false;
    };
  }

  /** Returns how this node takes part in the group, as its heartbeats tell the peers. */
  public Participation participation() {
    return switch (phase) {
      case HALTED -> Participation.ENDED;
      case LEARNING -> Participation.LEARNS;
      case IDLE, CANVASSING, PREPARING, PREPARED, RETIRING -> Participation.VOTES;
    };
  }

  /**
   * Returns whether the group may still need the vote of a node that was removed from the
   * membership. It does until the new members have chosen an instance after the removal. A majority
   * of them has then durably promised a ballot of the new epoch, and so knows of the removal.
   */
  public boolean needs(int node) {
    long version = membership.version();
    return version > 0
        && !membership.contains(node)
        && chosenUpTo <= version
        && peers.values().stream().noneMatch(chosen -> chosen > version);
  }

  /**
   * Returns whether a heartbeat contains new information about the group. The replica is stepped
   * only in that case, since one heartbeat can name thousands of groups.
   *
   * @param boot the boot count of the peer
   * @param mark the progress of the peer in this group
   */
  public boolean isNews(int peer, int boot, Heartbeats.GroupProgress mark) {
    if (notVoting.contains(peer) == (mark.participation() == Participation.VOTES)
        || mark.fastFailover() != (fastPeers.getOrDefault(peer, 0) == boot)) {
      return true;
    }
    if (mark.participation() == Participation.ENDED) {
      return dispute != null || (!released && promised.node() == peer && promised.boot() == boot);
    }
    long known = peers.getOrDefault(peer, Long.MIN_VALUE);
    return known < mark.chosenUpTo() || chosenUpTo < mark.chosenUpTo();
  }
}
