package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.requests.RelayTickets.Ticket;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.RelayedRequests;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Takes the requests of clients, and passes on those that name another node. It neither repeats nor
 * numbers them: the client's sessions end at the group, as on a direct connection. Rule E17.
 *
 * <p>Thread: any.
 */
final class RequestRelay {
  /** Relayed requests use this fraction of the queue to a node, which votes and values use too. */
  private static final int SHARE = 4;

  private static final long MIN_BYTES = 1 << 20;
  private static final long CHECK_NANOS = 1_000_000_000;

  /** Identifies a client at the node that serves it. A balancer may use one port for two nodes. */
  record Way(int relay, long owner) {}

  private final Network network;
  private final ClusterView view;
  private final RequestServer server;
  private final ClientRights rights;
  private final int maxPartBytes;
  private final RelayTickets tickets;
  private final RelayedReplies replies;
  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  RequestRelay(Network network, ClusterView view, RequestServer server, long seed) {
    NodeOptions options = view.resources().options();
    this.network = network;
    this.view = view;
    this.server = server;
    this.rights = new ClientRights(view.options());
    this.maxPartBytes = options.maxFrameBytes() / 2 + Batches.MAX_BYTES;
    this.tickets = new RelayTickets(Math.max(MIN_BYTES, options.maxOutgoingBytes() / SHARE), seed);
    this.replies =
        new RelayedReplies(view.resources().storage().results(), options.maxResultBytes());
  }

  /* Requests. */

  void received(Requester client, List<GroupRequest> requests) {
    int start = 0;
    for (int end = 1; end <= requests.size(); end++) {
      if (end == requests.size() || !belongTogether(requests.get(start), requests.get(end))) {
        route(client, requests.subList(start, end));
        start = end;
      }
    }
  }

  private static boolean belongTogether(GroupRequest first, GroupRequest next) {
    return next.getRelayTo() == first.getRelayTo()
        && (first.getRelayTo() == 0
            || (first.getSequence() > 0
                && first.getKind() != GroupRequest.Kind.PROBE
                && !Runs.isOfQueries(first)
                && next.getSequence() > 0
                && next.getAttempt() == first.getAttempt()));
  }

  private void route(Requester client, List<GroupRequest> requests) {
    int node = requests.get(0).getRelayTo();
    if (node == 0) {
      server.received(client, requests);
    } else if (node == view.self()) {
      server.received(new OwnClient(client, node), requests);
    } else {
      Batches.split(requests, part -> send(client, node, part));
    }
  }

  private void send(Requester client, int node, List<GroupRequest> part) {
    GroupRequest first = part.get(0);
    GroupReply.Builder refusal =
        Replies.to(first, GroupReply.Kind.RETRY)
            .setRelayedFrom(node)
            .setFurther(part.stream().mapToInt(Runs::count).sum() - 1);
    if (first.getSerializedSize() > maxPartBytes) { // Such a request is alone in its part.
      String why = "a relayed request has at most half of NodeOptions.maxFrameBytes";
      refusal.setKind(GroupReply.Kind.REFUSED).setStatus(Status.TOO_LARGE.name());
      client.reply(refusal.setDetail(why).build());
      return;
    }
    if (!reaches(node)) {
      client.reply(refusal.setIsUnreachable(true).setDetail(notConnected(node)).build());
      return;
    }
    Requester waiting = answersProbe(client, node, first) ? new Answered(client) : client;
    Ticket ticket = tickets.open(node, waiting, part, view.now());
    if (ticket == null) {
      String why =
          "node " + view.selfLabel() + " relays too many requests (NodeOptions.maxOutgoingBytes)";
      refusal.setStatus(Status.OVERLOADED.name());
      waiting.reply(refusal.setDetail(why).build());
      return;
    }
    checkLater();
    network.sendEncoded(node, NodeDestinations.encode(List.of(pack(ticket, part))), false);
  }

