package io.github.skywalker.paxos.runtime;

import com.google.common.collect.MapMaker;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Finds the lane of a group by its id. So the tasks of a replica also wait for those of an earlier
 * replica of its group. Thread: any.
 */
final class GroupLanes {
  final Lanes all;

  /** A lane with tasks is referenced by {@link #all}. */
  private final Map<Integer, Lanes.Lane> byGroup = new MapMaker().weakValues().makeMap();

  GroupLanes(Lanes all) {
    this.all = all;
  }

  Executor of(int group) {
    return byGroup.computeIfAbsent(group, none -> all.newLane());
  }
}
