package io.github.skywalker.api;

/** Receives the failures of a group on this node. */
@FunctionalInterface
public interface GroupListener {

  /**
   * Called when the group halts on this node. The node then does not take part in the group until
   * it is restarted. Other groups and other nodes continue. Thread: callback executor.
   *
   * <p>It is also called when the machines stop at a {@linkplain ClusterControl#failedCommand
   * failed command}. A managed group continues without a restart if the command is skipped.
   *
   * <p>It is also called at a start if the log is damaged and a vote of this node may be lost. The
   * node then never votes in this group again. It still learns and serves reads: see {@link
   * GroupReport.Phase#LEARNING}.
   *
   * @param group the id of the group
   * @param reason what happened, where, and what to do
   */
  void halted(int group, String reason);
}
