package io.github.skywalker.paxos.group.loop;

import com.google.common.primitives.Ints;
import io.github.skywalker.paxos.group.services.PeerEvents;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import java.util.Arrays;
import java.util.List;

/**
 * The peers whose events one replica gets. A peer stays until the replica ends, because a former
 * member or an outvoted node may still await an answer.
 *
 * <p>Thread: group loop, or the thread that opens the group.
 */
final class KnownPeers {
  private final PeerEvents events;
  private final PeerEvents.Subscriber replica;
  private int[] peers = {};
  private boolean hasEnded;

  /** The number of the last connection that the replica has heard of. */
  private int connections;

  KnownPeers(PeerEvents events, PeerEvents.Subscriber replica) {
    this.events = events;
    this.replica = replica;
    this.connections = events.connections();
  }

  /** Returns the known peers that were connected since the last call. */
  List<Integer> takeConnected() {
    int before = connections;
    connections = events.connections();
    return connections == before || hasEnded
        ? List.of()
        : events.connectedAfter(before).stream().filter(this::knows).toList();
  }

  private boolean knows(int peer) {
    return Ints.contains(peers, peer) || Ints.contains(peers, PeerEvents.ANY_PEER);
  }

  /** Called before a step, so that a change of the grants during the step causes another one. */
  void beforeStep(Event event) {
    if (event instanceof Event.Received received) {
      add(received.from());
    } else if (event instanceof Event.PeerChosen told) {
      add(told.node());
    }
  }

  /** Called when the replica is opened, and when its members, peers or vote have changed. */
  void update(GroupView view) {
    if (view.participation() == Participation.ENDED) {
      hasEnded = true;
      Arrays.stream(peers).forEach(peer -> events.unsubscribe(peer, replica));
      return;
    }
    view.membership().members().forEach(member -> add(member.nodeId()));
    view.peers().keySet().forEach(this::add);
    if (!view.promised().isZero()) {
      add(view.promised().node());
    }
    if (view.membership().members().isEmpty()) {
      add(PeerEvents.ANY_PEER);
    }
  }

  private void add(int peer) {
    if (!hasEnded && !Ints.contains(peers, peer)) {
      peers = Ints.concat(peers, new int[] {peer});
      events.subscribe(peer, replica);
    }
  }
}
