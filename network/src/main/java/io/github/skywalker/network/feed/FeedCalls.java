package io.github.skywalker.network.feed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Makes calls that concern feeds, wherever their groups are. Thread: any. */
@FunctionalInterface
public interface FeedCalls {
  /** Takes the place of the group in a listing. */
  GroupKey ANY_NODE = GroupKey.of(Catalog.GROUP);

  /** Makes a call. The future fails with a {@code NodeException}. */
  CompletableFuture<FeedAnswer> call(GroupKey group, FeedCall.Builder call);

  static FeedCalls through(RequestRouter<?> router, Duration timeout) {
    return (group, call) ->
        router
            .callFeed(
                group,
                call.build().toByteArray(),
                call.hasQuery()
                    ? CallRequest.consistencyOf(call.getQuery().getConsistency())
                    : ReadConsistency.LINEARIZABLE,
                timeout)
            .thenApply(Replies::feedAnswer);
  }

  /** Tells the catalog of a change that concerns a named consumer. */
  default CompletableFuture<FeedAnswer> changeConsumer(ConsumerChange.Builder change) {
    return call(ANY_NODE, FeedCall.newBuilder().setConsumer(change));
  }

  /** Lists all pages of the groups of a type, or of all types if it is empty. */
  default CompletableFuture<FeedAnswer> list(String type) {
    return list(type, 0, FeedAnswer.newBuilder().setAdditions(Long.MAX_VALUE));
  }

  private CompletableFuture<FeedAnswer> list(String type, int from, FeedAnswer.Builder all) {
    return call(
            ANY_NODE,
            FeedCall.newBuilder()
                .setList(FeedCall.Listing.newBuilder().setType(type).setFrom(from)))
        .thenCompose(page -> {
          all.addAllGroups(page.getGroupsList())
              .setAdditions(Math.min(all.getAdditions(), page.getAdditions()));
          return page.getGroupsCount() == 0
              ? CompletableFuture.completedFuture(all.build())
              : list(type, page.getGroups(page.getGroupsCount() - 1).getId() + 1, all);
        });
  }
}
