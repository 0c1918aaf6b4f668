package io.github.skywalker.testkit.sim.checks;

/** The groups as the operator knows them. */
public interface GroupNames {

  /** Returns the first id of a group; 0 until its creation is acknowledged. */
  int idOf(String name);

  /** Whether the deletion of a group was requested. */
  boolean isDeleted(String name);
}
