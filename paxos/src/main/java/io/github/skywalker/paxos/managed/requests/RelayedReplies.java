package io.github.skywalker.paxos.managed.requests;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.managed.requests.RelayTickets.Ticket;
import io.github.skywalker.proto.FeedResults;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the replies of other nodes to the clients of this one. Large outputs wait for a slow
 * client as those of this node do. Rules Q13, Q20.
 *
 * <p>Thread: any.
 */
final class RelayedReplies {
  private final SpillStore store;
  private final long maxBytesOfClient;

  /** The attempts with a reply that waits here. */
  private final OpenAttempts waiting = new OpenAttempts();

  /** The size of the outputs and answers that wait for each client. */
  private final Map<Object, Long> heldBytes = new ConcurrentHashMap<>();

  RelayedReplies(SpillStore store, long maxResultBytes) {
    this.store = store;
    this.maxBytesOfClient = maxResultBytes / QueryTurns.SHARE;
  }

  /** Whether a reply to an attempt waits here for its client. */
  boolean holds(long attempt) {
    return waiting.contains(attempt);
  }

  void pass(Ticket ticket, GroupReply received) {
    Requester client = ticket.client;
    GroupReply.Builder reply = received.toBuilder().clearTicket().setRelayedFrom(ticket.node);
    boolean isLarge =
        reply.getOutputCount() == 1 && reply.getOutput(0).size() > HeldBytes.MAX_PLAIN_BYTES;
    if (reply.getKind() == GroupReply.Kind.NOT_WORKING && holds(reply.getAttempt())) {
      client.reply(reply.setKind(GroupReply.Kind.WORKING).build());
    } else if (!isLarge) {
      client.reply(reply.build());
    } else if (ticket.isPoll) {
      client.reply(withEvents(reply));
    } else if (reply.getSequence() == 0
        && heldBytes.getOrDefault(client.connection(), 0L) > maxBytesOfClient) {
      // A query changes nothing, so it can be asked again.
      reply.clearOutput().setKind(GroupReply.Kind.RETRY);
      client.reply(reply.setDetail("the client has not taken its earlier answers").build());
    } else {
      hold(client, reply);
    }
  }

  private static GroupReply withEvents(GroupReply.Builder reply) {
    try {
      return reply.setPolled(FeedResults.parseFrom(reply.getOutput(0))).clearOutput().build();
    } catch (InvalidProtocolBufferException malformed) {
      reply.clearOutput().setKind(GroupReply.Kind.RETRY);
      return reply.setDetail("the relayed events cannot be parsed").build();
    }
  }

  private void hold(Requester client, GroupReply.Builder reply) {
    byte[] output = reply.getOutput(0).toByteArray();
    int length = output.length;
    Object connection = client.connection();
    count(connection, length);
    HeldBytes held = store.hold(output, () -> count(connection, -length));
    GroupReply message = reply.clearOutput().build();
    waiting.sending(message);
    client.replyWhenRoom(new OutgoingReply(message, held, waiting::sent));
  }

  private void count(Object connection, long change) {
    heldBytes.merge(connection, change, (old, more) -> old + more == 0 ? null : old + more);
  }
}
