package io.github.skywalker.api;

import java.util.Optional;

/** Receives the changes of a group's master. */
@FunctionalInterface
public interface MasterListener {

  /**
   * Called when the master changes. It names this node only while {@link LocalReplica#isMaster} is
   * true. When the lease of this node ends, it is called at once with an empty master, also if this
   * node is cut off. So a job can start when the listener names its own node, and stop at any other
   * call. A process can pause at any time, so pass the {@link Master#version} to other systems as a
   * fencing token.
   *
   * <p>A new master is reported after the machines of this node have executed all earlier values.
   * If they are far behind, only the newest one is reported. Another node may have lost its lease
   * by then. Thread: callback executor.
   *
   * @param group the id of the group
   * @param master the new master; empty if this node knows none
   */
  void masterChanged(int group, Optional<Master> master);
}
