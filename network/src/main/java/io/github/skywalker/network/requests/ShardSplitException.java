package io.github.skywalker.network.requests;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;

/** The failure of a request to a shard whose children must serve it. Rule Z3. */
public final class ShardSplitException extends NodeException {

  /** Also the detail of a proposal that names the shard, and not a key. */
  public static final String DETAIL =
      "the shard was split, and two others have its keys. Select a shard by its key, or ask for"
          + " all shards again";

  private static final long serialVersionUID = 1L;

  public ShardSplitException() {
    super(Status.INVALID_NODE, DETAIL);
  }

  public static boolean isCauseOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof ShardSplitException || (cause != null && isCauseOf(cause));
  }
}
