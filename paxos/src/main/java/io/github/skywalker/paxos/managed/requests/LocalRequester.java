package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.network.requests.ProposalCondition;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.HeldBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sender in this process, which also gets outputs that are not bytes, or are {@link HeldBytes}.
 */
interface LocalRequester extends Requester {
  /** Returns the condition of a proposal that is being received; null if it has none. */
  default @Nullable ProposalCondition conditionOf(GroupRequest request) {
    return null;
  }

  void reply(GroupReply reply, List<? extends @Nullable Object> outputs);
}
