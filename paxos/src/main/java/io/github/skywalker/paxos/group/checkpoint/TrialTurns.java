package io.github.skywalker.paxos.group.checkpoint;

import java.util.function.Consumer;

/** Finds out whether a group can spare a replica for a long trial. Thread: group loop. */
public interface TrialTurns {

  /** Returns whether all other members vote and execute, as far as their heartbeats tell. */
  boolean doAllWork();

  /**
   * Asks the other full members whether they are in a trial, and then hands the mastership over.
   *
   * @param isUrgent whether a member that does not answer, or a failed hand-over, is no obstacle
   * @param then gets whether the trial may begin
   */
  void ask(boolean isUrgent, Consumer<Boolean> then);
}
