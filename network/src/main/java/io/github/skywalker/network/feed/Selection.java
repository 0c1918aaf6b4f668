package io.github.skywalker.network.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.network.requests.GroupKey;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The events that a subscription wants.
 *
 * @param group null for all groups of the type
 */
record Selection(@Nullable GroupKey group, String type, ByteString prefix, Start start) {
  /** The first position in each group. */
  sealed interface Start {}

  enum End implements Start {
    OLDEST,
    NEWEST
  }

  /** Gives the position for the name of a group. */
  record After(Function<String, FeedPosition> positions) implements Start {}

  record OfConsumer(String name) implements Start {}
}
