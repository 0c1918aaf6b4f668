package io.github.skywalker.network;

import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.NodeCard;
import java.util.List;

/**
 * Serves the connections that are not those of peers: clients, and processes that look for their
 * cluster. Thread: network loop.
 */
public interface Visitors {
  NodeCard card();

  /** Called with the card of a node that visits this one, before {@link #card} answers it. */
  void visited(NodeCard visitor);

  /** Whether the node accepts clients, besides visits. */
  default boolean servesClients() {
    return true;
  }

  /** Called with the requests of a client. Thread: the loop of its connection. */
  void received(Requester client, List<GroupRequest> requests);
}
