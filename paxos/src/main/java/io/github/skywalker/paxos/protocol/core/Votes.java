package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.paxos.protocol.core.Instances.Slot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The votes above {@code chosenUpTo}, by instance. A single vote needs no map. */
final class Votes {
  private @Nullable Slot single;
  private long singleAt;

  /** The further votes; null if there are none. */
  private @Nullable Map<Long, Slot> others;

  int size() {
    return (single == null ? 0 : 1) + (others == null ? 0 : others.size());
  }

  @Nullable Slot get(long instance) {
    if (single != null && singleAt == instance) {
      return single;
    }
    return others == null ? null : others.get(instance);
  }

  /** Returns the former vote for the instance; null if there was none. */
  @Nullable Slot put(long instance, Slot vote) {
    Slot former = remove(instance);
    if (single == null) {
      single = vote;
      singleAt = instance;
    } else {
      if (others == null) {
        others = new HashMap<>();
      }
      others.put(instance, vote);
    }
    return former;
  }

  @Nullable Slot remove(long instance) {
    Slot former = null;
    if (single != null && singleAt == instance) {
      former = single;
      single = null;
    } else if (others != null) {
      former = others.remove(instance);
    }
    if (single == null && others != null && others.isEmpty()) {
      others = null;
    }
    return former;
  }

  /** Adds the instances from one on to a list, in any order. */
  void addFrom(long first, List<Long> instances) {
    if (single != null && singleAt >= first) {
      instances.add(singleAt);
    }
    if (others != null) {
      others.keySet().stream().filter(instance -> instance >= first).forEach(instances::add);
    }
  }
}
