package io.github.skywalker.paxos.node;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the messages of the first election in a managed group until this node has opened the group.
 * The founders open it at slightly different times, and the candidate would otherwise wait for its
 * retry period. The protocol allows any delay of a message.
 *
 * <p>Thread: any.
 */
final class EarlyMessages {
  static final int MAX_GROUPS = 1_024;
  static final int MAX_MESSAGES = 4;
  private static final int MAX_BYTES = 1 << 10;

  /** A message, and the id of its sender. */
  record Kept(int from, Envelope message) {}

  private record Election(long began, List<Kept> messages) {}

  private final Clock clock;
  private final long keptNanos;

  /** By group id, the oldest first. Guarded by this. */
  private final Map<Integer, Election> elections = new LinkedHashMap<>();

  EarlyMessages(Clock clock, long keptNanos) {
    this.clock = clock;
    this.keptNanos = keptNanos;
  }

  /** Returns whether a message for a group that is not open was kept. */
  synchronized boolean keep(int from, Envelope message) {
    int group = message.getGroup();
    if (group <= Catalog.GROUP
        || !(message.hasCanvass() || message.hasPrepare() || message.hasAccept())
        || message.getSerializedSize() > MAX_BYTES) {
      return false;
    }
    dropOld();
    if (message.hasCanvass()
        && message.getCanvass().getBallot().getRound() == 1
        && elections.size() < MAX_GROUPS) {
      elections.computeIfAbsent(group, none -> new Election(clock.nanos(), new ArrayList<>()));
    }
    Election election = elections.get(group);
    return election != null
        && election.messages.size() < MAX_MESSAGES
        && election.messages.add(new Kept(from, message));
  }

  /** Removes the messages of a group, and returns them in the order of their arrival. */
  synchronized List<Kept> take(int group) {
    dropOld();
    Election election = elections.remove(group);
    return election == null ? List.of() : election.messages;
  }

  private void dropOld() {
    long now = clock.nanos();
    Iterator<Election> oldest = elections.values().iterator();
    while (oldest.hasNext() && now - oldest.next().began >= keptNanos) {
      oldest.remove();
    }
  }
}
