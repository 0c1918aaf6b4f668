package io.github.skywalker.network.feed;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/** The feed of one group, with its calls. Immutable. */
final class RoutedGroupFeed extends SelectedFeed implements GroupFeed {
  private final GroupFinder group;

  RoutedGroupFeed(RoutedFeeds feeds, GroupFinder group) {
    super(feeds, group, "");
    this.group = group;
  }

  @Override
  public Feed after(FeedPosition position) {
    requireNonNull(position, "position");
    return from(new Selection.After(Collections.emptySortedMap(), position));
  }

  @Override
  public CompletableFuture<Answer> query(byte[] question, ReadConsistency consistency) {
    FeedCall.Query.Builder query =
        FeedCall.Query.newBuilder()
            .setQuestion(ByteString.copyFrom(question))
            .setConsistency(consistency.name());
    return call(FeedCall.newBuilder().setQuery(query))
        .thenApply(answer ->
            new Answer(answer.getValue().toByteArray(), FeedCodec.read(answer.getNewest())));
  }

  @Override
  public CompletableFuture<FeedStatus> status() {
    return call(FeedCall.newBuilder().setStatus(true)).thenApply(FeedCodec::read);
  }

  @Override
  public CompletableFuture<Void> commit(String consumer, FeedPosition position) {
    ConsumerPosition.Builder next =
        ConsumerPosition.newBuilder()
            .setName(checkConsumer(consumer))
            .setPosition(FeedCodec.write(position));
    return call(FeedCall.newBuilder().setCommit(next))
        .thenApply(done -> {
          if (done.getIsReplaced()) {
            throw new NodeException(Status.CONFLICT, NamedConsumer.whyReplaced(consumer));
          }
          return done;
        })
        .thenCompose(done ->
            done.getNeedsCatalog()
                ? feeds
                    .calls
                    .changeConsumer(change(consumer).setAttach(done.getGroup().getId()))
                    .exceptionally(nextCommitTriesAgain -> done)
                : CompletableFuture.completedFuture(done))
        .thenAccept(answer -> {});
  }

  @Override
  public CompletableFuture<Void> removeConsumer(String consumer) {
    FeedCall remove = FeedCall.newBuilder().setRemove(checkConsumer(consumer)).build();
    return call(remove.toBuilder().setCheck(FeedCall.Check.HISTORY))
        .thenCompose(first ->
            first.getNeedsCatalog()
                ? feeds
                    .calls
                    .changeConsumer(change(consumer).setDetach(first.getGroup().getId()))
                    .thenCompose(detached -> call(remove.toBuilder()))
                : CompletableFuture.completedFuture(first))
        .thenAccept(answer -> {});
  }

  private static ConsumerChange.Builder change(String consumer) {
    return ConsumerChange.newBuilder().setConsumer(consumer);
  }

  @Override
  public CompletableFuture<Void> trim(FeedPosition upTo) {
    return call(FeedCall.newBuilder().setTrim(FeedCodec.write(upTo))).thenAccept(answer -> {});
  }

  private CompletableFuture<FeedAnswer> call(FeedCall.Builder call) {
    return group instanceof GroupFinder.OfKey key
        ? key.lookup().get().thenCompose(found -> call(found, key.owning(call)))
        : call(((GroupFinder.Fixed) group).group(), call);
  }

  private CompletableFuture<FeedAnswer> call(GroupKey found, FeedCall.Builder call) {
    feeds.claims.find(found, call.getCommit().getName()).ifPresent(call::setClaim);
    return feeds
        .calls
        .call(found, call)
        .exceptionallyCompose(failure -> {
          Shard shard =
              ShardSplitException.isCauseOf(failure)
                  ? Shard.ofGroup(found.name()).orElse(null)
                  : null;
          if (shard == null || !(call.hasKeyHash() || call.hasCommit())) {
            return CompletableFuture.failedFuture(failure);
          }
          // The first child continues the feed of a whole shard. Rule Z6.
          return call(GroupKey.of(shard.childOf(call.getKeyHash()).group()), call.clearClaim());
        });
  }
}
