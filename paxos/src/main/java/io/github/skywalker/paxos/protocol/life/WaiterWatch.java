package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.util.Labels;
import java.util.Objects;

/**
 * Surveys the {@link Waiters} of a replica while there are any, and reports silent ones. Rule K7.
 */
final class WaiterWatch {
  private final Labels labels;
  private final Output out;
  private final Polls polls;

  WaiterWatch(Setup setup, Output out) {
    this.labels = setup.labels();
    this.out = out;
    this.polls = new Polls(setup, out);
  }

  /** Begins the surveys if they are needed. Returns whether it has. */
  boolean begin(Waiters waiters) {
    boolean begins = !waiters.isEmpty() && !polls.areRunning();
    if (begins) {
      polls.begin();
    }
    return begins;
  }

  void tick(long ticket) {
    polls.tick(ticket);
  }

  boolean awaits(long ticket) {
    return polls.awaits(ticket);
  }

  /** Returns the waiters after a survey, and plans the next one. */
  Waiters surveyed(Waiters before, Survey survey, Situation now) {
    Waiters next = before.after(survey, now.newestCheckpoint());
    if (next.hasSilentOne() && !before.hasSilentOne()) {
      out.add(new LifeEffect.Warn(Objects.requireNonNull(next.describe(labels))));
    }
    if (next.isEmpty()) {
      polls.end();
    } else {
      polls.repeatLater(now);
    }
    return next;
  }
}