  /**
   * Answers a probe at once if its attempt is in progress here. The other node's answer may wait
   * behind the large replies of all clients, and this client would repeat its request meanwhile.
   */
  private boolean answersProbe(Requester client, int node, GroupRequest request) {
    if (request.getKind() != GroupRequest.Kind.PROBE || !view.isUp(node)) {
      return false;
    }
    GroupReply answer =
        replies.holds(request.getAttempt())
            ? Replies.to(request, GroupReply.Kind.WORKING).build()
            : tickets.answer(request);
    if (answer != null) {
      client.reply(answer.toBuilder().setRelayedFrom(node).build());
    }
    return answer != null;
  }

  /** The other node would serve plain requests with the rights of a node. */
  private GroupRequest pack(Ticket ticket, List<GroupRequest> part) {
    RelayedRequests relayed =
        RelayedRequests.newBuilder()
            .addAllRequests(part)
            .setClientName(ticket.client.clientName())
            .setOwner(ticket.client.owner())
            .setNeedsPolicy(rights.needsPolicy(ticket.client))
            .build();
    return GroupRequest.newBuilder()
        .setKind(GroupRequest.Kind.RELAYED)
        .setAttempt(ticket.id)
        .setValue(relayed.toByteString())
        .build();
  }

  /** A node that is only silent may still send outputs that no other node has kept. Rule E15. */
  private boolean reaches(int node) {
    return view.catalog().node(node) != null && view.peers().isConnected(node);
  }

  private String notConnected(int node) {
    return String.format(
        "node %s is not connected to node %s", view.selfLabel(), view.labels().ofNode(node));
  }

  /* Replies. */

  /** Takes a reply of another node. Returns false if it answers a request of this node. */
  boolean takes(int node, GroupReply reply) {
    if (reply.getTicket() == 0) {
      return false;
    }
    if (reply.getIsUnreachable()) {
      refused(node, reply.getTicket(), reply.getDetail());
      return true;
    }
    Ticket ticket = tickets.answered(node, reply, view.now());
    if (ticket != null) {
      replies.pass(ticket, reply);
    }
    return true;
  }

  private void refused(int node, long id, String why) {
    Ticket ticket = tickets.end(node, id);
    if (ticket != null) {
      fail(ticket, true, why);
    }
  }

  void disconnected(int node) {
    tickets.endAt(each -> each == node).forEach(ticket -> fail(ticket, true, notConnected(node)));
  }

  /** Answers the rest of a ticket, since the connection of a client counts unanswered requests. */
  private static void fail(Ticket ticket, boolean isUnreachable, String why) {
    ticket.client.reply(
        ticket
            .retry()
            .setRelayedFrom(ticket.node)
            .setIsUnreachable(isUnreachable)
            .setDetail(why)
            .build());
  }

  private void checkLater() {
    if (!isCheckDue.get() && isCheckDue.compareAndSet(false, true)) {
      view.after(CHECK_NANOS, this::check);
    }
  }

  private void check() {
    isCheckDue.set(false);
    tickets
        .endAt(node -> !reaches(node))
        .forEach(ticket -> fail(ticket, true, notConnected(ticket.node)));
    tickets
        .endLost(view.now())
        .forEach(ticket -> fail(ticket, false, "a relayed request or its reply is lost"));
    if (!tickets.isEmpty()) {
      checkLater();
    }
  }

  /** A client that has the answer to its probe. The other node's answer serves the next probe. */
  private record Answered(Requester client) implements Requester {

    @Override
    public String clientName() {
      return client.clientName();
    }

    @Override
    public void reply(GroupReply reply) {}
  }

  /** A client that names this node, because it does not reach the node's own address. */
  private record OwnClient(Requester client, int self) implements Requester {

    @Override
    public String clientName() {
      return client.clientName();
    }

    @Override
    public long owner() {
      return client.owner();
    }

    @Override
    public Object connection() {
      return new Way(self, client.owner());
    }

    @Override
    public boolean isGone() {
      return client.isGone();
    }

    @Override
    public void reply(GroupReply reply) {
      client.reply(marked(reply));
    }

    @Override
    public void replyWhenRoom(OutgoingReply reply) {
      client.replyWhenRoom(reply.with(marked(reply.message())));
    }

    private GroupReply marked(GroupReply reply) {
      return reply.toBuilder().setRelayedFrom(self).build();
    }
  }
}
