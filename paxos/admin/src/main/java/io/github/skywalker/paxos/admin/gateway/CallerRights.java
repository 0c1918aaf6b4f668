package io.github.skywalker.paxos.admin.gateway;

import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the callers of a gateway in a node as that node checks its clients. Calls on a node itself
 * are not checked. Thread: any.
 */
record CallerRights(Optional<ClientPolicy> policy, boolean maySubscribe) {
  private static final Logger log = LoggerFactory.getLogger(CallerRights.class);

  /** For a gateway beside a client. */
  static final CallerRights CHECKED_BY_NODES = new CallerRights(Optional.empty(), true);

  void require(String client, Action action, String group) {
    if (action == Action.SUBSCRIBE && !maySubscribe) {
      throw new HttpProblem(
          Kind.FORBIDDEN,
          "The node does not let clients follow feeds. Set ManagedOptions.clientsMaySubscribe.");
    }
    if (!allow(client, action, group)) {
      throw new HttpProblem(
          Kind.FORBIDDEN,
          HttpProblem.DENIED
              + (client.isEmpty() ? "a client without a name" : "the client \"" + client + '"')
              + (" the action " + action + " in the group \"" + group + '"'));
    }
  }

  /** Whether a client may learn the types of a group. */
  boolean allowTypes(String client, String group) {
    return policy.isEmpty()
        || Stream.of(Action.READ, Action.WRITE, Action.SUBSCRIBE)
            .anyMatch(action -> allow(client, action, group));
  }

  private boolean allow(String client, Action action, String group) {
    try {
      return policy.isEmpty() || policy.get().allows(client, action, group);
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError failure) {
      log.error("The ClientPolicy has failed, so the gateway refuses a request.", failure);
      return false;
    }
  }
}
