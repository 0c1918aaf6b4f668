package io.github.skywalker.paxos.node;

import io.github.skywalker.paxos.controllers.health.HostedReplica;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.group.PeerVersions;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes the versions of other nodes from the heartbeats of their present processes. Thread: any.
 */
record HeardVersions(PeerGroups peers, Grants grants, Clock clock, NodeDirectory directory)
    implements PeerVersions {

  @Override
  public List<Integer> nodes() {
    return peers.nodes();
  }

  @Override
  public boolean isUp(int node) {
    return peers.isConnected(node) && grants.hears(node, clock.nanos());
  }

  @Override
  public @Nullable Reported find(int node, int group) {
    // A node that was away may have returned with another release.
    HostedReplica hosted = isUp(node) && peers.isCurrent(node) ? peers.find(node, group) : null;
    return hosted == null
        ? null
        : new Reported(hosted.versions(), hosted.participation(), hosted.founders());
  }

  @Override
  public boolean isWitness(int node) {
    return grants.isWitness(node);
  }

  @Override
  public boolean hasFormat4() {
    return directory.finalizedFormat() >= 4;
  }
}
