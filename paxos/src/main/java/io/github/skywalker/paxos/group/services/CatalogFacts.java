package io.github.skywalker.paxos.group.services;

import io.github.skywalker.machine.MachineVersions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts about a group that only the catalog has. The defaults are those of a static node.
 *
 * <p>Thread: any.
 */
public interface CatalogFacts {

  CatalogFacts NONE = new CatalogFacts() {};

  /** Called when a replica has reached the seal of its shard, so that its children can begin. */
  default void onSealed(int group) {}

  /** Returns the named consumers of a group and of its type. Rule O10. */
  default List<String> consumersOf(int group) {
    return List.of();
  }

  /**
   * Returns whether the state of a node no longer counts for a group, because its disk is gone or
   * an operator has removed it. Only an operator removes a member of a static group. Rule K7.
   */
  default boolean hasLostState(int node, boolean isMember) {
    return !isMember;
  }

  /** Returns whether the cluster has removed a node. Replicas that lag may still list it. */
  default boolean isRemoved(int node) {
    return false;
  }

  /**
   * Returns the closing ephemeral node whose place a node takes in a group; 0 if there is none.
   * Rule H15.
   */
  default int predecessorOf(int node, int group) {
    return 0;
  }

  /** Returns whether the catalog has the versions that nodes have for a group. Rule U7. */
  default boolean knowsVersions(int group) {
    return false;
  }

  /** Returns the versions of a node's last replica of a group's type; null if it has had none. */
  default @Nullable MachineVersions lastVersions(int node, int group) {
    return null;
  }

  /** Returns the highest versions that any group of a group's type has reached. */
  default MachineVersions reachedInType(int group) {
    return MachineVersions.NONE;
  }
}
