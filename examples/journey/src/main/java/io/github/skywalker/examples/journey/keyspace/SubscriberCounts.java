package io.github.skywalker.examples.journey.keyspace;

import java.util.function.Consumer;

/** The numbers of subscribers of one server, or of the whole cluster. */
public interface SubscriberCounts {
  long subscribers(Topic topic);

  /** Passes the names that have subscribers to an action, in any order and possibly repeatedly. */
  void forEachName(SubscriptionKind kind, Consumer<byte[]> action);

  /** Returns the number of different patterns. */
  int patternCount();
}
