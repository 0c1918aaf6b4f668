package io.github.skywalker.api;

/** Creates the state machines of the managed groups of one type. See {@link ManagedOptions}. */
@FunctionalInterface
public interface GroupType {
  /**
   * Adds new state machines to the options of a group, and sets other options. Called each time a
   * replica is opened on this node. The node sets the members, elects a master, forwards proposals,
   * and uses fast failover. Thread: a background thread, which may block.
   *
   * @param group the options; {@link GroupOptions.Builder#id} tells the group
   * @throws Exception if the machines cannot be created. The node logs it, and tries again later.
   */
  void configure(GroupOptions.Builder group) throws Exception;

  /**
   * Closes the machines of a group that has left this node, and deletes their files. The call is
   * repeated at each start of the node, and can name a group that has another type or was never on
   * this node. Thread: as for {@link #configure}.
   *
   * @param group the id of the group
   * @throws Exception if that fails. The node logs it.
   */
  default void removed(int group) throws Exception {}
}
