package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;

/** The results that only a proposal with the request id of a caller can get. Rule E20. */
public final class CallerRefusals {

  /** The group has no room for a new caller. */
  public static final ProposeResult TOO_MANY =
      ProposeResult.of(
          Status.OVERLOADED,
          "the group has had 100,000 callers in the last 10 minutes, and this caller is new. Repeat"
              + " the call later, and let each caller keep its id for all its calls");

  /** Some nodes may not know such ids. */
  public static final ProposeResult OLD_FORMAT =
      ProposeResult.of(
          Status.UNAVAILABLE,
          "a request id from RequestId.ofCaller needs format 8. Run \"skywalker finalize-upgrade\""
              + " or call control().finalizeUpgrade when all nodes run version 0.8.0 or later");

  private CallerRefusals() {}

  /** Returns whether a proposal has a request id without a time. */
  public static boolean concern(ProposeOptions how) {
    return how.requestId().isPresent() && !how.requestId().get().hasTime();
  }
}
