package io.github.skywalker.machine.space;

/** The budget of a node for the compactions of databases. Rule Q18. */
public interface CompactionBudget {

  /** Returns the allowed rate as a multiple of the least one; infinite on an idle node. */
  double speed();

  /** Notes a time in which compactions have run. */
  void worked(long nanos);
}
