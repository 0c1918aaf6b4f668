package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.network.requests.Reply;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.util.HeldBytes;

/**
 * A sender in this process, which also gets outputs that are not bytes, or are {@link HeldBytes}.
 */
interface LocalRequester extends Requester {

  void reply(Reply reply);
}
