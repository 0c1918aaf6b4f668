package io.github.skywalker.paxos.managed;

import io.github.skywalker.network.Visitors;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.managed.replicas.FormerVotes;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.RunLoop;
import java.util.List;

/** Passes the messages of nodes and clients to the managed layer. Thread: network loop. */
public final class ManagedMessages implements Visitors {
  private final RunLoop loop;
  private final ManagedNode parts;

  ManagedMessages(RunLoop loop, ManagedNode parts) {
    this.loop = loop;
    this.parts = parts;
  }

  /** Takes requests, surveys or answers of another node. */
  public void receivedFromNode(int node, Envelope message) {
    if (FormerVotes.isFor(message)) {
      loop.execute(() -> parts.votes.received(node, message));
    } else if (message.hasSurvey() || message.hasSurveyAnswer()) {
      loop.execute(() -> parts.surveys.received(node, message));
    } else {
      parts.routers.received(node, message);
    }
  }

  public void disconnected(int node) {
    parts.routers.disconnected(node);
  }

  @Override
  public NodeCard card() {
    return parts.joining.card();
  }

  @Override
  public void visited(NodeCard visitor) {
    parts.joining.visitedBy(visitor);
  }

  @Override
  public void received(Requester client, List<GroupRequest> requests) {
    parts.routers.received(client, requests);
  }
}
