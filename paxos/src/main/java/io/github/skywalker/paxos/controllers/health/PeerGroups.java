package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.util.NodeIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The groups of the other nodes, as their heartbeats have reported them. This includes groups that
 * are not open on this node.
 *
 * <p>Thread: heartbeat loop for changes, any for reading.
 */
public final class PeerGroups {

  private record Contact(int node, int boot, boolean isConnected, boolean isCurrent) {}

  /** One process of a peer. */
  private static final class Peer {
    final int boot;

    /** The time of the first heartbeat of this process. */
    final long firstHeardNanos;

    final Map<Integer, HostedReplica> groups = new ConcurrentHashMap<>();

    /** When the newest heartbeat with groups was sent; null before the first one. */
    @Nullable Long lastSentNanos;

    /** Counts the connections, and the returns after a silence. */
    int contact;

    /** Whether the peer has told all changes of its groups since the present contact began. */
    volatile boolean isCurrent;

    /** Whether its heartbeats may have waited during a silence, and so tell old instances. */
    boolean mayBeOld;

    /** Whether its reports are to be dropped when its connection ends. */
    boolean isRemoved;

    volatile boolean isClosing;

    /** Unlike {@link #isClosing}, a wrong clock or a drain does not set this. */
    volatile boolean hasClosed;

    /** When its last heartbeat has arrived; null before the first one. */
    volatile @Nullable Long heardAt;

    /** The nodes that answer the heartbeats of the peer. */
    volatile Set<Integer> reached = Set.of();

    /** Whether the peer has failed to open some of its managed groups. */
    volatile boolean cannotOpen;

    /** The bytes that the peer has fetched of checkpoints, by group. */
    volatile Map<Integer, Long> fetched = Map.of();

    /** The groups in which the peer verifies or loads a received checkpoint. */
    volatile List<Integer> loading = List.of();

    Peer(int boot, long firstHeardNanos) {
      this.firstHeardNanos = firstHeardNanos;
      this.boot = boot;
    }

    void beginContact() {
      contact++;
      isCurrent = false;
    }
  }

  /** A node that has sent no heartbeat. */
  private static final Peer UNKNOWN = new Peer(0, 0);

  private final Map<Integer, Peer> peers = new ConcurrentSkipListMap<>();
  private final Set<Integer> connected = ConcurrentHashMap.newKeySet();

  /** The groups that any peer in {@link #peers} has. */
  private final NavigableSet<Integer> reported = new ConcurrentSkipListSet<>();

  private final long leaseNanos;
  private final boolean isWitness;
  private final ChangedGroups changes;
  private volatile boolean hasVersions;

  /**
   * Creates an empty table.
   *
   * @param isWitness whether this node is a witness
   * @param changes is told each group whose report has changed
   */
  public PeerGroups(long leaseNanos, boolean isWitness, ChangedGroups changes) {
    this.isWitness = isWitness;
    this.changes = changes;
    this.leaseNanos = leaseNanos;
  }

  /** Called when a peer was connected. */
  public void connected(int node) {
    connected.add(node);
  }

