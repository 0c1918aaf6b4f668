package io.github.skywalker.network.feed;

import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.proto.FeedCall;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the group of a feed. Thread: any. */
sealed interface GroupFinder {
  record Fixed(GroupKey group) implements GroupFinder {}

  /**
   * The shard of a key, which takes a request.
   *
   * @param owner identifies the key, to which the feed's consumers belong. Rule G29.
   * @param hash selects the child when the shard is split
   * @param lookup returns the group. Its future fails with a {@code NodeException}.
   */
  record OfKey(long owner, int hash, Supplier<CompletableFuture<GroupKey>> lookup)
      implements GroupFinder {

    @Override
    public FeedCall.Builder owning(FeedCall.Builder call) {
      return call.setOwner(owner).setKeyHash(hash);
    }
  }

  /** Adds the key to which the consumer of a call belongs, if there is one. */
  default FeedCall.Builder owning(FeedCall.Builder call) {
    return call;
  }
}
