package io.github.skywalker.paxos.managed.requests;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.util.concurrent.RateLimiter;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.proto.CatalogGroup;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the {@link ClientPolicy} of a node. Rule Q14. Thread: any. */
public final class ClientRights {
  private static final Logger log = LoggerFactory.getLogger(ClientRights.class);

  private static final double LOGGED_FAILURES_PER_SECOND = 0.1;

  private final @Nullable ClientPolicy policy;
  private final RateLimiter failures = RateLimiter.create(LOGGED_FAILURES_PER_SECOND);
  private final RateLimiter refusals = RateLimiter.create(LOGGED_FAILURES_PER_SECOND);

  public ClientRights(ManagedOptions options) {
    this.policy = options.clientPolicy().orElse(null);
  }

  /** Returns whether the requests of a sender must be checked. */
  boolean restrict(Requester from) {
    return policy != null && from.isClient();
  }

  /** Whether a node without a policy would give a client more rights than this node does. */
  boolean needsPolicy(Requester from) {
    return restrict(from)
        && !(from.clientName().isEmpty()
            && Arrays.stream(Action.values())
                .allMatch(action -> allow(from, action, ClientPolicy.ALL_GROUPS)));
  }

  /** No policy can grant an action in the catalog. */
  boolean allow(Requester from, Action action, CatalogGroup row) {
    return row.getId() == Catalog.GROUP ? !restrict(from) : allow(from, action, row.getName());
  }

  /** A client without a right in any shard must not learn that the shards exist. */
  boolean seeShards(Requester from, CatalogState catalog, String name) {
    return catalog
        .shardsOf(name)
        .anyMatch(row -> Arrays.stream(Action.values()).anyMatch(any -> allow(from, any, row)));
  }

  boolean allow(Requester from, Action action, String group) {
    return !restrict(from)
        || ask(action, present -> present.allows(from.clientName(), action, group));
  }

  /** Returns whether one group may send messages to another one, and logs some of the refusals. */
  public boolean allowMessage(String sender, String target) {
    boolean isAllowed = ask("a message", present -> present.allowsMessage(sender, target));
    if (!isAllowed && refusals.tryAcquire()) {
      log.warn(
          "The ClientPolicy refuses the messages of \"{}\" to \"{}\". ClientPolicy.withMessages can"
              + " allow them.",
          sender,
          target.replaceAll("\\p{Cc}", "?"));
    }
    return isAllowed;
  }

  private boolean ask(Object subject, Predicate<ClientPolicy> question) {
    try {
      return policy == null || question.test(policy);
    } catch (Exception | AssertionError | LinkageError | StackOverflowError failure) {
      if (failures.tryAcquire()) {
        log.error(
            "The ClientPolicy has failed, so a request for {} is refused.",
            subject,
            printable(failure));
      }
      return false;
    }
  }

  /**
   * Explains a refusal.
   *
   * @param name the name by which the client has asked; empty for an id, whose name stays secret
   */
  static String refusal(Requester from, Action action, String name, int id) {
    return "the policy of the cluster does not allow "
        + (from.clientName().isEmpty()
            ? "a client without a name"
            : "the client \"" + from.clientName() + "\"")
        + " the action "
        + action
        + " in the group "
        + (name.isEmpty()
            ? "with the id " + id
            : "\""
                + name.substring(0, Math.min(name.length(), Catalog.MAX_NAME_CHARACTERS))
                + "\"");
  }
}
