package io.github.skywalker.paxos.group.status;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.paxos.protocol.core.PeerProgress;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.util.NodeIds;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group's replica, for threads other than the group loop. The roles and the members
 * in a view never change: another role or membership causes another view. Its numbers follow the
 * replica until then, so an ordinary step creates no view.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class GroupView {
  public static final String AWAITS_STATE =
      "it waits for the state with which the group begins. If no import of that state runs or has"
          + " succeeded, run it with \"skywalker import-group\" or GroupImport";

  private final Phase phase;
  private final Membership founding;
  private final int foundersHash;
  private final Membership membership;
  private final @Nullable Master master;
  private final Ballot masterBallot;
  private final long tokenBase;
  private final Ballot prepared;
  private final Ballot promised;
  private final boolean released;
  private final boolean leads;
  private final boolean awaitsState;
  private final MachineVersions versions;
  private final PeerProgress peers;
  private final Set<Integer> notVoting;

  /** The boot count of each peer that has fast failover in the group. */
  private final Map<Integer, Integer> fastPeers;

  private final @Nullable String disagreement;
  private final @Nullable String haltReason;
  private final boolean hasHalted;

  private volatile long chosenUpTo;
  private volatile long time;
  private volatile int openInstances;
  private volatile int pendingProposals;

  /** Takes the present state of a replica. Thread: group loop. */
  public GroupView(Replica replica) {
    BuiltInState state = replica.state();
    this.phase = replica.phase();
    this.founding = state.founding();
    this.foundersHash = hashOf(founding);
    this.membership = state.membership();
    this.master = state.master();
    this.masterBallot = state.masterBallot();
    this.tokenBase = state.tokenBase();
    this.prepared = replica.prepared();
    this.promised = replica.promised();
    this.released = replica.isReleased();
    this.leads = !prepared.isZero() && prepared.equals(masterBallot);
    this.awaitsState = replica.awaitsState();
    this.versions = state.versions();
    this.peers = replica.peers();
    this.notVoting = replica.notVoting();
    this.fastPeers = replica.fastPeers();
    this.disagreement = replica.disagreement();
    this.haltReason = haltReasonOf(replica);
    this.hasHalted = replica.hasHalted();
    follow(replica);
  }

  /** Creates the state as users see it if the machines have stopped. Its numbers do not change. */
  GroupView(GroupView core, String haltReason) {
    this.phase = Phase.HALTED;
    this.founding = core.founding;
    this.foundersHash = core.foundersHash;
    this.membership = core.membership;
    this.master = core.master;
    this.masterBallot = core.masterBallot;
    this.tokenBase = core.tokenBase;
    this.prepared = Ballot.ZERO;
    this.promised = core.promised;
    this.released = core.released;
    this.leads = false;
    this.awaitsState = false;
    this.versions = core.versions;
    this.peers = core.peers;
    this.notVoting = core.notVoting;
    this.fastPeers = core.fastPeers;
    this.disagreement = core.disagreement;
    this.haltReason = haltReason;
    this.hasHalted = core.hasHalted;
    this.time = core.time;
    this.chosenUpTo = core.chosenUpTo;
    this.openInstances = core.openInstances;
    this.pendingProposals = core.pendingProposals;
  }

  private static @Nullable String haltReasonOf(Replica replica) {
    if (replica.haltReason() != null) {
      return replica.haltReason();
    }
    return replica.damage() != null ? replica.damage() : replica.stall();
  }

  /** Whether the replica differs from this view in its numbers at most. Thread: group loop. */
  public @SuppressWarnings(
      "ReferenceEquality") // The replica replaces these objects when they change.
  boolean describes(Replica replica) {
    BuiltInState state = replica.state();
    return phase == replica.phase()
        && founding == state.founding()
        && membership == state.membership()
        && master == state.master()
        && masterBallot == state.masterBallot()
        && versions == state.versions()
        && prepared == replica.prepared()
        && promised == replica.promised()
        && released == replica.isReleased()
        && awaitsState == replica.awaitsState()
        && peers == replica.peers()
        && notVoting == replica.notVoting()
        && fastPeers == replica.fastPeers()
        && Objects.equals(disagreement, replica.disagreement())
        && Objects.equals(haltReason, haltReasonOf(replica));
  }

  /** Takes the numbers of the replica. Thread: group loop. */
  public void follow(Replica replica) {
    if (chosenUpTo != replica.chosenUpTo()) {
      chosenUpTo = replica.chosenUpTo(); // Before the time: see isContradictedBy.
      time = replica.state().time();
    }
    if (openInstances != replica.openInstances()) {
      openInstances = replica.openInstances();
    }
    if (pendingProposals != replica.pendingProposals()) {
      pendingProposals = replica.pendingProposals();
    }
  }

  public Phase phase() {
    return phase;
  }

  public Membership founding() {
    return founding;
  }

  public Membership membership() {
    return membership;
  }

  public Optional<Master> master() {
    return Optional.ofNullable(master);
  }

  /** Like {@link #master}, with the fencing token in place of the instance. Rule L9. */
  public Optional<Master> masterForUsers() {
    return master().map(own -> new Master(own.member(), tokenBase + own.version()));
  }

  /** Differs after each restore, recovery and import, from the first master on. */
  public long tokenBase() {
    return tokenBase;
  }

  /** Whether the group began with a restore, a recovery or an import. Rule O12. */
  public boolean isCopy() {
    return (tokenBase & BuiltInState.IS_COPY) != 0;
  }

  /** Returns the instance of the master entry that has a fencing token. */
  public long instanceOf(long token) {
    return token - tokenBase;
  }

  /** The ballot of the master entry that was executed last. */
  public Ballot masterBallot() {
    return masterBallot;
  }

  /** The ballot in which this node is prepared; zero if there is none. */
  public Ballot prepared() {
    return prepared;
  }

  /** The highest ballot that this node has promised. */
  public Ballot promised() {
    return promised;
  }

  /** Whether the owner of the promised ballot has released it. */
  public boolean released() {
    return released;
  }

  public long chosenUpTo() {
    return chosenUpTo;
  }

  /** The time of the group; 0 if it has none (Rule T1). */
  public long time() {
    return time;
  }

  /** The versions that the machines have reached (Rule U1). */
  public MachineVersions versions() {
    return versions;
  }

  /** The instances that are proposed here and not known to be chosen. */
  public int openInstances() {
    return openInstances;
  }

  /** The proposals of this node that are neither executed nor cancelled. */
  public int pendingProposals() {
    return pendingProposals;
  }

  /** For each node that was heard of, the highest instance that it is known to have learned. */
  public Map<Integer, Long> peers() {
    return peers;
  }

  /** The peers that do not vote in the group. */
  public Set<Integer> notVoting() {
    return notVoting;
  }

  /** Describes a different chosen value of another node (Rule V2); null if there is none. */
  public @Nullable String disagreement() {
    return disagreement;
  }

  /** See {@link Replica#hasHalted}. */
  public boolean hasHalted() {
    return hasHalted;
  }

  /** The reason why this node has halted the group or does not vote in it; null if it votes. */
  public @Nullable String haltReason() {
    return haltReason;
  }

  /** Returns whether values of the group have a time. */
  public boolean hasTime() {
    return time != 0;
  }

  /** Returns the highest instance that any node is known to have learned. */
  public long newestKnown() {
    return Math.max(chosenUpTo, peers.highest());
  }

  /** Returns a hash of the ids of the founding members; 0 if they are unknown. */
  public int foundersHash() {
    return foundersHash;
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
  public boolean isContradictedBy(GroupImage later) {
    long ownTime = time; // First, so that it is not of a later instance than the next number.
    long own = chosenUpTo;
    if (later.instance() < own) {
      return false;
    }
    if (later.time() < ownTime || !later.versions().covers(versions)) {
      return true;
    }
    Master theirs = later.master();
    boolean hasLaterMaster = theirs != null && theirs.version() > own;
    return hasLaterMaster
        ? !later.masterBallot().above(masterBallot)
        : !later.masterBallot().equals(masterBallot);
  }

  /** Returns whether the replica lacks the state with which its group begins. Rule G30. */
  public boolean awaitsState() {
    return awaitsState;
  }

  /** Returns why this node does not vote in the group; null if it does. */
  public @Nullable String whyNotVoting() {
    if (haltReason != null || participation() == Participation.VOTES) {
      return haltReason;
    } else if (awaitsState) {
      return AWAITS_STATE;
    }
    return disagreement != null
        ? disagreement
        : "it learns the values again that its damaged log has lost";
  }

  /** Returns whether this node is master according to the log, with or without a live lease. */
  public boolean leads() {
    return leads;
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
        && peers.highest() <= version;
  }

  /**
   * Returns whether a heartbeat tells more than that a peer has learned values of this replica. The
   * replica is stepped only in that case, since one heartbeat can name thousands of groups.
   *
   * @param boot the boot count of the peer
   * @param mark the state of the peer in this group
   */
  public boolean isNews(int peer, int boot, Heartbeats.GroupProgress mark, long itsChosenUpTo) {
    if ((!notVoting.isEmpty() && notVoting.contains(peer))
            == (mark.participation() == Participation.VOTES)
        || mark.fastFailover()
            != (!fastPeers.isEmpty() && fastPeers.getOrDefault(NodeIds.boxed(peer), 0) == boot)) {
      return true;
    }
    if (mark.participation() == Participation.ENDED) {
      return disagreement != null
          || (!released && promised.node() == peer && promised.boot() == boot);
    }
    return peers.upToAt(peer) < 0 || chosenUpTo < itsChosenUpTo;
  }

  /** Returns whether the replica knows that a peer has learned an instance. */
  public boolean knowsProgress(int peer, long instance) {
    return peers.upToAt(peer) >= instance;
  }
}
