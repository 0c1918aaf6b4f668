package io.github.skywalker.api;

import java.util.Objects;
import java.util.function.BiPredicate;

/**
 * Decides which client may do what in which group. Set it with {@link
 * ManagedOptions.Builder#clientPolicy} on every node. {@link PrefixPolicy} is a ready one. This
 * policy gives each client the group with its own name:
 *
 * <pre>{@code
 * managed.clientPolicy((client, action, group) -> !client.isEmpty() && group.equals(client));
 * }</pre>
 *
 * <p>The node to which a client is connected asks for each request, and about once a second for
 * each subscription. So the answers may change at any time. A subscription to a type finds a group
 * that it may follow from now on within about ten seconds. A refused request has no effect, and
 * ends with {@link Status#CONFLICT}. Calls on a {@link Node} are not checked. Messages between
 * groups need {@link #allowsMessage}.
 *
 * <p>A mirror needs {@link Action#READ} and {@link Action#SUBSCRIBE}, and elections and locks also
 * need {@link Action#WRITE}. In Spring Boot, set the policy in a {@code SkywalkerCustomizer}.
 *
 * <ul>
 *   <li>If a right ends while a proposal is in progress, another node may have accepted it already.
 *       It then ends with {@link Status#TIMEOUT}.
 *   <li>A subscription that loses a right gets {@code REFUSED} in {@link FeedListener#onError},
 *       which ends it by default. Return an empty result there to continue with the other groups.
 *       When the right returns, a mirror loads that group again, and another subscriber gets the
 *       events that it has missed.
 *   <li>A relayed request is checked by the node that serves it, with the name of its client. So a
 *       firewall does not keep a client from the groups of other nodes.
 *   <li>A node without a policy serves no client with a name. From a node with a policy, it accepts
 *       only the relayed requests of a client that has the empty name and all rights.
 *   <li>The only quotas of a client are those for its waiting requests and its sessions. Clients
 *       share {@link ManagedOptions#maxClients} and {@link ManagedOptions#clientsMayCreate}, and
 *       the id of a new group tells a client how many groups were created.
 * </ul>
 *
 * <p>Thread: those of the node, several at a time. A call must not block.
 */
@FunctionalInterface
public interface ClientPolicy {

  /** The group in a question about all groups, including those that will be created. */
  String ALL_GROUPS = "";

  /** The things that a client can do with a group. None includes another one. */
  enum Action {
    /** To see the group in {@link Feeds#groups}. */
    LIST,
    /** To query its machines. */
    READ,
    /** To propose commands, and to get their outputs. */
    WRITE,
    /**
     * To follow its feed, to read its {@linkplain GroupFeed#status status}, and to commit the
     * position of any of its consumers. A subscription to a type gets only these groups. Its named
     * consumer holds the events of later groups only with this right for {@link #ALL_GROUPS}.
     */
    SUBSCRIBE,
    /** To remove its consumers, and to trim its feed. */
    MANAGE_FEED,
    /** To create it. */
    CREATE
  }

  /**
   * Returns whether an action is allowed. An exception counts as false, and is logged.
   *
   * @param client the name in the client's certificate, see {@link TlsOptions#clientUri(String,
   *     String)}; empty if the certificate has none, or the node does not use TLS
   * @param group the name of a group, which need not exist; or {@link #ALL_GROUPS}
   */
  boolean allows(String client, Action action, String group);

  /**
   * Returns whether the machine of one group may {@linkplain Effects#send send messages} to another
   * one. A message lets the clients of its sender act in its target. So by default a group may send
   * only to itself. A message {@linkplain Effects#sendToKey to a key} of the sender's own shards
   * counts as one to itself.
   *
   * <p>The master of the sender asks before each delivery. The reply to a refused message is {@link
   * MessageReply.Outcome#NOT_EXECUTED}, on all replicas and at each replay. An exception counts as
   * false, and is logged.
   *
   * @param target the name of a group, which need not exist
   */
  default boolean allowsMessage(String sender, String target) {
    return sender.equals(target);
  }

  /**
   * Returns this policy with further allowed messages.
   *
   * @param further gets the names of the sender and of the target
   */
  default ClientPolicy withMessages(BiPredicate<String, String> further) {
    Objects.requireNonNull(further, "further");
    return new ClientPolicy() {
      @Override
      public boolean allows(String client, Action action, String group) {
        return ClientPolicy.this.allows(client, action, group);
      }

      @Override
      public boolean allowsMessage(String sender, String target) {
        return ClientPolicy.this.allowsMessage(sender, target) || further.test(sender, target);
      }
    };
  }
}
