package io.github.skywalker.network.requests;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of an application to the router of its client, or to the routers of its
 * node's group loops. A node replaces the name in a proposal by the id. So all proposals to a group
 * have one session, one order, and the limits and the timeout of the group. Rule E16.
 *
 * <p>Thread: any.
 */
public final class RequestSender {
  private final KnownGroups groups;
  private final IntFunction<RequestRouter<?>> routers;
  private final HeldRequests held;
  private final Consumer<ProposeResult> refusals;
  private final LateLimits lateLimits;

  /**
   * Creates a sender.
   *
   * @param routers returns the router of a group by its id. That of id 0 also takes names.
   * @param loop the loop of that router
   * @param refusals counts the proposals that reach no replica because they are refused
   */
  public RequestSender(
      KnownGroups groups,
      IntFunction<RequestRouter<?>> routers,
      RunLoop loop,
      Clock clock,
      Consumer<ProposeResult> refusals) {
    this.refusals = refusals;
    this.lateLimits = new LateLimits(groups, refusals);
    this.groups = groups;
    this.routers = routers;
    this.held = new HeldRequests(groups, routers, loop, clock);
  }

  /**
   * Proposes a value. A refusal is reported at once, on the calling thread.
   *
   * @param timeout applies if the options have none, and the sender does not know that of the group
   */
  public void propose(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    propose(group, value, how, timeout, callback, false);
  }

  /**
   * Like the other {@code propose}.
   *
   * @param isPassedOn whether the proposal is older than those which wait for their shards
   */
  void propose(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback,
      boolean isPassedOn) {
    GroupKey key = groups.resolve(group);
    GroupOptions own = key.hasId() ? groups.optionsOf(key.id()) : null;
    Proposal proposal =
        new Proposal(key, value, how, own == null ? timeout : own.proposeTimeout(), callback);
    proposal.lateLimits = own == null ? lateLimits : null;

    Limits limits =
        own == null ? Limits.NONE : new Limits(own.maxPendingProposals(), own.maxPendingBytes());
    reportIfRefused(
        proposal,
        held.isEmpty() && (own != null || groups.isReady(key))
            ? routerOf(key).intakeOf(key).propose(proposal, limits)
            : held.add(proposal, null, limits, isPassedOn));
  }

  /**
   * Like {@link #propose}, to the shard of a key's hash. It may first ask for the number of shards.
   */
  public void proposeByKey(
      String shards,
      int hash,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    KeyedProposal keyed = new KeyedProposal(this, shards, hash, callback);
    ShardRoutes routes = held.counts.routesOf(shards);
    if (routes != null) {
      propose(keyed.enter(routes), value, how, timeout, keyed);
      return;
    }
    Proposal proposal = new Proposal(GroupKey.of(shards), value, how, timeout, keyed);
    proposal.lateLimits = lateLimits;
    reportIfRefused(proposal, held.add(proposal, keyed, Limits.NONE, false));
  }

  private void reportIfRefused(Proposal proposal, @Nullable ProposeResult refusal) {
    if (refusal != null) {
      refusals.accept(refusal);
    }
    proposal.reportIfRefused(refusal);
  }

  public Clock clock() {
    return calls().clock;
  }

  public ShardCounts counts() {
    return held.counts;
  }

  /**
   * Asks the cluster for the number of shards, even if it is known. Concurrent calls share a
   * request.
   *
   * @param question counts in the bounds of the sender until the answer has arrived
   */
  public CompletableFuture<Integer> countShards(String name, byte[] question, Duration timeout) {
    GroupKey key = GroupKey.of(name);
    RequestRouter<?> router = routers.apply(0);
    PendingQuery count =
        router.newQuery(
            key, GroupRequest.Kind.FEED_CALL, 0, question, ReadConsistency.LOCAL, timeout);
    return count
        .futureUnless(held.add(count))
        .thenApply(answer -> ByteBuffer.wrap(answer).getInt());
  }

  /**
   * Asks the cluster for the shards that serve, by their indexes. During a split, their numbers
   * differ.
   */
  public CompletableFuture<List<Shard>> shardsOf(String name, Duration timeout) {
    return countShards(name, new byte[0], timeout)
        .thenApply(count -> held.counts.serving(name, count));
  }

  /**
   * Returns the router of the queries to a group. They have no order, so the node that answers one
   * finds the group of its name.
   */
  public RequestRouter<?> routerOf(GroupKey group) {
    return routers.apply(group.id());
  }

  /** One router holds all calls, so that their bound is that of the node. */
  public RepeatedCalls calls() {
    return routers.apply(0).calls();
  }

  /** A proposal that is held will most likely get the last id of its name, and its callbacks. */
  public <R> CompletableFuture<R> newFuture(GroupKey group) {
    int id = group.hasId() ? KnownGroups.NO_ID : groups.lastIdOf(group.name());
    GroupKey key = id == KnownGroups.NO_ID ? group : GroupKey.of(id);
    return routerOf(key).newFuture(key);
  }

  /** A group has no room while its proposals would wait behind proposals by key. */
  public boolean hasRoom(GroupKey group) {
    GroupKey key = groups.resolve(group);
    return held.proposalsBefore(key) == null && routerOf(key).hasRoom(key);
  }

  public CompletableFuture<Void> awaitRoom(GroupKey group) {
    GroupKey key = groups.resolve(group);
    CompletableFuture<Void> before = held.proposalsBefore(key);
    if (before == null) {
      return routerOf(key).awaitRoom(key);
    }
    CompletableFuture<Void> room = newFuture(group);
    var _ = before.thenCompose(left -> awaitRoom(group)).thenAccept(room::complete);
    return room;
  }

  /** Called before a client changes to another cluster. */
  void leaveCluster(String why) {
    held.leaveCluster(why);
  }

  /** Ends the requests that no router has got yet. Call it before the routers are closed. */
  public void close(String why) {
    held.close(why);
  }
}
