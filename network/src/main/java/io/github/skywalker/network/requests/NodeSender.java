package io.github.skywalker.network.requests;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Passes the requests of a node's application to the routers of its group loops. It replaces the
 * name in a proposal by the id. So all proposals to a group have one session, one order, and the
 * limits and the timeout of the group. Rule E16.
 *
 * <p>Thread: any.
 */
public final class NodeSender implements RequestSender {
  private final KnownGroups groups;
  private final IntFunction<RequestRouter<?>> routers;
  private final HeldProposals held;
  private final Consumer<ProposeResult> refusals;
  private final LateLimits lateLimits;

  /**
   * Creates a sender.
   *
   * @param routers returns the router of a group by its id. That of id 0 also takes names.
   * @param loop the loop of that router
   * @param refusals counts the proposals that reach no replica because they are refused
   */
  public NodeSender(
      KnownGroups groups,
      IntFunction<RequestRouter<?>> routers,
      RunLoop loop,
      Clock clock,
      Consumer<ProposeResult> refusals) {
    this.refusals = refusals;
    this.lateLimits = new LateLimits(groups, refusals);
    this.groups = groups;
    this.routers = routers;
    this.held = new HeldProposals(groups, routers, loop, clock);
  }

  /** Returns the key with the id of a group, if that is known. */
  private GroupKey resolve(GroupKey group) {
    return group.hasId() ? group : withId(group, groups.idOf(group.name()));
  }

  private static GroupKey withId(GroupKey group, int id) {
    return id == KnownGroups.NO_ID ? group : GroupKey.of(id);
  }

  @Override
  public void propose(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    GroupKey key = resolve(group);
    GroupOptions own = key.hasId() ? groups.optionsOf(key.id()) : null;
    Proposal proposal =
        new Proposal(key, value, how, own == null ? timeout : own.proposeTimeout(), callback);
    proposal.lateLimits = own == null ? lateLimits : null;

    ProposeResult refusal;
    if (own != null || (key.hasId() && groups.knows(key.id()))) {
      held.release(key.id());
      Limits limits =
          own == null ? Limits.NONE : new Limits(own.maxPendingProposals(), own.maxPendingBytes());
      refusal = routers.apply(key.id()).intakeOf(key).propose(proposal, limits);
    } else {
      refusal = held.add(proposal);
    }
    if (refusal != null) {
      refusals.accept(refusal);
    }
    proposal.reportIfRefused(refusal);
  }

  /** Queries have no order, so the node that answers one finds the group of its name. */
  @Override
  public CompletableFuture<byte[]> query(
      GroupKey group,
      OptionalInt machine,
      byte[] question,
      ReadConsistency consistency,
      Duration timeout,
      Runnable ifNoGroup) {
    return routers
        .apply(group.id())
        .query(group, machine, question, consistency, timeout, ifNoGroup);
  }

  @Override
  public CompletableFuture<NodeInfo> master(GroupKey group, Duration timeout) {
    return routers.apply(group.id()).master(group, timeout);
  }

  @Override
  public CompletableFuture<Integer> version(GroupKey group, int machine, Duration timeout) {
    return routers.apply(group.id()).version(group, machine, timeout);
  }

  /** One router holds all calls, so that their bound is that of the node. */
  @Override
  public Calls calls() {
    return routers.apply(0).calls();
  }

  /** A proposal that is held will most likely get the last id of its name, and its callbacks. */
  @Override
  public <R> CompletableFuture<R> newFuture(GroupKey group) {
    GroupKey key = group.hasId() ? group : withId(group, groups.lastIdOf(group.name()));
    return routers.apply(key.id()).newFuture(key);
  }

  @Override
  public boolean hasRoom(GroupKey group) {
    GroupKey key = resolve(group);
    return routers.apply(key.id()).hasRoom(key);
  }

  @Override
  public CompletableFuture<Void> awaitRoom(GroupKey group) {
    GroupKey key = resolve(group);
    return routers.apply(key.id()).awaitRoom(key);
  }

  /** Ends the proposals that no router has got yet. Call it before the routers are closed. */
  public void close(String why) {
    held.close(why);
  }
}
