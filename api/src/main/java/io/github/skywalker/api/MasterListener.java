package io.github.skywalker.api;

import java.util.Optional;

/** Receives the changes of a group's master. */
@FunctionalInterface
public interface MasterListener {

  /**
   * Called, in log order, when this node has executed a master change. The change may already be
   * outdated: {@link Node#isMaster} tells whether this node is master now. If the machines of this
   * node are far behind, only the newest change is reported. If {@link GroupOptions#fastFailover}
   * delays {@code isMaster} on the new master, its listeners are called a second time when the
   * delay ends. Thread: callback executor.
   *
   * @param group the id of the group
   * @param master the new master; empty if the previous one has resigned and has no successor yet
   */
  void masterChanged(int group, Optional<Master> master);
}
