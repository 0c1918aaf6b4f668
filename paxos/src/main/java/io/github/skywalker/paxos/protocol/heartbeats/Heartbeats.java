package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.paxos.protocol.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats of a node, one for all its groups together. A heartbeat asks the peer for a grant,
 * and tells it the {@code chosenUpTo} of the groups that have changed, until the peer has
 * acknowledged that: Rules L1, C2. So idle groups cost no messages of their own.
 *
 * <p>If only the progress of a group has changed, the heartbeat has just its numbers, as an {@link
 * Advance}.
 *
 * <p>This class has no IO or clock of its own. Thread: group loop.
 */
public final class Heartbeats {

  /** The most groups in one heartbeat. The next one tells the others. */
  public static final int MAX_GROUPS = 10_000;

  /** The most advances in one heartbeat. */
  public static final int MAX_ADVANCES = 50_000;

  /** So many advances are about as large as the report of one group. */
  private static final int ADVANCES_IN_A_REPORT = 4;

  /** How many groups are repeated in one refresh period. With more groups, the period grows. */
  private static final int GROUPS_IN_A_REFRESH = 1_000;

  /** With more groups than this, a heartbeat is not repeated while it may be queued: Rule A9. */
  private static final int FEW_GROUPS = 64;

  /** The change number of a heartbeat that omits all groups, because they are on their way. */
  public static final long WITHHELD = -1;

  /** The priority of a node that closes. No group is handed over to it. */
  public static final int CLOSING = Integer.MIN_VALUE;

  /**
   * The state of one group on the sender.
   *
   * @param machines the ids of the group's machines; empty if it has only the usual one
   * @param founders a hash of the ids of the founding members; 0 if it is unknown
   * @param machinesStopped whether the machines have failed, hang or are outdated
   * @param storedUpTo the {@code chosenUpTo} that the sender would have after a crash
   */
  public record GroupProgress(
      int group,
      long chosenUpTo,
      Participation participation,
      Set<Integer> machines,
      int founders,
      Hosting hosting,
      boolean fastFailover,
      VersionReport versions,
      boolean machinesStopped,
      StateCondition condition,
      long storedUpTo) {

    /** Returns this state with 0 as its group and instances, so that many groups can share it. */
    public GroupProgress withoutNumbers() {
      return at(0, 0, 0);
    }

    /** Returns this state with other numbers. */
    GroupProgress at(int id, long chosen, long stored) {
      return new GroupProgress(
          id,
          chosen,
          participation,
          machines,
          founders,
          hosting,
          fastFailover,
          versions,
          machinesStopped,
          condition,
          stored);
    }
  }

  /** The numbers of a group whose {@link GroupProgress} the peer has got before. */
  public record Advance(int group, long chosenUpTo, long storedUpTo) {
    /** A node of release 0.8 sends its hints only to the nodes that it knows as witnesses. */
    public static final long NO_HINT = -1;
  }

  /**
   * Asks for a grant.
   *
   * @param sentNanos the time of sending by the sender's clock; the answer returns it
   * @param changeNumber the number of the newest change of a group that this heartbeat covers; the
   *     answer acknowledges it and all earlier ones
   * @param progress the groups that have changed since the last acknowledged number
   * @param advances the other groups whose numbers have changed since then
   * @param masterPriority the priority of the sender as a master
   */
  public record Heartbeat(
      long sentNanos,
      long changeNumber,
      List<GroupProgress> progress,
      List<Advance> advances,
      int masterPriority,
      LinkReport links,
      MasterReport masters) {

    /** Whether no change of a group is left to a later heartbeat. */
    public boolean isCurrent() {
      return changeNumber != WITHHELD
          && progress.size() < MAX_GROUPS
          && advances.size() < MAX_ADVANCES;
    }
  }

  /**
   * Answers a heartbeat with a grant.
   *
   * @param sentNanos the time in the heartbeat, from which the holder counts the grant: Rule L2
   * @param toBoot the boot count of the node that gets the grant
   * @param leaseNanos the length of the grant
   * @param changeNumber the change number in the heartbeat
   * @param wallMillis the time of day on the node that gives the grant, in milliseconds since 1970;
   *     0 if it has not told it
   */
  public record Grant(
      long sentNanos,
      int toBoot,
      long leaseNanos,
      GrantStamp stamp,
      long changeNumber,
      long wallMillis) {}

  /** The use of a node's links for catching up, which delays its answers. Rule C8. */
  public enum Transfers {
    NONE,
    /** The node sends data to a node that lags, or has just ceased to send or receive some. */
    DELAYING,
    /** The node receives data that it lacks. */
    RECEIVING
  }

  private static final class Peer {
    long acknowledged;

