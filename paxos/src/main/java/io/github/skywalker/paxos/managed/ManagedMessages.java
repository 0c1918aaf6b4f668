package io.github.skywalker.paxos.managed;

import io.github.skywalker.network.Visitors;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.managed.replicas.FormerVotes;
import io.github.skywalker.paxos.managed.requests.NodeRouters;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.RunLoop;
import java.util.List;

/** Passes the messages of nodes and clients to the managed layer. Thread: network loop. */
public final class ManagedMessages implements Visitors {
  private final RunLoop loop;
  private final NodeRouters routers;
  private final FormerVotes votes;
  private final Joining joining;
  private final Surveys surveys;

  ManagedMessages(RunLoop loop, ManagedParts parts) {
    this.loop = loop;
    this.routers = parts.routers();
    this.votes = parts.votes();
    this.joining = parts.joining();
    this.surveys = parts.surveys();
  }

  /** Takes requests, surveys or answers of another node. */
  public void receivedFromNode(int node, Envelope message) {
    if (FormerVotes.isFor(message)) {
      loop.execute(() -> votes.received(node, message));
    } else if (message.hasSurvey() || message.hasSurveyAnswer()) {
      loop.execute(() -> surveys.received(node, message));
    } else {
      routers.received(node, message);
    }
  }

  public void disconnected(int node) {
    routers.disconnected(node);
  }

  @Override
  public NodeCard card() {
    return joining.card();
  }

  @Override
  public void visited(NodeCard visitor) {
    joining.visitedBy(visitor);
  }

  @Override
  public void received(Requester client, List<GroupRequest> requests) {
    routers.received(client, requests);
  }
}
