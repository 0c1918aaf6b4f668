package io.github.skywalker.paxos.protocol.life;

import java.util.List;
import java.util.Objects;

/** Repeats the surveys of a replica with growing pauses, and makes requests from their answers. */
final class Polls {

  private static final long MAX_PAUSE_NANOS = 2_000_000_000L;

  private final Setup setup;
  private final Output out;
  private long ticket = Output.NO_TICKET;
  private long pauseNanos;

  Polls(Setup setup, Output out) {
    this.setup = setup;
    this.out = out;
  }

  /** Begins a survey. Answers to earlier ones no longer count. */
  void begin() {
    ticket = out.newTicket();
    pauseNanos = setup.retryNanos();
    out.add(new LifeEffect.AskReplicas(ticket));
  }

  void end() {
    ticket = Output.NO_TICKET;
  }

  boolean areRunning() {
    return ticket != Output.NO_TICKET;
  }

  boolean awaits(long answered) {
    return answered == ticket;
  }

  void repeatLater(Situation now) {
    out.add(new LifeEffect.SetTimer(ticket, now.nanos() + pauseNanos));
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
  }

  void tick(long due) {
    if (awaits(due)) {
      out.add(new LifeEffect.AskReplicas(ticket));
    }
  }

  /** A master that executes nothing would hold up proposals and wake-ups. Rule H1. */
  void handOver(Survey survey, Situation now) {
    if (now.leads()) {
      survey.nodes(Survey.Answer::serves).stream()
          .filter(now.fullMembers()::contains)
          .findFirst()
          .ifPresent(node -> out.add(new LifeEffect.HandOver(node)));
    }
  }

  /**
   * The disk has no space to execute the log up to a deletion, but a checkpoint from after that
   * deletion may fit. The member offers its newest one, and takes a later one for the next time.
   */
  void askForSmallerState(Survey survey, Situation now) {
    List<Integer> ahead = survey.nodes(answer -> answer.holds(now.chosenUpTo() + 1));
    if (!ahead.isEmpty()) {
      int node = ahead.get((int) (ticket % ahead.size()));
      out.add(new LifeEffect.AskForState(node, now.chosenUpTo() + 1));
      out.add(
          new LifeEffect.AskForState(
              node, Objects.requireNonNull(survey.answers().get(node)).appliedUpTo()));
    }
  }
}
