package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.proto.FeedAnswer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells senders the number of shards. Rule G29. Thread: any. */
record ShardRequests(ClusterView view, ClientRights rights) {

  /**
   * Answers from this node's copy of the catalog, because groups must serve without its majority.
   * Only a name that the copy lacks needs a read barrier.
   */
  CompletableFuture<FeedAnswer> count(Requester from, String name, Group catalog) {
    CompletableFuture<?> current =
        isVisible(from, name)
            ? CompletableFuture.completedFuture(null)
            : catalog.reads().libraryBarrier(null);
    return current.thenApply(applied -> answer(from, name));
  }

  private FeedAnswer answer(Requester from, String name) {
    List<Integer> counts =
        isVisible(from, name) ? ShardNames.countsOf(view.catalog(), name) : List.of();
    if (counts.size() > 1) {
      throw new NodeException(
          Status.CONFLICT,
          "groups that an earlier version has created have the names of the shards \""
              + name
              + "\", with the different numbers "
              + counts
              + ". Use another name");
    }
    return counts.isEmpty() && !view.hasFormat7()
        ? FeedAnswer.getDefaultInstance()
        : FeedAnswer.newBuilder().setShards(counts.isEmpty() ? 0 : counts.get(0)).build();
  }

  /** A client without a right in any shard must not learn that the shards exist. Rule Q14. */
  private boolean isVisible(Requester from, String name) {
    return view.catalog()
        .shardsOf(name)
        .anyMatch(
            row -> Arrays.stream(Action.values()).anyMatch(any -> rights.allow(from, any, row)));
  }
}
