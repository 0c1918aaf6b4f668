package io.github.skywalker.network.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.proto.FeedCall;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The events that a subscription wants.
 *
 * @param group null for all groups of the type
 */
record Selection(@Nullable GroupFinder group, String type, ByteString prefix, Start start) {
  boolean isOfType() {
    return group == null;
  }

  boolean isOfKey() {
    return group instanceof GroupFinder.OfKey;
  }

  FeedCall.Builder newCall() {
    return group == null ? FeedCall.newBuilder() : group.owning(FeedCall.newBuilder());
  }

  /** The first position in each group. */
  sealed interface Start {}

  enum End implements Start {
    OLDEST,
    NEWEST
  }

  /** Has positions by the names of groups, and one for all other groups. */
  record After(SortedMap<String, FeedPosition> named, FeedPosition other) implements Start {}

  record OfConsumer(String name) implements Start {}

  /** Begins at the position of the state that it reads. */
  record OfMirror(Mirror mirror) implements Start {}
}
