package io.github.skywalker.paxos.managed.requests;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.RelayedRequests;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.OptionNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of another node. Those that its {@link RequestRelay} has passed on are served
 * as the requests of their client, with the rights of that client. Rules E17, Q14.
 *
 * <p>Thread: any.
 */
record RelayServer(ClusterView view, RequestServer server) {

  void received(int node, Requester peer, List<GroupRequest> requests) {
    List<GroupRequest> own = new ArrayList<>(requests.size());
    for (GroupRequest request : requests) {
      if (request.getKind() == GroupRequest.Kind.RELAYED) {
        unpack(node, peer, request);
      } else {
        own.add(request);
      }
    }
    server.received(peer, own);
  }

  private void unpack(int node, Requester peer, GroupRequest packed) {
    RelayedRequests relayed;
    try {
      relayed = RelayedRequests.parseFrom(packed.getValue());
    } catch (InvalidProtocolBufferException malformed) {
      refuse(peer, packed, "cannot parse the relayed requests");
      return;
    }
    String refusal = refusal(relayed);
    if (refusal != null) {
      refuse(peer, packed, refusal);
      return;
    }
    RequestRelay.Way way = new RequestRelay.Way(node, relayed.getOwner());
    SpillStore results = view.resources().storage().results();
    Requester client =
        new RelayedClient(way, relayed.getClientName(), peer, packed.getAttempt(), results);
    server.received(
        client,
        Replies.refuseTooLarge(
            client::reply, relayed.getRequestsList(), view.options().maxClientValueBytes()));
  }

  /** Returns the reason why this node would refuse a connection of the client; null for none. */
  private @Nullable String refusal(RelayedRequests relayed) {
    if (view.options().maxClients() == 0) {
      return "accepts no clients; set " + OptionNames.of("ManagedOptions.maxClients");
    }
    // Otherwise one node that lacks the policy would open all groups to every tenant.
    return relayed.getNeedsPolicy() && view.options().clientPolicy().isEmpty()
        ? "has no policy for clients; set ManagedOptions.clientPolicy on all nodes"
        : null;
  }

  private void refuse(Requester peer, GroupRequest packed, String why) {
    peer.reply(
        Replies.to(packed, GroupReply.Kind.RETRY)
            .setTicket(packed.getAttempt())
            .setIsUnreachable(true)
            .setDetail("node " + view.selfLabel() + " " + why)
            .build());
  }

  /** The sender of the requests with one ticket. */
  private record RelayedClient(
      RequestRelay.Way way, String clientName, Requester peer, long ticket, SpillStore results)
      implements Requester {

    @Override
    public long owner() {
      return way.owner();
    }

    @Override
    public Object connection() {
      return way;
    }

    @Override
    public void reply(GroupReply reply) {
      GroupReply.Builder marked = reply.toBuilder().setTicket(ticket);
      if (reply.getPolled().getSerializedSize() <= HeldBytes.MAX_PLAIN_BYTES) {
        peer.reply(marked.build());
      } else { // The events of many subscribers must not fill the queue to the node. Rule Q13.
        HeldBytes events = results.hold(reply.getPolled().toByteArray());
        peer.replyWhenRoom(new OutgoingReply(marked.clearPolled().build(), events, ended -> {}));
      }
    }

    @Override
    public void replyWhenRoom(OutgoingReply reply) {
      peer.replyWhenRoom(reply.with(reply.message().toBuilder().setTicket(ticket).build()));
    }
  }
}
