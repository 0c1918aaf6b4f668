package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The callback of a proposal by key. It passes the proposal on to a child of its shard after a
 * split. Rule Z3. Thread: one at a time.
 */
final class KeyedProposal implements ProposeCallback {

  private final RequestSender sender;
  private final String shards;
  private final int hash;
  private final ProposeCallback callback;

  /** Null while the number of shards is unknown. */
  private ShardRoutes.@Nullable Route route;

  KeyedProposal(RequestSender sender, String shards, int hash, ProposeCallback callback) {
    this.sender = sender;
    this.shards = shards;
    this.hash = hash;
    this.callback = callback;
  }

  /** Chooses the group of the proposal. */
  GroupKey enter(ShardRoutes routes) {
    route = routes.first(hash).enter(hash);
    return route.group;
  }

  /** Called in place of {@link #done}, in the order of the proposals to the former shard. */
  void onSplit(Proposal refused) {
    ShardRoutes.Route former = Objects.requireNonNull(route);
    route = former.split(hash).enter(hash);
    // A very short rest would turn into an unknown outcome.
    long waited = sender.clock().nanos() - refused.admittedAt;
    Duration rest =
        Duration.ofNanos(refused.timeoutNanos - Math.min(waited, refused.timeoutNanos / 2));
    ProposeOptions how = refused.how.withTimeout(rest);
    sender.propose(route.group, Objects.requireNonNull(refused.value), how, rest, this, true);
    former.leave(); // Only now may later proposals go directly to the child.
  }

  @Override
  public void done(ProposeResult result) {
    if (result.status() == Status.INVALID_NODE) {
      sender.counts().doubt(shards);
    }
    if (route != null) {
      route.leave();
    }
    callback.done(result);
  }
}
