package io.github.skywalker.paxos.managed.couriers;

import java.util.HashMap;
import java.util.Map;

/**
 * The last instance whose messages this replica has tried to deliver, for each target that has
 * waiting messages. Rule O14. Thread: the loop of the heartbeats.
 */
final class Offers {
  private final Map<String, Long> byTarget = new HashMap<>();

  void add(String target, long instance) {
    byTarget.merge(target, instance, Math::max);
  }

  /** Returns 0 if no waiting message was offered. */
  long upTo(String target) {
    return byTarget.getOrDefault(target, 0L);
  }

  /** Called when no message to a target waits. */
  void forget(String target) {
    byTarget.remove(target);
  }
}
