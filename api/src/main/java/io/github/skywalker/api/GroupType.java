package io.github.skywalker.api;

/** Creates the state machines of the managed groups of one type. See {@link ManagedOptions}. */
@FunctionalInterface
public interface GroupType {
  /**
   * Adds new state machines to the options of a group, and sets other options. Called each time a
   * replica is opened on this node. The node sets the members, elects a master, forwards proposals,
   * and uses fast failover. Thread: a background thread, which may block. The calls for one group
   * come one after the other. If a call takes longer than a second, another thread makes the calls
   * for other groups in the meantime.
   *
   * @param group the options; {@link GroupOptions.Builder#id} tells the group
   * @throws Exception if the machines cannot be created. The node logs it, closes each {@link
   *     CloseableMachine} that was added, and tries again later.
   */
  void configure(GroupOptions.Builder group) throws Exception;

  /**
   * Deletes the files of a group that has left this node. No call, snapshot or digest of its
   * machines is in progress any more. The node has closed each {@link CloseableMachine}; close
   * other machines here. The call can name a group that has another type or was never on this node.
   * It is repeated at each start of the node, unless the group is deleted, and the node has run for
   * two minutes after a call that has returned. Thread: as for {@link #configure}.
   *
   * <p>It is called when the group is deleted or leaves the node, and before {@link #configure}
   * when the replica is rebuilt. For a replica that is set aside, it is called when you have
   * deleted its directory. It is not called when the node closes, or when a replica tries again
   * after an exception. Delete all files before you return, and name them after the id of the
   * group. A call that takes more than 30 s is a warning in the health, as is such a call of {@link
   * #configure}.
   *
   * @param group the id of the group
   * @throws Exception if that fails. The node logs it.
   */
  default void removed(int group) throws Exception {}
}
