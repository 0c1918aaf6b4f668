package io.github.skywalker.paxos.group;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import java.util.List;

/** The callback of one proposal of the library. A single proposal is a run of its own. */
record RunPart(RunCallback run, int index) implements ProposeCallback {

  @Override
  public void done(ProposeResult result) {
    run.done(index, List.of(result));
  }

  /** Whether a callback belongs to the proposal of this run that is a distance behind this one. */
  boolean isFollowedBy(ProposeCallback other, int distance) {
    return other instanceof RunPart part && part.run == run && part.index == index + distance;
  }
}