    /**
     * When the last heartbeat with many groups was sent; NEVER if it or a later one was answered.
     */
    long manyAt = Times.NEVER;

    long refreshAt;
    int masterPriority;
    LinkReport links = LinkReport.NONE;
    MasterReport masters = MasterReport.NONE;
  }

  private final int boot;
  private final long leaseNanos;
  private final LeaseTime leaseTime;
  private final long refreshNanos;
  private final SplittableRandom random;
  private final Grants grants;
  private final WallClocks clocks;
  private final RoundTrips roundTrips = new RoundTrips();
  private final Map<Integer, Peer> peers = new TreeMap<>();
  private final Set<Integer> everConnected = new TreeSet<>();

  private final GroupReports groups = new GroupReports();
  private Transfers transfers = Transfers.NONE;
  private volatile int masterPriority;
  private final AnswerDelays delays;
  private LinkReport links = LinkReport.NONE;
  private MasterReport masters = MasterReport.NONE;

  /**
   * Starts without peers.
   *
   * @param leaseNanos the length of the grants that this node gives
   * @param leaseTime for how long this node counts the grants that it gets
   * @param refreshNanos how often, on average, a peer is told about all groups again
   * @param seed the seed of the random part of that time
   */
  public Heartbeats(
      int boot,
      long leaseNanos,
      LeaseTime leaseTime,
      long refreshNanos,
      long seed,
      Grants grants,
      WallClocks clocks) {
    this.refreshNanos = refreshNanos;
    this.random = new SplittableRandom(seed);
    this.boot = boot;
    this.leaseNanos = leaseNanos;
    this.leaseTime = leaseTime;
    this.delays = new AnswerDelays(leaseNanos);
    this.grants = grants;
    this.clocks = clocks;
  }

  /** Returns the length of the grants that this node gives. */
  public long leaseNanos() {
    return leaseNanos;
  }

  /** Returns the times in which the peers answer. Thread: any. */
  public RoundTrips roundTrips() {
    return roundTrips;
  }

  /**
   * Sets the priority of this node as a master, which its heartbeats tell the peers. Thread: any.
   */
  public void setMasterPriority(int priority) {
    masterPriority = priority;
  }

  /** Returns the priority that the next heartbeats carry. Thread: any. */
  public int masterPriority() {
    return masterPriority;
  }

  /**
   * Returns the peers that can become master, with their priorities, by node id: they are
   * connected, were heard from within the lease, do not close, and are no witnesses.
   */
  public Map<Integer, Integer> successors(long now) {
    Map<Integer, Integer> able = new TreeMap<>();
    peers.forEach((node, peer) -> {
      if (grants.hears(node, now) && peer.masterPriority != CLOSING && !grants.isWitness(node)) {
        able.put(node, peer.masterPriority);
      }
    });
    return able;
  }

  /** Sets the report that the next heartbeats carry. */
  public void setLinks(LinkReport own) {
    links = own;
  }

  /**
   * Returns the last reports of the peers that are connected and were heard from within the lease.
   */
  public Map<Integer, LinkReport> reports(long now) {
    Map<Integer, LinkReport> reports = new TreeMap<>();
    peers.forEach((node, peer) -> {
      if (grants.hears(node, now)) {
        reports.put(node, peer.links);
      }
    });
    return reports;
  }

  /** Sets the masters that the next heartbeats report. */
  public void setMasters(MasterReport own) {
    masters = own;
  }

  /** Returns the masters that a peer has last reported. */
  public MasterReport mastersOf(int node) {
    Peer peer = peers.get(node);
    return peer == null ? MasterReport.NONE : peer.masters;
  }

  /** See {@link LinkReport#reached}. */
  public Set<Integer> reached(long now) {
    return delays.reached(now);
  }

  /** Notes how catching up has used the links of this node lately. */
  public void setTransfers(Transfers present) {
    transfers = present;
  }

  /** See {@link #setTransfers}. */
  public Transfers transfers() {
    return transfers;
  }

  /** Notes how late the timer of the heartbeats has fired. */
  public void timerFired(long lateNanos) {
    delays.beat(lateNanos);
  }

  /** See {@link LinkReport#delayMillis}. */
  public Map<Integer, Integer> slowPeers() {
    return delays.slowPeers();
  }

  /** A peer is connected. The next heartbeat tells it about all groups. */
  public void connected(int node, long now) {
    Peer peer = new Peer();
    peer.refreshAt = nextRefresh(now);
    peers.put(node, peer);
    everConnected.add(node);
    grants.setConnected(node, true, now);
  }

  /** Whether a peer has been connected since the start of this node, however briefly. */
  public boolean hasMet(int node) {
    return everConnected.contains(node);
  }

