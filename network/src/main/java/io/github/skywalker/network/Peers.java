package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.util.NodeIds;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The other nodes whose addresses this node knows. Thread: network loop, unless a method says
 * otherwise.
 */
final class Peers {

  private final NetworkContext self;
  private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();

  /** The nodes that were removed, and that old memberships may still name. */
  private final Set<Integer> forgotten = new HashSet<>();

  Peers(NetworkContext self) {
    this.self = self;
  }

  /** Returns a peer; null if it is unknown. Thread: any. */
  @Nullable Peer find(int node) {
    return peers.get(NodeIds.boxed(node));
  }

  /** Returns the number of peers that are connected in both directions. Thread: any. */
  int connected() {
    return (int) peers.values().stream().filter(Peer::isConnected).count();
  }

  /** Returns the size of the longest queue of messages for a connection. Thread: any. */
  long longestQueueBytes() {
    return peers.values().stream().mapToLong(Peer::longestQueueBytes).max().orElse(0);
  }

  void know(Member member, AddressSource source) {
    Peer known = peers.get(member.nodeId());
    if (known != null) {
      known.know(member, source);
    } else if (member.nodeId() != self.options().self().nodeId()
        && (source == AddressSource.SEEDS || !forgotten.contains(member.nodeId()))) {
      add(member, source);
    }
  }

  /** Sets the members of all groups, with their addresses in the log. */
  void setMembers(Collection<Member> members) {
    Map<Integer, List<Member>> byNode =
        members.stream().collect(Collectors.groupingBy(Member::nodeId));
    peers.forEach((node, peer) -> peer.setLogged(byNode.getOrDefault(node, List.of())));
    members.forEach(member -> know(member, AddressSource.LOG));
  }

  /** Removes a node and closes its connections. */
  void forget(int node) {
    forgotten.add(node);
    Peer known = peers.remove(node);
    if (known != null) {
      known.close();
    }
  }

  /**
   * Returns the peer for a node that has connected. If the node is unknown, adds it with the
   * address that it advertises.
   */
  Peer findOrAdd(Member member) {
    Peer known = peers.get(member.nodeId());
    return known != null ? known : add(member, AddressSource.PEERS);
  }

  /** Removes all nodes and closes their connections. */
  void close() {
    peers.values().forEach(Peer::close);
    peers.clear();
  }

  private Peer add(Member member, AddressSource source) {
    Peer peer = new Peer(new PeerAddresses(member, source), member.nodeId(), self);
    forgotten.remove(member.nodeId());
    peers.put(member.nodeId(), peer);
    peer.link(Network.Lane.PROMPT).connectNow();
    return peer;
  }
}
