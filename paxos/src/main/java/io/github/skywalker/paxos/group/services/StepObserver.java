package io.github.skywalker.paxos.group.services;

import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;

/** Observes the steps of all groups of a node. Tests use it to check the protocol. */
public interface StepObserver extends ChangedGroups.Observer {

  /** Ignores all calls. */
  StepObserver NONE = new StepObserver() {};

  /** Called when a replica was restored from the log, before its first step. */
  default void recovered(int group, Replica replica) {}

  /**
   * Called instead of {@link #recovered} if the group cannot take part fully after its start, for
   * example because of damage in the log.
   */
  default void damaged(int group, String what) {}

  /** Called after each step of a replica, before its result is carried out. */
  default void stepped(int group, Replica replica, Event event, Ready ready) {}

  /**
   * Called when the records of a step are on disk, before the messages that wait for them leave.
   */
  default void synced(int group, Ready ready) {}

  /** Called when a decided value is read from the log again for machines that lag. */
  default void readAgain(int group, long instance) {}

  /** Called when the user's machines have applied all values up to an instance. */
  default void applied(int group, long instance) {}

  /** Called when the user's machines have loaded a checkpoint. */
  default void restored(int group, long instance) {}

  /** Called when the machines of a replica begin again, before the first instance. */
  default void rebuilt(int group) {}

  /** Called when a group is asked to shorten its log for the bound of the node. Rule C20. */
  default void exceedsLogBound(int group) {}

  /** Called when the log of a group was durably cleaned up to an instance. */
  default void cleaned(int group, long upTo) {}
}
