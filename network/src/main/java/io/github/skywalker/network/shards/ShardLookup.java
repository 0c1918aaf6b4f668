package io.github.skywalker.network.shards;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.proto.FeedCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Asks any node for the number of shards in its copy of the catalog. Thread: any. */
public record ShardLookup(RequestRouter<?> router) {

  /** Returns the number of shards. The future fails if there are none. */
  CompletableFuture<Integer> count(String name, Duration timeout) {
    return countOrZero(name, timeout)
        .thenApply(
            count -> {
              if (count == 0) {
                throw new NodeException(
                    Status.INVALID_NODE,
                    "the cluster has no shards with the name \""
                        + name
                        + "\": they were deleted or never created, or a policy hides them from"
                        + " this client");
              }
              return count;
            });
  }

  /** Returns the number of shards, or 0. */
  CompletableFuture<Integer> countOrZero(String name, Duration timeout) {
    FeedCall call =
        FeedCall.newBuilder().setList(FeedCall.Listing.newBuilder().setShards(name)).build();
    return router
        .callFeed(FeedCalls.ANY_NODE, call.toByteArray(), ReadConsistency.LOCAL, timeout)
        .thenApply(bytes -> FeedCalls.parse(bytes).getShards());
  }
}
