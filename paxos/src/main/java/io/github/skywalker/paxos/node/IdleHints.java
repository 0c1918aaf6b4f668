package io.github.skywalker.paxos.node;

import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes the hint of a group with a witness when the group has become idle. Otherwise its last
 * values would stay mere votes on this disk, and the other members could not delete them. Rule W3.
 *
 * <p>Thread: heartbeat loop.
 */
final class IdleHints {
  private enum Phase {
    ACTIVE,
    IDLE,
    WRITING
  }

  /** The groups whose hints are behind. */
  private final Map<Group, Phase> behind = new LinkedHashMap<>();

  /** Called when the next heartbeat reports the progress of a group. */
  void progressed(Group group) {
    boolean isDue =
        group.storedUpTo() < group.view().chosenUpTo()
            && group.view().participation() == Participation.VOTES
            && group.status().roles().hasWitness();
    var _ = isDue ? behind.put(group, Phase.ACTIVE) : behind.remove(group);
  }

  /** Called after each heartbeat. */
  void beat() {
    for (Map.Entry<Group, Phase> each : behind.entrySet()) {
      Group group = each.getKey();
      switch (each.getValue()) {
        case ACTIVE -> each.setValue(Phase.IDLE);
        case IDLE -> {
          each.setValue(Phase.WRITING);
          group.groupLoop().post(new Event.WriteHint());
        }
        case WRITING -> {
          if (group.storedUpTo() >= group.view().chosenUpTo()) {
            group.announce();
          }
        }
      }
    }
  }
}
