package io.github.skywalker.network.feed;

import io.github.skywalker.network.requests.GroupKey;
import java.util.concurrent.CompletableFuture;

/** Finds the group of a feed. For the feed of a key, that takes a request. Thread: any. */
@FunctionalInterface
public interface GroupFinder {
  /** Returns the group. The future fails with a {@code NodeException}. */
  CompletableFuture<GroupKey> find();

  /** A group that is known. */
  record Fixed(GroupKey group) implements GroupFinder {
    @Override
    public CompletableFuture<GroupKey> find() {
      return CompletableFuture.completedFuture(group);
    }
  }
}
