package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.paxos.group.PeerCopies;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.util.Clock;
import org.jspecify.annotations.Nullable;

/** Takes the votes and states of other nodes from their heartbeats. Rule I1. Thread: any. */
public record HeardCopies(PeerGroups peers, Grants grants, Clock clock) implements PeerCopies {
  @Override
  public Copy find(int node, int group) {
    HostedReplica hosted = running(node, group);
    boolean isWitness = grants.isWitness(node);
    return hosted == null
        ? new Copy(node, false, isWitness ? StateCondition.NONE : StateCondition.UNKNOWN)
        : new Copy(
            node,
            hosted.participation() == Participation.VOTES,
            isWitness ? StateCondition.NONE : hosted.condition(),
            hosted.chosenUpTo(),
            0);
  }

  @Override
  public boolean lacks(int node, int group) {
    return peers.lacks(node, group) && !peers.cannotOpen(node, group);
  }

  @Override
  public boolean executes(int node, int group) {
    HostedReplica hosted = running(node, group);
    return hosted != null && !hosted.machinesStopped() && !peers.isClosing(node);
  }

  private @Nullable HostedReplica running(int node, int group) {
    HostedReplica hosted = peers.find(node, group);
    return hosted != null
            && hosted.participation() != Participation.ENDED
            && peers.isConnected(node)
            && grants.hears(node, clock.nanos())
        ? hosted
        : null;
  }
}
