package io.github.skywalker.paxos.managed.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.Reply;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.SessionReply;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the outputs of proposals and the answers of queries. Thread: any.
 *
 * @param maxOutputBytes the size of the largest output or answer that a reply can carry
 */
record ResultSender(
    int maxOutputBytes, ClusterView view, RequestTargets targets, OpenAttempts attempts) {

  static int masterOf(Group group) {
    return group.view().masterBallot().node();
  }

  /** Sends a result, and names the node to which further requests of its kind should go. */
  void send(Requester to, int best, SessionReply result, List<? extends @Nullable Object> outputs) {
    if (to instanceof LocalRequester local) {
      local.reply(new Reply(result, null, outputs));
      return;
    }
    GroupReply.Builder reply = result.message();
    if (best != view.self() && view.isUp(best)) {
      targets.name(reply, best);
    }
    if (outputs.get(0) instanceof HeldBytes large && large.length() <= maxOutputBytes) {
      large.retain();
      GroupReply message = reply.build();
      attempts.sending(message);
      to.replyWhenRoom(new OutgoingReply(message, large, attempts::sent));
      return;
    }
    for (Object output : outputs) {
      if (output instanceof byte[] bytes && bytes.length <= maxOutputBytes) {
        reply.addOutput(ByteString.copyFrom(bytes));
      } else if (output != null) {
        reply.setKind(GroupReply.Kind.OUTPUT_LOST);
      }
    }
    to.reply(reply.build());
  }
}