  /** Called when a peer is no longer connected. */
  public void disconnected(int node) {
    connected.remove(node);
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.beginContact();
      if (peer.isRemoved) {
        dropReports(node, peer);
      }
    }
  }

  /**
   * Frees the reports of a node that has left the cluster. That waits for the end of its
   * connection, because a peer repeats all its reports only on a new one.
   */
  public void removed(int node) {
    Peer peer = peers.get(node);
    if (peer != null && isConnected(node)) {
      peer.isRemoved = true;
    } else if (peer != null) {
      dropReports(node, peer);
    }
  }

  private void dropReports(int node, Peer peer) {
    Peer empty = new Peer(peer.boot, peer.firstHeardNanos);
    empty.hasClosed = peer.hasClosed;
    empty.heardAt = peer.heardAt;
    peers.put(node, empty);
    peer.groups.keySet().forEach(this::left);
  }

  /** Returns what is known of a node, only to read it. */
  private Peer known(int node) {
    return peers.getOrDefault(node, UNKNOWN);
  }

  /**
   * Takes the groups in a heartbeat.
   *
   * @param wasSilent whether the peer was not heard from within the lease
   * @return the replicas that the heartbeat names, also those that have ended
   */
  public List<HostedReplica> heard(
      int node, int boot, Heartbeats.Heartbeat heartbeat, boolean wasSilent, long now) {
    Peer peer = peers.get(node);
    if (peer == null || peer.boot < boot) {
      Set<Integer> former = groupsOf(node);
      peer = new Peer(boot, now);
      peers.put(node, peer);
      former.forEach(this::left);
    }
    if (peer.boot > boot
        || (peer.lastSentNanos != null && heartbeat.sentNanos() - peer.lastSentNanos < 0)) {
      return List.of(); // A later heartbeat has overtaken this one.
    }
    if (heartbeat.changeNumber() != Heartbeats.WITHHELD) { // Otherwise it replaces no earlier one.
      peer.lastSentNanos = heartbeat.sentNanos();
    }
    peer.isRemoved = false;
    peer.heardAt = now;
    peer.isClosing = heartbeat.masterPriority() == Heartbeats.CLOSING;
    peer.reached = heartbeat.links().reached();
    if (wasSilent) {
      peer.mayBeOld |= peer.isCurrent; // On a new connection, no heartbeat has waited.
      peer.beginContact();
    }
    List<HostedReplica> named =
        new ArrayList<>(heartbeat.progress().size() + heartbeat.advances().size());
    for (Heartbeats.GroupProgress mark : heartbeat.progress()) {
      named.add(take(peer, mark, now));
      if (!mark.versions().isNone()) {
        hasVersions = true;
      }
    }
    for (Heartbeats.Advance advance : heartbeat.advances()) {
      HostedReplica hosted = peer.groups.get(advance.group());
      if (hosted != null) {
        long stored = advance.storedUpTo();
        if (stored == Heartbeats.Advance.NO_HINT) {
          // Without a number, the log of a full member would not shrink during an upgrade.
          stored = isWitness ? hosted.storedUpTo() : advance.chosenUpTo();
        }
        advance(peer, hosted, advance.chosenUpTo(), stored, now);
        named.add(hosted);
      }
    }
    if (heartbeat.isCurrent()) {
      peer.isCurrent = true;
    }
    return Collections.unmodifiableList(named);
  }

  /**
   * Called when a peer has answered a heartbeat within the lease. The heartbeats that waited during
   * a silence have arrived before that answer, so the contact begins again, as on a new connection.
   */
  public void answered(int node) {
    Peer peer = peers.get(node);
    if (peer != null && peer.mayBeOld) {
      peer.mayBeOld = false;
      peer.beginContact();
      peer.groups.values().forEach(HostedReplica::includeMissed);
    }
  }

  /**
   * Returns whether the reports of a peer show all values that this node has missed before the
   * present contact. Thread: heartbeat loop.
   */
  public boolean showsMissedValues(int node) {
    Peer peer = known(node);
    return peer.isCurrent && !peer.mayBeOld;
  }

  /** Takes the fields of a heartbeat that describe the peer's start, close and transfers. */
  public void heardOfNode(int node, int boot, Heartbeat heartbeat) {
    Peer peer = peers.get(node);
    if (peer != null && peer.boot == boot) {
      peer.cannotOpen = heartbeat.getCannotOpen();
      if (heartbeat.getIsLast()) {
        peer.hasClosed = true;
      }
      peer.fetched = heartbeat.getFetchedBytesMap();
      peer.loading = heartbeat.getLoadingList();
    }
  }

  /** Returns whether the last known process of a peer has closed in order. */
  public boolean hasClosed(int node) {
    return known(node).hasClosed;
  }

  /** See {@link ClusterControl#lastContact}. */
  public Optional<ClusterControl.LastContact> lastContact(int node, long now) {
    Peer peer = known(node);
    return Optional.ofNullable(peer.heardAt)
        .map(at -> new ClusterControl.LastContact(Duration.ofNanos(now - at), peer.hasClosed));
  }

  /** Whether a peer reports that it verifies or loads a received checkpoint of a group. */
  public boolean isLoading(int node, int group) {
    return known(node).loading.contains(group);
  }

  /** Returns the bytes that a peer has fetched of a checkpoint; 0 if it reports no transfer. */
  public long fetchedBytes(int node, int group) {
    return known(node).fetched.getOrDefault(group, 0L);
  }

  /** Returns whether a peer lacks a group, and has failed to open some of its managed groups. */
  public boolean cannotOpen(int node, int group) {
    return known(node).cannotOpen && lacks(node, group);
  }

  private void left(int group) {
    if (peers.values().stream().noneMatch(peer -> peer.groups.containsKey(group))) {
      reported.remove(group);
    }
    changes.peerChanged(group);
  }

  private HostedReplica take(Peer peer, Heartbeats.GroupProgress mark, long now) {
    if (mark.participation() == Participation.ENDED && mark.hosting() != Hosting.OPEN) {
      peer.groups.remove(mark.group());
      left(mark.group());
      return new HostedReplica(mark, peer.contact, now);
    }
    HostedReplica hosted = peer.groups.get(mark.group());
    if (hosted == null) {
      hosted = new HostedReplica(mark, peer.contact, now);
      Integer group = mark.group(); // Boxed once for both tables.
      peer.groups.put(group, hosted);
      reported.add(group);
      changes.peerChanged(mark.group());
      return hosted;
    }
    advance(peer, hosted, mark.chosenUpTo(), mark.storedUpTo(), now);
    Heartbeats.GroupProgress before = hosted.state();
    if (before.equals(mark.withoutNumbers())) {
      return hosted; // Heartbeats also repeat the reports of idle groups.
    }
    hosted.setState(mark);
    if (before.participation() != mark.participation() || before.founders() != mark.founders()) {
      changes.peerChanged(mark.group());
    } else {
      changes.progressed(mark.group());
    }
    return hosted;
  }

  /** The progress of a peer is news only for a witness, which keeps the log for it. Rule W3. */
  private void advance(Peer peer, HostedReplica hosted, long chosen, long stored, long now) {
    boolean isNews = isWitness && (chosen != hosted.chosenUpTo() || stored != hosted.storedUpTo());
    isNews |= chosen < hosted.chosenUpTo(); // A replica has lost values.
    hosted.advance(chosen, stored, peer.contact, peer.isCurrent, now, leaseNanos);
    if (isNews) {
      changes.progressed(hosted.group());
    }
  }

  /**
   * Returns an instance that a peer reported as chosen at least a lease ago; 0 if there is none.
   */
  long overdueUpTo(HostedReplica hosted, long now) {
    return hosted.upToAt(now - leaseNanos);
  }

  /** Returns whether a peer has reported that a node answers it. */
  boolean reaches(int node, int other) {
    return known(node).reached.contains(other);
  }

  /** Returns whether any peer has ever reported a machine with a version. */
  public boolean hasVersions() {
    return hasVersions;
  }

  /**
   * Returns a value that changes with the connection of any peer, or the completeness of its
   * reports.
   */
  public Object contacts() {
    List<Contact> all = new ArrayList<>();
    peers.forEach(
        (node, peer) -> all.add(new Contact(node, peer.boot, isConnected(node), peer.isCurrent)));
    return all;
  }

  public boolean isConnected(int node) {
    return connected.contains(NodeIds.boxed(node));
  }

  /**
   * Returns the boot count of the process that has reported the groups of a peer; 0 if none has.
   */
  public int bootOf(int node) {
    return known(node).boot;
  }

  /** Returns whether the last known process of a peer has a boot count, and ran before a time. */
  boolean wasHeardBefore(int node, int boot, long nanos) {
    Peer peer = known(node);
    return peer.boot == boot && peer.firstHeardNanos - nanos < 0;
  }

  /** Returns whether a peer has begun to close. */
  public boolean isClosing(int node) {
    return known(node).isClosing;
  }

  /** Returns whether a peer has told all changes of its groups since it was connected or silent. */
  public boolean isCurrent(int node) {
    return known(node).isCurrent;
  }

  /** Returns the state of a group on a peer; null if the peer has not reported it. */
  public @Nullable HostedReplica find(int node, int group) {
    return known(node).groups.get(group);
  }

  /**
   * Returns whether a connected peer has reported all its groups, and this one is not among them.
   */
  public boolean lacks(int node, int group) {
    Peer peer = known(node);
    return peer.isCurrent && !peer.groups.containsKey(group);
  }

  /** Returns whether a peer lacks a group, or has reported that its machines have stopped. */
  public boolean cannotExecute(int node, int group) {
    HostedReplica hosted = find(node, group);
    return hosted == null ? lacks(node, group) : hosted.state().machinesStopped();
  }

  /** Returns the connected peers that have sent a heartbeat, in order. */
  public List<Integer> nodes() {
    return peers.keySet().stream().filter(connected::contains).toList();
  }

  /** Returns the groups that a peer has reported. */
  public Set<Integer> groupsOf(int node) {
    return known(node).groups.keySet();
  }

  /** Returns a view of the groups that any peer has reported. */
  public NavigableSet<Integer> reportedGroups() {
    return reported;
  }
}