  /**
   * The time of the next refresh. With more groups it comes later, so that the cost of idle groups
   * does not grow with their number.
   */
  private long nextRefresh(long now) {
    long period = refreshNanos * Math.max(1, groups.size() / GROUPS_IN_A_REFRESH);
    return now + period / 2 + random.nextLong(period + 1);
  }

  /** A peer is disconnected. The grant to it runs out by itself. */
  public void disconnected(int node, long now) {
    peers.remove(node);
    delays.disconnected(node);
    grants.setConnected(node, false, now);
  }

  /** The state of the groups on this node, which the heartbeats tell. */
  public GroupReports groups() {
    return groups;
  }

  /** Returns the connected peers that have acknowledged all changes up to a number. */
  public Set<Integer> peersThatKnow(long changeNumber) {
    Set<Integer> informed = new TreeSet<>(peers.keySet());
    informed.removeIf(node -> Objects.requireNonNull(peers.get(node)).acknowledged < changeNumber);
    return informed;
  }

  /** Returns the next heartbeat for each peer, by node id. */
  public Map<Integer, Heartbeat> beat(long now) {
    Map<Integer, Heartbeat> beats = new TreeMap<>();
    peers.forEach((node, peer) -> beats.put(node, beat(peer, now)));
    return beats;
  }

  /** Returns an extra heartbeat for one peer; null if it is not connected. */
  public @Nullable Heartbeat beat(int node, long now) {
    Peer peer = peers.get(node);
    return peer == null ? null : beat(peer, now);
  }

  private Heartbeat beat(Peer peer, long now) {
    if (peer.manyAt != Times.NEVER) {
      return new Heartbeat(now, WITHHELD, List.of(), List.of(), masterPriority, links, masters);
    }
    if (peer.refreshAt - now <= 0) {
      peer.acknowledged = 0;
      peer.refreshAt = nextRefresh(now);
    }
    List<GroupProgress> news = new ArrayList<>();
    List<Advance> advances = new ArrayList<>();
    long upTo = groups.collect(peer.acknowledged, news, advances);
    if (news.size() + advances.size() / ADVANCES_IN_A_REPORT > FEW_GROUPS) {
      peer.manyAt = now;
    }
    return new Heartbeat(now, upTo, news, advances, masterPriority, links, masters);
  }

  /**
   * Answers a heartbeat.
   *
   * @param fromBoot the boot count of the peer, by its connection
   * @return null if the heartbeat is of an earlier boot of the peer: Rule L5
   */
  public @Nullable Grant answer(int from, int fromBoot, Heartbeat asked, long now) {
    GrantStamp stamp = grants.give(from, fromBoot, now + leaseNanos);
    if (stamp.equals(GrantStamp.NONE)) {
      return null;
    }
    Peer peer = peers.get(from);
    if (peer != null) {
      peer.masterPriority = asked.masterPriority();
      peer.links = asked.links();
      peer.masters = asked.masters();
    }
    return new Grant(
        asked.sentNanos(), fromBoot, leaseNanos, stamp, asked.changeNumber(), clocks.millis());
  }

  /**
   * Takes a grant. It counts from the moment at which the heartbeat was sent, and for a shorter
   * time than it was given: Rule L2.
   *
   * @return whether the grant may begin or end leases of this node, see {@link Grants#hold}, or is
   *     the first one that tells the time of day on the peer
   */
  public boolean granted(int from, Grant grant, long now) {
    Peer peer = peers.get(from);
    boolean sane =
        grant.toBoot() == boot
            && grant.leaseNanos() > 0
            && grant.leaseNanos() <= MAX_LEASE_NANOS
            && grant.sentNanos() - now <= 0;
    if (!sane) {
      return false;
    }
    if (peer != null && peer.manyAt != Times.NEVER && grant.sentNanos() - peer.manyAt >= 0) {
      peer.manyAt = Times.NEVER;
    }
    if (peer != null && grant.changeNumber() <= groups.lastNumber()) {
      peer.acknowledged = Math.max(peer.acknowledged, grant.changeNumber());
    }
    roundTrips.answered(from, grant.sentNanos(), now);
    if (peer != null) {
      delays.answered(from, grant.sentNanos(), now);
    }
    boolean isNewClock = clocks.heard(from, grant.wallMillis(), grant.sentNanos(), now);
    long counted = leaseTime.counted(grant.leaseNanos());
    long until = grant.sentNanos() + counted;
    return grants.hold(from, grant.stamp(), grant.sentNanos(), until, now) || isNewClock;
  }

  /** No node gives a longer grant. A message with one is malformed. */
  private static final long MAX_LEASE_NANOS = 3_600_000_000_000L;
}
